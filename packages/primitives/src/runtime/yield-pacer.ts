import { IndexedQueue } from '../indexed-queue.ts';
import type { Runtime } from './runtime.ts';

/** Time that the callbacks may take in one turn of the event loop, in ms, unless other events take longer. */
const TURN_MS = 8;
/** Time of the other events in each turn from which the event loop counts as busy, in ms. */
const BUSY_MS = 2;
/** Limit for continuing in the same turn, in ms. The other events may be work that the callbacks have caused. */
const CONTINUED_MS_MAX = 25;
/** Number of tasks that a turn has for postponed callbacks. */
const TASKS_MIN = 32;
const TASKS_MAX = 1_024;
/** Further tasks for each ms of other events. They suffice for slices of about 0.1 ms. */
const TASKS_PER_MS = 4;

/**
 * Limits the time that all paced callbacks of `yieldTo` take in one turn of the event loop, and postpones the others in their order. Node runs all of
 * them in one turn, so 200 groups that each work for a millisecond would block it for 200 ms.
 *
 * While the event loop is busy, a callback that yields again continues in the same turn. Otherwise work in short slices would get only one slice in
 * each long turn, and a member of a group would fall behind for ever.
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
  /** The shorter one of the last two waits for other events. A single long one, such as a garbage collection, does not count. */
  #othersMs = 0;

  constructor(platform: Pick<Runtime, 'now' | 'yieldTo'>) {
    this.#platform = platform;
  }

  yieldTo(callback: () => void): void {
    if (this.#postponed.length === 0) this.#pausedAtMs = this.#platform.now();
    const turn = this.#turn;
    if (this.#othersMs >= BUSY_MS) {
      this.#postpone(callback);
      // The fake timers of a test may have discarded the tasks that were scheduled in this turn.
      this.#platform.yieldTo(() => {
        this.#beginTask(turn);
        this.#schedulePostponed();
      });
      return;
    }
    this.#platform.yieldTo(() => {
      const isFirstInTurn = turn === this.#turn;
      const nowMs = this.#beginTask(turn);
      if (this.#postponed.length > 0) return this.#postpone(callback);
      if (isFirstInTurn) this.#endPause(nowMs);
      this.#pausedAtMs = nowMs;
      if (nowMs < this.#turnEndsAtMs) callback();
      else this.#postpone(callback);
    });
  }

  /** Like {@link YieldPacer.yieldTo}, but the callback runs in the next turn at the latest. */
  yieldUrgently(callback: () => void): void {
    let hasRun = false;
    const runOnce = (): void => {
      if (hasRun) return;
      hasRun = true;
      callback();
    };
    this.yieldTo(runOnce);
    this.#platform.yieldTo(runOnce);
  }

  #postpone(callback: () => void): void {
    this.#postponed.push(callback);
    this.#schedulePostponed();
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
    if (this.#scheduledInTurn === turn || this.#postponed.length === 0) return;
    this.#scheduledInTurn = turn;
    let startMs: number | undefined;
    let earlier = 0;
    const task = (): void => {
      const nowMs = this.#beginTask(turn);
      if (startMs === undefined) {
        [startMs, earlier] = [nowMs, this.#postponed.length];
        this.#endPause(nowMs);
      }
      this.#pausedAtMs = nowMs;
      // In a busy process, the callbacks get half as much time as the other events.
      const halfMs = this.#othersMs / 2;
      const shareMs = earlier-- > 0 ? Math.max(TURN_MS, halfMs) : Math.min(halfMs, CONTINUED_MS_MAX);
      const next = nowMs < startMs + shareMs ? this.#postponed.shift() : undefined;
      this.#schedulePostponed();
      next?.();
    };
    const count = Math.min(TASKS_MIN + this.#postponed.length + TASKS_PER_MS * this.#othersMs, TASKS_MAX);
    for (let index = 0; index < count; index++) this.#platform.yieldTo(task);
  }

  #endPause(nowMs: number): void {
    const pauseMs = nowMs - this.#pausedAtMs;
    this.#othersMs = Math.min(pauseMs, this.#lastPauseMs);
    this.#lastPauseMs = pauseMs;
  }
}
