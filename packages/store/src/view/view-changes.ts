import { createWatch, type Runtime, type WatchSource } from '@mosaik/primitives';

/** Notifies the subscribers and the waits of a view of its changes. */
export class ViewChanges {
  /** Counts the notifications. */
  readonly watch: WatchSource<number> = createWatch(0);
  readonly #runtime: Runtime;
  #isPending = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  notify(): void {
    this.#isPending = false;
    if (!this.watch.isClosed) this.watch.update((count) => count + 1);
  }

  /** Notifies once for all calls in this turn of the event loop. Otherwise a thousand subscribers would take most of the time of a backlog. */
  notifySoon(): void {
    if (!this.#isPending) this.#runtime.yieldTo(() => this.#flush());
    this.#isPending = true;
  }

  close(): void {
    this.#flush();
    this.watch.close();
  }

  #flush(): void {
    if (this.#isPending) this.notify();
  }
}
