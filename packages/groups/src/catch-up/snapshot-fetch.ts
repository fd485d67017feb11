import { abortable, createLog, type Delivery, equalBytes, fetchInParallel, sleep } from '@mosaik/primitives';
import type { MemberId, Term } from '@mosaik/raft';
import { SnapshotMismatchError, type SnapshotStage } from '@mosaik/raft-log';
import type { SnapshotOffer } from '../wire/messages.ts';
import type { FetchOptions } from './entries-fetch.ts';

const log = createLog('groups:catch-up');

/** Number of chunks that may wait for the disk while further ones are requested. They share its fsyncs. */
const UNWRITTEN_MAX = 16;
/** Time for which a request waits for its write, in ms. With a fast disk, requesting sooner only delays the commands of the holders. */
const WRITE_WAIT_MS = 5;

/** A snapshot that a member offers. */
export interface HeldSnapshot {
  readonly id: MemberId;
  readonly offer: SnapshotOffer;
}

/** Fetches one snapshot in verified chunks from all members that have it. */
export class SnapshotFetch {
  readonly #options: FetchOptions;
  readonly #offer: SnapshotOffer;
  readonly #holders: readonly HeldSnapshot[];
  readonly #stage: SnapshotStage;
  /** The latest writes of verified chunks, the oldest first. */
  readonly #writes: Promise<void>[] = [];

  constructor(
    options: FetchOptions,
    best: HeldSnapshot,
    offers: readonly HeldSnapshot[],
    stage: SnapshotStage,
  ) {
    this.#options = options;
    this.#offer = best.offer;
    this.#holders = offers.filter(({ offer }) => isSameSnapshot(offer, best.offer));
    this.#stage = stage;
  }

  /**
   * The highest term in which a member offered the snapshot. The leader of that term has everything that the snapshot
   * covers.
   */
  get term(): Term {
    return Math.max(...this.#holders.map(({ offer }) => offer.term)) as Term;
  }

  /** Returns whether the whole snapshot was staged. Rejects if a write fails, or if the wait for the last ones is aborted. */
  async run(): Promise<boolean> {
    const { leader, replica, members, runtime, signal, lastChunk, trafficOf } = this.#options;
    // The leader is busy, so the other members receive the first requests.
    const inOrder = [...this.#holders].sort((a, b) => Number(a.id === leader) - Number(b.id === leader));
    const isComplete = await fetchInParallel<MemberId, SnapshotOffer>({
      runtime,
      signal,
      pieces: this.#offer.manifest.chunkHashes.length,
      holders: inOrder.map(({ id, offer }) => [id, offer]),
      peers: members,
      trafficOf,
      ask: (id) => this.#ask(id),
      fetch: (id, position) => this.#fetch(id, position),
      // A new fetch would start with the first chunk.
      isCutOff: () => members().length === 0,
      othersReceivedAtMs: () => lastChunk.atMs,
      isNeeded: () => replica.commit < this.#offer.meta.index,
    });
    // A full disk must not delay closing.
    if (isComplete) await abortable(Promise.all(this.#writes), 'writing a snapshot', { signal });
    return isComplete;
  }

  /**
   * Asks another member whether it has the same snapshot. Unlike with entries, its term does not matter: every chunk is
   * verified against the manifest, which members offered in a term that is already taken into account.
   */
  async #ask(id: MemberId): Promise<SnapshotOffer | undefined> {
    const offer = await this.#options.client.manifest(id);
    return offer !== undefined && isSameSnapshot(offer, this.#offer) ? offer : undefined;
  }

  async #fetch(id: MemberId, position: number): Promise<Delivery> {
    const chunk = await this.#options.client.chunk(id, this.#offer.meta.index, position);
    if (chunk === undefined) return 'unreachable';
    if (chunk.length === 0) return 'unfit';
    this.#options.lastChunk.atMs = this.#options.runtime.now();
    const written = this.#stage.write(chunk, position);
    try {
      // A wrong chunk is rejected in this turn.
      await Promise.race([written, sleep(this.#options.runtime, WRITE_WAIT_MS)]);
    } catch (thrown) {
      if (!(thrown instanceof SnapshotMismatchError)) throw thrown;
      log('%s', thrown.message);
      return 'unfit';
    }
    if (this.#writes.push(written) > UNWRITTEN_MAX) await this.#writes.shift();
    return 'complete';
  }
}

function isSameSnapshot(a: SnapshotOffer, b: SnapshotOffer): boolean {
  return a.meta.index === b.meta.index && equalBytes(a.manifest.root, b.manifest.root);
}
