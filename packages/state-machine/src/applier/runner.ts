import { DecodeError, invariant, toError } from '@mosaik/primitives';
import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { encodeResult } from '../default-codec.ts';
import {
  CommandMalformedError,
  CommandRejectedError,
  NondeterminismError,
  StateNotRestorableError,
} from '../errors.ts';
import type { DeterminismGuard } from '../guard.ts';
import type { ApplyContext, EncodedResult, MachineCodecs, MachineInstance } from '../machine.ts';
import { encodeError } from './error-codec.ts';
import { randomAt } from './random.ts';
import type { Settlement } from './session.ts';

/** The entry in which commands are applied, and its time. */
export interface ApplyPlace {
  readonly entry: Pick<Entry, 'index' | 'term'>;
  /** Number of commands in all earlier entries. */
  readonly commandsBefore: number;
  readonly nowMs: number;
}

/** Applies commands to a state machine under the guard. Catches their errors. */
export class CommandRunner<Command, Result, Query, Answer> {
  readonly #instance: MachineInstance<Command, Result, Query, Answer>;
  readonly #codecs: MachineCodecs<Command, Result, Query, Answer>;
  readonly #guard: DeterminismGuard;

  constructor(options: {
    readonly instance: MachineInstance<Command, Result, Query, Answer>;
    readonly codecs: MachineCodecs<Command, Result, Query, Answer>;
    readonly guard: DeterminismGuard;
  }) {
    this.#instance = options.instance;
    this.#codecs = options.codecs;
    this.#guard = options.guard;
  }

  /**
   * Applies encoded commands in order.
   *
   * @param firstPlace Position of the first command in its entry.
   * @throws {NondeterminismError} when the guard detects a nondeterministic call.
   * @throws {StateNotRestorableError} when a snapshot could not restore the state.
   */
  run(encoded: readonly Uint8Array[], place: ApplyPlace, firstPlace: number): readonly Settlement[] {
    const context = new PlacedContext(place);
    const isEncoded = this.#instance.applyEncoded !== undefined;
    const commands = isEncoded ? encoded : this.#decodeAll(encoded);
    const settlements: Settlement[] = [];
    this.#guard.run(() => {
      for (let at = 0; at < commands.length; at++) {
        const { index, sequence } = context.movedTo(firstPlace + at);
        try {
          const result = isEncoded
            ? this.#applyEncoded(commands[at] as Uint8Array, context)
            : this.#apply(commands[at] as Command, context);
          settlements.push({ kind: 'applied', index, sequence, encoded: result, cause: undefined });
        } catch (thrown) {
          settlements.push(failed(thrown, context));
        }
      }
    });
    return settlements;
  }

  #applyEncoded(bytes: Uint8Array, context: ApplyContext): EncodedResult<Result> {
    try {
      const encoded = this.#instance.applyEncoded?.(bytes, context);
      invariant(encoded !== undefined, 'applyEncoded must return a result');
      return encoded;
    } catch (thrown) {
      throw thrown instanceof DecodeError ? new CommandMalformedError(thrown.message) : thrown;
    }
  }

  #decodeAll(encoded: readonly Uint8Array[]): (Command | CommandMalformedError)[] {
    const commands: (Command | CommandMalformedError)[] = [];
    for (const bytes of encoded) {
      try {
        commands.push(this.#codecs.command.decode(bytes));
      } catch (thrown) {
        commands.push(new CommandMalformedError(toError(thrown).message));
      }
    }
    return commands;
  }

  /** Encodes the result before the next command can change data to which it refers. If that fails, the command fails on all members. */
  #apply(command: Command | CommandMalformedError, context: ApplyContext): Settlement['encoded'] {
    if (command instanceof CommandMalformedError) throw command;
    const result = this.#instance.apply(command, context);
    requireAtOnce(result);
    return encodeResult(result, this.#codecs.result);
  }
}

/** Whether an error is a rejection for the caller and not a fault of the state machine. */
export function isExpected(error: Error): boolean {
  return error instanceof CommandRejectedError;
}

/** Returns the outcome of a command that threw. */
function failed(thrown: unknown, { index, sequence }: ApplyContext): Settlement {
  // After these errors the state cannot be trusted, so the member must fail and not only the command.
  if (thrown instanceof NondeterminismError || thrown instanceof StateNotRestorableError) throw thrown;
  const cause = toError(thrown);
  return { kind: 'failed', index, sequence, encoded: encodeError(cause), cause };
}

function requireAtOnce(result: unknown): void {
  if (
    typeof result !== 'object' ||
    result === null ||
    !('then' in result) ||
    typeof result.then !== 'function'
  )
    return;
  throw new NondeterminismError('a promise', 'apply must be synchronous, and its result the value itself');
}

/**
 * The context of a command. Commands that are applied one by one share the object, because a context must not be used after its command.
 */
class PlacedContext implements ApplyContext {
  readonly index: LogIndex;
  readonly term: Term;
  readonly now: number;
  /** An own function, so that callers can destructure it from the context. */
  readonly random: () => number;
  readonly #commandsBefore: number;
  #place = 0;
  #nextRandom: (() => number) | undefined;

  constructor({ entry, commandsBefore, nowMs }: ApplyPlace) {
    this.#commandsBefore = commandsBefore;
    this.index = entry.index;
    this.term = entry.term;
    this.now = nowMs;
    this.random = () => {
      this.#nextRandom ??= randomAt(this.index, this.term, this.#place);
      return this.#nextRandom();
    };
  }

  get sequence(): number {
    return this.#commandsBefore + this.#place + 1;
  }

  movedTo(place: number): this {
    this.#place = place;
    this.#nextRandom = undefined;
    return this;
  }
}
