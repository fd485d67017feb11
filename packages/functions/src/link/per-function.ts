import type { FunctionId } from '@mosaik/primitives';

/** Number of functions below which no state is removed. */
const KEPT_MIN = 256;

/**
 * A state for each function of a link. A program may call a new name for each session, so idle states are removed when their number has doubled.
 * Removing them at once would allocate one for each sequential call.
 */
export class PerFunction<State extends { readonly isIdle: boolean }> {
  readonly #states = new Map<FunctionId, State>();
  readonly #create: () => State;
  #limit = KEPT_MIN;

  constructor(create: () => State) {
    this.#create = create;
  }

  get(id: FunctionId): State | undefined {
    return this.#states.get(id);
  }

  /** Returns the state of a function. The caller may only keep it while it is not idle. */
  getOrCreate(id: FunctionId): State {
    const known = this.#states.get(id);
    if (known !== undefined) return known;
    if (this.#states.size >= this.#limit) this.#removeIdle();
    const state = this.#create();
    this.#states.set(id, state);
    return state;
  }

  #removeIdle(): void {
    for (const [id, state] of this.#states) if (state.isIdle) this.#states.delete(id);
    this.#limit = Math.max(KEPT_MIN, 2 * this.#states.size);
  }
}
