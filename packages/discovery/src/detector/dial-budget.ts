import { type PeerId, type Runtime, TokenBuckets } from '@mosaik/primitives';

/** Limit during an overload. Most suspected peers refute without a dial. */
const DIALS = { burst: 1, perSecond: 0.2 };
/** Further dials for peers that have probably failed, unless this process stalls itself. */
const URGENT_DIALS = { burst: 2, perSecond: 1 };
/** Limit for repeated probes of a node without neighbours. All peers may refuse it, for example after a revocation. */
const ISOLATED_DIALS = { burst: 32, perSecond: 8 };
/** Maximum number of urgent dials that refused ones permit. */
const CREDITS_MAX = 64;
/** More false alarms than these indicate an overload. */
const FALSE_ALARMS = { burst: 4, perSecond: 0.2 };
/** The false alarms of one peer that count. A few slow peers are no overload. */
const FALSE_ALARMS_OF_PEER = { burst: 1, perSecond: 1 / 30 };
/** Time for which an overload is assumed after its last sign, in ms. */
const OVERLOAD_MS = 5_000;

/**
 * Limits the dials of the failure detector during an overload. Without a limit, handshakes delay the answers to probes. This causes more
 * suspicions and more handshakes, and a busy network never recovers. See decision 51.
 */
export class DialBudget {
  readonly #runtime: Runtime;
  readonly #dials: TokenBuckets<void>;
  readonly #urgentDials: TokenBuckets<void>;
  readonly #isolatedDials: TokenBuckets<void>;
  readonly #falseAlarms: TokenBuckets<void>;
  readonly #falseAlarmsOfPeers: TokenBuckets<PeerId>;
  #credits = 0;
  #overloadUntilMs = Number.NEGATIVE_INFINITY;
  #stalledAtMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#dials = new TokenBuckets(runtime, DIALS);
    this.#urgentDials = new TokenBuckets(runtime, URGENT_DIALS);
    this.#isolatedDials = new TokenBuckets(runtime, ISOLATED_DIALS);
    this.#falseAlarms = new TokenBuckets(runtime, FALSE_ALARMS);
    this.#falseAlarmsOfPeers = new TokenBuckets(runtime, FALSE_ALARMS_OF_PEER);
  }

  /** Whether this node or many others seem to be slow, and not to have failed. */
  get isOverloaded(): boolean {
    return this.#runtime.now() < this.#overloadUntilMs;
  }

  /** Counts a dial. Returns false if it must not be made now. */
  take({ isUrgent }: { readonly isUrgent: boolean }): boolean {
    return !this.isOverloaded || (isUrgent && this.#takeUrgent()) || this.#dials.take();
  }

  /** Counts a repeated probe of a node without neighbours. Returns false if it must not be made now. */
  takeIsolated(): boolean {
    return this.#isolatedDials.take();
  }

  /** Records that the process of a suspected peer was running. */
  recordRefutation(peer: PeerId): void {
    if (this.#falseAlarmsOfPeers.take(peer)) this.#countFalseAlarm();
  }

  /** Records that this process has stalled. */
  recordStall(): void {
    this.#stalledAtMs = this.#runtime.now();
    this.#countFalseAlarm();
  }

  /** Records that a peer has refused its first dial. This needs no handshake, and permits two further dials, because processes often end together. */
  recordRefusal(): void {
    if (this.isOverloaded) this.#credits = Math.min(this.#credits + 2, CREDITS_MAX);
  }

  #takeUrgent(): boolean {
    if (this.#credits === 0)
      return this.#runtime.now() - this.#stalledAtMs > OVERLOAD_MS && this.#urgentDials.take();
    this.#credits--;
    return true;
  }

  #countFalseAlarm(): void {
    if (!this.isOverloaded) this.#credits = 0;
    if (!this.#falseAlarms.take()) this.#overloadUntilMs = this.#runtime.now() + OVERLOAD_MS;
  }
}
