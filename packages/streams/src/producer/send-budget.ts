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
/** Number of datums until the first reading of the clock after a turn that has run out of time. */
const CLOCK_EVERY_SLOW = 1;
/** A loop of sends needs a few microtasks for each datum. After this number without one, it probably waits for something else. */
const IDLE_MICROTASKS = 4;
/** Producers that send within this number of microtasks after the start of a pause have helped to cause it. */
const NEW_PAUSE_MICROTASKS = 16;
/** With more busy producers, the garbage collector tends to free their slabs between their turns. */
const FEW_PRODUCERS = 32;

/** Limits the time that the producers of a node, and the application that creates their data, take in a turn of the event loop. */
export class SendBudget extends TurnBudget {
  readonly #runtime: Runtime;
  /** Datums since the last reading of the clock. */
  #untimed = 0;
  #clockEvery = CLOCK_EVERY_MIN;
  /** The reading from which the time counts, and whether no other events have run since. */
  #slice: { readonly sinceMs: number; readonly isSameTurn: boolean } | undefined;
  /** The producers that wait for their part of a turn, in order. */
  readonly #busy = new Map<object, PromiseWithResolvers<void>>();
  #isResuming = false;
  #isPauseNew = false;
  /** Number of microtasks since the last datum. */
  #idleMicrotasks = 0;

  constructor(runtime: Runtime) {
    super(runtime, DATUMS_PER_TURN);
    this.#runtime = runtime;
  }

  /** Number of datums after which the clock is read again. */
  get untilClock(): number {
    return this.#clockEvery - this.#untimed;
  }

  /** Whether many producers wait for their part of a turn. */
  get hasManyWaiting(): boolean {
    return this.#busy.size > FEW_PRODUCERS;
  }

  /** Counts datums with their encoded size, and returns {@link TurnBudget.pause}. */
  spendDatums(datums: number, bytes: number): Promise<void> | undefined {
    const count = datums + Math.floor(bytes / BYTES_PER_DATUM);
    this.#untimed += count;
    this.#idleMicrotasks = 0;
    const before = this.pause;
    const isLate = this.#untimed >= this.#clockEvery && this.#isLate();
    const pause = this.spendItems(isLate ? DATUMS_PER_TURN : count);
    if (pause === undefined) return undefined;
    if (before === undefined) void this.#markNewPause();
    this.#slice = undefined;
    this.#clockEvery = isLate ? CLOCK_EVERY_SLOW : CLOCK_EVERY_MIN;
    return pause;
  }

  /**
   * Returns a promise that resolves when a producer may continue, or undefined if the budget is not used up. The producers that have used it up take
   * turns. Others, such as one that sends from a timer, wait only for the end of the pause.
   */
  pauseOf(producer: object, isBusy: boolean = this.#isPauseNew): Promise<void> | undefined {
    if (this.pause === undefined || !isBusy) return this.pause;
    const known = this.#busy.get(producer);
    if (known !== undefined) return known.promise;
    const resumed = Promise.withResolvers<void>();
    this.#busy.set(producer, resumed);
    if (!this.#isResuming) void this.#resume();
    return resumed.promise;
  }

  async #markNewPause(): Promise<void> {
    this.#isPauseNew = true;
    for (let left = NEW_PAUSE_MICROTASKS; left > 0; left--) await undefined;
    this.#isPauseNew = false;
  }

  /**
   * Resumes each busy producer when the previous one has stopped sending. If all continued together, each would send a block with a single datum, and
   * the turn would grow with their number.
   */
  async #resume(): Promise<void> {
    this.#isResuming = true;
    for (const [producer, { resolve }] of this.#busy) {
      // Not a loop: other senders could use up each new budget first.
      if (this.pause !== undefined) await this.pause;
      this.#busy.delete(producer);
      resolve();
      this.#idleMicrotasks = 0;
      while (this.#busy.size > 0 && this.#idleMicrotasks++ < IDLE_MICROTASKS) await undefined;
    }
    this.#isResuming = false;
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
    if (this.#slice !== undefined) this.#clockEvery = CLOCK_EVERY_MIN;
    this.#slice = slice;
    this.#runtime.yieldTo(() => {
      slice.isSameTurn = false;
    });
    return false;
  }
}
