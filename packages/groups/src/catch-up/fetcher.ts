import { createLog, type Runtime, toError } from '@mosaik/primitives';
import type { CatchUpNeed, LogIndex, MemberId } from '@mosaik/raft';
import { type LogStorage, StorageDamagedError, StorageFailedError } from '@mosaik/raft-log';
import type { Replica } from '../driver/replica.ts';
import type { GroupMessage } from '../wire/messages.ts';
import { EntriesFetch, type FetchOptions, type LogHolder } from './entries-fetch.ts';
import { type FetchAnswer, FetchClient } from './fetch-client.ts';
import { firstResponses } from './first-responses.ts';
import { type HeldSnapshot, SnapshotFetch } from './snapshot-fetch.ts';

const log = createLog('groups:catch-up');

/** Time to wait for members to report what they hold. Without any useful response, the fetcher waits for the first one. */
const SURVEY_WAIT_MS = 400;
/**
 * Number of entries up to which a voter uses the first member that has them all, even the leader. A new leader may need this voter for a quorum,
 * and the previous one does not answer.
 */
const FEW_ENTRIES = 4_096;
/** Interval at which a member without room fetches the same entry again, to renew its retention leases. The entry can be large. */
const RENEW_EVERY_MS = 5_000;

interface FetcherOptions extends Pick<FetchOptions, 'lastChunk' | 'trafficOf'> {
  readonly runtime: Runtime;
  readonly log: LogStorage;
  readonly replica: Replica;
  /** Connected members of the same log lineage, in a fixed order. */
  readonly members: () => readonly MemberId[];
  readonly isVoter: () => boolean;
  readonly send: (to: MemberId, message: GroupMessage) => boolean;
  /** Ensures that only one snapshot is written at a time. Returns undefined while another one is being written. */
  readonly lockSnapshots: () => Disposable | undefined;
}

/**
 * Fetches what this member lacks and its leader no longer has in memory. It fetches committed entries in parallel from
 * all members that have them, and from the leader only as a last resort. If all members have pruned these entries, or this member is new, it
 * fetches a snapshot in verified chunks from all members that hold the same one.
 */
export class Fetcher {
  readonly #options: FetcherOptions;
  readonly #client: FetchClient;
  readonly #closing = new AbortController();
  #activeSinceMs: number | undefined;
  #lastFetch: { readonly from: LogIndex; readonly atMs: number } | undefined;
  /** Whether the previous fetch of entries has ended after a lost answer. Small slices otherwise only cost a round trip. */
  #wasInterrupted = false;
  /** Number of fetched entries, for statistics. */
  fetchedEntries = 0;
  /** Number of fetched snapshots, for statistics. */
  fetchedSnapshots = 0;

  constructor(options: FetcherOptions) {
    this.#options = options;
    this.#client = new FetchClient(options);
  }

  get isActive(): boolean {
    return this.#activeSinceMs !== undefined;
  }

  /** Monotonic time at which the current fetch began. Undefined while none is running. */
  get activeSinceMs(): number | undefined {
    return this.#activeSinceMs;
  }

  /**
   * Starts to fetch, unless a fetch is already running. Never rejects: the leader requests whatever is still missing
   * with its next heartbeat.
   */
  async fetch(need: CatchUpNeed): Promise<void> {
    if (this.isActive || this.#closing.signal.aborted) return;
    const nowMs = this.#options.runtime.now();
    const last = this.#lastFetch;
    // A member that still accepts single entries continues, because a quorum may need it.
    if (need.lacksRoom && need.from === last?.from && nowMs - last.atMs < RENEW_EVERY_MS) return;
    this.#activeSinceMs = nowMs;
    this.#lastFetch = { from: need.from, atMs: nowMs };
    try {
      await this.#fetch(need);
    } catch (thrown) {
      // The log accepts no further writes, and this member would wait for ever.
      if (thrown instanceof StorageFailedError || thrown instanceof StorageDamagedError)
        this.#options.replica.fail(thrown);
      log('from %d to %d: %s', need.from, need.to, toError(thrown).message);
    } finally {
      this.#client.cancel();
      this.#activeSinceMs = undefined;
    }
  }

  /** Handles the commit index in a message of the leader. If this member has reached it, the others need not keep anything for it. */
  announced(commit: LogIndex): void {
    const { replica } = this.#options;
    if (!this.isActive && !replica.isBusyWithSnapshot && replica.status.commit >= commit)
      this.#client.release();
  }

  answered(answer: FetchAnswer): void {
    this.#client.answered(answer);
  }

  /** Must be called when the connection to a member has ended. It will not answer earlier requests. */
  disconnected(member: MemberId): void {
    this.#client.cancel(member);
  }

  close(): void {
    this.#closing.abort();
    this.#client.cancel();
  }

  async #fetch(need: CatchUpNeed): Promise<void> {
    const asked = [...this.#options.members()];
    const hasEntries = ({ held }: LogHolder): boolean => held.base < need.from && held.commit >= need.from;
    const isUseful = (holder: LogHolder): boolean => hasEntries(holder) || holder.held.snapshot >= need.from;
    const isUrgent = this.#options.isVoter() && need.to - need.from < FEW_ENTRIES;
    const answers = asked.map((id) => this.#holder(id));
    const holders = await firstResponses(this.#options.runtime, answers, {
      budgetMs: SURVEY_WAIT_MS,
      isUseful,
      isEnough: (holder) => isUrgent && hasEntries(holder) && holder.held.commit >= need.to,
    });
    if (this.#closing.signal.aborted) return;
    const withEntries = holders.filter(hasEntries);
    if (withEntries.length > 0 && !prefersSnapshot(need, holders))
      return await this.#fetchEntries(need, withEntries);
    const isInstalled = await this.#fetchSnapshot(need, asked);
    if (!isInstalled && withEntries.length > 0) await this.#fetchEntries(need, withEntries);
  }

  async #holder(id: MemberId): Promise<LogHolder | undefined> {
    const held = await this.#client.range(id);
    return held && { id, held };
  }

  async #offered(id: MemberId): Promise<HeldSnapshot | undefined> {
    const offer = await this.#client.manifest(id);
    return offer && { id, offer };
  }

  async #fetchEntries(need: CatchUpNeed, holders: readonly LogHolder[]): Promise<void> {
    const onAccepted = (count: number): void => {
      this.fetchedEntries += count;
    };
    const { from, to } = need;
    const request = { from, to, holders, startsSmall: this.#wasInterrupted, onAccepted };
    const fetch = new EntriesFetch(this.#fetchOptions(need), request);
    await fetch.run();
    this.#wasInterrupted = fetch.wasInterrupted;
    log('fetched entries from %d on, from %d members', from, holders.length);
  }

  /** Returns whether a snapshot was installed. */
  async #fetchSnapshot(need: CatchUpNeed, members: readonly MemberId[]): Promise<boolean> {
    const { runtime, replica, lockSnapshots } = this.#options;
    if (replica.isBusyWithSnapshot) return false;
    const isUseful = ({ offer }: HeldSnapshot): boolean => offer.meta.index >= need.from;
    const answers = members.map((id) => this.#offered(id));
    const offers = await firstResponses(runtime, answers, { budgetMs: SURVEY_WAIT_MS, isUseful });
    const newest = offers.filter(isUseful);
    const [best] = newest.sort((a, b) => b.offer.meta.index - a.offer.meta.index);
    if (best === undefined || this.#closing.signal.aborted) return false;
    using lock = lockSnapshots();
    if (lock === undefined) return false;
    const { meta, manifest } = best.offer;
    const stage = await this.#options.log.stageSnapshot(meta, { manifest });
    let isInstalled = false;
    try {
      const fetch = new SnapshotFetch(this.#fetchOptions(need), best, newest, stage);
      const isComplete = (await fetch.run()) && !this.#closing.signal.aborted;
      isInstalled = isComplete && replica.installSnapshot(stage, fetch.term);
      if (isInstalled) this.fetchedSnapshots++;
      log('fetched a snapshot at %d: %s', meta.index, isInstalled ? 'taken' : 'of no use');
      return isInstalled;
    } finally {
      if (!isInstalled) await stage.discard();
    }
  }

  #fetchOptions({ leader }: CatchUpNeed): FetchOptions {
    const { runtime, replica, members, lastChunk, trafficOf } = this.#options;
    const { signal } = this.#closing;
    return { runtime, replica, members, lastChunk, trafficOf, signal, client: this.#client, leader };
  }
}

/**
 * A new member prefers a snapshot. Its requests for the first entries would keep them from being pruned, so the next one would fetch even more.
 * All members that have these entries must have the newest snapshot, too. Otherwise the fetch could depend on the slowest of them.
 */
function prefersSnapshot({ from }: CatchUpNeed, holders: readonly LogHolder[]): boolean {
  const newest = Math.max(...holders.map(({ held }) => held.snapshot));
  const lacksNewest = ({ held }: LogHolder): boolean =>
    held.base === 0 && held.commit > 0 && held.snapshot < newest;
  return from === 1 && newest > from && !holders.some(lacksNewest);
}
