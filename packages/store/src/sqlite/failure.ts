/** Errors of the worker threads: plain data during the transfer, then typed errors for the callers. */
import { FailureError, failureOf as kitFailureOf, type SqliteFailure } from '@mosaik/sqlite';
import { type DamagedRange, LogStorageError, type LogStorageFailure } from '../log/errors.ts';

export interface StoreFailure extends SqliteFailure {
  /** The offsets that cannot be read, if a block is damaged. */
  readonly range?: DamagedRange | undefined;
}

const REASONS: Readonly<Record<StoreFailure['kind'], LogStorageFailure>> = {
  locked: 'inUse',
  format: 'format',
  damaged: 'damaged',
  full: 'io',
  io: 'io',
};

const DESCRIPTIONS: Readonly<Record<StoreFailure['kind'], string>> = {
  locked: 'the file is in use by another store or process. Close it there, or use another file',
  format: 'the file cannot be read by this release',
  damaged: 'the file is damaged',
  full: 'no space is left',
  io: 'could not be read or written',
};

/** The remedy for damage that prevents writing. */
export const REPLACE_FILE =
  'Let a mirror copy the data that you need, stop the process, and move all files of the store away';

export function damaged(detail: string, range?: DamagedRange): FailureError<StoreFailure> {
  return new FailureError({ kind: 'damaged', detail, range });
}

/** Converts a thrown value to a failure. */
export function failureOf(thrown: unknown): StoreFailure {
  if (thrown instanceof FailureError) return thrown.failure as StoreFailure;
  const failure = kitFailureOf(thrown);
  // The number exceeds everything that was written to a column, so the database is damaged.
  const isOutOfRange = (thrown as { code?: string }).code === 'ERR_OUT_OF_RANGE';
  return isOutOfRange ? { kind: 'damaged', detail: failure.detail } : failure;
}

/** Converts a failure to the error for the caller. */
export function errorOf(where: string, { kind, detail, range }: StoreFailure): LogStorageError {
  const offsets = range === undefined ? '' : `, offsets ${range.first} up to ${range.next}`;
  // SQLite only reports that the database is locked.
  const cause = kind === 'locked' ? '' : `: ${detail}`;
  const message = `${where}: ${DESCRIPTIONS[kind]}${offsets}${cause}`;
  return new LogStorageError(REASONS[kind], message, { damaged: range });
}
