import { MosaikError } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';

/**
 * Reason for a {@link LogStorageError}:
 *
 * - `damaged`: the log is damaged.
 * - `other`: the log belongs to another stream or producer.
 * - `format`: the format of the log is unknown.
 * - `inUse`: the log is already open, possibly in another process.
 * - `closed`: the log was closed.
 * - `invalid`: the block does not continue the log.
 * - `io`: reading or writing failed.
 * - `unreplicated`: with `replicas`, too few mirrors can store the data.
 */
export type LogStorageFailure =
  'damaged' | 'other' | 'format' | 'inUse' | 'closed' | 'invalid' | 'io' | 'unreplicated';

const CODES: Readonly<Record<LogStorageFailure, string>> = {
  damaged: 'ERR_LOG_DAMAGED',
  other: 'ERR_LOG_OTHER',
  format: 'ERR_LOG_FORMAT',
  inUse: 'ERR_LOG_IN_USE',
  closed: 'ERR_LOG_CLOSED',
  invalid: 'ERR_LOG_INVALID_BLOCK',
  io: 'ERR_LOG_IO',
  unreplicated: 'ERR_LOG_UNREPLICATED',
};

/** Offsets that cannot be read, from `first` up to but not including `next`. Data before and after them may be readable. */
export interface DamagedRange {
  readonly first: Sequence;
  readonly next: Sequence;
}

/** Options of a {@link LogStorageError}. */
export interface LogStorageErrorOptions extends ErrorOptions {
  readonly damaged?: DamagedRange | undefined;
}

/** A log or its storage cannot be used. `reason` contains the cause. */
export class LogStorageError extends MosaikError {
  override readonly name = 'LogStorageError';
  readonly reason: LogStorageFailure;
  /** The damaged offsets. Undefined if they are unknown or the whole log is damaged. */
  readonly damaged: DamagedRange | undefined;

  constructor(reason: LogStorageFailure, message: string, options?: LogStorageErrorOptions) {
    super(CODES[reason], message, options);
    this.reason = reason;
    this.damaged = options?.damaged;
  }
}
