import { invariant, unreachable } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import { type CommandError, ResultForgottenError, SessionExpiredError } from '@mosaik/state-machine';
import { CommandAbortedError, type CommandOutcome, CommandsFailedError } from '../errors.ts';
import type { PendingCommand, SessionOutcome } from './session.ts';

/** The position and result of an applied command, as in `Executed`. */
export interface Settled {
  readonly index: LogIndex;
  readonly sequence: number;
  readonly result: unknown;
}

/** Creates the error for an aborted call from the outcomes of its commands. */
export type Ending = (outcomes: readonly CommandOutcome[]) => Error;

/** A call with a single command. Most calls are, so this takes one object and one promise. */
export class SingleCall implements PendingCommand {
  readonly bytes: Uint8Array;
  readonly settled: Promise<Settled>;
  isCancelled = false;
  isSent = false;
  readonly #command: unknown;
  #resolve!: (settled: Settled) => void;
  #reject!: (error: Error) => void;

  constructor(command: unknown, bytes: Uint8Array) {
    this.#command = command;
    this.bytes = bytes;
    this.settled = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  settle(outcome: SessionOutcome): void {
    if (outcome.kind === 'applied') {
      this.#resolve(settledOf(outcome));
      return;
    }
    invariant(outcome.kind !== 'unsent', 'a command is sent unless its call was aborted');
    this.#reject(errorOf(outcome, this.#command));
  }

  /** Rejects the call before its command is settled. */
  end(ending: Ending): void {
    this.#reject(ending([openOutcome(this.#command, this.isSent)]));
  }
}

/** The caller of a {@link ManyCall}. */
export interface Caller {
  readonly isUrgent: boolean | undefined;
  readonly resolve: (settled: readonly Settled[]) => void;
  readonly reject: (error: Error) => void;
}

/**
 * A call with several commands, or with options. It settles when all commands are settled, or when it is ended early.
 *
 *     waiting ─ all settled ─▶ over
 *             ─ given up ─▶ given up ─ all settled, ended ─▶ over
 *             ─ ended ─▶ over
 */
export class ManyCall {
  readonly pending: readonly PendingCommand[];
  readonly isUrgent: boolean;
  readonly #commands: readonly unknown[];
  readonly #results: (Settled | undefined)[];
  /** Errors of the failed commands, by position. */
  #errors: Map<number, CommandError> | undefined;
  #left: number;
  #onOver: () => void = () => {};
  /** Resolves the final outcomes for a caller that gave up. */
  #resolveLater: ((outcomes: readonly CommandOutcome[]) => void) | undefined;
  readonly #resolve: Caller['resolve'];
  readonly #reject: Caller['reject'];

  constructor(commands: readonly unknown[], encoded: readonly Uint8Array[], caller: Caller) {
    this.isUrgent = caller.isUrgent === true;
    this.#resolve = caller.resolve;
    this.#reject = caller.reject;
    this.#commands = commands;
    this.#results = new Array(commands.length).fill(undefined);
    this.#left = commands.length;
    this.pending = encoded.map((bytes, place) => new CommandOfMany(bytes, place, this));
  }

  /** Sets a callback for when all commands are settled or the call is ended. */
  whenOver(onOver: () => void): void {
    this.#onOver = onOver;
  }

  /** Settles one of the commands. The others continue whatever its outcome, because each command is independent. */
  settle(place: number, outcome: SessionOutcome): void {
    if (outcome.kind === 'applied') this.#results[place] = settledOf(outcome);
    else if (outcome.kind !== 'unsent') this.#fail(place, outcome);
    if (--this.#left > 0) return;
    this.#onOver();
    if (this.#resolveLater !== undefined) this.#resolveLater(this.#outcomes());
    else if (this.#errors === undefined) this.#resolve(this.#results as Settled[]);
    else this.#reject(new CommandsFailedError(this.#outcomes()));
  }

  /** Returns a function that rejects the call because its caller aborted it. Sent commands continue, and the error provides their final outcomes. */
  giveUp(cause: unknown): () => void {
    const resolved = new Promise<readonly CommandOutcome[]>((resolve) => {
      this.#resolveLater = resolve;
    });
    const outcomes = this.#outcomes();
    return () => this.#reject(new CommandAbortedError(outcomes, { cause, resolved }));
  }

  /** Rejects the call because no more outcomes will arrive. */
  end(ending: Ending): void {
    this.#onOver();
    if (this.#resolveLater !== undefined) this.#resolveLater(this.#outcomes());
    else this.#reject(ending(this.#outcomes()));
  }

  #fail(place: number, outcome: CommandFailure): void {
    this.#errors ??= new Map();
    this.#errors.set(place, errorOf(outcome, this.#commands[place]));
  }

  #outcomes(): CommandOutcome[] {
    return this.#commands.map((command, place) => {
      const result = this.#results[place];
      if (result !== undefined) return { command, effect: 'applied', ...result };
      const error = this.#errors?.get(place);
      if (error !== undefined) return { command, effect: error.effect, error };
      return openOutcome(command, this.pending[place]?.isSent === true);
    });
  }
}

class CommandOfMany implements PendingCommand {
  readonly bytes: Uint8Array;
  isCancelled = false;
  isSent = false;
  readonly #place: number;
  readonly call: ManyCall;

  constructor(bytes: Uint8Array, place: number, call: ManyCall) {
    this.bytes = bytes;
    this.#place = place;
    this.call = call;
  }

  get isUrgent(): boolean {
    return this.call.isUrgent;
  }

  settle(outcome: SessionOutcome): void {
    this.call.settle(this.#place, outcome);
  }
}

/** Returns the call that has submitted a command. */
export function callOf(command: PendingCommand): SingleCall | ManyCall {
  return command instanceof CommandOfMany ? command.call : (command as SingleCall);
}

function settledOf({ index, sequence, result }: Extract<SessionOutcome, { kind: 'applied' }>): Settled {
  // Not a literal with these fields. V8 would create it among its old objects, where it keeps the result until a full garbage collection.
  const settled = {} as { -readonly [Key in keyof Settled]: Settled[Key] };
  settled.index = index;
  settled.sequence = sequence;
  settled.result = result;
  return settled;
}

type CommandFailure = Exclude<SessionOutcome, { kind: 'applied' | 'unsent' }>;

/** Creates the error for a failed command. Each error belongs to a single caller. */
function errorOf(outcome: CommandFailure, command: unknown): CommandError {
  return Object.assign(causeOf(outcome), { command });
}

function causeOf(outcome: CommandFailure): CommandError {
  switch (outcome.kind) {
    case 'failed':
      return outcome.error;
    case 'expired':
      return new SessionExpiredError(outcome.session);
    case 'forgotten':
      return new ResultForgottenError(outcome.session, outcome.sequence);
    default:
      return unreachable(outcome);
  }
}

/** The outcome of a command whose result has not arrived. */
function openOutcome(command: unknown, isSent: boolean): CommandOutcome {
  return { command, effect: isSent ? 'unknown' : 'notApplied' };
}
