import { invariant, type PeerId, type WaitOptions } from '@mosaik/primitives';
import { FairQueue, SourceQueue } from '../reading/fair-queue.ts';
import type { Block } from '../wire/block.ts';
import type { BlockCursor } from '../wire/block-reader.ts';
import type { Epoch, Sequence } from '../wire/messages.ts';
import type { Gap } from './consumer.ts';
import { packBlock, unpackBlock } from './packed-blocks.ts';

/** A received block with its epoch. */
interface Received {
  readonly block: Block;
  readonly epoch: Epoch;
  readonly report?: BlockReport | undefined;
  /** Small blocks that follow it. */
  readonly packed?: Uint8Array | undefined;
  /** Set if the turn of the producer has ended within the block. */
  readonly cursor?: BlockCursor;
}

/** Collects the report about a block for the producer of a share. */
export interface BlockReport {
  /** Records that a number of further datums were processed. */
  processed(count: number): void;
  /** Records that a datum cannot be read. `place` counts from the first datum that is not processed. */
  invalid(place: number): void;
}

/** Gaps between two subscriptions. They are queued together or not at all. */
interface Missed {
  readonly gaps: readonly Gap[];
}

type InboxItem = Received | Missed;

/** Where a datum comes from. */
export interface DatumOrigin {
  readonly producer: PeerId;
  readonly epoch: Epoch;
  readonly sequence: Sequence;
}

const GAP_BYTES = 64;

function sizeOf(item: InboxItem): number {
  return 'gaps' in item ? GAP_BYTES * item.gaps.length : item.block.bytes.length + (item.packed?.length ?? 0);
}

function join(last: InboxItem, item: InboxItem): Received | undefined {
  if ('gaps' in last || 'gaps' in item || last.epoch !== item.epoch || item.report !== undefined)
    return undefined;
  const packed = packBlock(last.packed, item.block);
  return packed && { block: last.block, epoch: last.epoch, packed };
}

/** The unread blocks and gaps of one producer. */
export class ProducerInbox extends SourceQueue<InboxItem> {
  readonly producer: PeerId;
  /** Number of unread datums. */
  queuedDatums = 0;

  constructor(producer: PeerId, bufferBytes: number, onReady: ConsumerInbox['onReady']) {
    super({ maxBytes: bufferBytes, sizeOf, join, onReady });
    this.producer = producer;
  }

  override put(item: InboxItem, options: WaitOptions): Promise<void> | undefined {
    const waiting = super.put(item, options);
    if (waiting !== undefined) return waiting.then(this.#count.bind(this, item));
    this.#count(item);
    return undefined;
  }

  #count(item: InboxItem): void {
    if ('block' in item) this.queuedDatums += item.block.count;
  }
}

/** The received data of all producers. */
export class ConsumerInbox extends FairQueue<InboxItem, ProducerInbox> {
  #gaps: readonly Gap[] = [];
  #gapsTaken = 0;
  #cursor: BlockCursor | undefined;
  #block: Block | undefined;
  #packed: Uint8Array | undefined;
  #sequence: Sequence | undefined;
  #epoch: Epoch | undefined;
  #report: BlockReport | undefined;
  /** Number of datums of shares that were taken since the last acknowledgement. */
  readonly #taken = new Map<BlockReport, number>();

  take(): BlockCursor | Gap | undefined {
    if (this.isClosed) return undefined;
    if (this.endsTurn()) this.#endTurn();
    while (this.#cursor === undefined || this.#cursor.isDone) {
      // An idle consumer must not keep its last block in memory.
      this.#cursor = this.#block = undefined;
      const gap = this.#gaps[this.#gapsTaken++];
      if (gap !== undefined) return gap;
      const item = this.#unpack() ?? this.next();
      if (item === undefined) return undefined;
      this.#enter(item);
    }
    this.left--;
    (this.source as ProducerInbox).queuedDatums--;
    const cursor = this.#cursor;
    cursor.advance();
    this.#sequence = cursor.sequence;
    // The next read may not follow for a long time.
    if (cursor.isDone && this.#packed === undefined) this.#cursor = this.#block = undefined;
    if (this.#report !== undefined) this.#taken.set(this.#report, (this.#taken.get(this.#report) ?? 0) + 1);
    return cursor;
  }

  /** Reports that the data taken so far was processed. A read after the close reports nothing. */
  acknowledge(): void {
    if (this.#taken.size === 0 || this.isClosed) return;
    for (const [report, count] of this.#taken) report.processed(count);
    this.#taken.clear();
  }

  /** Records that the last datum cannot be read, so that another consumer of its share receives it. */
  rejected(): void {
    this.#report?.invalid((this.#taken.get(this.#report) as number) - 1);
  }

  /**
   * Reports the last datum at once, unless an earlier one is still being processed. The read that has skipped it waits for more data, and the
   * producer of a share sends none before the report.
   */
  skipped(): void {
    const report = this.#report;
    if (report === undefined || this.#taken.get(report) !== 1) return;
    this.#taken.delete(report);
    report.processed(1);
  }

  get place(): DatumOrigin {
    const sequence = this.#sequence;
    invariant(sequence !== undefined, 'a datum was taken');
    return { producer: (this.source as ProducerInbox).producer, epoch: this.#epoch as Epoch, sequence };
  }

  recordOf<Out>(datum: Out): DatumOrigin & { readonly type: 'datum'; readonly datum: Out } {
    const { producer, epoch, sequence } = this.place;
    return { type: 'datum', datum, producer, epoch, sequence };
  }

  get gapHere(): Gap {
    const { producer, epoch, sequence } = this.place;
    return { type: 'gap', producer, epoch, from: sequence, to: sequence + 1 };
  }

  #endTurn(): void {
    const cursor = this.#cursor;
    const packed = this.#packed;
    if (cursor === undefined || (cursor.isDone && packed === undefined)) return;
    this.putBack({
      block: this.#block as Block,
      epoch: this.#epoch as Epoch,
      report: this.#report,
      packed,
      cursor,
    });
    this.#cursor = this.#packed = undefined;
  }

  #unpack(): Received | undefined {
    if (this.#packed === undefined) return undefined;
    const [block, packed] = unpackBlock(this.#packed);
    return { block, epoch: this.#epoch as Epoch, packed };
  }

  #enter(item: InboxItem): void {
    this.#gaps = 'gaps' in item ? item.gaps : [];
    this.#gapsTaken = 0;
    this.#block = 'block' in item ? item.block : undefined;
    this.#cursor = 'block' in item ? (item.cursor ?? this.cursorOf(item.block)) : undefined;
    this.#packed = 'block' in item ? item.packed : undefined;
    this.#report = 'block' in item ? item.report : undefined;
    if ('block' in item) this.#epoch = item.epoch;
  }
}
