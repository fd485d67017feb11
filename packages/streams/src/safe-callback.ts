import { createLog, onRejection, type Scope, toError } from '@mosaik/primitives';

const log = createLog('callbacks');

/** The callbacks that have thrown, by the scope in which they are called. */
const thrownIn = new WeakMap<Scope, Set<string>>();

/**
 * Calls a function that the user provided. If it throws, the error is reported, and the caller gets `otherwise`. So a predicate that fails
 * for one peer does not affect the others.
 */
export function safeCall<T>(scope: Scope, name: string, { call, otherwise }: UserCall<T>): T {
  try {
    const result = call();
    onRejection(result, (thrown) => report(scope, name, toError(thrown)));
    return result;
  } catch (thrown) {
    report(scope, name, toError(thrown));
    return otherwise;
  }
}

/** Writes the first error of a callback to standard error. A predicate runs for each peer, so further errors only appear in the log. */
function report(scope: Scope, name: string, { message, stack = message }: Error): void {
  if (scope.isClosing) return;
  const names = thrownIn.get(scope) ?? new Set();
  const write = names.has(name) ? log.error : log.alert;
  thrownIn.set(scope, names.add(name));
  write('%s/%s has thrown: %s', scope.path, name, stack);
}

interface UserCall<T> {
  readonly call: () => T;
  /** Result if the function throws. */
  readonly otherwise: T;
}
