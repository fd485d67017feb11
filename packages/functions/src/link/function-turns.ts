import type { FunctionId } from '@mosaik/primitives';

/** A call of a function. */
export interface OfFunction {
  readonly functionId: FunctionId;
}

/** A queue of calls in which the functions take turns. So the backlog of one function does not delay the calls of another. */
export class FunctionTurns<Call extends OfFunction> {
  /** The functions in the order of their turns. Each has at least one call. */
  readonly #functions = new Map<FunctionId, Set<Call>>();

  /** Adds a call behind the others of its function, unless it is in the queue. */
  add(call: Call): void {
    const calls = this.#functions.get(call.functionId);
    if (calls === undefined) this.#functions.set(call.functionId, new Set([call]));
    else calls.add(call);
  }

  delete(call: Call): void {
    const calls = this.#functions.get(call.functionId);
    if (calls?.delete(call) === true && calls.size === 0) this.#functions.delete(call.functionId);
  }

  /** Removes and returns the first call of the next function. */
  take(): Call | undefined {
    for (const [id, calls] of this.#functions) {
      const [call] = calls;
      calls.delete(call as Call);
      if (calls.size === 0 || this.#functions.size > 1) this.#functions.delete(id);
      if (calls.size > 0) this.#functions.set(id, calls);
      return call;
    }
    return undefined;
  }
}
