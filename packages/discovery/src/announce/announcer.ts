import { invariant, type Scope, type Timer, type UniqueId, yieldNow } from '@mosaik/primitives';
import { verificationsOf } from '../catalog/entry-validation.ts';
import type { IdPrefixes } from '../entry/id-prefixes.ts';
import { compareVersions, type EntryVersion, type PeerEntry, type SignedEntry } from '../entry/peer-entry.ts';
import { type Sign, signEntry } from '../entry/signed-entry.ts';
import { OfferHints } from './offer-hints.ts';

/** Maximum size of an entry whose size does not delay its announcements. */
const SMALL_BYTES = 4_096;
/**
 * Maximum average rate for announcing a larger entry. Each announcement goes to all nodes, so a program that starts a thousand producers
 * one after the other would otherwise send as many large entries.
 */
const LARGE_BYTES_PER_MS = 64;
/** Size of the large entries that may exceed that rate. A program that awaits the consumers of each new producer needs an announcement for each. */
const BURST_BYTES = 4 * 1024 * 1024;
/** Rate within such a burst. It falls with the changes of other nodes, because many may start together. */
const BURST_BYTES_PER_MS = 1_024;
/** Minimum average time between announcements, in ms. A program that changes a tag or opens a group for each request would announce more. */
const INTERVAL_MS = 25;
/** Limit of that time in a busy network, in ms. A node that changes less often is never delayed, and a refutation still arrives in time. */
const INTERVAL_MAX_MS = 500;
/**
 * Share of `verificationsPerSecond` that the changes of all nodes may use together. One neighbour may forward all of them, and a node refuses
 * entries beyond the limit, including those of quiet nodes.
 */
const QUOTA_SHARE = 0.8;
/** Number of announcements that may follow each other without a delay, if no other node is busy. */
const BURST = 400;
/** Limits for which a large entry waits while it changes in each turn of the event loop. */
const COLLECT_MS = 100;
const COLLECT_TURNS = 16;

interface AnnouncerOptions {
  readonly scope: Scope;
  readonly sign: Sign;
  /** The limit of this node, which it assumes for its neighbours, too. */
  readonly verificationsPerSecond: number;
  readonly build: (version: EntryVersion, isDeparted: boolean) => PeerEntry;
  /** Stores the new entry and sends it to all nodes. */
  readonly publish: (signed: SignedEntry) => Promise<void>;
  /** Sends offers that the current entry lacks to the neighbours. */
  readonly hint: (offers: IdPrefixes) => void;
}

/** Publishes this node's entry when it changes. Changes in one turn of the event loop are combined. */
export class Announcer {
  readonly #options: AnnouncerOptions;
  readonly #hints: OfferHints;
  #start: number;
  /** Monotonic time at which the clock of versions showed `#start`. */
  #startedAtMs: number;
  #lastUpdate: number;
  #current: SignedEntry | undefined;
  /** Resolves when the changes since the last announcement are signed. Undefined without such changes. */
  #changes: PromiseWithResolvers<void> | undefined;
  /** The same for the changes that are being signed. */
  #signing: Promise<void> | undefined;
  /** Number of the changes since the last announcement. */
  #changeCount = 0;
  #isDeparting = false;
  #running: Promise<void> | undefined;
  /** Time from which the sizes of the entries so far allow another one. */
  #allowedBySizeAtMs = Number.NEGATIVE_INFINITY;
  /** Time at which the large entries so far would have ended at their average rate. */
  #bytesPacedToMs = Number.NEGATIVE_INFINITY;
  /** Time at which the announcements so far would have ended at the average rate. */
  #pacedToMs = Number.NEGATIVE_INFINITY;
  /** Number of verifications that the changes of other nodes have needed since the last announcement. */
  #othersVerifications = 0;
  /** Timer that runs until an entry may be announced again. */
  #later: Timer | undefined;

  constructor(options: AnnouncerOptions) {
    const { runtime } = options.scope;
    this.#options = options;
    this.#hints = new OfferHints(runtime, options.hint);
    // The wall clock is read only once, so later changes of it have no effect. `exceed` handles a clock that is behind.
    this.#start = Math.max(0, Math.floor(runtime.wallNow()));
    this.#startedAtMs = runtime.now();
    this.#lastUpdate = this.#start - 1;
  }

  /** The current entry. Available once {@link Announcer.begin} has resolved. */
  get current(): SignedEntry {
    invariant(this.#current !== undefined, 'the own entry is signed before it is asked for');
    return this.#current;
  }

  /** Resolves when {@link Announcer.current} contains all changes so far. Undefined if it does already, or never will. */
  get pending(): Promise<void> | undefined {
    return this.#isDeparting ? undefined : (this.#changes?.promise ?? this.#signing);
  }

  /** The version time of an entry that would be made now. It never decreases. */
  get nowMs(): number {
    const elapsedMs = this.#options.scope.runtime.now() - this.#startedAtMs;
    return Math.max(this.#lastUpdate + 1, Math.floor(this.#start + elapsedMs));
  }

  /**
   * Announces this node with a version above the given one, unless its version is above it already. This is needed when an earlier process
   * of this node, whose clock was ahead of the present one, has left that version in the network.
   */
  exceed(version: EntryVersion): void {
    if (compareVersions(this.current.entry.version, version) > 0) return;
    this.#start = Math.max(this.nowMs, version.update + 1);
    this.#startedAtMs = this.#options.scope.runtime.now();
    this.#lastUpdate = this.#start - 1;
    this.announce();
  }

  /** Returns a time that is later than all versions so far and earlier than that of the next entry. */
  nextMs(): number {
    this.#lastUpdate = this.nowMs;
    return this.#lastUpdate;
  }

  /** Announces this node for the first time. */
  async begin(): Promise<void> {
    await this.#announce(false);
    this.#schedule();
  }

  /** Schedules the announcement of a new version. It includes all other changes of this turn of the event loop. */
  announce(): void {
    this.#hints.suspend();
    this.announceOffers();
  }

  /** Like {@link Announcer.announce}, if only offers or holdings have changed. Neighbours receive an added offer even if that is delayed. */
  announceOffers(added?: UniqueId): void {
    if (added !== undefined) this.#hints.add(added);
    this.#changes ??= Promise.withResolvers();
    this.#changeCount++;
    this.#schedule();
  }

  /** Like {@link Announcer.announceOffers}, for an offer that was withdrawn. */
  announceWithdrawal(offer: UniqueId): void {
    this.#hints.remove(offer);
    this.announceOffers();
  }

  #schedule(): void {
    if (this.#changes === undefined) return;
    // Changes during the first announcement go into the second one: two simultaneous ones could arrive in either order.
    if (this.#current === undefined || this.#running !== undefined) return;
    if (this.#isDeparting || this.#options.scope.isClosing) return;
    const restMs = this.#restMs();
    if (restMs > 0) {
      queueMicrotask(() => this.#hints.flush());
      this.#later ??= this.#options.scope.after(restMs, () => {
        this.#later = undefined;
        this.#schedule();
      });
      return;
    }
    this.#running = this.#announceWhileDirty();
    this.#options.scope.spawn('announce', () => this.#running ?? Promise.resolve());
  }

  /** Records a changed entry of another node. The more of them arrive between two announcements, the longer the interval becomes. */
  otherChanged({ bytes }: SignedEntry): void {
    this.#othersVerifications += verificationsOf(bytes);
  }

  /** Announces that this node leaves. Nothing is announced after that. */
  async depart(): Promise<void> {
    this.#isDeparting = true;
    this.#changes?.resolve();
    await this.#running?.catch(() => {});
    await this.#announce(true);
  }

  async #announceWhileDirty(): Promise<void> {
    try {
      await Promise.resolve();
      // A single change may be a refutation.
      if (this.#changeCount > 1 && this.current.bytes.length > SMALL_BYTES) await this.#collect();
      while (this.#changes !== undefined && !this.#isDeparting && this.#restMs() <= 0) {
        const { promise, resolve } = this.#changes;
        this.#changes = undefined;
        this.#changeCount = 0;
        this.#signing = promise;
        await this.#announce(false).finally(resolve);
      }
    } finally {
      this.#signing = undefined;
      this.#running = undefined;
    }
    this.#schedule();
  }

  /** Waits for a turn without changes. A program that opens a thousand streams would otherwise make all nodes verify an entry for each slice of them. */
  async #collect(): Promise<void> {
    const { runtime } = this.#options.scope;
    const untilMs = runtime.now() + COLLECT_MS;
    for (let turn = 0; turn < COLLECT_TURNS && runtime.now() < untilMs; turn++) {
      const before = this.#changeCount;
      await yieldNow(runtime);
      if (this.#changeCount === before) return;
    }
  }

  /** Time until another entry may be announced, which depends on the number and the size of the recent ones. */
  #restMs(): number {
    const atMs = Math.max(this.#allowedBySizeAtMs, this.#pacedToMs - BURST * INTERVAL_MS);
    return atMs - this.#options.scope.runtime.now();
  }

  /** Returns the time in ms in which neighbours may verify this node's entry and the changes of other nodes since its last one. */
  #takeIntervalMs(): number {
    const verifications = this.#othersVerifications + verificationsOf(this.current.bytes);
    this.#othersVerifications = 0;
    const neededMs = (1_000 * verifications) / (QUOTA_SHARE * this.#options.verificationsPerSecond);
    return Math.min(INTERVAL_MAX_MS, Math.max(INTERVAL_MS, neededMs));
  }

  async #announce(isDeparted: boolean): Promise<void> {
    const { sign, build, publish } = this.#options;
    const version = { start: this.#start, update: this.nextMs() };
    this.#hints.reset();
    this.#current = await signEntry(build(version, isDeparted), sign);
    const nowMs = this.#options.scope.runtime.now();
    const burstRate = Math.max(LARGE_BYTES_PER_MS, BURST_BYTES_PER_MS / (1 + this.#othersVerifications));
    this.#pacedToMs = Math.max(this.#pacedToMs, nowMs) + this.#takeIntervalMs();
    const { length } = this.#current.bytes;
    if (length > SMALL_BYTES) {
      this.#bytesPacedToMs = Math.max(this.#bytesPacedToMs, nowMs) + length / LARGE_BYTES_PER_MS;
      const byAverageMs = this.#bytesPacedToMs - BURST_BYTES / LARGE_BYTES_PER_MS;
      this.#allowedBySizeAtMs = Math.max(byAverageMs, nowMs + length / burstRate);
    }
    await publish(this.#current);
  }
}
