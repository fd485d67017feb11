import { Alarm, type Scope, type Timer, TurnBudget } from '@mosaik/primitives';

/** Pauses end at multiples of this time, so that many groups wake up together, in ms. */
const PAUSES_MS = 1_000;
/** Pauses of at least this duration end early, at multiples of a longer step, in ms. A node with 50 idle groups would otherwise wake every second. */
const LONG_PAUSE_MS = 30_000;
/** Maximum time by which a long pause ends early, in units of {@link PAUSES_MS}. */
const EARLY_STEPS_MAX = 10;
/** Long pauses end early by at most this number of {@link PAUSES_MS}, divided by the number of groups. About a hundred groups then wake together. */
const EARLY_STEPS_OF_ALL_GROUPS = 5_000;

/** A group of this node that receives ticks. */
export interface Ticked {
  tick(): void;
  /** Called when a pause has ended. Ticks follow from then on. */
  onPauseOver(): void;
}

/** Controls the ticks of one group. */
export interface Ticking extends Disposable {
  /** Stops the ticks for about `durationMs`, or until `resume` is called. */
  pause(durationMs: number): void;
  resume(): void;
  /** Returns the number of groups of this node. */
  groupCount(): number;
}

/**
 * One timer for all groups of a node, so that the messages they send at a tick leave together. It runs only while a group needs ticks. All
 * paused groups share a second timer.
 */
export class Ticker {
  readonly #scope: Scope;
  readonly #tickMs: number;
  readonly #ticking = new Set<Ticked>();
  readonly #paused = new Map<Ticked, number>();
  readonly #budget: TurnBudget;
  readonly #pauseEnds: Alarm;
  #isInRound = false;
  #timer: Timer | undefined;

  constructor(scope: Scope, tickMs: number) {
    this.#scope = scope;
    this.#tickMs = tickMs;
    this.#budget = new TurnBudget(scope.runtime);
    this.#pauseEnds = new Alarm(scope, (nowMs) => this.#endPauses(nowMs));
  }

  /** Sends ticks to a group until the returned object is disposed. */
  add(ticked: Ticked): Ticking {
    this.#move(ticked, 'ticking');
    return {
      pause: (durationMs) => this.#move(ticked, this.#endOfPause(durationMs)),
      resume: () => {
        if (this.#paused.has(ticked)) this.#move(ticked, 'ticking');
      },
      groupCount: () => this.#groupCount,
      [Symbol.dispose]: () => this.#move(ticked, 'nowhere'),
    };
  }

  get #groupCount(): number {
    return this.#ticking.size + this.#paused.size;
  }

  #endOfPause(durationMs: number): number {
    const endMs = this.#scope.runtime.now() + durationMs;
    const steps = Math.floor(EARLY_STEPS_OF_ALL_GROUPS / this.#groupCount);
    if (durationMs < LONG_PAUSE_MS || steps <= 1) return Math.ceil(endMs / PAUSES_MS) * PAUSES_MS;
    const stepMs = Math.min(steps, EARLY_STEPS_MAX) * PAUSES_MS;
    return Math.floor(endMs / stepMs) * stepMs;
  }

  #move(ticked: Ticked, to: 'ticking' | 'nowhere' | number): void {
    this.#ticking.delete(ticked);
    this.#paused.delete(ticked);
    if (to === 'ticking') this.#ticking.add(ticked);
    else if (to !== 'nowhere') this.#paused.set(ticked, to);
    if (typeof to === 'number') this.#pauseEnds.runBy(to);
    if (this.#ticking.size > 0) {
      this.#timer ??= this.#scope.every(this.#tickMs, () => this.#tick());
    } else {
      this.#timer?.cancel();
      this.#timer = undefined;
    }
  }

  /** Skips the tick if some groups still wait for the previous one, so that ticks do not accumulate. */
  #tick(): void {
    if (!this.#isInRound) this.#scope.spawn('ticks', () => this.#round());
  }

  async #round(): Promise<void> {
    this.#isInRound = true;
    try {
      await this.#budget.forEach([...this.#ticking], (ticked) => {
        if (this.#ticking.has(ticked)) ticked.tick();
      });
    } finally {
      this.#isInRound = false;
    }
  }

  /** Returns the end of the next pause. */
  #endPauses(nowMs: number): number {
    let nextAtMs = Number.POSITIVE_INFINITY;
    for (const [ticked, untilMs] of [...this.#paused]) {
      if (untilMs > nowMs) {
        nextAtMs = Math.min(nextAtMs, untilMs);
      } else {
        this.#move(ticked, 'ticking');
        ticked.onPauseOver();
      }
    }
    return nextAtMs;
  }
}
