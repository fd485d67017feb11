import { safeListener } from '@mosaik/primitives';
import type { GroupState } from '../state/group-state.ts';

/** Receives the names of the collections that commands may have changed. Undefined if anything may have changed. */
export type StateListener = (touched: ReadonlySet<string> | undefined) => void;

/** The listeners of a replica. A space can contain thousands of collections, so a command only notifies those that it concerns. */
export class StateListeners {
  /** In the order in which they were added. */
  readonly #all = new Set<StateListener>();
  /** By the name of their collection. Listeners of the whole group have none. */
  readonly #byName = new Map<string | undefined, Set<StateListener>>();

  /** Returns a function that removes the listener. With a name, commands for other collections do not notify it. */
  add(listener: StateListener, name: string | undefined): () => void {
    // An error would make the later listeners miss the change.
    const own = safeListener(listener);
    const sameName = this.#byName.get(name) ?? new Set();
    this.#byName.set(name, sameName.add(own));
    this.#all.add(own);
    return () => {
      this.#all.delete(own);
      if (sameName.delete(own) && sameName.size === 0) this.#byName.delete(name);
    };
  }

  notifyAll(): void {
    for (const listener of [...this.#all]) listener(undefined);
  }

  /** Notifies the listeners that the commands since the last call concern. The first call for a state notifies all listeners. */
  notifyTouched(state: GroupState | undefined): void {
    const touched = state?.touched;
    if (state !== undefined) state.touched = new Set();
    if (touched === undefined) this.notifyAll();
    else
      for (const listener of [undefined, ...touched].flatMap((name) => [...(this.#byName.get(name) ?? [])]))
        listener(touched);
  }
}
