import type { Runtime, Timer } from '@mosaik/primitives';

/** A call that no handler has room for. */
export interface WaitingCall {
  readonly startedAtMs: number;
  /** Whether the call has used so much of its time that newer ones no longer wait for it. */
  readonly isLate: boolean;
  /** Leaves the line, and asks the handlers again. */
  tryAgain(): void;
}

/** A scheduled attempt. Each place has one, but the first call of the line makes it. */
interface Attempt {
  readonly timer: Timer;
  place: Place;
}

interface Place {
  readonly call: WaitingCall;
  previous: Place | undefined;
  next: Place | undefined;
  attempt: Attempt | undefined;
}

/** A linked list in the order in which the calls have started. */
interface Line {
  first: Place | undefined;
  last: Place | undefined;
  /** Number of calls that have ended in this turn of the event loop, and that no new call has replaced. */
  freed: number;
}

/**
 * Lets the oldest of the waiting calls make each attempt, also that of a new call. Otherwise new calls would take all room that becomes free,
 * and the waiting ones would time out.
 *
 * Calls with the same key share a line. They must have the same handlers.
 */
export class CallLines {
  readonly #runtime: Runtime;
  readonly #lines = new Map<unknown, Line>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Adds a refused call, and schedules an attempt. Returns a function that removes the call. */
  add(key: unknown, call: WaitingCall, delayMs: number): () => void {
    const line = this.#lines.get(key) ?? { first: undefined, last: undefined, freed: 0 };
    this.#lines.set(key, line);
    const place = insert(line, call);
    const attempt: Attempt = {
      place,
      timer: this.#runtime.setTimer(delayMs, () => {
        const first = line.first as Place;
        swapAttempts(first, attempt.place);
        first.call.tryAgain();
      }),
    };
    place.attempt = attempt;
    return () => this.#remove(key, line, place);
  }

  /**
   * Adds a new call if an older one waits, and lets that one try in its place. Returns a function that removes the new call, or undefined if it
   * was not added. Under lasting overload, new calls go first: each call would otherwise reach a handler shortly before its deadline.
   */
  addBehind(key: unknown, call: WaitingCall): (() => void) | undefined {
    const line = this.#lines.size === 0 ? undefined : this.#lines.get(key);
    const first = line?.first;
    if (line === undefined || first === undefined || first.call.isLate) return undefined;
    const place = insert(line, call);
    line.freed = Math.max(0, line.freed - 1);
    swapAttempts(first, place);
    first.call.tryAgain();
    return () => this.#remove(key, line, place);
  }

  /** Lets the first call try again, because another one has ended. A new call that follows at once causes that attempt instead. */
  onFreed(key: unknown): void {
    const line = this.#lines.size === 0 ? undefined : this.#lines.get(key);
    if (line === undefined || line.freed++ > 0) return;
    this.#runtime.yieldTo(() => {
      for (; line.freed > 0; line.freed--) line.first?.call.tryAgain();
    });
  }

  #remove(key: unknown, line: Line, { previous, next, attempt }: Place): void {
    attempt?.timer.cancel();
    link(line, previous, next);
    if (line.first === undefined) this.#lines.delete(key);
  }
}

/** Searches from both ends, because new calls belong at the end, and those that were refused again near the start. */
function insert(line: Line, call: WaitingCall): Place {
  let { first: front, last: back } = line;
  const isLater = (place: Place | undefined): boolean =>
    place !== undefined && place.call.startedAtMs > call.startedAtMs;
  while (isLater(back) && !isLater(front)) {
    front = front?.next;
    back = back?.previous;
  }
  const previous = isLater(back) ? front?.previous : back;
  const next = previous === undefined ? line.first : previous.next;
  const place: Place = { call, previous, next, attempt: undefined };
  link(line, previous, place);
  link(line, place, next);
  return place;
}

function link(line: Line, previous: Place | undefined, next: Place | undefined): void {
  if (previous === undefined) line.first = next;
  else previous.next = next;
  if (next === undefined) line.last = previous;
  else next.previous = previous;
}

function swapAttempts(one: Place, other: Place): void {
  [one.attempt, other.attempt] = [other.attempt, one.attempt];
  for (const place of [one, other]) if (place.attempt !== undefined) place.attempt.place = place;
}
