import type { Log, Scope } from '@mosaik/primitives';
import { Attempt } from '../link/frame.ts';
import type { CallQueue } from './call-queue.ts';
import type { HandledCall } from './handled-call.ts';
import type { Handler } from './handler.ts';

/** Interval at which a queue is examined, and the shorter one after it has returned calls. In ms. */
const INTERVAL_MS = 5_000;
const RETURNING_INTERVAL_MS = 1_000;
/** Calls with less time stay, because a move can cost them their place. In ms. */
const REMAINING_MS_MIN = 60_000;
/** Calls with larger requests stay, because their callers would have to send them again. */
const REQUEST_BYTES_MAX = 64 * 1024;
/** Number of running calls from which a stalled queue causes an alert. A handler with a lower limit than the default is meant to have a queue. */
const ALERT_RUNNING_MIN = 900;
/** Time without a start after which a queue counts as stalled, in ms. */
const STALLED_MS = 15_000;

interface QueueReliefOptions {
  readonly scope: Scope;
  readonly queue: CallQueue;
  readonly hasOtherHandlers: () => boolean;
  readonly handler: Pick<Handler, 'name' | 'stats'>;
  readonly log: Log;
  /** Refuses a call that has left the queue. */
  readonly refuse: (call: HandledCall) => void;
}

/**
 * Returns the newest calls of a slow queue to their callers, because another handler may have room for them. It begins with one call,
 * and doubles that number while other handlers accept most of them.
 */
export class QueueRelief {
  readonly #options: QueueReliefOptions;
  #isScheduled = false;
  #hasAlerted = false;
  /** Monotonic time at which the queue has formed, or was last seen to advance. */
  #advancedAtMs = 0;
  /** Numbers of calls since the interval began. */
  #cameBack = 0;
  #started = 0;
  #returned = 0;

  constructor(options: QueueReliefOptions) {
    this.#options = options;
  }

  /** Reports a call that could not run at once. */
  onArrived({ received }: HandledCall): void {
    if (received.attempt === Attempt.Back) this.#cameBack++;
    if (this.#isScheduled) return;
    this.#advancedAtMs = this.#options.scope.runtime.now();
    this.#beginInterval(0);
  }

  /** Reports that a call has left the queue to run. */
  onStarted(): void {
    this.#started++;
  }

  #beginInterval(returned: number): void {
    [this.#cameBack, this.#started, this.#returned] = [0, 0, returned];
    this.#isScheduled = this.#options.queue.size > 0;
    const delayMs = returned > 0 ? RETURNING_INTERVAL_MS : INTERVAL_MS;
    if (this.#isScheduled) this.#options.scope.after(delayMs, () => this.#beginInterval(this.#relieve()));
  }

  /** Returns the number of calls that have left the queue. */
  #relieve(): number {
    const { queue, hasOtherHandlers, refuse } = this.#options;
    if (queue.size > 0) this.#reportStall();
    // The other calls will probably start in the next interval.
    const late = queue.size - this.#started;
    if (late <= 0 || 4 * this.#cameBack > this.#returned || !hasOtherHandlers()) return 0;
    const calls = queue.inOrder.filter(mayMove).slice(-Math.min(late, 2 * this.#returned || 1));
    for (const call of calls) if (queue.delete(call)) refuse(call);
    return calls.length;
  }

  /** Streams have no timeout, so they could otherwise wait unnoticed for ever. */
  #reportStall(): void {
    const { name, stats } = this.#options.handler;
    const nowMs = this.#options.scope.runtime.now();
    if (this.#started > 0) this.#advancedAtMs = nowMs;
    if (this.#hasAlerted || nowMs - this.#advancedAtMs < STALLED_MS || stats.running < ALERT_RUNNING_MIN)
      return;
    this.#hasAlerted = true;
    this.#options.log.alert(
      'calls of %s wait because %d others do not end. Raise maxConcurrent, or add a handler',
      name,
      stats.running,
    );
  }
}

function mayMove({ received, remainingMs }: HandledCall): boolean {
  return remainingMs >= REMAINING_MS_MIN && (received.request?.length ?? 0) <= REQUEST_BYTES_MAX;
}
