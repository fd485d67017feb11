import { type Runtime, TurnBudget } from '@mosaik/primitives';

/**
 * Number of datums that all producers accept before other events run, which takes a few milliseconds. Each producer also waits after a full
 * block, but a thousand producers would take seconds to fill their blocks.
 */
const DATUMS_PER_TURN = 4_096;
/** A datum counts once more for each of these bytes. Encoding them takes about as long as accepting a small one. */
const BYTES_PER_DATUM = 256;
/** Time after which other events run if datums take longer, in ms. Shorter turns would send smaller blocks. */
const SENDING_MS = 15;
/** Numbers of datums between two readings of the clock. They double after a pause, because the application may take milliseconds for a datum. */
const CLOCK_EVERY_MIN = 4;
const CLOCK_EVERY = 128;

/** Limits the time that the producers of a node, and the application that creates their data, take in a turn of the event loop. */
export class SendBudget extends TurnBudget {
  readonly #runtime: Runtime;
  /** Datums since the last reading of the clock. */
  #untimed = 0;
  #clockEvery = CLOCK_EVERY_MIN;
  /** The reading from which the time counts, and whether no other events have run since. */
  #slice: { readonly sinceMs: number; readonly isSameTurn: boolean } | undefined;

  constructor(runtime: Runtime) {
    super(runtime, DATUMS_PER_TURN);
    this.#runtime = runtime;
  }

  /** Number of datums after which the clock is read again. */
  get untilClock(): number {
    return this.#clockEvery - this.#untimed;
  }

  /** Counts datums with their encoded size, and returns {@link TurnBudget.pause}. */
  spendDatums(datums: number, bytes: number): Promise<void> | undefined {
    const count = datums + Math.floor(bytes / BYTES_PER_DATUM);
    this.#untimed += count;
    const pause = this.spendItems(
      this.#untimed >= this.#clockEvery && this.#isLate() ? DATUMS_PER_TURN : count,
    );
    if (pause === undefined) return undefined;
    this.#slice = undefined;
    this.#clockEvery = CLOCK_EVERY_MIN;
    return pause;
  }

  #isLate(): boolean {
    const nowMs = this.#runtime.now();
    this.#untimed = 0;
    if (this.#slice !== undefined && nowMs - this.#slice.sinceMs < SENDING_MS) {
      this.#clockEvery = Math.min(2 * this.#clockEvery, CLOCK_EVERY);
      return false;
    }
    if (this.#slice?.isSameTurn === true) return true;
    // The producers may have been idle. A needless pause of `sendMany` would make `trySend` fail.
    const slice = { sinceMs: nowMs, isSameTurn: true };
    this.#slice = slice;
    this.#clockEvery = CLOCK_EVERY_MIN;
    this.#runtime.yieldTo(() => {
      slice.isSameTurn = false;
    });
    return false;
  }
}
