import { type Runtime, TokenBuckets } from '@mosaik/primitives';

/** Limit during an overload, for peers whose connection was lost, or that another node has declared dead. */
const URGENT_DIALS = { burst: 2, perSecond: 1 };
/** Limit during an overload, for all other peers. Most of them refute without a dial. */
const OTHER_DIALS = { burst: 1, perSecond: 0.2 };
/** More false alarms than these indicate an overload. */
const FALSE_ALARMS = { burst: 3, perSecond: 0.2 };
/** Time for which an overload is assumed after its last sign, in ms. */
const OVERLOAD_MS = 5_000;

/**
 * Limits the dials of the failure detector during an overload. Without a limit, handshakes delay the answers to probes. This causes
 * more suspicions and more handshakes, and a busy network never recovers. See decision 51.
 */
export class DialBudget {
  readonly #runtime: Runtime;
  readonly #urgent: TokenBuckets<void>;
  readonly #others: TokenBuckets<void>;
  readonly #falseAlarms: TokenBuckets<void>;
  #overloadUntilMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#urgent = new TokenBuckets(runtime, URGENT_DIALS);
    this.#others = new TokenBuckets(runtime, OTHER_DIALS);
    this.#falseAlarms = new TokenBuckets(runtime, FALSE_ALARMS);
  }

  /** Whether this node or many others seem to be slow, and not to have failed. */
  get isOverloaded(): boolean {
    return this.#runtime.now() < this.#overloadUntilMs;
  }

  /** Counts a dial. Returns false if it must not be made now. */
  take({ isUrgent }: { readonly isUrgent: boolean }): boolean {
    return !this.isOverloaded || (isUrgent ? this.#urgent : this.#others).take();
  }

  /** Records that a suspected peer was running, or that this process has stalled. Failures cause neither, however many they are. */
  recordFalseAlarm(): void {
    if (!this.#falseAlarms.take()) this.#overloadUntilMs = this.#runtime.now() + OVERLOAD_MS;
  }
}
