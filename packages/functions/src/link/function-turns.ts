import type { FunctionId } from '@mosaik/primitives';

/** A call of a function. */
export interface OfFunction {
  readonly functionId: FunctionId;
}

/** The calls of one function. The iterator is kept, because a new one would skip all deleted calls again. */
interface Backlog<Call> {
  readonly calls: Set<Call>;
  readonly untaken: Iterator<Call>;
}

/** A queue of calls in which the functions take turns. So the backlog of one function does not delay the calls of another. */
export class FunctionTurns<Call extends OfFunction> {
  /** The functions in the order of their turns. Each has at least one call. */
  readonly #functions = new Map<FunctionId, Backlog<Call>>();

  get isEmpty(): boolean {
    return this.#functions.size === 0;
  }

  /** Adds a call behind the others of its function, unless it is in the queue. */
  add(call: Call): void {
    const calls = this.#functions.get(call.functionId)?.calls ?? new Set();
    if (calls.size === 0) this.#functions.set(call.functionId, { calls, untaken: calls.values() });
    calls.add(call);
  }

  /** Returns whether the call was in the queue. */
  delete(call: Call): boolean {
    const calls = this.#functions.get(call.functionId)?.calls;
    if (calls?.delete(call) !== true) return false;
    if (calls.size === 0) this.#functions.delete(call.functionId);
    return true;
  }

  /** Removes and returns the first call of the function whose turn it is. */
  take(): Call | undefined {
    const [backlog] = this.#functions.values();
    const call: Call | undefined = backlog?.untaken.next().value;
    if (call !== undefined) this.delete(call);
    return call;
  }

  /** Moves the function of a call behind the others. */
  endTurn({ functionId }: Call): void {
    const backlog = this.#functions.get(functionId);
    if (backlog === undefined || this.#functions.size === 1) return;
    this.#functions.delete(functionId);
    this.#functions.set(functionId, backlog);
  }
}
