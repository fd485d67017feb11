import type { Job, SharedSource, StateEvent, Worker } from '@mosaik/collections/extension';
import { ITEMS_PER_TURN, type Runtime } from '@mosaik/primitives';

/** Receives the jobs that a worker has got or lost, as they were while it had them and when they failed. Undefined if changes were skipped. */
type Listener = (jobs: readonly Job[] | undefined) => void;

/** Notifies only those workers of a node that a change concerns. */
export class Assignments {
  readonly #runtime: Runtime;
  readonly #live: SharedSource['live'];
  /** By the id of the worker. */
  readonly #listeners = new Map<string, Listener>();
  /** The workers that are yet to be notified, with their jobs. */
  readonly #changed = new Map<string, Job[] | undefined>();
  #subscriptions: (() => void)[] = [];

  constructor(runtime: Runtime, live: SharedSource['live']) {
    this.#runtime = runtime;
    this.#live = live;
  }

  /** Number of workers that this node has for the queue. */
  get workers(): number {
    return this.#listeners.size;
  }

  /** Calls `listener` after the worker or its jobs have changed. Returns a function that cancels this. */
  subscribe(worker: string, listener: Listener): () => void {
    if (this.#listeners.size === 0)
      this.#subscriptions = [
        this.#live.observe((events) => this.#collect(events)),
        this.#live.subscribe(() => this.#onApplied()),
      ];
    this.#listeners.set(worker, listener);
    return () => {
      this.#listeners.delete(worker);
      if (this.#listeners.size === 0) for (const unsubscribe of this.#subscriptions.splice(0)) unsubscribe();
    };
  }

  #collect(events: readonly StateEvent[]): void {
    for (const event of events) {
      if (event.type === 'change') {
        const before = event.change.before as Job | Worker | undefined;
        const after = event.change.after as Job | Worker | undefined;
        this.#add(before);
        this.#add(after);
        // The job may be deleted or retried before its worker is notified.
        if (isJob(before) && before.worker !== null && isJob(after) && after.state === 'failed')
          this.#changed.get(before.worker)?.push(after);
      } else if (event.type === 'replaced') {
        // The removal of a drain needs no notification, because it contains no job that a worker has.
        for (const worker of this.#listeners.keys()) this.#changed.set(worker, undefined);
      }
    }
  }

  #add(entry: Job | Worker | undefined): void {
    if (entry === undefined) return;
    const worker = isJob(entry) ? entry.worker : entry.id;
    if (worker === null || !this.#listeners.has(worker)) return;
    if (!this.#changed.has(worker)) this.#changed.set(worker, []);
    if (isJob(entry)) this.#changed.get(worker)?.push(entry);
  }

  /** Commands that concern many workers have used up this turn of the event loop. */
  #onApplied(): void {
    if (this.#live.failure !== undefined)
      for (const worker of this.#listeners.keys()) this.#changed.set(worker, undefined);
    if (this.#changed.size <= ITEMS_PER_TURN) this.#notify();
    else this.#runtime.yieldTo(() => this.#notify());
  }

  #notify(): void {
    for (const [worker, jobs] of this.#changed) {
      this.#changed.delete(worker);
      this.#listeners.get(worker)?.(jobs);
    }
  }
}

function isJob(entry: Job | Worker | undefined): entry is Job {
  return entry !== undefined && 'order' in entry;
}
