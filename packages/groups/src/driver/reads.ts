import { IndexedQueue } from '@mosaik/primitives';

/** From this number of waiting reads on, cancelled ones are only removed when they are the majority. */
const FEW_READS = 64;

interface Waiter {
  /** Undefined when the read was answered or cancelled. A waiter in the old generation of the heap would otherwise keep its query alive. */
  ready: (() => void) | undefined;
}

interface Asked {
  /** The first request that was sent after these reads began. */
  readonly context: number;
  readonly waiters: readonly Waiter[];
  readonly askedAtMs: number;
}

interface ReadsOptions {
  /** Requests a read index. Returns false if no leader is known. */
  readonly ask: (context: number) => boolean;
  readonly now: () => number;
  /** Time after which an unanswered request is repeated. */
  readonly budgetMs: number;
}

/**
 * Strong reads. All reads that begin in one turn of the event loop share one request to the leader. A read is
 * answered by any request that was sent after it began, and by no other.
 */
export class Reads {
  readonly #options: ReadsOptions;
  /** Invariant: ascending by context. */
  readonly #asked = new IndexedQueue<Asked>();
  #waiting: Waiter[] = [];
  #lastContext = 0;
  #count = 0;
  #isRepeatDue = false;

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

  /** Sends a request for the waiting reads, and for those whose request was refused or may have been lost. */
  flush(): void {
    const { length } = this.#waiting;
    // Without a leader, thousands of reads may wait, and each new one causes a flush.
    if (length > 0 && (length < FEW_READS || length > 2 * this.#count))
      this.#waiting = this.#waiting.filter(isPending);
    if (this.#waiting.length === 0 && !(this.#isRepeatDue && this.#count > 0)) return;
    const context = ++this.#lastContext;
    if (!this.#options.ask(context)) return;
    this.#isRepeatDue = false;
    if (this.#waiting.length === 0) return;
    this.#asked.push({ context, waiters: this.#waiting, askedAtMs: this.#options.now() });
    this.#waiting = [];
  }

  /** Answers all reads that began before one of these requests was sent. */
  confirmed(contexts: readonly number[]): void {
    for (const context of contexts) {
      while (this.#isNeeded(context))
        for (const waiter of (this.#asked.shift() as Asked).waiters) this.#end(waiter)?.();
    }
  }

  /** Makes the next flush repeat requests that were refused. */
  refused(contexts: readonly number[]): void {
    this.#isRepeatDue ||= contexts.some((context) => this.#isNeeded(context));
  }

  /** Repeats the unanswered requests now, because the leader or the connection to it has changed. */
  restart(): void {
    this.#repeat();
    this.flush();
  }

  tick(): void {
    const { now, budgetMs } = this.#options;
    const oldest = this.#asked.at(0);
    if (oldest !== undefined && oldest.askedAtMs < now() - budgetMs) this.#repeat();
    this.flush();
  }

  /** Whether a request can answer reads that still wait. */
  #isNeeded(context: number): boolean {
    const oldest = this.#asked.at(0);
    return oldest !== undefined && oldest.context <= context && context <= this.#lastContext;
  }

  /** Returns the callback of the read, or undefined if it was already answered or cancelled. */
  #end(waiter: Waiter): Waiter['ready'] {
    const { ready } = waiter;
    waiter.ready = undefined;
    if (ready !== undefined) this.#count--;
    return ready;
  }

  /**
   * Schedules another request, and removes cancelled reads. The earlier requests stay valid. Otherwise a member whose answers always take
   * longer than the wait budget would never answer a read.
   */
  #repeat(): void {
    const askedAtMs = this.#options.now();
    for (const { context, waiters } of this.#asked.drain()) {
      const pending = waiters.filter(isPending);
      if (pending.length > 0) this.#asked.push({ context, waiters: pending, askedAtMs });
    }
    this.#isRepeatDue = this.#asked.length > 0;
  }
}

function isPending({ ready }: Waiter): boolean {
  return ready !== undefined;
}
