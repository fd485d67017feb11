import { onAbort } from '@mosaik/primitives';

/** The background work of a replica. All writer handles share it, and it ends when the last one is closed. */
export class BackgroundWork {
  /** The signals of the open handles. */
  readonly #handles = new Set<AbortSignal>();
  /** Names of the collections whose work runs. */
  readonly #started = new Set<string>();
  #stop: AbortController | undefined;

  /** Calls `start` unless the work of the collection already runs. Its signal fires when the work must end. */
  join(name: string, handleClosed: AbortSignal, start: (stopped: AbortSignal) => void): void {
    if (handleClosed.aborted) return;
    if (!this.#handles.has(handleClosed)) {
      this.#handles.add(handleClosed);
      onAbort(handleClosed, () => this.#leave(handleClosed));
    }
    if (this.#started.has(name)) return;
    this.#started.add(name);
    this.#stop ??= new AbortController();
    start(this.#stop.signal);
  }

  #leave(handleClosed: AbortSignal): void {
    this.#handles.delete(handleClosed);
    if (this.#handles.size > 0) return;
    const stop = this.#stop;
    this.#stop = undefined;
    this.#started.clear();
    stop?.abort(handleClosed.reason);
  }
}
