import { type Condition, type ConditionSource, createCondition, InFlightSet } from '@mosaik/primitives';

/** Notifies listeners that something has changed. The listeners check for themselves what it was. */
export class Changes {
  readonly #listeners = new InFlightSet<() => void>();

  get hasListeners(): boolean {
    return this.#listeners.size > 0;
  }

  notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  subscribe(listener: () => void): () => void {
    const own = (): void => listener();
    this.#listeners.add(own);
    return () => void this.#listeners.delete(own);
  }

  condition(description: string, check: () => boolean, ended?: ConditionSource['ended']): Condition {
    return createCondition({ description, check, ended, subscribe: (listener) => this.subscribe(listener) });
  }
}
