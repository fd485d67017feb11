import { AbortedError, abortable, ClosedError, type PeerId, type Timer, toError } from '@mosaik/primitives';
import { LinkEndedError, PeerUnreachableError } from '@mosaik/transport';
import type { EntryVersion } from '../entry/peer-entry.ts';
import type { DetectorHost } from './contract.ts';
import type { EventLoopLag } from './event-loop-lag.ts';

/** Created only once, because capturing a stack trace for each probe would cost more than the probe. */
const OVER = new AbortedError('the probe is over');

/** Result of a probe. */
export type ProbeOutcome =
  /** The peer answered this node. The answer is late when helpers had already been asked. */
  | { readonly kind: 'answered'; readonly isLate: boolean }
  /** The peer answered only a helper. */
  | { readonly kind: 'reached'; readonly helper: PeerId }
  /** The peer did not answer. `isRefused` means that its process has ended, because a new connection was refused. */
  | { readonly kind: 'silent'; readonly isRefused: boolean };

/** Why a peer is probed: it is its turn, its connection was lost, a dial has failed, or another node reports that it does not answer. */
export type ProbeReason = 'turn' | 'lost' | 'unreachable' | 'rumour';

/** Parameters of a probe. */
export interface ProbePlan {
  readonly target: PeerId;
  /** Version of the peer's entry that this node held when the probe started. */
  readonly version: EntryVersion;
  readonly reason: ProbeReason;
  /** Time limit in ms for the direct probe, and again for the indirect ones. */
  readonly timeoutMs: number;
  /** Returns the helpers. Called when they are needed. */
  readonly chooseHelpers: () => readonly PeerId[];
}

/** Called once when a probe ends, with the number of helpers that did not reply at all. Not called for a cancelled probe. */
export type ProbeListener = (run: ProbeRun, outcome: ProbeOutcome, missingNacks: number) => void;

/**
 * One probe of a peer (SWIM §3.1). It starts with a direct ping. If that fails or is not answered in time, helpers ping the peer. The
 * direct ping stays open in the meantime, and a late answer still counts. The probe ends after at most two timeouts.
 */
export class ProbeRun {
  readonly plan: ProbePlan;
  readonly startedAtMs: number;
  readonly #host: DetectorHost;
  readonly #watch: EventLoopLag;
  readonly #onEnd: ProbeListener;
  readonly #abort = new AbortController();
  #timer: Timer | undefined;
  #phase: 'direct' | 'indirect' | 'over' = 'direct';
  #direct: 'open' | 'failed' | 'refused' = 'open';
  #helpersOpen = 0;
  #missingNacks = 0;
  #hasNack = false;

  constructor(host: DetectorHost, watch: EventLoopLag, plan: ProbePlan, onEnd: ProbeListener) {
    this.#host = host;
    this.#watch = watch;
    this.#onEnd = onEnd;
    this.plan = plan;
    this.startedAtMs = host.runtime.now();
  }

  /** Whether helpers were asked and none of them has replied. This node may then be the one that is cut off. */
  get lacksAllNacks(): boolean {
    return this.#missingNacks > 0 && !this.#hasNack;
  }

  start(): void {
    const { signal } = this.#abort;
    this.resetTimeout();
    this.#ask(
      async () => this.#host.ping(this.plan.target, signal),
      () => this.#end({ kind: 'answered', isLate: this.#phase === 'indirect' }),
      (error) => this.#onPingFailed(error),
    );
  }

  /** Gives the current phase its whole time from now on. */
  resetTimeout(): void {
    this.#timer?.cancel();
    const timer = this.#watch.after(this.plan.timeoutMs, () => {
      // This timer may have revealed a stall, which has reset it.
      if (this.#timer !== timer) return;
      if (this.#phase === 'direct') this.#askHelpers();
      else this.#onTimeUp();
    });
    this.#timer = timer;
  }

  /** Cancels the probe without calling the listener. */
  cancel(): void {
    if (this.#isOver()) return;
    this.#phase = 'over';
    this.#timer?.cancel();
    this.#abort.abort(OVER);
  }

  /** Runs a request as a task of the scope. Its result is ignored when the probe has already ended. */
  #ask<T>(work: () => Promise<T>, onAnswer: (answer: T) => void, onFailure: (error: Error) => void): void {
    const { signal } = this.#abort;
    const ifOpen = (act: () => void): void => {
      if (this.#host.scope.isClosing) this.cancel();
      // If this process was stalled, this call cancels the probe before its result is used.
      if (!this.#isOver()) this.#watch.look();
      if (!this.#isOver()) act();
    };
    this.#host.scope.spawn('probe', () =>
      abortable(work(), 'a probe', { signal }).then(
        (answer) => ifOpen(() => onAnswer(answer)),
        (thrown) => ifOpen(() => onFailure(toError(thrown))),
      ),
    );
  }

  #isOver(): boolean {
    return this.#phase === 'over';
  }

  #onPingFailed(error: Error): void {
    this.#direct = isSureFailure(error) ? 'refused' : 'failed';
    if (this.#phase === 'direct') this.#askHelpers();
    else this.#endIfHopeless();
  }

  #askHelpers(): void {
    if (this.#phase !== 'direct') return;
    const { target } = this.plan;
    const { signal } = this.#abort;
    this.#phase = 'indirect';
    this.resetTimeout();
    const helpers = this.plan.chooseHelpers();
    this.#helpersOpen = helpers.length;
    for (const helper of helpers) {
      this.#ask(
        async () => this.#host.pingThrough(helper, target, signal),
        (isAlive) => this.#onHelper(helper, isAlive),
        () => this.#onHelperSilent(),
      );
    }
    this.#endIfHopeless();
  }

  #onHelper(helper: PeerId, isAlive: boolean): void {
    this.#helpersOpen--;
    this.#hasNack ||= !isAlive;
    if (isAlive) this.#end({ kind: 'reached', helper });
    else this.#endIfHopeless();
  }

  #onHelperSilent(): void {
    this.#helpersOpen--;
    this.#missingNacks++;
    this.#endIfHopeless();
  }

  #onTimeUp(): void {
    if (this.#isOver()) return;
    this.#missingNacks += this.#helpersOpen;
    this.#end({ kind: 'silent', isRefused: this.#direct === 'refused' });
  }

  #endIfHopeless(): void {
    if (this.#direct === 'open' || this.#helpersOpen > 0) return;
    this.#end({ kind: 'silent', isRefused: this.#direct === 'refused' });
  }

  #end(outcome: ProbeOutcome): void {
    this.cancel();
    this.#onEnd(this, outcome, this.#missingNacks);
  }
}

/** Maximum depth to which the causes of an error are examined. */
const CAUSES_MAX = 8;

/**
 * Whether an error proves that the peer's process does not accept connections. Timeouts, cancellations, a closed old connection and missing
 * addresses prove nothing.
 */
function isSureFailure(error: unknown, depth = 0): boolean {
  if (!(error instanceof Error) || depth > CAUSES_MAX) return true;
  if (UNSURE.some((kind) => error instanceof kind)) return false;
  // These errors are recognised by name, because the platform throws them too.
  if (error.name === 'AbortError' || error.name === 'TimeoutError') return false;
  if (error instanceof PeerUnreachableError && error.addresses.length === 0) return false;
  const causes: unknown[] = error instanceof AggregateError ? [error.cause, ...error.errors] : [error.cause];
  return causes.every((cause) => isSureFailure(cause, depth + 1));
}

const UNSURE = [AbortedError, ClosedError, LinkEndedError] as const;
