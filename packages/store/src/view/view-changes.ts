import { createWatch, type Runtime, type Watch } from '@mosaik/primitives';

/** Notifies the subscribers and the waits of a view of its changes. */
export class ViewChanges {
  readonly #count = createWatch(0);
  readonly watch: Watch<number> = this.#count;
  readonly #runtime: Runtime;
  #isPending = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  notify(): void {
    this.#isPending = false;
    if (!this.#count.isClosed) this.#count.update((count) => count + 1);
  }

  /** Notifies once for all calls in this turn of the event loop. Otherwise a thousand subscribers would take most of the time of a backlog. */
  notifySoon(): void {
    if (!this.#isPending) this.#runtime.yieldTo(() => this.#flush());
    this.#isPending = true;
  }

  close(): void {
    this.#flush();
    this.#count.close();
  }

  #flush(): void {
    if (this.#isPending) this.notify();
  }
}
