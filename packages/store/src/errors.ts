import { MosaikError, shortId } from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import type { LogIdentity } from './log/log-storage.ts';

/** The requested offset lies beyond the end of the log, so the producer has not reached it. */
export class OffsetAheadError extends MosaikError {
  override readonly name = 'OffsetAheadError';
  readonly identity: LogIdentity;
  readonly offset: Sequence;
  /** End of the log. Undefined if the replica did not report it. */
  readonly next: Sequence | undefined;

  constructor(identity: LogIdentity, offset: Sequence, next: Sequence | undefined) {
    const end = next === undefined ? '' : `, which is ${next}`;
    super(
      'ERR_OFFSET_AHEAD',
      `offset ${offset} of the log ${identity.log} of ${shortId(identity.producer)} lies beyond its end${end}. Begin at an earlier offset, or at 'end'`,
    );
    this.identity = identity;
    this.offset = offset;
    this.next = next;
  }
}

/** The log that a cursor refers to no longer exists: its producer has begun another one, and no node has retained the old one. */
export class LogReplacedError extends MosaikError {
  override readonly name = 'LogReplacedError';
  /** The log that the cursor refers to. */
  readonly identity: LogIdentity;
  readonly offset: Sequence;
  /** The log that the producer writes now. */
  readonly present: Epoch;

  constructor(identity: LogIdentity, offset: Sequence, present: Epoch) {
    super(
      'ERR_LOG_REPLACED',
      `the log ${identity.log} of ${shortId(identity.producer)} was replaced by ${present}, and no node retains its data. Set isOver in its position of the cursor to continue without its end`,
    );
    this.identity = identity;
    this.offset = offset;
    this.present = present;
  }
}

/** Invalid cursor: it is malformed or belongs to another stream. */
export class CursorError extends MosaikError {
  override readonly name = 'CursorError';

  constructor(message: string) {
    super('ERR_CURSOR', `the cursor ${message}. Use the unchanged cursor of a replay or view of this stream`);
  }
}
