import { type Scope, TurnBudget } from '@mosaik/primitives';

/** Interval at which the end of pauses is checked, in ms. */
const PAUSES_MS = 1_000;

/** A group of this node that receives ticks. */
export interface Ticked {
  tick(): void;
  /** Called when a pause has ended. Ticks follow from then on. */
  onPauseOver(): void;
}

/** Controls the ticks of one group. */
export interface Ticking extends Disposable {
  /** Stops the ticks for `durationMs`, or until `resume` is called. */
  pause(durationMs: number): void;
  resume(): void;
}

/**
 * One timer for all groups of a node, so that the messages they send at a tick leave together. It runs only while a group needs ticks. All
 * paused groups share a second, slower timer.
 */
export class Ticker {
  readonly #scope: Scope;
  readonly #tickMs: number;
  readonly #ticking = new Set<Ticked>();
  readonly #paused = new Map<Ticked, number>();
  readonly #budget: TurnBudget;
  #isInRound = false;
  #timer: Cancellable | undefined;
  #pauseTimer: Cancellable | undefined;

  constructor(scope: Scope, tickMs: number) {
    this.#scope = scope;
    this.#tickMs = tickMs;
    this.#budget = new TurnBudget(scope.runtime);
  }

  /** Sends ticks to a group until the returned object is disposed. */
  add(ticked: Ticked): Ticking {
    this.#move(ticked, 'ticking');
    return {
      pause: (durationMs) => this.#move(ticked, this.#scope.runtime.now() + durationMs),
      resume: () => {
        if (this.#paused.has(ticked)) this.#move(ticked, 'ticking');
      },
      [Symbol.dispose]: () => this.#move(ticked, 'nowhere'),
    };
  }

  #move(ticked: Ticked, to: 'ticking' | 'nowhere' | number): void {
    this.#ticking.delete(ticked);
    this.#paused.delete(ticked);
    if (to === 'ticking') this.#ticking.add(ticked);
    else if (to !== 'nowhere') this.#paused.set(ticked, to);
    this.#timer = keep(this.#timer, this.#ticking.size > 0, () =>
      this.#scope.every(this.#tickMs, () => this.#tick()),
    );
    this.#pauseTimer = keep(this.#pauseTimer, this.#paused.size > 0, () =>
      this.#scope.every(PAUSES_MS, () => this.#endPauses()),
    );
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

  #endPauses(): void {
    const nowMs = this.#scope.runtime.now();
    for (const [ticked, untilMs] of [...this.#paused]) {
      if (untilMs > nowMs) continue;
      this.#move(ticked, 'ticking');
      ticked.onPauseOver();
    }
  }
}

interface Cancellable {
  cancel(): void;
}

/** Starts a timer when it is needed and cancels it when it no longer is. */
function keep(
  running: Cancellable | undefined,
  isNeeded: boolean,
  start: () => Cancellable,
): Cancellable | undefined {
  if (isNeeded) return running ?? start();
  running?.cancel();
  return undefined;
}
