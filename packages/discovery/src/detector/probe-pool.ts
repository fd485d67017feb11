import { type PeerId, sample, type Timer } from '@mosaik/primitives';
import type { DetectorHost } from './contract.ts';
import type { EventLoopLag } from './event-loop-lag.ts';
import { type ProbeListener, type ProbeReason, ProbeRun } from './probe-run.ts';

/** Maximum number of simultaneous probes. Further ones wait, at most one for each peer. */
const PROBES_MAX = 64;
/** Interval at which waiting probes try to start, in ms. */
const RETRY_MS = 250;

/** Dependencies of a {@link ProbePool}. */
export interface ProbePoolParts {
  readonly host: DetectorHost;
  readonly watch: EventLoopLag;
  /** Returns false if a probe needs a dial that has to wait. */
  readonly mayProbe: (target: PeerId, reason: ProbeReason) => boolean;
  /** Number of helpers for indirect probes. */
  readonly indirectProbes: number;
  /** Returns the timeout of a probe of a peer that starts now, in ms. */
  readonly timeoutMs: (target: PeerId) => number;
  /** Whether a peer should not be used as a helper. */
  readonly isDoubtful: (peer: PeerId) => boolean;
  readonly onEnd: ProbeListener;
}

/** Runs the probes. Invariant: at most one for each peer, and at most {@link PROBES_MAX} in total. */
export class ProbePool {
  readonly #parts: ProbePoolParts;
  readonly #runs = new Map<PeerId, ProbeRun>();
  /** Peers that wait for a free probe, with the reason. */
  readonly #waiting = new Map<PeerId, ProbeReason>();
  #retry: Timer | undefined;

  constructor(parts: ProbePoolParts) {
    this.#parts = parts;
    const { signal } = parts.host.scope;
    signal.addEventListener('abort', () => this.#close(), { once: true });
  }

  /** Number of running probes. */
  get size(): number {
    return this.#runs.size;
  }

  /** Starts a probe of a member, unless one is running. */
  launch(target: PeerId, reason: ProbeReason = 'turn'): void {
    const { host } = this.#parts;
    const version = host.versionOf(target);
    if (host.scope.isClosing || target === host.self || version === undefined || this.#runs.has(target))
      return;
    if (this.#runs.size >= PROBES_MAX || !this.#parts.mayProbe(target, reason)) {
      if (reason !== 'rumour' || !this.#waiting.has(target)) this.#waiting.set(target, reason);
      this.#retryLater();
      return;
    }
    this.#waiting.delete(target);
    const plan = {
      target,
      version,
      reason,
      timeoutMs: this.#parts.timeoutMs(target),
      // The node that started the rumour has already asked helpers. If every node did, each would cause three more dials after a crash.
      chooseHelpers: () => (reason === 'rumour' ? [] : this.#helpersFor(target)),
    };
    const run = new ProbeRun(host, this.#parts.watch, plan, (...end) => this.#onEnd(...end));
    this.#runs.set(target, run);
    run.start();
  }

  /** Starts a probe over a new connection. A running probe is cancelled, because it used the lost connection. */
  launchLost(target: PeerId, reason: 'lost' | 'unreachable'): void {
    this.#runs.get(target)?.cancel();
    this.#runs.delete(target);
    this.launch(target, reason);
  }

  /** Cancels the running or waiting probe of a peer. */
  forget(target: PeerId): void {
    this.#waiting.delete(target);
    this.#runs.get(target)?.cancel();
    if (this.#runs.delete(target)) this.#launchWaiting();
  }

  /** Cancels the running or waiting probe of a peer if only a rumour has caused it. */
  forgetRumour(target: PeerId): void {
    if ((this.#runs.get(target)?.plan.reason ?? this.#waiting.get(target)) === 'rumour') this.forget(target);
  }

  /** Restarts all running probes and discards their intermediate results. */
  restart(): void {
    const runs = [...this.#runs.values()];
    this.#runs.clear();
    for (const run of runs) run.cancel();
    for (const { plan } of runs) this.launch(plan.target, plan.reason);
  }

  /** Gives all running probes their whole time again. */
  resetTimeouts(): void {
    for (const run of this.#runs.values()) run.resetTimeout();
  }

  readonly #onEnd: ProbeListener = (run, outcome, missingNacks) => {
    this.#runs.delete(run.plan.target);
    this.#parts.onEnd(run, outcome, missingNacks);
    this.#launchWaiting();
  };

  /** Probes that still have to wait move to the end. */
  #launchWaiting(): void {
    for (const [peer, reason] of [...this.#waiting.entries().take(PROBES_MAX)]) {
      if (this.#runs.size >= PROBES_MAX) return;
      this.#waiting.delete(peer);
      this.launch(peer, reason);
    }
  }

  /** The budget for dials gets room without the end of a probe. */
  #retryLater(): void {
    this.#retry ??= this.#parts.watch.after(RETRY_MS, () => {
      this.#retry = undefined;
      this.#launchWaiting();
      if (this.#waiting.size > 0) this.#retryLater();
    });
  }

  /** Chooses random neighbours, which answer without a dial. If there are too few, adds other members. */
  #helpersFor(target: PeerId): PeerId[] {
    const { host, indirectProbes, isDoubtful } = this.#parts;
    const isUsable = (peer: PeerId): boolean => peer !== target && peer !== host.self && !isDoubtful(peer);
    const neighbours = host.neighbours().filter(isUsable);
    const helpers = sample(host.runtime, neighbours, indirectProbes);
    if (helpers.length === indirectProbes) return helpers;
    const known = new Set(neighbours);
    const others = host.members().filter((peer) => isUsable(peer) && !known.has(peer));
    return helpers.concat(sample(host.runtime, others, indirectProbes - helpers.length));
  }

  #close(): void {
    this.#waiting.clear();
    for (const run of this.#runs.values()) run.cancel();
    this.#runs.clear();
  }
}
