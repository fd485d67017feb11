import type { Runtime, Scope, StreamId, Timer } from '@mosaik/primitives';
import type { Downstream, HeldProducer } from '../downstream.ts';
import type { Subscriber } from './subscriber.ts';
import { BURST_MS, type TimeAccount } from './time-account.ts';

/**
 * A consumer that neither takes nor reads data for this time while senders wait is disconnected, even if it is the only one. A link may have to wait until two
 * frames have arrived, which takes 6.6 s at 20 kB/s.
 */
const STALL_MS = 7_000;
/** The end of this time must be observed. After a suspension or a long pause of this process, all consumers seem to have stalled. */
const OBSERVED_MS = 1_000;

/**
 * Time for which the other subscriptions of a peer wait for a share that takes no data. A share is never disconnected for that alone: its members may
 * take long for each datum, and their links show whether they are alive.
 */
const SHARE_STALL_MS = 60_000;

/** Number of consumers for which an assessment may be delayed by 1 ms. It visits all of them, so one for each event would take quadratic time. */
const CONSUMERS_PER_MS = 100;

interface BackpressureOptions {
  readonly scope: Scope;
  readonly channels: ReadonlySet<Subscriber>;
  readonly disconnectLagging: boolean;
  readonly hasJournal: boolean;
  readonly stream: StreamId;
  readonly downstream: Downstream;
  readonly drop: (channel: Subscriber) => void;
}

/**
 * Decides when senders must wait for room in the queues, and which consumers are too slow.
 *
 * As long as every consumer still has data to send in its queue, waiting for a full queue delays no other consumer. As soon as one queue
 * is empty, that consumer starves, and the wait budget of the consumers with full queues is used up. So consumers of similar speed,
 * including new ones, receive data at their common rate, no matter how full some queues once were. The subscriptions of one peer wait for
 * each other, unless one of them stands still.
 */
export class Backpressure implements HeldProducer {
  readonly #options: BackpressureOptions;
  readonly #runtime: Runtime;
  readonly #onChange: () => void;
  /** Monotonic time at which a consumer was first seen to be close to {@link STALL_MS}. */
  readonly #observedSinceMs = new WeakMap<Subscriber, number>();
  #isHeld = false;
  #isWanted = false;
  /**
   * Whether readers may wait that no wait budget protects: those of the journal, or a consumer whose criteria have matched nothing. It is then not
   * enough that a consumer reports that it reads.
   */
  #ignoresReports = false;
  /** The queues that were full at the last assessment, and have not reported room since. */
  #full = new Set<Subscriber>();
  #delayed: Timer | undefined;
  #timer: Timer | undefined;

  constructor(options: BackpressureOptions, onChange: () => void) {
    this.#options = options;
    this.#runtime = options.scope.runtime;
    this.#onChange = onChange;
  }

  /** Whether senders must wait. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** Sets whether senders wait for room. A slow consumer is only charged for a wait while this is true. */
  setWanted(isWanted: boolean): void {
    if (this.#isWanted === isWanted) return;
    this.#isWanted = isWanted;
    this.assess();
  }

  stagesToReader(nowMs: number): number {
    return stagesThrough(this.#full, nowMs);
  }

  /** Flushes all queues. A loop that waits for that counts like one that waits for room. */
  flushed(signal: AbortSignal | undefined): Promise<unknown> {
    const { channels, downstream } = this.#options;
    const unflushed = [...channels].filter(({ isFlushed }) => !isFlushed);
    const flush: HeldProducer = { stagesToReader: (nowMs) => stagesThrough(unflushed, nowMs) };
    const flushed = Promise.all(unflushed.map((channel) => channel.flushed({ signal })));
    const release = (): void => void downstream.held.delete(flush);
    downstream.held.set(flush, this.#options.stream);
    flushed.then(release, release);
    return flushed;
  }

  /** Whether a queue is full. Only then do starving consumers matter. */
  #hasFull(): boolean {
    return this.#full.size > 0;
  }

  /**
   * Call this when a queue reaches or leaves one of its limits or becomes empty, and when a consumer connects or disconnects. A full
   * queue stops senders at once, and the last one that gets room releases them at once. Other decisions may follow a little later.
   */
  changed(channel: Subscriber): void {
    const { channels } = this.#options;
    const isFull = channel.isFull && channels.has(channel);
    if (!isFull && !this.#hasFull()) return;
    // The subscriptions with criteria of one peer share a limit, so hundreds of them become full together.
    const mayDelay = channels.size > CONSUMERS_PER_MS && (this.#isHeld || this.#full.has(channel));
    if (isFull) this.#full.add(channel);
    else this.#full.delete(channel);
    if (isFull ? !mayDelay : !this.#hasFull()) this.assess();
    else this.#assessSoon();
  }

  /** Call this after a block that has filled no queue. Other consumers may have begun or ceased to starve. */
  dispatched(): void {
    if (!this.#hasFull()) return;
    if (this.#options.channels.size <= CONSUMERS_PER_MS) this.assess();
    else this.#assessSoon();
  }

  #assessSoon(): void {
    const { channels, scope } = this.#options;
    this.#delayed ??= scope.after(channels.size / CONSUMERS_PER_MS, () => this.assess());
  }

  /** Decides again, for all consumers. */
  assess(): void {
    this.#delayed?.cancel();
    this.#delayed = undefined;
    const { channels, disconnectLagging, downstream } = this.#options;
    const all = [...channels];
    const full = all.filter((channel) => channel.isFull);
    this.#full = new Set(full);
    this.#ignoresReports =
      this.#options.hasJournal || all.some((channel) => channel.isIdle && !channel.isStarving);
    const nowMs = this.#runtime.now();
    const busy = busyPeers(full, nowMs);
    const delaysOthers =
      disconnectLagging &&
      this.#hasFull() &&
      all.some((channel) => channel.isStarving && !busy.has(channel.account.waiting));
    const isHeld = delaysOthers ? full.some((channel) => mayCatchUp(channel, nowMs)) : this.#hasFull();
    if (disconnectLagging && this.#dropLagging(full, isHeld)) return;
    const slow = delaysOthers && this.#isWanted ? full.filter((channel) => !channel.isHeldBack) : [];
    // The subscriptions of one peer share an account, which is charged once.
    const charged = new Set(slow.map(({ account }) => account.waiting));
    for (const { account } of all) account.waiting.setWaiting(charged.has(account.waiting), nowMs);
    this.#watch(full, { isHeld, delaysOthers, nowMs });
    if (isHeld && this.#isWanted) downstream.held.set(this, this.#options.stream);
    else downstream.held.delete(this);
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    this.#onChange();
  }

  /**
   * Disconnects consumers that have stalled, or whose queue has reached its hard limit. Each removal triggers a new assessment.
   *
   * The hard limit does not apply while senders wait. The queues then grow only by data that was accepted earlier, such as that in a journal,
   * and even the fastest consumer cannot take this data at once.
   */
  #dropLagging(full: readonly Subscriber[], isHeld: boolean): boolean {
    const { channels, drop } = this.#options;
    const nowMs = this.#runtime.now();
    const isTooSlow = (channel: Subscriber): boolean =>
      (!isHeld && channel.isOverfull) ||
      (this.#isWanted && !channel.isShare && this.#stalledMs(channel, nowMs) >= STALL_MS);
    let hasDropped = false;
    for (const channel of full) {
      // Evaluated one after the other: the subscriptions of one peer share a limit, so dropping one may be enough.
      if (!channels.has(channel) || !isTooSlow(channel)) continue;
      drop(channel);
      hasDropped = true;
    }
    return hasDropped;
  }

  /** Returns for how long a consumer has taken no data, as far as this counts towards its disconnection. */
  #stalledMs(channel: Subscriber, nowMs: number): number {
    const unreportedMs = this.#ignoresReports ? Number.POSITIVE_INFINITY : nowMs - channel.reading.atMs;
    const stalledMs = Math.min(channel.stalledMs(nowMs), unreportedMs);
    if (stalledMs < STALL_MS - OBSERVED_MS) return stalledMs;
    const knownMs = this.#observedSinceMs.get(channel);
    const sinceMs = knownMs !== undefined && knownMs > nowMs - stalledMs ? knownMs : nowMs;
    this.#observedSinceMs.set(channel, sinceMs);
    return STALL_MS - OBSERVED_MS + nowMs - sinceMs;
  }

  /** Schedules the next assessment for the moment when a wait budget is used up or a stall has lasted too long. */
  #watch(full: readonly Subscriber[], { isHeld, delaysOthers, nowMs }: Assessment): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (!isHeld || !this.#isWanted || !this.#options.disconnectLagging) return;
    const waits = full.map((channel) => {
      const stalledMs = channel.isShare ? 0 : this.#stalledMs(channel, nowMs);
      const stallMs = STALL_MS - stalledMs - (stalledMs < STALL_MS - OBSERVED_MS ? OBSERVED_MS : 0);
      const budgetMs = budgetOf(channel, nowMs);
      return delaysOthers && budgetMs > 0 ? Math.min(stallMs, budgetMs) : stallMs;
    });
    this.#timer = this.#options.scope.after(Math.max(1, Math.min(...waits)), () => this.assess());
  }
}

/**
 * Returns the accounts of the peers that are taking data from a full queue. Their other subscriptions share the connection and the processor
 * with it, so an empty queue does not mean that the peer could receive more.
 */
function busyPeers(full: readonly Subscriber[], nowMs: number): ReadonlySet<TimeAccount> {
  const moving = full.filter(
    (channel) => channel.stalledMs(nowMs) < (channel.isShare ? SHARE_STALL_MS : BURST_MS),
  );
  return new Set(moving.map(({ account }) => account.waiting));
}

/** See {@link HeldProducer.stagesToReader}. */
function stagesThrough(channels: Iterable<Subscriber>, nowMs: number): number {
  const stagesOf = (channel: Subscriber): number => {
    if (channel.isFlushed) return Infinity;
    if (channel.isShare) return channel.stalledMs(nowMs) < SHARE_STALL_MS ? 0 : Infinity;
    return nowMs - channel.reading.atMs < STALL_MS ? channel.reading.stages : Infinity;
  };
  return Array.from(channels, stagesOf).reduce((least, stages) => Math.min(least, stages), Infinity);
}

/** Result of one assessment. */
interface Assessment {
  readonly isHeld: boolean;
  /** Consumers with full queues hold up others. */
  readonly delaysOthers: boolean;
  readonly nowMs: number;
}

function mayCatchUp(channel: Subscriber, nowMs: number): boolean {
  return channel.isHeldBack || budgetOf(channel, nowMs) > 0;
}

/** Returns the time for which senders may still wait for a consumer, in ms. One that has stopped taking data cannot use the overdraft. */
function budgetOf(channel: Subscriber, nowMs: number): number {
  const { waiting } = channel.account;
  const leftMs = waiting.leftMs(nowMs);
  const overdraftMs = waiting.overdraftMs();
  // A distant consumer takes data once in each round trip, which is a small part of its overdraft.
  const untilStalledMs = Math.max(BURST_MS, overdraftMs / 4) - channel.stalledMs(nowMs);
  return Math.max(leftMs, Math.min(leftMs + overdraftMs, untilStalledMs));
}
