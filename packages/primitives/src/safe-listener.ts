import { toError } from './errors.ts';
import { InvariantError } from './invariant.ts';
import { createLog } from './log.ts';
import { onRejection } from './thenable.ts';

const log = createLog('callbacks');

/**
 * Wraps a listener, so that its errors do not reach the code that notifies it. The first error is written to standard error, and further
 * ones only to the log. An {@link InvariantError} is passed on, because mosaik must not continue after a bug of its own.
 */
export function safeListener<Args extends readonly unknown[]>(
  listener: (...args: Args) => void,
): (...args: Args) => void {
  let hasThrown = false;
  const report = (thrown: unknown): void => {
    if (thrown instanceof InvariantError) throw thrown;
    const { message, stack = message } = toError(thrown);
    const write = hasThrown ? log.error : log.alert;
    hasThrown = true;
    write('a listener has thrown: %s', stack);
  };
  return (...args) => {
    try {
      onRejection(listener(...args), report);
    } catch (thrown) {
      report(thrown);
    }
  };
}
