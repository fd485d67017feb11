import { OverloadOrder, type PeerId } from '@mosaik/primitives';
import type { HandledCall } from './handled-call.ts';

/**
 * Calls that wait until another one has ended. The callers take turns, and if the queue is full, the caller with the most calls loses one. So one
 * caller with many calls cannot keep the others out.
 */
export class CallQueue {
  readonly #maxSize: number;
  /** The callers in the order of their turns. Each has at least one call. */
  readonly #callers = new Map<PeerId, Set<HandledCall>>();
  readonly #order = new OverloadOrder();
  #size = 0;

  constructor(maxSize: number) {
    this.#maxSize = maxSize;
  }

  get size(): number {
    return this.#size;
  }

  /** All calls, in the order in which they will start. */
  get inOrder(): readonly HandledCall[] {
    const places = [...this.#callers.values()].flatMap((calls) =>
      Array.from(calls, (call, turn) => ({ call, turn })),
    );
    return places.sort((one, other) => one.turn - other.turn).map(({ call }) => call);
  }

  /** Whether {@link CallQueue.add} would keep a further call of a caller. */
  hasPlaceFor(caller: PeerId): boolean {
    if (this.#size < this.#maxSize) return true;
    const own = (this.#callers.get(caller)?.size ?? 0) + 1;
    return [...this.#callers.values()].some(({ size }) => size > own);
  }

  /** Adds a call. Returns the call that has lost its place if the queue was full, which can be the same one. */
  add(call: HandledCall): HandledCall | undefined {
    const own = this.#callers.get(call.received.peer) ?? new Set();
    this.#callers.set(call.received.peer, own.add(call));
    this.#size++;
    if (this.#size <= this.#maxSize) return undefined;
    let longest = own;
    for (const calls of this.#callers.values()) if (calls.size > longest.size) longest = calls;
    const newest = longest === own ? call : ([...longest].at(-1) as HandledCall);
    this.delete(newest);
    return newest;
  }

  /** Removes a call. Returns whether it was in the queue. */
  delete(call: HandledCall): boolean {
    const { peer } = call.received;
    const calls = this.#callers.get(peer);
    if (calls?.delete(call) !== true) return false;
    this.#size--;
    if (calls.size === 0) this.#callers.delete(peer);
    return true;
  }

  /** Records that a call has ended after its start. */
  ended(call: HandledCall): void {
    if (this.#size === 0) this.#order.reset();
    else if (call.wasOldest) this.#order.oldestEnded(call.isWasted);
  }

  /** Removes and returns the oldest call of the next caller that may run one. Under lasting overload, it is mostly the newest. */
  take(mayRun: (caller: PeerId) => boolean): HandledCall | undefined {
    for (const [peer, calls] of this.#callers) {
      if (!mayRun(peer)) continue;
      const takesNewest = this.#order.takesNewest();
      const [first] = takesNewest ? [...calls].slice(-1) : calls;
      const call = first as HandledCall;
      // The only call of a caller may have just arrived, and then shows nothing about the wait.
      call.wasOldest = !takesNewest && calls.size > 1;
      this.#callers.delete(peer);
      if (calls.size > 1) this.#callers.set(peer, calls);
      calls.delete(call);
      this.#size--;
      return call;
    }
    return undefined;
  }
}
