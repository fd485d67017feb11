import { createLog, OverloadOrder, onAbort } from '@mosaik/primitives';
import type { CommandCondition, CommandOperation } from '../state/command.ts';
import { RetryWindow } from './retry-window.ts';

const log = createLog('collections');

/** Number of conflicts of one write after which an alert reports that it starves. */
const STARVING_CONFLICTS = 200;

/** An entry, or without a key a whole collection. */
type Contended = Pick<CommandCondition, 'in' | 'key'>;

/** The signal of the caller, and that of the handle. Each ends the wait for a turn. */
type Signals = readonly (AbortSignal | undefined)[];

/** The writes that wait for a place at which another one has the turn. */
interface Waiters {
  readonly starts: Set<() => void>;
  readonly order: OverloadOrder;
  /** Whether the current turn went to the oldest of them. */
  isOldest: boolean;
}

/**
 * Lets the optimistic writes of this node take turns for data on which they have had a conflict. If n of them tried again at once, only one would
 * succeed, and all together would need n²/2 attempts. Writes without conflicts do not wait.
 */
export class Conflicts {
  readonly #waiting = new Map<string, Waiters>();
  #window: RetryWindow | undefined;
  readonly #name: string;

  /** @param name of the collection or space, for alerts. */
  constructor(name: string) {
    this.#name = name;
  }

  /** Counts a failed attempt. Nodes do not take turns with each other, so a write may always lose. */
  count(turn: ConflictTurn): void {
    if (++turn.conflicts !== STARVING_CONFLICTS) return;
    log.alert(
      'a write to "%s" has had %d conflicts and is tried again, because other nodes change the same data faster, or its own function writes to it. Remedy: let all writers hold a lock, or give each its own key',
      this.#name,
      STARVING_CONFLICTS,
    );
  }

  /** Waits until a write may repeat an attempt that has failed because of data that it only reads. */
  async pace(turn: ConflictTurn): Promise<void> {
    // A single conflict is no sign of a backlog.
    if (turn.conflicts < 2) return;
    this.#window ??= new RetryWindow();
    await turn.enter(this.#window);
  }

  /** Begins a write. Dispose the result when it has ended. */
  begin(signals: Signals): ConflictTurn {
    return new ConflictTurn(this.#waiting, signals);
  }

  /** Waits for the turn at a place. Unlike writes, such callers keep their order during an overload. */
  async takeInOrder(place: Contended, signal: AbortSignal): Promise<Disposable> {
    const turn = this.begin([signal]);
    turn.countsAbortAsOverload = false;
    await turn.take(place);
    return turn;
  }

  /** Repeats an attempt to write to one place until it returns a result. */
  async retry<T>(place: Contended, attempt: () => Promise<T | undefined>, signals: Signals): Promise<T> {
    using turn = this.begin(signals);
    if (turn.contended([place]).length > 0) await turn.take(place);
    while (true) {
      const result = await attempt();
      if (result !== undefined) return result;
      this.count(turn);
      await turn.take(place);
    }
  }
}

/** The turn of one write. It has at most one at a time, so writes cannot wait for each other in a cycle. */
export class ConflictTurn implements Disposable {
  readonly #waiting: Map<string, Waiters>;
  readonly #signals: Signals;
  #held: string | undefined;
  /** The window in which its attempt counts. Invariant: it is undefined while the write has a turn or waits for one. */
  #window: RetryWindow | undefined;
  /** Number of attempts that have failed. */
  conflicts = 0;
  /** Whether it counts as a sign of overload if this write is aborted during its turn. */
  countsAbortAsOverload = true;

  constructor(waiting: Map<string, Waiters>, signals: Signals) {
    this.#waiting = waiting;
    this.#signals = signals;
  }

  get #isAborted(): boolean {
    return this.#signals.some((signal) => signal?.aborted === true);
  }

  /** Returns those of these places at which other writes take turns. Returns none if this write has a turn or was aborted. */
  contended<T extends Contended>(places: readonly T[]): readonly T[] {
    if (this.#waiting.size === 0 || this.#held !== undefined || this.#isAborted) return [];
    return places.filter((place) => this.#waiting.has(idOf(place)));
  }

  /**
   * Takes the turn for the first of these places that the operations may write. Returns whether there is one. Commands that only read the same
   * data do not conflict with each other, and would never stop taking turns under load.
   */
  async takeIfWritten(
    places: readonly Contended[],
    operations: readonly CommandOperation[],
  ): Promise<boolean> {
    const written = places.find((place) => mayWrite(operations, place));
    if (written !== undefined) await this.take(written);
    return written !== undefined;
  }

  /** Waits until earlier writes to a place have ended. Also resolves when a signal is aborted, which the next attempt reports. */
  async take(place: Contended): Promise<void> {
    const id = idOf(place);
    if (id === this.#held || this.#isAborted) return;
    this[Symbol.dispose]();
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) {
      this.#waiting.set(id, { starts: new Set(), order: new OverloadOrder(), isOldest: false });
      this.#held = id;
      return;
    }
    await this.#wait(waiting.starts, () => {
      this.#held = id;
    });
  }

  /** Waits for room in a window, or until a signal is aborted. A write with a turn does not wait, because others wait for it. */
  async enter(window: RetryWindow): Promise<void> {
    if (this.#held !== undefined || this.#isAborted) return;
    const onStart = (): void => {
      this.#window = window;
    };
    if (window.tryEnter()) onStart();
    else await this.#wait(window.starts, onStart);
  }

  /** See {@link RetryWindow.leave}. */
  leaveWindow(commandMs?: number): void {
    this.#window?.leave(commandMs);
    this.#window = undefined;
  }

  #wait(starts: Set<() => void>, onStart: () => void): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        for (const cancel of cancels) cancel();
        starts.delete(start);
        resolve();
      };
      const start = (): void => {
        onStart();
        end();
      };
      const cancels = this.#signals.map((signal) => onAbort(signal, end));
      starts.add(start);
    });
  }

  [Symbol.dispose](): void {
    this.leaveWindow();
    const id = this.#held;
    if (id === undefined) return;
    this.#held = undefined;
    const waiters = this.#waiting.get(id) as Waiters;
    const { starts, order } = waiters;
    if (waiters.isOldest) order.oldestEnded(this.countsAbortAsOverload && this.#isAborted);
    waiters.isOldest = !order.takesNewest();
    const [next] = waiters.isOldest ? starts : [...starts].slice(-1);
    if (next === undefined) this.#waiting.delete(id);
    else {
      starts.delete(next);
      next();
    }
  }
}

function mayWrite(operations: readonly CommandOperation[], place: Contended): boolean {
  return operations.some(
    (operation) =>
      operation.in === place.in &&
      (place.key === undefined || !('key' in operation) || idOf(operation) === idOf(place)),
  );
}

/** Different keys may have the same id. Their writes then take turns without need. */
function idOf({ in: name, key }: Contended): string {
  return `${name}\0${String(key)}`;
}
