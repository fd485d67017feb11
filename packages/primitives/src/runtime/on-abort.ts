/** A callback in the list of a signal. */
interface Subscriber {
  callback: (() => void) | undefined;
  previous: Subscriber | undefined;
  next: Subscriber | undefined;
}

/** The callbacks of one signal, in order. It listens to the signal only while it has any, so that it keeps no combined signal alive. */
class Subscribers {
  readonly #signal: AbortSignal;
  #first: Subscriber | undefined;
  #last: Subscriber | undefined;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  add(callback: () => void): Subscriber {
    const added: Subscriber = { callback, previous: this.#last, next: undefined };
    if (this.#last === undefined) {
      this.#first = added;
      this.#signal.addEventListener('abort', this);
    } else this.#last.next = added;
    this.#last = added;
    return added;
  }

  remove(removed: Subscriber): void {
    if (removed.callback === undefined) return;
    const { previous, next } = removed;
    removed.callback = removed.previous = removed.next = undefined;
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    if (this.#first === undefined) this.#signal.removeEventListener('abort', this);
  }

  handleEvent(): void {
    while (this.#first !== undefined) {
      const { callback } = this.#first;
      this.remove(this.#first);
      callback?.();
    }
  }
}

/** Returns the given object instead of a new one, so that a subclass adds its private fields to that object. */
class Existing {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is the only way to add a private field to an existing object.
    return object;
  }
}

/**
 * Stores the subscribers in a private field of their signal. With a `WeakMap`, the signals of finished waits survived collections of young
 * objects. With those of 4,000 replays, V8 also paused for more than 100 ms to mark them.
 */
class WithSubscribers extends Existing {
  readonly #subscribers = new Subscribers(this as object as AbortSignal);

  static of(signal: AbortSignal): Subscribers {
    if (#subscribers in signal) return signal.#subscribers;
    // Future engines may refuse to add a private field to a frozen object.
    return Object.isExtensible(signal) ? new WithSubscribers(signal).#subscribers : new Subscribers(signal);
  }
}

function doNothing(): void {}

/**
 * Calls `callback` when `signal` is aborted, unless it is aborted already. Returns a function that cancels this. `callback` must not throw.
 *
 * Use it for signals that many operations may share. Node's `addEventListener` compares each new listener with all earlier ones.
 */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (signal === undefined || signal.aborted) return doNothing;
  const subscribers = WithSubscribers.of(signal);
  const added = subscribers.add(callback);
  return () => subscribers.remove(added);
}

/** Makes repeated waits with this signal faster until the result is disposed. Otherwise each of them adds and removes a listener. */
export function keepListening(signal: AbortSignal): Disposable {
  return { [Symbol.dispose]: onAbort(signal, doNothing) };
}
