import type { PeerInfo } from '@mosaik/discovery';
import { abortable, Queue, type Runtime, type WaitOptions, waitFor, withTimeout } from '@mosaik/primitives';
import { type Link, LinkEndedError } from '@mosaik/transport';
import { describeStreamCode, StreamCode } from '../../codes.ts';
import type { Selector } from '../../criteria/filter.ts';
import { type ChannelView, channelStats } from '../../stats.ts';
import { BLOCK_BYTES, type Block } from '../../wire/block.ts';
import type { BlockCursor } from '../../wire/block-reader.ts';
import { type Epoch, encodeAccepted, encodeFinished, type Sequence } from '../../wire/messages.ts';
import type { ReadingReport } from './capacity.ts';
import { CriteriaWriter } from './criteria-writer.ts';
import type { DeliveryTracker } from './delivery-tracker.ts';
import type { PeerAccount } from './peer-accounts.ts';
import type { LimitedSender, RateLimiter } from './rate-limiter.ts';

/** Limits of the queue for one consumer. */
export interface SubscriberLimits {
  readonly bytes: number;
  /** Soft limit: from here on `send` waits for the consumer while its wait budget lasts. */
  readonly softBytes: number;
  /** Limit for `copiedBytes` of the peer's account. Half of it is the soft limit. */
  readonly copiedBytes: number;
}

export interface SubscriberOptions {
  readonly runtime: Runtime;
  readonly link: Link<Uint8Array>;
  /** Set if the link leads to a share, whose members are the actual consumers. See `Share.stalledMs`. */
  readonly shareStalledMs?: ((nowMs: number) => number) | undefined;
  readonly reading?: ReadingReport;
  readonly info: PeerInfo;
  /** Whether the consumer is on the node of the producer. */
  readonly isLocal?: boolean;
  readonly selector: Selector | undefined;
  readonly bounds: SubscriberLimits;
  readonly egress: RateLimiter | undefined;
  readonly deliveries: DeliveryTracker | undefined;
  /** Total size of the blocks of the producer so far. */
  readonly dispatched: { readonly bytes: number };
  readonly account: PeerAccount;
  readonly epoch: Epoch;
  /** Sequence number at which the subscription begins. */
  readonly next: Sequence;
  /** Called when the queue has reached its soft limit, fallen below it, reached its hard limit, or become empty. */
  readonly onQueueChange: () => void;
  /** Called when a block was handed to the link. */
  readonly onSent: (datums: number, bytes: number) => void;
}

/** One subscription at the producer: a link and a queue of blocks, which are shared with the queues of other consumers. */
export class Subscriber implements LimitedSender {
  readonly #options: SubscriberOptions;
  readonly #queue = new Queue<Block>({ sizeOf: ({ bytes }) => bytes.length });
  readonly #criteriaWriter: CriteriaWriter | undefined;
  readonly #openedAtMs: number;
  readonly account: PeerAccount;
  info: PeerInfo;
  /** Whether blocks without matching data are not offered. See `Receivers`. */
  isDormant = false;
  /** The block that was taken from the queue but not yet accepted by the link. */
  #held: Block | undefined;
  /** Size of this block. Its `bytes` may be empty as soon as the link has accepted them. */
  #heldBytes = 0;
  #isWaitingForLink = false;
  /** Number of messages that the link had accepted when the held block began to wait. A higher one shows its acceptance before its promise does. */
  #sentBeforeHeld = Number.POSITIVE_INFINITY;
  #isWaitingForEgress = false;
  #hasTurn = false;
  #queuedDatums = 0;
  /** The value of `isFull` that was reported last. */
  #wasFull = false;
  #isOver = false;
  #hasBegun = false;
  /** Whether the last block contained data for this consumer. */
  #hasShare = true;
  /** The value of `dispatched.bytes` at the last block that did. */
  #matchedAtBytes = Number.NEGATIVE_INFINITY;
  readonly #onIdle = new Set<() => void>();
  /** All data below this sequence number was queued for this consumer. */
  #offeredTo: Sequence;
  /** All data below this sequence number was sent or dropped. */
  #doneTo: Sequence;
  /** When a block was sent last, or when the queue got its first block after it was empty. */
  #movedAtMs: number;
  /** End of the last block that the link has accepted. `#flushedTo` is its value at the last flush. */
  #sentTo: Sequence = 0;
  #flushedTo: Sequence = 0;
  #datums = 0;
  #bytes = 0;

  constructor(options: SubscriberOptions) {
    const { runtime, next } = options;
    this.#options = options;
    this.info = options.info;
    // A delivery tracker reads blocks after they were sent, so their memory cannot be reused.
    const isLending = options.deliveries === undefined;
    this.#criteriaWriter = options.selector && new CriteriaWriter(next, { isLending });
    this.#openedAtMs = runtime.now();
    this.#movedAtMs = this.#openedAtMs;
    this.account = options.account;
    this.#offeredTo = next;
    this.#doneTo = next;
  }

  get link(): Link<Uint8Array> {
    return this.#options.link;
  }

  get isShare(): boolean {
    return this.#options.shareStalledMs !== undefined;
  }

  get queuedBytes(): number {
    return this.#queue.bytes + this.#heldBytes;
  }

  get isIdle(): boolean {
    return this.#isOver || (this.#held === undefined && this.#queue.length === 0);
  }

  /**
   * Whether the consumer could receive more than the producer sends. False if its criteria matched nothing in as much data as fills a block. The
   * last block alone does not show that, because it may have a single datum.
   */
  get isStarving(): boolean {
    const unmatchedBytes = this.#options.dispatched.bytes - this.#matchedAtBytes;
    return this.isIdle && (this.#hasShare || unmatchedBytes < BLOCK_BYTES);
  }

  /** Whether the last block had no data for this consumer, and it is done with all earlier ones. */
  get mayBeDormant(): boolean {
    return !this.#hasShare && this.#offeredTo === this.#doneTo;
  }

  get isFlushed(): boolean {
    return this.isIdle && this.#flushedTo === this.#sentTo;
  }

  /** Whether the queue has reached its soft limit, so that senders should wait. */
  get isFull(): boolean {
    const { softBytes, copiedBytes } = this.#options.bounds;
    return this.queuedBytes >= softBytes || this.#copiedBytes >= copiedBytes / 2;
  }

  /** Whether the queue has reached its hard limit. A single block does not count, because one datum may exceed the limit. */
  get isOverfull(): boolean {
    const { bytes, copiedBytes } = this.#options.bounds;
    return (this.queuedBytes >= bytes && this.#queue.length > 0) || this.#copiedBytes >= copiedBytes;
  }

  /** Size of all copies for this peer, or 0 if this subscription has none in its queue. */
  get #copiedBytes(): number {
    return this.#criteriaWriter === undefined || this.isIdle ? 0 : this.account.copiedBytes;
  }

  /** Whether the rate limiter holds up this consumer, so that the delay is not the consumer's fault. */
  get isHeldBack(): boolean {
    return this.#isWaitingForEgress;
  }

  /** Time in ms since the last block or a part of one was sent, or 0 if nothing is queued. */
  stalledMs(nowMs: number): number {
    if (this.isIdle || this.#isWaitingForEgress) return 0;
    const { sentAtMs, isWaitingForTurn } = this.link.stats;
    // With hundreds of busy subscriptions on one connection, a turn can take longer than a consumer may stall.
    const ownMs = isWaitingForTurn ? 0 : nowMs - Math.max(this.#movedAtMs, sentAtMs);
    return this.#options.shareStalledMs?.(nowMs) ?? ownMs;
  }

  get reading(): ReadingReport {
    return this.#options.reading ?? { atMs: Number.NEGATIVE_INFINITY, stages: 0 };
  }

  view(): ChannelView {
    const uptimeMs = this.#options.runtime.now() - this.#openedAtMs;
    const stats = channelStats({
      datums: this.#datums,
      bytes: this.#bytes,
      uptimeMs,
      lagDatums: this.#queuedDatums,
      lagBytes: this.queuedBytes,
      lastError: undefined,
    });
    return { peer: this.info, state: 'live', stats };
  }

  /** The criteria of the subscription, or undefined if it receives everything. */
  get selector(): Selector | undefined {
    return this.#options.selector;
  }

  /** Copies a datum that matches the criteria. Call this before {@link Subscriber.offer} receives its block. */
  copy(cursor: BlockCursor): void {
    if (!this.#isOver) this.#criteriaWriter?.copy(cursor);
  }

  /**
   * Accepts the subscription if all data before it is persisted. If the journal failed or the process crashed earlier, the sequence numbers of that
   * data would be used again, and the consumer would miss the new data.
   */
  begin(persistedTo: Sequence): void {
    const { link, epoch, next } = this.#options;
    if (this.#hasBegun || persistedTo < next || link.end !== undefined) return;
    this.#hasBegun = true;
    // A new link has room for this message. Blocks are sent after it.
    link.trySendEncoded(encodeAccepted({ epoch, next }));
  }

  /** Whether a block was sent after the subscription began. */
  covers(block: Block): boolean {
    return block.first >= this.#offeredTo;
  }

  /** Queues a block, or only its matching data if the subscription has criteria. */
  offer(shared: Block): void {
    // A consumer that was dormant had no data in the blocks in between.
    if (this.#offeredTo === this.#doneTo) this.#doneTo = shared.first;
    if (this.#isOver) return;
    if (this.#doneTo === shared.first && this.isIdle) this.#movedAtMs = this.#options.runtime.now();
    const own = this.#criteriaWriter === undefined ? shared : this.#criteriaWriter.seal(shared.next);
    this.#offeredTo = shared.next;
    this.#hasShare = own !== undefined && own.count > 0;
    if (this.#hasShare) this.#matchedAtBytes = this.#options.dispatched.bytes;
    if (own === undefined) {
      if (this.isIdle) this.#doneTo = shared.next;
      return;
    }
    // For a shared block the lease was taken by the caller.
    if (own !== shared) own.lease?.give(own.bytes.length);
    this.#options.deliveries?.hold(own);
    this.#queue.tryPush(own);
    if (this.#criteriaWriter !== undefined) this.account.copiedBytes += own.bytes.length;
    this.#queuedDatums += own.count;
    this.#pump();
    this.#reportLevel();
  }

  onTurn(): void {
    this.#hasTurn = true;
    this.#isWaitingForEgress = false;
    this.#pump();
    this.#reportLevel();
  }

  /** Resolves when the link has accepted everything that was queued, or the subscription has ended. */
  idle(options?: WaitOptions): Promise<void> {
    return waitFor<void>('flushing a stream', options?.signal, (resolve) => {
      if (this.isIdle) resolve();
      this.#onIdle.add(resolve);
      return () => void this.#onIdle.delete(resolve);
    });
  }

  /** Resolves when everything that was queued was handed to the connection, or the subscription has ended. */
  async flushed(options?: WaitOptions): Promise<void> {
    await this.idle(options);
    if (this.link.end !== undefined) return;
    const sentTo = this.#sentTo;
    // Otherwise the last frame, and the end of the stream, could wait longer for a slow consumer than `close` does.
    await this.link.flushed({ ...options, untilDrained: true }).catch((error) => {
      if (this.link.end === undefined) throw error;
    });
    this.#flushedTo = sentTo;
  }

  /**
   * Sends what is queued and then notifies the consumer that the epoch ends at `next`. If the consumer does not take the queued data within
   * `withinMs`, the subscription is closed as too slow. Resolves to false then, or if the consumer has not confirmed the end by then.
   */
  async finish(next: Sequence, withinMs: number): Promise<boolean> {
    const limits = { what: 'ending a stream', timeoutMs: withinMs };
    try {
      await withTimeout(this.#options.runtime, limits, async (signal) => {
        await this.idle({ signal });
        if (this.#isOver) return;
        await this.#sendFinished(next, { signal });
        // The node may be closed right afterwards, and data that is still on its way is then lost. So the link waits beyond the time limit.
        const linger = this.#options.isLocal ? {} : { lingerMs: 2 * withinMs };
        const closed = this.link.close(0, 'the producer has ended', linger);
        await abortable(closed, limits.what, { signal });
      });
    } catch (thrown) {
      if (thrown instanceof LinkEndedError) return true;
      this.close(StreamCode.TooSlow);
      return false;
    }
    return true;
  }

  async #sendFinished(next: Sequence, options: WaitOptions): Promise<void> {
    const rest = this.#criteriaWriter?.rest(next);
    rest?.lease?.give(rest.bytes.length);
    if (rest !== undefined) await this.link.sendEncoded(rest.bytes, options);
    await this.link.sendEncoded(encodeFinished({ next }), options);
  }

  /** Closes the subscription with a code. Queued data is dropped. */
  close(code: StreamCode, reason: string = describeStreamCode(code) ?? ''): void {
    this.drop();
    // The promise resolves when the other side has confirmed, which is not needed here. It never rejects for a {@link StreamCode}.
    void this.link.close(code, reason);
  }

  /** Releases all resources. Called when the link has ended or is about to. */
  drop(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const { deliveries } = this.#options;
    if (this.#criteriaWriter !== undefined) this.account.copiedBytes -= this.queuedBytes;
    const isHeldSent = this.link.stats.sentMessages > this.#sentBeforeHeld;
    for (let block = this.#held ?? this.#queue.tryTake(); block; block = this.#queue.tryTake()) {
      if (block === this.#held && isHeldSent) deliveries?.delivered(block);
      else deliveries?.dropped(block);
      // A block that the link was given, or that waits for room in it, may still be written.
      if (block !== this.#held || !this.#isWaitingForLink) block.lease?.returned(block.bytes.length);
    }
    this.#held = undefined;
    this.#heldBytes = 0;
    this.#queuedDatums = 0;
    this.#options.egress?.leave(this);
    this.#reportIdle();
  }

  #pump(): void {
    while (!this.#isOver && !this.#isWaitingForLink && !this.#isWaitingForEgress) {
      this.#held ??= this.#queue.tryTake();
      const block = this.#held;
      if (block === undefined) break;
      this.#heldBytes = block.bytes.length;
      if (!this.#mayLeave(block)) return;
      if (!this.#hand(block)) return;
    }
    if (!this.isIdle) return;
    this.#reportIdle();
    this.#options.onQueueChange();
  }

  #mayLeave(block: Block): boolean {
    if (this.#hasTurn) return true;
    this.#hasTurn = this.#options.egress?.request(this, block.bytes.length) ?? true;
    this.#isWaitingForEgress = !this.#hasTurn;
    return this.#hasTurn;
  }

  /** Passes a block to the link. Returns false if the link has no room yet or has ended. */
  #hand(block: Block): boolean {
    if (this.link.end !== undefined) {
      this.drop();
      return false;
    }
    this.#isWaitingForLink = true;
    if (this.link.trySendEncoded(block.bytes)) {
      this.#isWaitingForLink = false;
      this.#left(block);
      return true;
    }
    this.#sentBeforeHeld = this.link.stats.sentMessages;
    this.link.sendEncoded(block.bytes).then(
      () => {
        this.#sentBeforeHeld = Number.POSITIVE_INFINITY;
        this.#isWaitingForLink = false;
        if (this.#isOver) return;
        this.#left(block);
        this.#pump();
        this.#reportLevel();
      },
      () => this.drop(),
    );
    return false;
  }

  #left(block: Block): void {
    this.#held = undefined;
    if (this.#criteriaWriter !== undefined) this.account.copiedBytes -= this.#heldBytes;
    this.#heldBytes = 0;
    this.#hasTurn = false;
    this.#sentTo = block.next;
    this.#queuedDatums -= block.count;
    this.#datums += block.count;
    this.#bytes += block.dataBytes;
    this.#movedAtMs = this.#options.runtime.now();
    this.#options.onSent(block.count, block.dataBytes);
    if (!this.#isOver) this.#options.deliveries?.delivered(block);
    this.#doneTo = this.#queue.length === 0 ? this.#offeredTo : block.next;
  }

  #reportLevel(): void {
    const isFull = this.isFull;
    if (isFull === this.#wasFull && !this.isOverfull) return;
    this.#wasFull = isFull;
    this.#options.onQueueChange();
  }

  #reportIdle(): void {
    if (this.#onIdle.size > 0) for (const listener of this.#onIdle) listener();
  }
}
