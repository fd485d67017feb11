import type { Runtime, Timer } from '@mosaik/primitives';

/** A runtime whose clock only the test advances. */
export interface ManualRuntime extends Runtime {
  /** Advances the clock, and runs due timers in order. All promises settle in between. */
  advance(ms: number): Promise<void>;
  /** Advances the clock without running timers, as in a blocked event loop. */
  stall(ms: number): void;
  /** Resolves with `promise`. Runs turns of the event loop until then, without advancing the clock. */
  run<T>(promise: Promise<T>): Promise<T>;
  readonly pendingTimers: number;
}

/** Maximum number of turns that a promise may take to settle. The tests need a few. */
const TURNS_MAX = 1_000;

export function manualRuntime(random: () => number = () => 0.5): ManualRuntime {
  let nowMs = 0;
  let sequence = 0;
  const due: { atMs: number; order: number; callback: () => void }[] = [];

  const setTimer = (delayMs: number, callback: () => void): Timer => {
    const entry = { atMs: nowMs + delayMs, order: sequence++, callback };
    due.push(entry);
    due.sort((a, b) => a.atMs - b.atMs || a.order - b.order);
    return { cancel: () => void (due.includes(entry) && due.splice(due.indexOf(entry), 1)) };
  };

  const runtime: ManualRuntime = {
    now: () => nowMs,
    wallNow: () => 1_700_000_000_000 + nowMs,
    setTimer,
    yieldTo: (callback) => void setTimer(0, callback),
    random,
    randomBytes: (count) => new Uint8Array(count).map(() => Math.floor(random() * 256)),
    get pendingTimers() {
      return due.length;
    },
    async advance(ms) {
      const untilMs = nowMs + ms;
      await settle();
      for (let next = due[0]; next && next.atMs <= untilMs; next = due[0]) {
        due.shift();
        nowMs = Math.max(nowMs, next.atMs);
        next.callback();
        await settle();
      }
      nowMs = untilMs;
    },
    stall(ms) {
      nowMs += ms;
    },
    async run(promise) {
      let isSettled = false;
      const settled = (): void => {
        isSettled = true;
      };
      promise.then(settled, settled);
      for (let turn = 0; turn < TURNS_MAX && !isSettled; turn++) await runtime.advance(0);
      if (!isSettled) throw new Error(`not settled within ${TURNS_MAX} turns`);
      return promise;
    },
  };
  return runtime;
}

/** Lets all promises settle that can. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
