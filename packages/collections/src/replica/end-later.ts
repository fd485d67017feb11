import { GroupClosedError } from '@mosaik/groups/definitions';
import { ClosedError, type Condition, type Runtime, rejectPaced, sleep } from '@mosaik/primitives';

/*
 * Calls of a closed collection end a little later. Otherwise, a loop that ignores errors would run in microtasks alone: no timer of the process
 * would fire again, so the node could not close and the process could not end.
 */

/** Time in ms until a call of a closed collection ends. */
const DELAY_MS = 10;

export async function endLater(runtime: Runtime): Promise<void> {
  await sleep(runtime, DELAY_MS);
}

/** Runs an operation. If it fails because the collection or its node is closed, passes the error on later. */
export async function rejectLater<Result>(runtime: Runtime, run: () => Promise<Result>): Promise<Result> {
  try {
    return await run();
  } catch (thrown) {
    return await throwLater(runtime, thrown);
  }
}

/** Rejects with an error, and waits before that if the error means that the collection or its node is closed. */
export async function throwLater(runtime: Runtime, thrown: unknown): Promise<never> {
  if (thrown instanceof ClosedError || thrown instanceof GroupClosedError) await endLater(runtime);
  throw thrown;
}

/** Returns the writes of a handle, whose errors let other events run. */
export function withPacedErrors<Writes extends object>(runtime: Runtime, writes: Writes): Writes {
  const reject = (thrown: unknown): Promise<never> => rejectPaced(runtime, thrown);
  for (const [name, { value: write }] of Object.entries(Object.getOwnPropertyDescriptors(writes))) {
    if (typeof write !== 'function') continue;
    Reflect.set(writes, name, (...values: unknown[]): unknown => {
      const result: unknown = write(...values);
      return result instanceof Promise ? result.catch(reject) : result;
    });
  }
  return writes;
}

/** Returns the condition, whose `wait` rejects later if the collection or its node is closed. */
export function conditionEndingLater(runtime: Runtime, condition: Condition): Condition {
  const wait = condition.wait.bind(condition);
  return Object.assign(condition, {
    wait: (options: Parameters<Condition['wait']>[0]) => rejectLater(runtime, () => wait(options)),
  });
}
