import { createWatch, type PeerId, type Scope, sample, type Timer, withTimeout } from '@mosaik/primitives';
import { STEP_TIMEOUT_MS } from './limits.ts';

/**
 * Postpones other syncs while a node that joins receives the catalog. Otherwise each of them would fetch the missing entries, too, and on a slow
 * link none would meet its time limits. Only new entries postpone them, so a peer that stalls or sends useless data delays them by at most one
 * step timeout.
 */
export class InitialFetch {
  readonly #scope: Scope;
  readonly #sync: (peer: PeerId) => void;
  readonly #isRunning = createWatch(false);
  readonly #postponed = new Set<PeerId>();
  #expiry: Timer | undefined;
  /** The peer from which the entries come. */
  #source: PeerId | undefined;
  #isUnfinished = false;

  /** `sync` is called for a postponed peer when it may continue the fetch, or when the fetch has ended. */
  constructor(scope: Scope, sync: (peer: PeerId) => void) {
    this.#scope = scope;
    this.#sync = sync;
  }

  get isRunning(): boolean {
    return this.#isRunning.value;
  }

  get isUnfinished(): boolean {
    return this.#isUnfinished;
  }

  /** Whether the fetch has failed, and the next sync will continue it. */
  get isInterrupted(): boolean {
    return this.#isUnfinished && !this.isRunning;
  }

  /** Lets the next sync begin a fetch. */
  expect(): void {
    this.#isUnfinished = true;
  }

  /** Records that a peer continues the fetch, or that its sync has brought new entries for it. */
  onProgress(peer: PeerId): void {
    if (this.#scope.isClosing) return;
    this.#source = peer;
    this.#isUnfinished = true;
    this.#expiry?.cancel();
    this.#expiry = this.#scope.after(STEP_TIMEOUT_MS, () => this.onFailed(peer));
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

  /** Lets a random postponed peer continue the fetch, for example because a large catalog exceeds the time limits on a slow link. */
  onFailed(peer: PeerId): void {
    if (peer !== this.#source) return;
    this.#pause();
    for (const next of sample(this.#scope.runtime, [...this.#postponed].sort(), this.#postponed.size)) {
      this.#postponed.delete(next);
      this.#sync(next);
      if (this.isRunning) return;
    }
  }

  end(): void {
    this.#isUnfinished = false;
    this.#pause();
    const peers = [...this.#postponed].sort();
    this.#postponed.clear();
    for (const peer of peers) this.#sync(peer);
  }

  #pause(): void {
    this.#expiry?.cancel();
    this.#source = undefined;
    this.#isRunning.set(false);
  }
}
