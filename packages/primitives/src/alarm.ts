import type { Timer } from './runtime/runtime.ts';
import type { Scope } from './scope.ts';

/** Handles an alarm. Returns the monotonic time of the next one, or infinity. */
export type OnAlarm = (nowMs: number) => number;

/** Delay of the next alarm if the handler has thrown, in ms. */
const AFTER_ERROR_MS = 100;

/** One timer for many deadlines. It sleeps until the earliest of them. */
export class Alarm {
  readonly #scope: Scope;
  readonly #onAlarm: OnAlarm;
  #dueAtMs = Number.POSITIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(scope: Scope, onAlarm: OnAlarm) {
    this.#scope = scope;
    this.#onAlarm = onAlarm;
  }

  /** Makes sure that the handler runs at a monotonic time or earlier. */
  runBy(dueAtMs: number): void {
    if (dueAtMs >= this.#dueAtMs || this.#scope.isClosing) return;
    const nowMs = this.#scope.runtime.now();
    const delayMs = Math.max(Math.ceil(dueAtMs - nowMs), 1);
    if (nowMs + delayMs >= this.#dueAtMs) return;
    this.#dueAtMs = nowMs + delayMs;
    this.#timer?.cancel();
    this.#timer = this.#scope.after(delayMs, () => this.#run());
  }

  #run(): void {
    const nowMs = this.#scope.runtime.now();
    this.#dueAtMs = Number.POSITIVE_INFINITY;
    let nextAtMs = nowMs + AFTER_ERROR_MS;
    try {
      nextAtMs = this.#onAlarm(nowMs);
    } finally {
      this.runBy(nextAtMs);
    }
  }
}
