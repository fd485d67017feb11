import type { Runtime, Timer } from '@mosaik/primitives';
import { SIZE_CLASSES, sizeClassOf } from '../link/sent-requests.ts';
import { type Aged, OldestFirst } from './oldest-first.ts';

/** Part of its timeout for which a call waits in its order. */
const IN_ORDER_SHARE = 0.25;
/** A call that is given up at its handler may have waited too long. The order then pauses until this number of others have ended. */
const UNORDERED_PER_WASTED = 16;
/** Age from which the scheduled attempts of a call are limited as polls. Old calls would otherwise use up the limit before a short timeout. */
const POLLS_AFTER_MS = 1_000;
/** Number of calls from which a line spreads its scheduled attempts. They would otherwise take the time that the running calls need. */
const LONG_LINE = 2_048;
/** Time over which the attempts are spread, for each further call and in total, in ms. */
const SPREAD = { perCallMs: 0.25, maxMs: 5_000 } as const;

/** A call that no handler has room for. */
export interface WaitingCall {
  readonly startedAtMs: number;
  readonly timeoutMs: number;
  /** Leaves the line, and asks the handlers again. See `Polls` for `isPoll`. */
  tryAgain(isPoll?: boolean): void;
}

/** A scheduled attempt. Each place has one, but the first call of the line makes it. */
interface Attempt {
  readonly timer: Timer;
  /** Part of its delay that is due to a long line, in ms. */
  readonly extraMs: number;
  place: Place;
}

interface Place extends Aged {
  readonly call: WaitingCall;
  attempt: Attempt | undefined;
}

interface Line {
  readonly places: OldestFirst<Place>;
  /** Number of calls that have ended in this turn of the event loop, and that no new call has replaced. */
  freed: number;
  /** Number of calls that must end before the order applies again. */
  callsUntilOrdered: number;
}

/**
 * Lets the oldest of the waiting calls make each attempt, also that of a new call. Otherwise new calls would take all room that becomes free,
 * and the waiting ones would time out.
 *
 * A call that cannot afford the wait makes its own attempts, and so do all calls under lasting overload.
 * Calls with the same key share a line. They must have the same handlers.
 */
class CallLines {
  readonly #runtime: Runtime;
  readonly #lines = new Map<unknown, Line>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Adds a refused call, and schedules an attempt. Returns a function that removes the call. */
  add(sharedKey: unknown, call: WaitingCall, delayMs: number): () => void {
    const key = this.#canWait(call, call) ? sharedKey : call;
    const line = this.#lines.get(key) ?? {
      places: new OldestFirst<Place>(),
      freed: 0,
      callsUntilOrdered: 0,
    };
    this.#lines.set(key, line);
    const place = insert(line, call);
    const extraMs = this.#extraDelayMs(line, call);
    const attempt: Attempt = {
      place,
      extraMs,
      timer: this.#runtime.setTimer(delayMs + extraMs, () => {
        const chosen = this.#goesBefore(line, attempt.place.call) ?? attempt.place;
        swapAttempts(chosen, attempt.place);
        chosen.call.tryAgain(this.#runtime.now() - chosen.call.startedAtMs > POLLS_AFTER_MS);
      }),
    };
    place.attempt = attempt;
    return () => this.#remove(key, line, place);
  }

  /**
   * Adds a new call if an older one waits, and lets that one try in its place. Returns a function that removes the new call, or undefined if it
   * was not added.
   */
  addBehind(key: unknown, call: WaitingCall): (() => void) | undefined {
    const line = this.#lines.size === 0 ? undefined : this.#lines.get(key);
    if (line === undefined) return undefined;
    line.freed = Math.max(0, line.freed - 1);
    const first = this.#goesBefore(line, call);
    if (first === undefined) return undefined;
    const place = insert(line, call);
    swapAttempts(first, place);
    first.call.tryAgain();
    return () => this.#remove(key, line, place);
  }

  /**
   * Lets the first call try again, because another one has left its handler. A new call that follows at once causes that attempt instead.
   *
   * @param wasWasted whether that call was given up before its response.
   */
  onFreed(key: unknown, wasWasted: boolean): void {
    const line = this.#lines.size === 0 ? undefined : this.#lines.get(key);
    if (line === undefined) return;
    line.callsUntilOrdered = Math.max(0, line.callsUntilOrdered + (wasWasted ? UNORDERED_PER_WASTED : -1));
    if (line.freed++ > 0) return;
    this.#runtime.yieldTo(() => {
      for (; line.freed > 0; line.freed--) this.#goesBefore(line, line.places.first?.call)?.call.tryAgain();
    });
  }

  /** Returns a random delay for a long line. It ends before the call has to make its own attempts. */
  #extraDelayMs(line: Line, call: WaitingCall): number {
    const first = line.places.size > LONG_LINE ? this.#goesBefore(line, call) : undefined;
    if (first === undefined) return 0;
    const timeoutMs = Math.min(call.timeoutMs, first.call.timeoutMs);
    const inOrderMs = first.startedAtMs + IN_ORDER_SHARE * timeoutMs - this.#runtime.now();
    const spreadMs = Math.min(SPREAD.perCallMs * (line.places.size - LONG_LINE), SPREAD.maxMs, inOrderMs);
    return this.#runtime.random() * Math.max(0, spreadMs);
  }

  /** Returns the first place of a line, if its call and another one can both afford the wait. */
  #goesBefore(line: Line, other: WaitingCall | undefined): Place | undefined {
    const { first } = line.places;
    if (first === undefined || other === undefined || line.callsUntilOrdered > 0) return undefined;
    // The other call would take over this attempt.
    if ((first.attempt?.extraMs ?? 0) > IN_ORDER_SHARE * other.timeoutMs) return undefined;
    return this.#canWait(first.call, first.call) && this.#canWait(other, first.call) ? first : undefined;
  }

  /** Whether a call can wait for as long as `first` has waited. */
  #canWait({ timeoutMs }: WaitingCall, first: WaitingCall): boolean {
    return this.#runtime.now() - first.startedAtMs <= IN_ORDER_SHARE * timeoutMs;
  }

  #remove(key: unknown, line: Line, place: Place): void {
    place.attempt?.timer.cancel();
    line.places.delete(place);
    if (line.places.size === 0) this.#lines.delete(key);
  }
}

/** The waiting calls of a node. */
export interface NodeLines {
  /** Those that wait for a handler with capacity. */
  readonly capacity: CallLines;
  /** Returns those that wait for room on a link, and whose requests have about this size. */
  readonly room: (bytes: number) => CallLines;
}

export function createLines(runtime: Runtime): NodeLines {
  const bySize = Array.from({ length: SIZE_CLASSES }, () => new CallLines(runtime));
  return { capacity: new CallLines(runtime), room: (bytes) => bySize[sizeClassOf(bytes)] as CallLines };
}

function insert({ places }: Line, call: WaitingCall): Place {
  const place: Place = { call, startedAtMs: call.startedAtMs, sequence: 0, index: 0, attempt: undefined };
  places.add(place);
  return place;
}

function swapAttempts(one: Place, other: Place): void {
  [one.attempt, other.attempt] = [other.attempt, one.attempt];
  for (const place of [one, other]) if (place.attempt !== undefined) place.attempt.place = place;
}
