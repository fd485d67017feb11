import { IndexedQueue } from './indexed-queue.ts';
import { requireInteger } from './options.ts';
import { onAbort } from './runtime/on-abort.ts';
import type { WaitOptions } from './runtime/wait.ts';

/** Replaces events that were dropped because the subscriber was too slow. */
export interface Lagged {
  readonly type: 'lagged';
  /** Number of dropped events. */
  readonly missed: number;
}

/** A subscription to an event stream. It receives events from its creation on, and ends when the loop is left. */
export interface EventSubscription<T> extends AsyncIterableIterator<T | Lagged, void, void>, Disposable {
  /** Number of events that wait to be read. */
  readonly length: number;
}

/** A stream of events. Each subscriber receives all events from the time of its subscription. */
export interface EventStream<T extends { readonly type: string }> extends AsyncIterable<T | Lagged> {
  /**
   * Subscribes to future events until `signal` is aborted.
   *
   * @param options.backlog Maximum number of events that are buffered for this subscriber. Beyond it, the oldest are dropped and a
   * {@link Lagged} item reports their number. Defaults to the backlog of the stream.
   */
  subscribe(options?: WaitOptions & { readonly backlog?: number }): EventSubscription<T>;
}

/** An {@link EventStream} that can emit events. */
export interface EventSource<T extends { readonly type: string }> extends EventStream<T> {
  /** Sends `event` to all subscribers. Never waits and never throws. */
  emit(event: T): void;
  /** Ends the stream. Subscribers first receive the events in their buffers. */
  close(): void;
  readonly subscribers: number;
}

/** Enough for the events when a thousand nodes start. A slot takes 8 bytes. */
const DEFAULT_BACKLOG = 1024;

/** Creates an event stream. `backlog` is the default buffer size of a subscriber. Default 1024. */
export function createEventStream<T extends { readonly type: string }>(
  options: { readonly backlog?: number } = {},
): EventSource<T> {
  return new EventHub<T>(options.backlog ?? DEFAULT_BACKLOG);
}

class EventHub<T extends { readonly type: string }> implements EventSource<T> {
  readonly #backlog: number;
  readonly #subscriptions = new Set<BufferedSubscription<T>>();
  #closed = false;

  constructor(backlog: number) {
    this.#backlog = backlog;
  }

  get subscribers(): number {
    return this.#subscriptions.size;
  }

  emit(event: T): void {
    for (const subscription of this.#subscriptions) subscription.push(event);
  }

  subscribe(options: WaitOptions & { readonly backlog?: number } = {}): EventSubscription<T> {
    const subscription = new BufferedSubscription<T>(options.backlog ?? this.#backlog, options.signal, () =>
      this.#subscriptions.delete(subscription),
    );
    if (this.#closed || options.signal?.aborted) subscription.end();
    else this.#subscriptions.add(subscription);
    return subscription;
  }

  [Symbol.asyncIterator](): EventSubscription<T> {
    return this.subscribe();
  }

  close(): void {
    this.#closed = true;
    for (const subscription of this.#subscriptions) subscription.end();
    this.#subscriptions.clear();
  }
}

class BufferedSubscription<T> implements EventSubscription<T> {
  readonly #events = new IndexedQueue<T>();
  readonly #backlog: number;
  readonly #signal: AbortSignal | undefined;
  readonly #onDispose: () => void;
  readonly #stopListening: () => void;
  #missed = 0;
  #ended = false;
  /** Resumes the pending calls of `next`, in their order. */
  readonly #waiting: (() => void)[] = [];

  constructor(backlog: number, signal: AbortSignal | undefined, onDispose: () => void) {
    this.#backlog = requireInteger('backlog', 1, backlog);
    this.#signal = signal;
    this.#onDispose = onDispose;
    this.#stopListening = onAbort(signal, () => this[Symbol.dispose]());
  }

  get length(): number {
    return this.#events.length;
  }

  push(event: T): void {
    if (this.length === this.#backlog) {
      this.#events.shift();
      this.#missed++;
    }
    this.#events.push(event);
    this.#wake();
  }

  async next(): Promise<IteratorResult<T | Lagged, void>> {
    while (!this.#signal?.aborted) {
      if (this.#missed > 0) {
        const value: Lagged = { type: 'lagged', missed: this.#missed };
        this.#missed = 0;
        return { done: false, value };
      }
      if (this.length > 0) return { done: false, value: this.#events.shift() as T };
      if (this.#ended) return { done: true, value: undefined };
      // An abort disposes the subscription, which ends this wait. So it needs no listener of its own.
      await new Promise<void>((resume) => this.#waiting.push(resume));
    }
    return this.return();
  }

  #wake(): void {
    for (const resume of this.#waiting.splice(0)) resume();
  }

  end(): void {
    this.#stopListening();
    this.#ended = true;
    this.#wake();
  }

  async return(): Promise<IteratorResult<T | Lagged, void>> {
    this[Symbol.dispose]();
    return { done: true, value: undefined };
  }

  [Symbol.dispose](): void {
    this.#onDispose();
    this.#events.drain();
    this.#missed = 0;
    this.end();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
