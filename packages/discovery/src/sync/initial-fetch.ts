import { createWatch, type PeerId, type Scope, sample, type Timer, withTimeout } from '@mosaik/primitives';
import { STEP_TIMEOUT_MS } from './limits.ts';

/** Number of times that another peer continues a fetch that has failed. It limits how long malicious peers can postpone other syncs. */
const RESUMES_MAX = 4;

/**
 * Postpones other syncs while a node that joins receives the catalog. Otherwise each of them would fetch the missing entries, too. Only new
 * entries postpone them, so a peer that stalls or sends useless data delays them by at most one step timeout.
 */
export class InitialFetch {
  readonly #scope: Scope;
  readonly #sync: (peer: PeerId) => void;
  readonly #isRunning = createWatch(false);
  readonly #postponed = new Set<PeerId>();
  #expiry: Timer | undefined;
  #resumes = 0;

  /** `sync` is called for each postponed peer when the fetch ends. */
  constructor(scope: Scope, sync: (peer: PeerId) => void) {
    this.#scope = scope;
    this.#sync = sync;
  }

  get isRunning(): boolean {
    return this.#isRunning.value;
  }

  /** Records that a sync that began with an empty catalog has brought new entries. */
  onProgress(): void {
    if (this.#scope.isClosing) return;
    this.#expiry?.cancel();
    this.#expiry = this.#scope.after(STEP_TIMEOUT_MS, () => this.end());
    this.#isRunning.set(true);
  }

  postpone(peer: PeerId): void {
    this.#postponed.add(peer);
  }

  /** Waits for the end of the fetch, but not for so long that a peer that has opened a sync would give up. */
  async waitBriefly(): Promise<void> {
    const options = {
      what: 'waiting for the catalog',
      timeoutMs: STEP_TIMEOUT_MS / 2,
      signal: this.#scope.signal,
    };
    await withTimeout(this.#scope.runtime, options, (signal) =>
      this.#isRunning.until((isRunning) => !isRunning, { signal }),
    ).catch(() => {});
  }

  /**
   * Handles a fetch that has failed, for example because a large catalog exceeds the time limits on a slow link. Returns the postponed peer
   * from which to fetch the rest, or ends the fetch.
   */
  resume(canSync: (peer: PeerId) => boolean): PeerId | undefined {
    const [next] = sample(this.#scope.runtime, [...this.#postponed].filter(canSync).sort(), 1);
    if (next === undefined || this.#resumes++ >= RESUMES_MAX || this.#scope.isClosing) {
      this.end();
      return undefined;
    }
    this.#postponed.delete(next);
    this.onProgress();
    return next;
  }

  end(): void {
    this.#expiry?.cancel();
    this.#isRunning.set(false);
    const peers = [...this.#postponed].sort();
    this.#postponed.clear();
    for (const peer of peers) this.#sync(peer);
  }
}
