import { InFlightMap } from '@mosaik/primitives';

interface Waiter {
  /** Undefined when the read was answered or cancelled. A waiter in the old generation of the heap would otherwise keep its query alive. */
  ready: (() => void) | undefined;
}

interface Asked {
  readonly waiters: readonly Waiter[];
  readonly askedAtMs: number;
}

interface ReadsOptions {
  /** Requests a read index. Returns false if no leader is known. */
  readonly ask: (context: number) => boolean;
  readonly now: () => number;
  /** Time after which an unanswered request is considered lost. */
  readonly budgetMs: number;
}

/**
 * Strong reads. All reads that begin in one turn of the event loop share one request to the leader. A read is only
 * answered by a request that was sent after it began.
 */
export class Reads {
  readonly #options: ReadsOptions;
  readonly #asked = new InFlightMap<number, Asked>();
  #waiting: Waiter[] = [];
  #lastContext = 0;
  #count = 0;

  constructor(options: ReadsOptions) {
    this.#options = options;
  }

  get length(): number {
    return this.#count;
  }

  /** Calls `ready` once, when the state of the state machine is recent enough to answer a read that begins now. */
  begin(ready: () => void): { cancel(): void } {
    const waiter: Waiter = { ready };
    this.#waiting.push(waiter);
    this.#count++;
    return { cancel: () => void this.#end(waiter) };
  }

  /** Sends a request for the waiting reads. */
  flush(): void {
    if (this.#waiting.length === 0) return;
    this.#waiting = this.#waiting.filter(({ ready }) => ready !== undefined);
    if (this.#waiting.length === 0) return;
    const context = ++this.#lastContext;
    if (!this.#options.ask(context)) return;
    this.#asked.set(context, { waiters: this.#waiting, askedAtMs: this.#options.now() });
    this.#waiting = [];
  }

  confirmed(contexts: readonly number[]): void {
    for (const context of contexts) {
      const asked = this.#asked.get(context);
      this.#asked.delete(context);
      for (const waiter of asked?.waiters ?? []) this.#end(waiter)?.();
    }
  }

  /** Puts rejected reads back, to be requested again. */
  refused(contexts: readonly number[]): void {
    for (const context of contexts) this.#takeBack(context);
  }

  tick(): void {
    const { now, budgetMs } = this.#options;
    const lateMs = now() - budgetMs;
    for (const [context, { askedAtMs }] of this.#asked) if (askedAtMs < lateMs) this.#takeBack(context);
    this.flush();
  }

  /** Returns the callback of the read, or undefined if it was already answered or cancelled. */
  #end(waiter: Waiter): Waiter['ready'] {
    const { ready } = waiter;
    waiter.ready = undefined;
    if (ready !== undefined) this.#count--;
    return ready;
  }

  #takeBack(context: number): void {
    const asked = this.#asked.get(context);
    if (asked === undefined) return;
    this.#asked.delete(context);
    this.#waiting = [...asked.waiters, ...this.#waiting];
  }
}
