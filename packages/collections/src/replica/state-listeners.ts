import { onAbort, safeListener } from '@mosaik/primitives';
import type { GroupState } from '../state/group-state.ts';

/** Receives the names of the collections that commands may have changed. Undefined if anything may have changed. */
export type StateListener = (touched: ReadonlySet<string> | undefined) => void;

interface Entry {
  readonly listener: StateListener;
  readonly order: number;
}

/**
 * The listeners of a replica. A space can contain thousands of collections, so a command only notifies those that it concerns. They are notified
 * in the order in which they were added, so writes that wait for several new collections keep their order.
 */
export class StateListeners {
  readonly #all = new Set<Entry>();
  /** By the name of their collection. Listeners of the whole group have none. */
  readonly #byName = new Map<string | undefined, Set<Entry>>();
  #added = 0;

  /** Returns a function that removes the listener. With a name, commands for other collections do not notify it. `closed` notifies it when it fires. */
  add(listener: StateListener, name: string | undefined, closed?: AbortSignal): () => void {
    // An error would make the later listeners miss the change.
    const entry = { listener: safeListener(listener), order: this.#added++ };
    const sameName = this.#byName.get(name) ?? new Set();
    this.#byName.set(name, sameName.add(entry));
    this.#all.add(entry);
    const cancel = onAbort(closed, () => entry.listener(undefined));
    return () => {
      cancel();
      this.#all.delete(entry);
      if (sameName.delete(entry) && sameName.size === 0) this.#byName.delete(name);
    };
  }

  /** Notifies the listeners of the whole group and those of the named collections. Without names, notifies all. */
  notify(names?: ReadonlySet<string>): void {
    for (const { listener } of names === undefined ? [...this.#all] : this.#entriesOf(names)) listener(names);
  }

  /** Notifies the listeners that the commands since the last call concern. The first call for a state notifies all listeners. */
  notifyTouched(state: GroupState | undefined): void {
    const touched = state?.touched;
    if (state !== undefined) state.touched = new Set();
    this.notify(touched);
  }

  #entriesOf(names: ReadonlySet<string>): readonly Entry[] {
    const entries = [undefined, ...names].flatMap((name) => [...(this.#byName.get(name) ?? [])]);
    return entries.sort((a, b) => a.order - b.order);
  }
}
