export { keepListening, onAbort } from './on-abort.ts';
export { rejectPaced } from './reject-paced.ts';
export type { Runtime, Timer, TimerOptions, YieldOptions } from './runtime.ts';
export { systemRuntime } from './system.ts';
export { TimeSlices } from './time-slices.ts';
export { ITEMS_PER_TURN, inTurns, TurnBudget } from './turn-budget.ts';
export {
  abortable,
  jitter,
  PACED,
  randomInt,
  sample,
  sleep,
  throwIfAborted,
  URGENT,
  type WaitOptions,
  waitFor,
  withTimeout,
  yieldNow,
} from './wait.ts';
