import { requireAtLeast } from '../options.ts';
import type { Runtime, Timer, TimerOptions } from './runtime.ts';
import { TimerPacer } from './timer-pacer.ts';
import { YieldPacer } from './yield-pacer.ts';

/** The longest delay of a platform timer: Node and browsers use a signed 32-bit number, and fire at once beyond it. */
const LONGEST_DELAY_MS = 2 ** 31 - 1;

/** Maximum number of bytes per call of `getRandomValues` (Web Cryptography API §10.1.1). */
const RANDOM_BYTES_AT_ONCE = 65_536;

const now = (): number => performance.now();
const platform = { now, yieldTo: chooseYield() };
const timers = new TimerPacer(platform);
const yields = new YieldPacer(platform);
/** Urgent work has its own share of each turn. Otherwise many subscriptions would make the groups of a busy process fall behind. */
const urgentYields = new YieldPacer(platform);

class SystemTimer implements Timer {
  /** Undefined after the timer was cancelled. */
  #callback: (() => void) | undefined;
  readonly #isUrgent: boolean;
  #remainingMs: number;
  #handle: ReturnType<typeof setTimeout> | undefined;

  constructor(delayMs: number, callback: () => void, options: TimerOptions | undefined) {
    requireAtLeast('delayMs', 0, delayMs);
    this.#callback = callback;
    this.#isUrgent = options?.isUrgent === true;
    this.#remainingMs = delayMs;
    this.#arm();
  }

  cancel(): void {
    this.#callback = undefined;
    clearTimeout(this.#handle);
  }

  #arm(): void {
    const stepMs = Math.min(this.#remainingMs, LONGEST_DELAY_MS);
    this.#remainingMs -= stepMs;
    this.#handle = setTimeout(() => (this.#remainingMs > 0 ? this.#arm() : this.#onDue()), stepMs);
  }

  #onDue(): void {
    const admitted = this.#isUrgent ? undefined : timers.admit();
    if (admitted === undefined) this.#callback?.();
    else admitted.then(() => this.#callback?.()).catch(throwUncaught);
  }
}

/** Reports an error as that of any other timer. Many programs only log unhandled rejections, and would continue after a bug. */
function throwUncaught(thrown: unknown): void {
  queueMicrotask(() => {
    throw thrown;
  });
}

function randomBytes(count: number): Uint8Array {
  const bytes = new Uint8Array(count);
  for (let start = 0; start < count; start += RANDOM_BYTES_AT_ONCE) {
    crypto.getRandomValues(bytes.subarray(start, start + RANDOM_BYTES_AT_ONCE));
  }
  return bytes;
}

/** Uses `setImmediate` if it exists (in Node), and otherwise a message channel, because browsers delay nested timers by at least 4 ms. */
function chooseYield(): (callback: () => void) => void {
  if (typeof setImmediate === 'function') return (callback) => void setImmediate(callback);
  const waiting: (() => void)[] = [];
  const { port1, port2 } = new MessageChannel();
  port1.addEventListener('message', () => waiting.shift()?.());
  port1.start();
  return (callback) => {
    waiting.push(callback);
    port2.postMessage(null);
  };
}

/** The runtime of the current platform, with real clocks, timers and random numbers. */
export const systemRuntime: Runtime = {
  now,
  wallNow: () => Date.now(),
  setTimer: (delayMs, callback, options) => new SystemTimer(delayMs, callback, options),
  yieldTo(callback, options) {
    if (options?.isPaced !== true) platform.yieldTo(callback);
    else if (options.isUrgent === true) urgentYields.yieldUrgently(callback);
    else yields.yieldTo(callback);
  },
  random: () => Math.random(),
  randomBytes,
};
