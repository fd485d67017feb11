import { IndexedQueue } from '../indexed-queue.ts';
import type { Runtime } from './runtime.ts';

/** Time that the callbacks may take in one turn of the event loop, in ms, unless other events take longer. */
const TURN_MS = 8;
/** Number of tasks that a turn has for postponed callbacks. */
const TASKS_MIN = 32;
const TASKS_MAX = 1_024;

/**
 * Limits the time that all paced callbacks of `yieldTo` take in one turn of the event loop, and postpones the others in their order. Node runs all of
 * them in one turn, so 200 groups that each work for a millisecond would block it for 200 ms.
 *
 * Each callback runs in a task of its own, so the promises that it settles count towards its time.
 */
export class YieldPacer {
  readonly #platform: Pick<Runtime, 'now' | 'yieldTo'>;
  readonly #postponed = new IndexedQueue<() => void>();
  #turn = 0;
  #turnEndsAtMs = 0;
  /** The last turn that has scheduled tasks for postponed callbacks. A flag would stay set if the fake timers of a test discarded them. */
  #scheduledInTurn = -1;
  /** Time since which the postponed callbacks have waited for other events. */
  #pausedAtMs = 0;
  #lastPauseMs = 0;

  constructor(platform: Pick<Runtime, 'now' | 'yieldTo'>) {
    this.#platform = platform;
  }

  yieldTo(callback: () => void): void {
    const turn = this.#turn;
    this.#platform.yieldTo(() => {
      const nowMs = this.#beginTask(turn);
      const isFirstInLine = this.#postponed.length === 0;
      if (isFirstInLine && nowMs < this.#turnEndsAtMs) return callback();
      if (isFirstInLine) this.#pausedAtMs = nowMs;
      this.#postponed.push(callback);
      this.#schedulePostponed();
    });
  }

  /** Returns the current time. A task that was scheduled in the latest turn begins a new one. */
  #beginTask(scheduledInTurn: number): number {
    const nowMs = this.#platform.now();
    if (scheduledInTurn === this.#turn) {
      this.#turn++;
      this.#turnEndsAtMs = nowMs + TURN_MS;
    }
    return nowMs;
  }

  /** Schedules adjacent tasks, so that no task of the application runs between them and takes their time. */
  #schedulePostponed(): void {
    const turn = this.#turn;
    if (this.#scheduledInTurn === turn) return;
    this.#scheduledInTurn = turn;
    let endsAtMs: number | undefined;
    const task = (): void => {
      const nowMs = this.#beginTask(turn);
      endsAtMs ??= nowMs + this.#shareMs(nowMs - this.#pausedAtMs);
      this.#pausedAtMs = nowMs;
      const next = nowMs < endsAtMs ? this.#postponed.shift() : undefined;
      if (this.#postponed.length > 0) this.#schedulePostponed();
      next?.();
    };
    const count = Math.min(TASKS_MIN + this.#postponed.length, TASKS_MAX);
    for (let index = 0; index < count; index++) this.#platform.yieldTo(task);
  }

  /**
   * Returns the time for postponed callbacks in this turn. In a busy process, they get half as much as the other events. A single long pause,
   * such as a garbage collection, does not count.
   */
  #shareMs(pauseMs: number): number {
    const shareMs = Math.max(TURN_MS, Math.min(pauseMs, this.#lastPauseMs) / 2);
    this.#lastPauseMs = pauseMs;
    return shareMs;
  }
}
