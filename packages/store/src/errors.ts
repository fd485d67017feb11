import { MosaikError, shortId } from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import type { LogIdentity } from './log/log-storage.ts';

/** Explains that a log differs from what readers have received of it. */
export const OLD_COPY =
  'The producer runs with an old copy of its files, or a second process has used a copy. Stop the one with the copy, and keep its files, because only they may have its newest data. Then follow "Repair a stream" in the deployment guide';

/** The producer has not reached the requested offset, or its log lacks data that was already read. */
export class OffsetAheadError extends MosaikError {
  override readonly name = 'OffsetAheadError';
  readonly identity: LogIdentity;
  readonly offset: Sequence;

  constructor(identity: LogIdentity, offset: Sequence, { wasRead }: { readonly wasRead: boolean }) {
    const log = `the log ${identity.log} of ${shortId(identity.producer)}`;
    const beyond = `offset ${offset} of ${log} lies beyond its end. Begin at an earlier offset, or at 'end'`;
    super(
      'ERR_OFFSET_AHEAD',
      wasRead ? `${log} lacks data that was already read from it. ${OLD_COPY}` : beyond,
    );
    this.identity = identity;
    this.offset = offset;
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
