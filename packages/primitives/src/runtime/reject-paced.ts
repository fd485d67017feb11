import type { Runtime } from './runtime.ts';
import { TurnBudget } from './turn-budget.ts';

/** Number of errors after which other events run. Validating a value and creating an error takes up to 0.1 ms. */
const ERRORS_PER_TURN = 16;

const budgets = new WeakMap<Runtime, TurnBudget>();

/**
 * Returns a rejected promise, which sometimes waits for the next turn of the event loop. Use it for calls that fail without any I/O. A loop that
 * awaits thousands of them, such as an import of invalid rows, would otherwise keep the node from answering its peers.
 */
export function rejectPaced(runtime: Runtime, error: unknown): Promise<never> {
  const budget = budgets.get(runtime) ?? new TurnBudget(runtime, ERRORS_PER_TURN);
  budgets.set(runtime, budget);
  return budget.spendItems()?.then(() => Promise.reject(error)) ?? Promise.reject(error);
}
