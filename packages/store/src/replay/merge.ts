import { invariant, type PeerId, type WaitOptions } from '@mosaik/primitives';
import { type BlockCursor, type Epoch, FairQueue, type Sequence, SourceQueue } from '@mosaik/streams';
import type { Sink } from '../fetch/sink.ts';
import type { LogIdentity, RetainedBlock } from '../log/log-storage.ts';
import type { CursorPosition } from './cursor.ts';
import type { CaughtUp, ReplayedDatum, ReplayGap } from './replay.ts';

interface BlockItem {
  readonly type: 'block';
  readonly block: RetainedBlock;
  readonly from: Sequence;
  /** Set if the turn of the log has ended within the block. */
  readonly cursor?: BlockCursor;
}

type MergeItem =
  | BlockItem
  | { readonly type: 'gap'; readonly from: Sequence; readonly to: Sequence | undefined }
  | { readonly type: 'caughtUp' };

/** Where a datum was replayed from. */
export interface ReplayPlace {
  readonly producer: PeerId;
  readonly log: Epoch;
  readonly offset: Sequence;
  readonly timeMs: number;
}

const CAUGHT_UP: CaughtUp = { type: 'caughtUp' };
/** Approximate size of an item on the heap. The block of a datum that was sent alone may have only a dozen bytes. */
const ITEM_BYTES = 300;

interface LogQueueOptions {
  readonly identity: LogIdentity;
  readonly start: Sequence;
  readonly lastMs?: number | undefined;
  readonly bufferBytes: number;
  readonly signal: AbortSignal;
}

/** The received but unread data of one log. */
export class LogQueue extends SourceQueue<MergeItem> implements Sink {
  readonly identity: LogIdentity;
  readonly #merge: Merge;
  readonly #options: WaitOptions;
  /** Offset of the next datum to read. */
  next: Sequence;
  /** Time of the datum before `next`. Undefined if it was not read. */
  lastMs: number | undefined;
  isOver = false;
  /** Whether the reader has reached the position at which the source was caught up. */
  isCaughtUp = false;
  /** The end of the log according to all required replicas, until the reader has reached it. The source may have caught up with fewer. */
  awaitedEnd: Sequence | undefined;
  /** Whether the reader must not get its items yet. */
  isHeld = false;

  constructor(merge: Merge, { identity, start, lastMs, bufferBytes, signal }: LogQueueOptions) {
    const sizeOf = (item: MergeItem): number =>
      ITEM_BYTES + (item.type === 'block' ? item.block.bytes.length : 0);
    super({ maxBytes: bufferBytes, sizeOf, onReady: merge.onReady });
    this.#merge = merge;
    this.identity = identity;
    this.next = start;
    this.lastMs = lastMs;
    this.#options = { signal };
  }

  deliver(block: RetainedBlock, from: Sequence): Promise<void> | undefined {
    return this.put({ type: 'block', block, from }, this.#options);
  }

  gap(from: Sequence, to: Sequence | undefined): Promise<void> | undefined {
    return this.put({ type: 'gap', from, to }, this.#options);
  }

  caughtUp(): Promise<void> | undefined {
    return this.put({ type: 'caughtUp' }, this.#options);
  }

  fail(error: Error): void {
    this.#merge.fail(error);
  }
}

interface MergeOptions {
  /** Returns true once, when the replay is caught up at the current position. */
  readonly takeMark: () => boolean;
  /** Called with the log of the last item, before the next one is taken. */
  readonly onRead: (log: LogIdentity) => void;
  readonly onFailed?: () => void;
}

/** The received data of all logs of a replay. */
export class Merge extends FairQueue<MergeItem, LogQueue> {
  readonly #options: MergeOptions;
  #cursor: BlockCursor | undefined;
  #item: BlockItem | undefined;
  #error: Error | undefined;
  #isMarkDue = false;

  constructor(options: MergeOptions) {
    super();
    this.#options = options;
  }

  /** @throws the error with which a source has failed. */
  take(): BlockCursor | ReplayGap | CaughtUp | undefined {
    while (!this.isClosed) {
      if (this.#error !== undefined) throw this.#error;
      if (this.#advance()) return this.#cursor;
      if (this.source !== undefined) this.#options.onRead(this.source.identity);
      if (this.#mayBeCaughtUp() && this.#options.takeMark()) return CAUGHT_UP;
      const item = this.next();
      const record = item === undefined ? this.#mark() : this.#enter(this.source as LogQueue, item);
      if (record !== undefined || item === undefined) return record;
    }
    return undefined;
  }

  /** The error with which a source has failed. */
  get error(): Error | undefined {
    return this.#error;
  }

  get place(): ReplayPlace {
    const { identity, next, lastMs } = this.source as LogQueue;
    const { producer, log } = identity;
    return { producer, log, offset: next - 1, timeMs: lastMs as number };
  }

  recordOf<Out>(datum: Out): ReplayedDatum<Out> {
    const { producer, log, offset, timeMs } = this.place;
    return { type: 'datum', datum, producer, log, offset, timeMs };
  }

  get gapHere(): ReplayGap {
    const { producer, log, offset } = this.place;
    return { type: 'gap', producer, log, from: offset, to: offset + 1, isInvalid: true };
  }

  /** Keeps the items of an empty queue from the reader. A queue that seems to have a turn is not given one. */
  hold(queue: LogQueue): void {
    queue.isHeld = queue.hasTurn = true;
  }

  /** Ends a hold, without waking the reader. */
  release(queue: LogQueue): void {
    if (!queue.isHeld) return;
    queue.isHeld = queue.hasTurn = false;
    this.enqueue(queue);
  }

  /** Wakes the reader, and lets it check whether it is caught up. A reader with a backlog would otherwise not check again. */
  reviewMark(): void {
    this.#isMarkDue = true;
    this.onArrival();
  }

  fail(error: Error): void {
    this.#error ??= error;
    this.#options.onFailed?.();
    this.onArrival();
  }

  /** Moves to the next datum of the current block. Returns false if there is none, or if the turn of its log is over. */
  #advance(): boolean {
    const cursor = this.#cursor;
    const item = this.#item as BlockItem;
    const isOver = this.endsTurn();
    if (isOver && cursor?.isDone === false) this.putBack({ ...item, cursor });
    while (!isOver && cursor?.isDone === false) {
      cursor.advance();
      const offset = cursor.sequence;
      if (offset < item.from) continue;
      const source = this.source as LogQueue;
      invariant(offset === source.next, 'a datum is read out of order');
      this.left--;
      source.next = offset + 1;
      return true;
    }
    // An idle replay must not keep its last block in memory.
    this.#cursor = this.#item = undefined;
    return false;
  }

  #mayBeCaughtUp(): boolean {
    const isDue = this.#isMarkDue;
    this.#isMarkDue = false;
    return this.#hasReachedEnd() || isDue;
  }

  /** Returns true once for each log, when the reader has passed its awaited end. Further data may keep arriving. */
  #hasReachedEnd(): boolean {
    const { source } = this;
    if (source?.awaitedEnd === undefined || source.next < source.awaitedEnd) return false;
    source.awaitedEnd = undefined;
    return true;
  }

  #mark(): CaughtUp | undefined {
    return this.#options.takeMark() ? CAUGHT_UP : undefined;
  }

  #enter(source: LogQueue, item: MergeItem): ReplayGap | CaughtUp | undefined {
    if (item.type === 'gap') return skip(source, item.from, item.to);
    if (item.type === 'caughtUp') {
      source.isCaughtUp = true;
      return this.#mark();
    }
    source.isOver = false;
    this.#cursor = item.cursor ?? this.cursorOf(item.block);
    source.lastMs = item.block.timeMs;
    this.#item = item;
    return undefined;
  }
}

function skip(source: LogQueue, from: Sequence, to: Sequence | undefined): ReplayGap {
  source.isOver = to === undefined;
  source.next = to ?? source.next;
  source.lastMs = undefined;
  const { producer, log } = source.identity;
  return { type: 'gap', producer, log, from, to };
}

/** Returns the position of a log in a cursor. */
export function positionOf({ identity: { producer, log }, next, isOver, lastMs }: LogQueue): CursorPosition {
  if (lastMs !== undefined) return { producer, log, next, last: [next - 1, lastMs] };
  return isOver ? { producer, log, next, isOver } : { producer, log, next };
}
