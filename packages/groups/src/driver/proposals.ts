import { IndexedQueue, type Runtime, type Timer } from '@mosaik/primitives';
import type { ProposeResult } from '@mosaik/raft';
import { encodeEntry } from '@mosaik/state-machine/applier';

/**
 * Approximate size of the commands in one entry; further ones go into the next entry. Small enough that later entries
 * can be replicated while one is applied, and large enough that the overhead per entry does not matter.
 */
const ENTRY_BYTES = 16 * 1024;
/** Maximum bytes of records that wait to be proposed. Above it, records are rejected. */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/**
 * Number of proposed entries that are not yet applied, from which on commands are collected until they fill an entry.
 * With more entries in flight, another small one would hardly be applied sooner, but every member sends, stores and applies it separately:
 * with 4 instead of 2, a job of a queue took a quarter more CPU time.
 */
const ENTRIES_IN_FLIGHT = 2;
/** If entries are usually applied within this time, in ms, a single one is in flight. A second one would cost more time than it saves. */
const FAST_COMMIT_MS = 8;
/** While many entries are in flight, further ones are collected for about this time, in ms. They then share messages and syncs. */
const BATCH_MS = 8;
/** Number of small entries that a distant majority may get in each round trip, beyond {@link ENTRIES_IN_FLIGHT}. */
const ENTRIES_PER_ROUND_TRIP = 8;
/** Commits that take this number of round trips wait for disks, processors or bandwidth. Further entries would only add to that wait. */
const CONGESTED_ROUND_TRIPS = 1.25;
/** Number of round trips without further small entries after a congested commit. Hundreds of groups would otherwise keep a process overloaded. */
const BACKOFF_ROUND_TRIPS = 16;
/** Weight of the latest entry in the usual time until one is applied. */
const SMOOTHING = 1 / 8;

interface ProposalsOptions {
  readonly propose: (entries: readonly Uint8Array[]) => ProposeResult;
  readonly runtime: Pick<Runtime, 'now' | 'setTimer'>;
  readonly wallNow: () => number;
  /** Returns the highest applied index. */
  readonly applied: () => number;
  /** Returns the shortest round trip to a majority of the voters, in ms. */
  readonly majorityRttMs: () => number;
  /** Requests a call of `flush`. */
  readonly onDue: () => void;
  /** Whether more than this number of committed entries wait for a slow state machine. */
  readonly isBehind?: (entries: number) => boolean;
}

/** The records that a leader has received and not yet proposed. Combines records of many members into few entries. */
export class Proposals {
  readonly #options: ProposalsOptions;
  readonly #records = new IndexedQueue<Uint8Array>();
  #bytes = 0;
  /** The proposed entries that were not applied at the last flush, and their size. */
  readonly #inFlight = new IndexedQueue<{ readonly index: number; readonly bytes: number }>();
  #inFlightBytes = 0;
  /** The entry whose time is being measured. */
  #timed: { readonly index: number; readonly sinceMs: number } | undefined;
  /** Smoothed time from proposing an entry until it is applied. */
  #commitMs: number | undefined;
  #lastCommitMs = 0;
  #proposedAtMs = 0;
  #backsOffUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(options: ProposalsOptions) {
    this.#options = options;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Accepts one or more consecutive records. Returns false if there is no room. */
  add(records: Uint8Array): boolean {
    if (this.#bytes >= WAITING_BYTES_MAX) return false;
    this.#records.push(records);
    this.#bytes += records.length;
    return true;
  }

  /** Proposes the waiting records, unless it is better to collect more. */
  flush(): void {
    this.#measure();
    // Faster members would otherwise add to the backlog of this leader without a limit, and all later commands would wait for it.
    if (this.#options.isBehind?.(ENTRIES_IN_FLIGHT) === true) return;
    if (this.#bytes === 0 || (this.#bytes < this.#batchBytes() && !this.#mayPipeline())) return;
    while (this.#bytes > 0 && this.#isDue()) if (!this.#proposeOne()) return;
  }

  /** Discards all records, when this member stops leading. Their senders send them again to the new leader. */
  clear(): void {
    this.#records.drain();
    this.#bytes = 0;
    this.#inFlight.drain();
    this.#inFlightBytes = 0;
    this.#timed = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #measure(): void {
    const { applied, runtime } = this.#options;
    while ((this.#inFlight.at(0)?.index ?? Number.POSITIVE_INFINITY) <= applied())
      this.#inFlightBytes -= this.#inFlight.shift()?.bytes ?? 0;
    if (this.#timed === undefined || applied() < this.#timed.index) return;
    const tookMs = runtime.now() - this.#timed.sinceMs;
    this.#lastCommitMs = tookMs;
    this.#commitMs = tookMs * SMOOTHING + (this.#commitMs ?? tookMs) * (1 - SMOOTHING);
    this.#timed = undefined;
  }

  /** Returns the minimum size of the next batch: the bytes expected within {@link BATCH_MS} (Little's law), capped at half of the bytes in flight. */
  #batchBytes(): number {
    if (this.#inFlight.length <= ENTRIES_IN_FLIGHT || this.#commitMs === undefined) return 0;
    // The smoothed time lags when commits become slow.
    return this.#inFlightBytes * Math.min(1 / 2, BATCH_MS / Math.max(this.#commitMs, this.#waitedMs()));
  }

  /** Returns for how long the timed entry has been in flight, or 0 if there is none. */
  #waitedMs(): number {
    return this.#timed === undefined ? 0 : this.#options.runtime.now() - this.#timed.sinceMs;
  }

  #isDue(): boolean {
    if (this.#bytes >= ENTRY_BYTES) return true;
    return this.#inFlight.length < (this.#isFast ? 1 : ENTRIES_IN_FLIGHT) || this.#mayPipeline();
  }

  get #isFast(): boolean {
    return this.#commitMs !== undefined && this.#commitMs < FAST_COMMIT_MS;
  }

  /**
   * Whether a small entry may now follow those that are on their way to a distant majority. Sets a timer if it may do so later.
   * Its commands would otherwise wait for up to a round trip.
   */
  #mayPipeline(): boolean {
    if (this.#isFast || this.#timer !== undefined) return false;
    const { runtime, majorityRttMs, onDue } = this.#options;
    const rttMs = majorityRttMs();
    const isLate = Math.max(this.#lastCommitMs, this.#waitedMs()) >= CONGESTED_ROUND_TRIPS * rttMs;
    if (isLate && this.#inFlight.length > ENTRIES_IN_FLIGHT)
      this.#backsOffUntilMs = runtime.now() + BACKOFF_ROUND_TRIPS * rttMs;
    if (isLate || runtime.now() < this.#backsOffUntilMs) return false;
    const leftMs = this.#proposedAtMs + Math.max(BATCH_MS, rttMs / ENTRIES_PER_ROUND_TRIP) - runtime.now();
    if (leftMs <= 0) return true;
    this.#timer = runtime.setTimer(Math.ceil(leftMs), () => {
      this.#timer = undefined;
      onDue();
    });
    return false;
  }

  #proposeOne(): boolean {
    const taken: Uint8Array[] = [];
    let bytes = 0;
    for (let place = 0; place < this.#records.length && bytes < ENTRY_BYTES; place++) {
      const record = this.#records.at(place) as Uint8Array;
      taken.push(record);
      bytes += record.length;
    }
    const nowMs = Math.max(0, Math.floor(this.#options.wallNow()));
    const result = this.#options.propose([encodeEntry(nowMs, taken)]);
    // The core is overloaded or leadership is being transferred. The records wait until that ends or another member
    // leads.
    if (!result.ok) return false;
    const index = result.index + result.count - 1;
    this.#inFlight.push({ index, bytes });
    this.#inFlightBytes += bytes;
    this.#proposedAtMs = this.#options.runtime.now();
    this.#timed ??= { index, sinceMs: this.#proposedAtMs };
    for (const _ of taken) this.#records.shift();
    this.#bytes -= bytes;
    return true;
  }
}
