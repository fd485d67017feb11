import type { PeerId, Runtime } from '@mosaik/primitives';

/**
 * Share of the interval after which a node probes a neighbour that has probed it. It is below 1, so the two take turns and only one of them
 * sends a probe in each interval.
 */
const RETURN_SHARE = 0.95;

/** Tolerance in ms for rounding errors, and for timers that fire early. */
const TOLERANCE_MS = 1;

/**
 * Determines when each neighbour has to be probed: one interval after the last probe in either direction, because a probe also shows that
 * its sender runs. So two neighbours see each other at least once in each interval.
 */
export class ProbeSchedule {
  readonly #runtime: Runtime;
  readonly #intervalMs: number;
  readonly #dueMs = new Map<PeerId, number>();
  #neighbours: readonly PeerId[] = [];

  constructor(runtime: Runtime, intervalMs: number) {
    this.#runtime = runtime;
    this.#intervalMs = intervalMs;
  }

  /** Time at which the next neighbour is due. Infinite if there is none. */
  get nextMs(): number {
    return Math.min(...this.#dueMs.values());
  }

  /** Sets the neighbours to probe. The first probes of new ones are spread over one interval. */
  update(neighbours: readonly PeerId[]): void {
    // During a suspicion, each probe of a node with a thousand neighbours passes the same list.
    if (neighbours === this.#neighbours) return;
    this.#neighbours = neighbours;
    const present = new Set(neighbours);
    for (const peer of this.#dueMs.keys()) if (!present.delete(peer)) this.#dueMs.delete(peer);
    if (present.size === 0) return;
    const stepMs = this.#intervalMs / present.size;
    let dueMs = this.#runtime.now() + stepMs * this.#runtime.random();
    for (const peer of present) {
      this.#dueMs.set(peer, dueMs);
      dueMs += stepMs;
    }
  }

  /** Returns the neighbours that have to be probed now. They are due again one interval later. */
  takeDue(): readonly PeerId[] {
    const nowMs = this.#runtime.now();
    const due: PeerId[] = [];
    for (const [peer, dueMs] of this.#dueMs) if (dueMs <= nowMs + TOLERANCE_MS) due.push(peer);
    for (const peer of due) this.#dueMs.set(peer, nowMs + this.#intervalMs);
    return due;
  }

  /** Records that a neighbour has just probed this node. */
  probedBy(peer: PeerId): void {
    if (this.#dueMs.has(peer)) this.#dueMs.set(peer, this.#runtime.now() + RETURN_SHARE * this.#intervalMs);
  }
}
