export type { Runtime, Timer } from './runtime.ts';
export { systemRuntime } from './system.ts';
export { ITEMS_PER_TURN, inTurns } from './turns.ts';
export {
  abortable,
  jitter,
  randomInt,
  sample,
  sleep,
  throwIfAborted,
  type WaitOptions,
  waitFor,
  withTimeout,
  yieldNow,
} from './wait.ts';
