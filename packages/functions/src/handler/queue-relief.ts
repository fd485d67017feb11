import type { Scope } from '@mosaik/primitives';
import type { CallQueue } from './call-queue.ts';
import type { HandledCall } from './handled-call.ts';

/** Interval at which a queue is examined, in ms. */
const INTERVAL_MS = 1_000;
/** Calls with larger requests stay, because their callers would have to send them again. */
const REQUEST_BYTES_MAX = 64 * 1024;

interface QueueReliefOptions {
  readonly scope: Scope;
  readonly queue: CallQueue;
  readonly hasOtherHandlers: () => boolean;
  /** Refuses a call that has left the queue. */
  readonly refuse: (call: HandledCall) => void;
}

/**
 * Returns the newest calls of a slow queue to their callers, because another handler may have room for them. It begins with one call in each
 * interval. That number grows fourfold while few calls arrive, which shows that the returned ones run elsewhere. Other handlers do not queue them.
 */
export class QueueRelief {
  readonly #options: QueueReliefOptions;
  #isScheduled = false;
  /** Numbers of calls since the interval began. */
  #added = 0;
  #started = 0;
  #returned = 0;

  constructor(options: QueueReliefOptions) {
    this.#options = options;
  }

  /** Reports that a call has entered the queue. */
  onAdded(): void {
    this.#added++;
    if (!this.#isScheduled) this.#beginInterval(0);
  }

  /** Reports that a call has left the queue to run. */
  onStarted(): void {
    this.#started++;
  }

  #beginInterval(returned: number): void {
    [this.#added, this.#started, this.#returned] = [0, 0, returned];
    this.#isScheduled = this.#options.queue.size > 0;
    if (this.#isScheduled) this.#options.scope.after(INTERVAL_MS, () => this.#beginInterval(this.#relieve()));
  }

  /** Returns the number of calls that have left the queue. */
  #relieve(): number {
    const { queue, hasOtherHandlers, refuse } = this.#options;
    // The other calls will probably start in the next interval.
    const late = queue.size - this.#started;
    if (late <= 0 || !hasOtherHandlers()) return 0;
    const count = Math.min(late, 2 * this.#added < this.#returned ? 4 * this.#returned : 1);
    const small = queue.newestFirst.filter(
      ({ received }) => (received.request?.length ?? 0) <= REQUEST_BYTES_MAX,
    );
    const calls = small.slice(0, count);
    for (const call of calls) if (queue.delete(call)) refuse(call);
    return calls.length;
  }
}
