import type { FailureDetector } from './bond.ts';
import type { Heartbeat } from './heartbeat.ts';

interface DetectorChoiceOptions {
  readonly heartbeat: Heartbeat;
  /** Whether the peer is in the catalog, so that discovery watches it. */
  readonly isListed: () => boolean;
  /** Declares the links of the connection idle or active. */
  readonly setIdle: (isIdle: boolean) => void;
  /** Reports to the peer whether this node wants its heartbeats. */
  readonly reportWatch: (isWatching: boolean) => void;
}

/** Chooses the failure detector of a connection: the fastest one that any of its bonds needs. */
export class DetectorChoice {
  readonly #options: DetectorChoiceOptions;
  /** Number of bonds that need each detector. */
  readonly #bonds: Record<FailureDetector, number> = { heartbeats: 0, discovery: 0 };

  constructor(options: DetectorChoiceOptions) {
    this.#options = options;
  }

  /** The fastest detector that a bond needs. Undefined if the connection has no bond. */
  get needed(): FailureDetector | undefined {
    const { heartbeats, discovery } = this.#bonds;
    if (heartbeats > 0) return 'heartbeats';
    return discovery > 0 ? 'discovery' : undefined;
  }

  /** Whether all bonds rely on discovery, which has dropped the peer, and missed heartbeats confirm this. */
  get hasPeerFailed(): boolean {
    const { heartbeat, isListed } = this.#options;
    return heartbeat.isSilent && this.needed === 'discovery' && !isListed();
  }

  /** Records the change of one bond. `before` is undefined for a new bond, and `now` for one that has ended. */
  replace(before: FailureDetector | undefined, now: FailureDetector | undefined): void {
    if (before !== undefined) this.#bonds[before]--;
    if (now !== undefined) this.#bonds[now]++;
  }

  /** Puts the choice into effect. A peer that is silent or missing from the catalog is always watched, to see whether it responds. */
  apply(): void {
    const { heartbeat, isListed, setIdle, reportWatch } = this.#options;
    const detector = heartbeat.isSilent || !isListed() ? 'heartbeats' : (this.needed ?? 'heartbeats');
    setIdle(detector === 'discovery');
    const isWatching = detector === 'heartbeats';
    if (heartbeat.watch(isWatching)) reportWatch(isWatching);
  }
}
