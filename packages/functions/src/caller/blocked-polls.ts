import type { Runtime, Timer } from '@mosaik/primitives';

/** Interval at which blocked polls are repeated, in ms. */
const INTERVAL_MS = 20;
/** Maximum number of polls that are sent in one turn of the event loop. */
const POLLS_AT_ONCE = 512;

/** Makes an attempt, and returns whether it has sent a request. */
type Poll = () => boolean;

/**
 * Repeats the polls that the limits of a link have blocked, until one is blocked again. They share one timer, so the CPU time of waiting does not
 * grow with the number of calls. Polls with the same key must have the same handlers.
 */
export class BlockedPolls {
  readonly #runtime: Runtime;
  readonly #queues = new Map<unknown, { readonly polls: Set<Poll>; timer: Timer }>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Adds a poll. It remains in the queue until it is cancelled, which it must do when it runs. */
  add(key: unknown, poll: Poll): Timer {
    const queue = this.#queues.get(key) ?? { polls: new Set(), timer: this.#schedule(key) };
    this.#queues.set(key, queue);
    queue.polls.add(poll);
    return {
      cancel: () => {
        if (!queue.polls.delete(poll) || queue.polls.size > 0) return;
        queue.timer.cancel();
        this.#queues.delete(key);
      },
    };
  }

  #schedule(key: unknown): Timer {
    return this.#runtime.setTimer(INTERVAL_MS, () => {
      const queue = this.#queues.get(key);
      if (queue === undefined) return;
      queue.timer = this.#schedule(key);
      for (const poll of queue.polls.values().take(POLLS_AT_ONCE)) if (!poll()) return;
    });
  }
}
