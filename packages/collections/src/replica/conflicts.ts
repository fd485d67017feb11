import { onAbort } from '@mosaik/primitives';
import type { CommandCondition } from '../state/command.ts';

/** An entry, or without a key a whole collection. */
type Contended = Pick<CommandCondition, 'in' | 'key'>;

/**
 * Lets the optimistic writes of this node take turns for data on which they have had a conflict. If n of them tried again at once, only one would
 * succeed, and all together would need n²/2 attempts. Writes without conflicts do not wait.
 */
export class Conflicts {
  /** The writes that wait for each place at which another one has the turn. */
  readonly #waiting = new Map<string, Set<() => void>>();

  /** Begins a write. Dispose the result when it has ended. */
  begin(signal: AbortSignal | undefined): ConflictTurn {
    return new ConflictTurn(this.#waiting, signal);
  }

  /** Repeats an attempt to write to one place until it returns a result. */
  async retry<T>(
    place: Contended,
    attempt: () => Promise<T | undefined>,
    signal: AbortSignal | undefined,
  ): Promise<T> {
    using turn = this.begin(signal);
    if (turn.contended([place]) !== undefined) await turn.take(place);
    while (true) {
      const result = await attempt();
      if (result !== undefined) return result;
      await turn.take(place);
    }
  }
}

/** The turn of one write. It has at most one at a time, so writes cannot wait for each other in a cycle. */
class ConflictTurn implements Disposable {
  readonly #waiting: Map<string, Set<() => void>>;
  readonly #signal: AbortSignal | undefined;
  #held: string | undefined;

  constructor(waiting: Map<string, Set<() => void>>, signal: AbortSignal | undefined) {
    this.#waiting = waiting;
    this.#signal = signal;
  }

  /** Returns the first of these places at which other writes take turns, unless this write has a turn or was aborted. */
  contended<T extends Contended>(places: readonly T[]): T | undefined {
    if (this.#waiting.size === 0 || this.#held !== undefined || this.#signal?.aborted === true)
      return undefined;
    return places.find((place) => this.#waiting.has(idOf(place)));
  }

  /** Waits until earlier writes to a place have ended. Also resolves when the signal is aborted, which the next attempt reports. */
  async take(place: Contended): Promise<void> {
    const id = idOf(place);
    if (id === this.#held || this.#signal?.aborted === true) return;
    this[Symbol.dispose]();
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) {
      this.#waiting.set(id, new Set());
      this.#held = id;
      return;
    }
    await new Promise<void>((resolve) => {
      const start = (): void => {
        cancel();
        this.#held = id;
        resolve();
      };
      const cancel = onAbort(this.#signal, () => {
        waiting.delete(start);
        resolve();
      });
      waiting.add(start);
    });
  }

  [Symbol.dispose](): void {
    const id = this.#held;
    if (id === undefined) return;
    this.#held = undefined;
    const waiting = this.#waiting.get(id) as Set<() => void>;
    const [next] = waiting;
    if (next === undefined) this.#waiting.delete(id);
    else {
      waiting.delete(next);
      next();
    }
  }
}

/** Different keys may have the same id. Their writes then take turns without need. */
function idOf({ in: name, key }: Contended): string {
  return `${name}\0${String(key)}`;
}
