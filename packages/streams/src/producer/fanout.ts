import {
  abortable,
  activeTrace,
  ClosedError,
  type Codec,
  type Runtime,
  requireWaitOptions,
  type Scope,
  SingleFlight,
  type StreamId,
  throwIfAborted,
  type WaitOptions,
  withTimeout,
} from '@mosaik/primitives';
import { StreamCode } from '../codes.ts';
import { CriteriaIndex } from '../criteria/criteria-index.ts';
import type { Block } from '../wire/block.ts';
import { BlockWriter } from '../wire/block-writer.ts';
import type { Sequence } from '../wire/messages.ts';
import type { Batch } from './batch.ts';
import { BlockLimit } from './block-limit.ts';
import { type Backlog, Congestion } from './congestion.ts';
import type { Downstream } from './downstream.ts';
import type { Journal } from './journal.ts';
import { JournalWriter } from './journal-writer.ts';
import { OpenBlock } from './open-block.ts';
import type { SealScheduler } from './seal-scheduler.ts';
import type { SendBudget } from './send-budget.ts';
import { Backpressure } from './subscribers/backpressure.ts';
import { DeliveryTracker, type OnUndelivered } from './subscribers/delivery-tracker.ts';
import { Matches } from './subscribers/matches.ts';
import { hasOthers } from './subscribers/peer-accounts.ts';
import { Receivers } from './subscribers/receivers.ts';
import type { Subscriber } from './subscribers/subscriber.ts';

const FLUSHING = 'flushing a stream';
const UNSHARED_FLUSH_MAX = 2;

/** The parts that all producers of a node share. */
export interface SharedByProducers {
  readonly seals: SealScheduler;
  readonly backlog: Backlog;
  readonly downstream: Downstream;
  readonly sends: SendBudget;
}

interface FanoutOptions extends SharedByProducers {
  readonly stream: StreamId;
  readonly scope: Scope;
  readonly disconnectLagging: boolean;
  /** Limit for the copies that are queued for the consumers with criteria of one peer, in bytes. */
  readonly copiedBytes: number;
  /** Receives data that was handed to no connection. */
  readonly onUndelivered: OnUndelivered | undefined;
  /** Persists each block before it is sent. The sequence continues where the journal ends. */
  readonly journal: Journal | undefined;
  /** Called when `isHeld` has changed. */
  readonly onHeld: () => void;
  readonly onTooSlow: () => void;
  /** Called when the journal has failed. The data that it was given may be persisted or not. */
  readonly onJournalFailed: (error: Error) => void;
}

/**
 * One epoch of a producer: sends each datum to all consumers. It collects the data of one turn of the event loop in a block, passes the
 * block to the journal if there is one, and then queues it for each consumer.
 */
export class Fanout {
  readonly #options: FanoutOptions;
  readonly deliveries: DeliveryTracker | undefined;
  /** Total size of the blocks that were passed to the consumers. */
  readonly dispatched = { bytes: 0 };
  readonly #runtime: Runtime;
  readonly #writer: BlockWriter;
  readonly #channels = new Set<Subscriber>();
  /** Created for the first consumer with criteria. */
  #criteria: CriteriaIndex<Subscriber> | undefined;
  readonly #receivers = new Receivers(this.#channels);
  readonly #matches = new Matches(this.#receivers);
  readonly #limit: BlockLimit;
  readonly #openBlock: OpenBlock;
  readonly #congestion: Congestion;
  readonly #backpressure: Backpressure;
  readonly #journalWriter: JournalWriter | undefined;
  /** By `#dispatchedTo`. Thousands of callers may flush the same data, and each wait visits all consumers. */
  #flushes: SingleFlight<unknown> | undefined;
  #next: Sequence;
  /** End of the data that was passed to the consumers. If there is a journal, all of this data is persisted. */
  #dispatchedTo: Sequence;
  /** Whether the consumers are on more than one node. Undefined after they have changed. */
  #hasSeveralPeers: boolean | undefined;
  #isHeld = false;
  #isReadingDatum = false;
  #isDispatching = false;
  #isAssessmentDue = false;

  constructor(options: FanoutOptions) {
    const { scope, journal, onUndelivered, onJournalFailed } = options;
    this.#options = options;
    this.#runtime = scope.runtime;
    this.deliveries = onUndelivered && new DeliveryTracker(onUndelivered);
    // A journal and a delivery tracker keep references to blocks, so the memory cannot be reused.
    this.#writer = new BlockWriter({ isLending: journal === undefined && onUndelivered === undefined });
    this.#next = journal?.next ?? 0;
    this.#dispatchedTo = this.#next;
    const hasJournal = journal !== undefined;
    this.#limit = new BlockLimit({ copiedBytes: options.copiedBytes, hasJournal });
    this.#congestion = new Congestion({ ...options, channels: this.#channels, dispatched: this.dispatched });
    this.#openBlock = new OpenBlock({
      runtime: scope.runtime,
      seals: options.seals,
      consumers: this.#channels,
      pause: () => options.sends.pauseOf(this, true),
      seal: () => this.seal(),
    });
    const onChange = (): void => this.#updateHeld();
    this.#backpressure = new Backpressure(
      { ...options, hasJournal, channels: this.#channels, drop: (slow) => this.#drop(slow) },
      onChange,
    );
    if (journal === undefined) return;
    const onPersisted = (block: Block): void => this.#dispatch(block);
    this.#journalWriter = new JournalWriter({
      journal,
      onPersisted,
      onFailed: onJournalFailed,
      onLevel: onChange,
    });
  }

  get next(): Sequence {
    return this.#next;
  }

  get channels(): ReadonlySet<Subscriber> {
    return this.#channels;
  }

  /** Whether senders must wait for room. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** Whether the codec or criteria are reading a datum. That may call user code, such as a getter, while the block is incomplete. */
  get isReadingDatum(): boolean {
    return this.#isReadingDatum;
  }

  get hasCriteria(): boolean {
    return this.#criteria !== undefined && this.#criteria.size > 0;
  }

  /** Pending when the producer or its node has accepted enough data in this turn of the event loop. */
  get nextTurn(): Promise<void> | undefined {
    return this.#openBlock.nextTurn ?? this.#options.sends.pauseOf(this);
  }

  /** Pending while senders should wait for the connections. */
  get congestion(): Promise<void> | undefined {
    return this.#congestion.pause;
  }

  /** Sets whether senders wait for room. A slow consumer is only charged for a wait while this is true. */
  setWanted(isWanted: boolean): void {
    this.#backpressure.setWanted(isWanted);
  }

  /** Adds an encoded datum with its trace context, if it has one. Call {@link Fanout.taken} afterwards. */
  append(encoded: Uint8Array, trace: Uint8Array | undefined): void {
    this.#writer.append(this.#next, encoded);
    this.#limit.setDatum(encoded.length, trace !== undefined);
    if (trace !== undefined) this.#writer.trace(trace);
  }

  /**
   * Encodes a datum and adds it with the trace context of the active span. Returns its length in bytes. Call {@link Fanout.taken} afterwards.
   *
   * @throws what the codec throws. Nothing was added then.
   */
  encode<In>(datum: In, codec: Codec<In>): number {
    this.#isReadingDatum = true;
    try {
      const bytes = this.#writer.encode(this.#next, datum, codec);
      const trace = activeTrace();
      if (trace !== undefined) this.#writer.trace(trace);
      this.#limit.setDatum(bytes, trace !== undefined);
      return bytes;
    } finally {
      this.#isReadingDatum = false;
    }
  }

  /** Completes the addition of a datum. With a journal, returns a promise that resolves when the datum is persisted. */
  taken(datum: unknown): Promise<void> | undefined {
    const sequence = this.#next++;
    const persisted = this.#journalWriter?.current;
    const { hasCriteria } = this;
    if (hasCriteria) this.#select(sequence, datum);
    if (hasCriteria ? this.#limit.isReached(this.#writer.bytes) : this.#writer.isFull) this.#filled();
    else this.#openBlock.added();
    return persisted;
  }

  /** See {@link Batch.fill}. Adds nothing if criteria or a trace need work for each datum. */
  fill<In>(batch: Batch<In>, codec: Codec<In>, count: number): number {
    if (this.#writer.isEmpty || this.hasCriteria || activeTrace() !== undefined) return 0;
    this.#isReadingDatum = true;
    const bytes = batch.fill(this.#writer, codec, count);
    this.#isReadingDatum = false;
    this.#next = this.#writer.next;
    if (this.#writer.isFull) this.#filled();
    return bytes;
  }

  /** Criteria and journals cause much work for each block, so their blocks form no bursts. */
  #filled(): void {
    if (this.hasCriteria || this.#journalWriter !== undefined) this.#openBlock.filled();
    else this.#openBlock.filled(this.#writer.bytes);
  }

  #criteriaIndex(): CriteriaIndex<Subscriber> {
    this.#criteria ??= new CriteriaIndex({
      runtime: this.#runtime,
      onMatch: (sequence, channels) => {
        this.#matches.add(sequence, channels);
        this.#limit.addMatch(channels);
      },
      onSpent: (ms) => {
        this.#limit.criteriaMs += ms;
      },
      onExcess: (channels, ms) => this.#charge(channels, ms),
    });
    return this.#criteria;
  }

  /** Evaluates the criteria with the original datum, before only its encoded form is left. */
  #select(sequence: Sequence, datum: unknown): void {
    this.#isReadingDatum = true;
    try {
      this.#criteria?.select(sequence, datum);
    } finally {
      this.#isReadingDatum = false;
    }
  }

  /**
   * Charges consumers for the time by which their criteria have exceeded the allowance. Disconnects those whose peer has used up its share, unless it
   * is the only one.
   */
  #charge(channels: ReadonlySet<Subscriber>, ms: number): void {
    const nowMs = this.#runtime.now();
    const each = ms / channels.size;
    const overdrawn = [...channels].filter((channel) => channel.account.criteria.spend(each, nowMs) < 0);
    if (overdrawn.length === 0 || !this.#options.disconnectLagging) return;
    this.#hasSeveralPeers ??= hasOthers(this.#channels, (overdrawn[0] as Subscriber).info.peer);
    if (!this.#hasSeveralPeers) return;
    // Not now, because senders could continue before this datum was offered to all consumers.
    queueMicrotask(() => {
      for (const channel of overdrawn)
        if (this.#channels.has(channel)) this.#drop(channel, StreamCode.CostlyCriteria);
    });
  }

  /** Adds a consumer. It receives all data from {@link Fanout.next} on. Call {@link Fanout.sealAll} before reading `next`. */
  add(channel: Subscriber): void {
    this.#channels.add(channel);
    channel.begin(this.#dispatchedTo);
    if (channel.selector !== undefined) this.#criteriaIndex().add(channel, channel.selector);
    this.#channelsChanged();
    this.queueChanged(channel);
  }

  remove(channel: Subscriber): boolean {
    channel.drop();
    if (channel.selector !== undefined) this.#criteria?.remove(channel, channel.selector);
    if (!this.#channels.delete(channel)) return false;
    this.#channelsChanged();
    // The next assessment charges the peer again if it has another subscription.
    channel.account.waiting.setWaiting(false, this.#runtime.now());
    this.queueChanged(channel);
    return true;
  }

  #channelsChanged(): void {
    this.#hasSeveralPeers = undefined;
    this.#receivers.changed();
    this.#congestion.end();
    this.#limit.setConsumers({ all: this.#channels.size, withCriteria: this.#criteria?.size ?? 0 });
  }

  /** Call this when the queue of a consumer has reached or left one of its limits, or has become empty. */
  queueChanged(channel: Subscriber): void {
    if (this.#isDispatching) this.#isAssessmentDue ||= channel.isFull;
    else this.#backpressure.changed(channel);
  }

  /** Closes the current block and passes it to the journal, or to the consumers if there is none. */
  seal(): void {
    if (this.#writer.isEmpty) return;
    const savesMemory = this.#congestion.hasLargeBacklog || this.#options.sends.hasManyWaiting;
    const block = savesMemory && this.#writer.isFull ? this.#writer.sealCompact() : this.#writer.seal();
    const { copiedBytes } = this.#limit;
    this.#limit.reset();
    if (this.#journalWriter === undefined) this.#dispatch(block);
    else this.#journalWriter.write(block, copiedBytes);
    this.#options.seals.sealed();
  }

  /** Like {@link Fanout.seal}, but leaves no open block. Passing on a block may resume waiting senders, which begin another one. */
  sealAll(): void {
    while (!this.#writer.isEmpty) this.seal();
  }

  /** Resolves when all data accepted so far was handed to the connections of the consumers. */
  async flushed(options: WaitOptions = {}): Promise<void> {
    requireWaitOptions(options);
    if (this.#isReadingDatum) await Promise.resolve();
    this.seal();
    if (this.#journalWriter !== undefined) await abortable(this.#journalWriter.settled(), FLUSHING, options);
    throwIfAborted(options.signal, FLUSHING);
    const flush = (signal: AbortSignal | undefined): Promise<unknown> => this.#backpressure.flushed(signal);
    // Sharing a wait takes as long as flushing a few consumers.
    if (this.#channels.size <= UNSHARED_FLUSH_MAX) return void (await flush(options.signal));
    this.#flushes ??= new SingleFlight(() => FLUSHING);
    await this.#flushes.run(String(this.#dispatchedTo), options, flush);
  }

  /**
   * Delivers the accepted data and then ends the stream for all consumers. Senders whose data is not persisted in time are rejected. Returns the
   * consumers that were too slow. The end, and its time limit, begin after `turn`.
   */
  async finish(withinMs: number, turn?: Promise<void>): Promise<readonly Subscriber[]> {
    if (this.#isReadingDatum) await Promise.resolve();
    this.seal();
    this.#congestion.end();
    await this.#settled(withinMs);
    await turn;
    const channels = [...this.#channels];
    const hasFailed = this.#journalWriter?.hasFailed === true;
    if (hasFailed) for (const channel of channels) channel.close(StreamCode.Failed);
    const sent = hasFailed ? [] : await Promise.all(channels.map((one) => one.finish(this.#next, withinMs)));
    for (const channel of channels) this.remove(channel);
    const slow = channels.filter((_, index) => sent[index] === false);
    for (const _ of slow) this.#options.onTooSlow();
    return slow;
  }

  async #settled(withinMs: number): Promise<void> {
    const writer = this.#journalWriter;
    if (writer === undefined) return;
    const limits = { what: 'persisting the data of a closed producer', timeoutMs: withinMs };
    await withTimeout(this.#runtime, limits, () => writer.settled()).catch(() => {});
    const reason = writer.hasFailed ? 'has stopped after an error of its journal' : 'was closed';
    writer.abandon(
      new ClosedError(`the producer ${reason} before the datum was confirmed. The datum may be stored`),
    );
  }

  #drop(channel: Subscriber, code: StreamCode = StreamCode.TooSlow): void {
    this.remove(channel);
    channel.close(code);
    this.#options.onTooSlow();
  }

  #dispatch(block: Block): void {
    this.#dispatchedTo = block.next;
    this.dispatched.bytes += block.bytes.length;
    this.#matches.distribute(block);
    const channels = this.#receivers.of(block);
    this.deliveries?.hold(block);
    // The calls below may accept more data. That data must not reach a consumer before this block does.
    this.#isDispatching = true;
    // Leases for all readers are taken at once, plus one for this loop: an accepted datum may end the writer's lease while the block is
    // still read here.
    block.lease?.give(
      (channels.filter(({ selector }) => selector === undefined).length + 1) * block.bytes.length,
    );
    try {
      for (const channel of channels) channel.offer(block);
      if (this.hasCriteria) this.#receivers.offered(block);
    } finally {
      this.deliveries?.dropped(block);
      block.lease?.returned(block.bytes.length);
      this.#isDispatching = false;
    }
    this.#congestion.queued();
    const isDue = this.#isAssessmentDue;
    this.#isAssessmentDue = false;
    if (isDue) this.#backpressure.assess();
    else this.#backpressure.dispatched();
  }

  #updateHeld(): void {
    const isHeld = this.#backpressure.isHeld || this.#journalWriter?.isFull === true;
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    this.#options.onHeld();
  }
}
