import {
  type ByteSpan,
  copyingCodec,
  DecodeError,
  inPlaceOf,
  invariant,
  isThenable,
  onRejection,
  type Sliced,
  toError,
} from '@mosaik/primitives';
import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { encodeResult } from '../default-codec.ts';
import type { EncodedCommands } from '../encoded-commands.ts';
import { CommandMalformedError, NondeterminismError, StateNotRestorableError } from '../errors.ts';
import type { DeterminismGuard } from '../guard.ts';
import type {
  ApplyContext,
  EncodedResult,
  MachineCodecs,
  MachineInstance,
  StateMachine,
} from '../machine.ts';
import { encodeError } from './error-codec.ts';
import { randomAt } from './random.ts';
import type { SettledRun } from './session.ts';
import { StoredError, type StoredResult } from './stored-result.ts';

/** Number of commands between two readings of the clock. */
export const CLOCK_EVERY = 4;

/** The entry in which commands are applied, and its time. */
export interface ApplyPlace {
  readonly entry: Pick<Entry, 'index' | 'term'>;
  /** Number of commands in all earlier entries. */
  readonly commandsBefore: number;
  /** Position of the first command of the run in its entry. */
  readonly first: number;
  readonly nowMs: number;
  /** Returns whether the time of the current slice has passed. */
  readonly isLate: () => boolean;
}

/** Applies commands to a state machine under the guard. Catches their errors. */
export class CommandRunner<Command, Result, Query, Answer> {
  readonly #instance: MachineInstance<Command, Result, Query, Answer>;
  readonly #definition: StateMachine<Command, Result, Query, Answer>;
  readonly #codecs: Pick<MachineCodecs<Command, Result, Query, Answer>, 'command' | 'result'>;
  readonly #guard: DeterminismGuard;

  constructor(options: {
    readonly instance: MachineInstance<Command, Result, Query, Answer>;
    readonly definition: StateMachine<Command, Result, Query, Answer>;
    readonly guard: DeterminismGuard;
  }) {
    this.#instance = options.instance;
    this.#definition = options.definition;
    const { command, result } = options.definition.codecs;
    this.#codecs = { command: copyingCodec(command), result: copyingCodec(result) };
    this.#guard = options.guard;
  }

  /**
   * Applies the commands of a run in order, except for the first `skipped` ones.
   *
   * @throws {NondeterminismError} when the guard detects a nondeterministic call.
   * @throws {StateNotRestorableError} when a snapshot could not restore the state.
   */
  *run(encoded: EncodedCommands, skipped: number, place: ApplyPlace): Sliced<SettledRun> {
    const context = new PlacedContext(place);
    let commands: (Command | CommandMalformedError)[] | undefined;
    const results = new Array<StoredResult>(encoded.length - skipped);
    const { index, sequence } = context.movedTo(place.first + skipped);
    let at = 0;
    let end = 0;
    /** Stops at a command that is applied in slices, and returns them. */
    const applySome = (): Sliced<Result> | undefined => {
      for (; at < end; at++) {
        context.movedTo(place.first + skipped + at);
        try {
          if (commands === undefined) {
            results[at] = this.#applyEncoded(encoded.spanAt(skipped + at), context);
            continue;
          }
          const command = requireDecoded(commands[at % CLOCK_EVERY] as Command);
          const slices = this.#instance.applyInSlices?.(command, context);
          if (slices !== undefined) return slices;
          results[at] = this.#encode(this.#instance.apply(command, context));
        } catch (thrown) {
          results[at] = failed(thrown);
        }
      }
      return undefined;
    };
    while (at < results.length) {
      if (this.#mustPause(place)) yield;
      if (at === end) {
        end = Math.min(at + CLOCK_EVERY, results.length);
        if (this.#instance.applyEncoded === undefined) commands = this.#decode(encoded, skipped + at);
      }
      const slices = this.#guard.run(applySome);
      if (slices !== undefined) results[at++] = yield* this.#finish(slices, place);
    }
    return { index, sequence, results };
  }

  #mustPause(place: ApplyPlace): boolean {
    return this.#instance.allowsPauses === true && place.isLate();
  }

  *#finish(slices: Sliced<Result>, place: ApplyPlace): Sliced<StoredResult> {
    try {
      while (true) {
        if (this.#mustPause(place)) yield;
        const step = this.#guard.run(() => slices.next());
        if (step.done === true) return this.#guard.run(() => this.#encode(step.value));
      }
    } catch (thrown) {
      return failed(thrown);
    }
  }

  #applyEncoded(command: ByteSpan, context: ApplyContext): EncodedResult<Result> {
    try {
      const encoded = this.#instance.applyEncoded?.(command, context);
      invariant(encoded !== undefined, 'applyEncoded must return a result');
      return encoded;
    } catch (thrown) {
      throw thrown instanceof DecodeError ? new CommandMalformedError(thrown.message) : thrown;
    }
  }

  /** Decodes the next few commands. A schema may take as long as `apply`. */
  #decode(encoded: EncodedCommands, skipped: number): (Command | CommandMalformedError)[] {
    const codec = this.#codecs.command;
    const inPlace = inPlaceOf(codec);
    const end = Math.min(skipped + CLOCK_EVERY, encoded.length);
    const commands = new Array<Command | CommandMalformedError>(end - skipped);
    for (let at = skipped; at < end; at++) {
      try {
        commands[at - skipped] =
          inPlace === undefined
            ? codec.decode(encoded.at(at))
            : inPlace.decodeWithin(encoded.bytes, encoded.startOf(at), encoded.endOf(at));
      } catch (thrown) {
        commands[at - skipped] = new CommandMalformedError(toError(thrown).message);
      }
    }
    return commands;
  }

  /** Encodes the result before the next command can change data to which it refers. If that fails, the command fails on all members. */
  #encode(result: Result): StoredResult {
    requireAtOnce(result);
    return this.#definition.deferResult?.(result) ?? encodeResult(result, this.#codecs.result);
  }
}

function requireDecoded<Command>(command: Command | CommandMalformedError): Command {
  if (command instanceof CommandMalformedError) throw command;
  return command;
}

/** Returns the outcome of a command that threw. */
function failed(thrown: unknown): StoredError {
  // After these errors the state cannot be trusted, so the member must fail and not only the command.
  if (thrown instanceof NondeterminismError || thrown instanceof StateNotRestorableError) throw thrown;
  const cause = toError(thrown);
  return new StoredError(encodeError(cause), cause);
}

function requireAtOnce(result: unknown): void {
  if (!isThenable(result)) return;
  onRejection(result);
  throw new NondeterminismError('a promise', 'apply must be synchronous, and its result the value itself');
}

/**
 * The context of a command. Commands that are applied one by one share the object, because a context must not be used after its command.
 */
class PlacedContext implements ApplyContext {
  readonly index: LogIndex;
  readonly term: Term;
  readonly now: number;
  /**
   * An own function, so that callers can destructure it from the context. If the constructor assigned it, V8 would create it in the old
   * generation of the heap.
   */
  readonly random = (): number => {
    this.#nextRandom ??= randomAt(this.index, this.term, this.#place);
    return this.#nextRandom();
  };
  readonly #commandsBefore: number;
  #place = 0;
  #nextRandom: (() => number) | undefined;

  constructor({ entry, commandsBefore, nowMs }: ApplyPlace) {
    this.#commandsBefore = commandsBefore;
    this.index = entry.index;
    this.term = entry.term;
    this.now = nowMs;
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
