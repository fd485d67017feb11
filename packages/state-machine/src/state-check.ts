import { EncodeError, requireRestorable } from '@mosaik/primitives';
import { StateNotRestorableError } from './errors.ts';
import { capturePieces, encodeWhole, LiveChunks } from './state-pieces.ts';
import { ValueCounter } from './value-counter.ts';

/** Number of values that can be checked after the start, when most mistakes appear: about 20 ms in total. */
const FIRST_CREDIT = 100_000;
/** Number of values that can be checked per further command, on average. With 1 / 4, checking took an eighth of the time of a counter. */
const CREDIT_PER_COMMAND = 1 / 32;

/**
 * Rejects a state that a snapshot would not restore exactly.
 *
 * After the start, the state is checked after each command. Later it is checked when enough commands have been applied for its size, which
 * limits the cost per command. It is always checked for a snapshot. A large state is only checked then, in parts, as the whole check would
 * block the event loop.
 */
export class StateCheck {
  readonly #signature: string;
  #credit = FIRST_CREDIT;
  /** Number of values in the state at the last check. */
  #size = 0;

  constructor(signature: string) {
    this.#signature = signature;
  }

  /** @throws {StateNotRestorableError} */
  applied(state: object): void {
    this.#credit += CREDIT_PER_COMMAND;
    if (this.#credit < this.#size) return;
    if (new ValueCounter().isLarge(state)) {
      this.#size = Number.POSITIVE_INFINITY;
      return;
    }
    this.require(state);
    this.#credit = Math.max(0, this.#credit - this.#size);
  }

  /**
   * Encodes the state for a snapshot. A large state is encoded when the chunks are read.
   *
   * @throws {StateNotRestorableError} here or when the chunks are read.
   */
  encode(state: object): Iterable<Uint8Array> {
    const counter = new ValueCounter();
    if (counter.isLarge(state)) {
      const { pieces, finalCheck } = capturePieces(state, counter);
      return new LiveChunks(this.#withPath(state, pieces), this.#withPath(state, finalCheck));
    }
    this.require(state);
    return encodeWhole(state);
  }

  *#withPath<Step>(state: object, steps: Iterable<Step>): Generator<Step, void, void> {
    try {
      yield* steps;
    } catch (thrown) {
      // Throws an error with the path of the invalid value, unless a command has removed it in the meantime.
      this.require(state);
      throw this.#errorFor(thrown);
    }
  }

  /** @throws {StateNotRestorableError} */
  require(state: object): void {
    try {
      this.#size = requireRestorable(state);
    } catch (thrown) {
      throw this.#errorFor(thrown);
    }
  }

  #errorFor(thrown: unknown): unknown {
    return thrown instanceof EncodeError ? new StateNotRestorableError(this.#signature, thrown) : thrown;
  }
}
