import {
  type Codec,
  copyingCodec,
  InFlightSet,
  InvalidArgumentError,
  onAbort,
  PACED,
  type Runtime,
  rejectPaced,
  requireKnownOptions,
  requireSwitches,
  TurnBudget,
  toError,
} from '@mosaik/primitives';
import {
  CommandAbortedError,
  CommandInvalidError,
  CommandsFailedError,
  CommandTooLargeError,
  outcomesOfUnsent,
} from '../errors.ts';
import { type Caller, callOf, type Ending, ManyCall, type Settled, SingleCall } from './call.ts';
import type { ExecuteOptions } from './execute-options.ts';
import { requireRoom } from './limits.ts';
import type { CommandSession } from './session.ts';

const NO_OPTIONS: ExecuteOptions = {};
const EXECUTE_OPTIONS = { signal: true, isUrgent: true };
/** Number of calls that closing or aborting rejects in one turn of the event loop. Each gets an error of its own. */
const ENDS_PER_TURN = 512;

interface CommandsOptions {
  readonly runtime: Runtime;
  readonly session: CommandSession;
  readonly codec: Codec<unknown>;
  readonly maxPending: number;
  readonly maxBytes: number;
  /** Throws if the group is closed. Receives the commands that were not sent. */
  readonly requireOpen: (unsent: readonly unknown[]) => void;
}

/** Encodes the commands of calls, submits them to the session, and returns their results to the callers. */
export class Commands {
  readonly #options: CommandsOptions;
  readonly #codec: Codec<unknown>;
  readonly #calls = new InFlightSet<ManyCall>();
  /** Functions that reject aborted calls. One signal can abort thousands. */
  readonly #rejections: (() => void)[] = [];
  #rejected: Promise<void> | undefined;
  #ended: Promise<unknown> | undefined;

  constructor(options: CommandsOptions) {
    this.#options = options;
    this.#codec = copyingCodec(options.codec);
  }

  /** Runs several commands. Either all are accepted or none. */
  run(commands: readonly unknown[], options: ExecuteOptions = NO_OPTIONS): Promise<readonly Settled[]> {
    let encoded: Uint8Array[];
    try {
      if (!Array.isArray(commands))
        throw new InvalidArgumentError('commands', 'must be an array', typeof commands);
      this.#requireSendable(commands, options);
      encoded = [];
      for (let place = 0; place < commands.length; place++) encoded.push(this.#encode(commands, place));
    } catch (thrown) {
      return rejectPaced(this.#options.runtime, thrown);
    }
    if (commands.length === 0) return Promise.resolve([]);
    const { isUrgent, signal } = options;
    // The caller may reuse its array, and the outcomes of an error are derived from it.
    return new Promise((resolve, reject) =>
      this.#start(new ManyCall([...commands], encoded, { isUrgent, resolve, reject }), signal),
    );
  }

  /** Same as {@link Commands.run} for a single command. Most calls use it, so it usually takes only one promise and one object. */
  runOne(command: unknown, options: ExecuteOptions = NO_OPTIONS): Promise<Settled> {
    const commands = [command];
    let bytes: Uint8Array;
    try {
      this.#requireSendable(commands, options);
      bytes = this.#encode(commands, 0);
    } catch (thrown) {
      return rejectPaced(this.#options.runtime, thrown);
    }
    if (options.signal !== undefined || options.isUrgent === true)
      return this.#startOne(command, bytes, options);
    const one = new SingleCall(command, bytes);
    this.#options.session.submit(one);
    return one.settled;
  }

  /** A chain of promises would let the callers of later commands continue first. */
  #startOne(command: unknown, bytes: Uint8Array, { isUrgent, signal }: ExecuteOptions): Promise<Settled> {
    return new Promise((resolve, reject) => {
      const caller: Caller = {
        isUrgent,
        resolve: (settled) => resolve(settled[0] as Settled),
        reject: (error) => reject(error instanceof CommandsFailedError ? error.cause : error),
      };
      this.#start(new ManyCall([command], [bytes], caller), signal);
    });
  }

  /** Closes the session at once. Resolves when all pending calls are rejected with the outcomes of their commands. */
  close(ending: Ending): Promise<unknown> {
    if (this.#ended !== undefined) return this.#ended;
    const { session } = this.#options;
    const calls = [...new Set([...session.close().map(callOf), ...this.#calls])];
    this.#ended = this.#inSlices(calls, (call) => call.end(ending)).then(() => this.#rejected);
    return this.#ended;
  }

  #requireSendable(commands: readonly unknown[], options: ExecuteOptions): void {
    if (options !== NO_OPTIONS) {
      requireKnownOptions(options, EXECUTE_OPTIONS);
      requireSwitches({ isUrgent: options.isUrgent });
    }
    const { signal, isUrgent } = options;
    if (signal?.aborted === true)
      throw new CommandAbortedError(outcomesOfUnsent(commands), { cause: signal.reason });
    const { session, maxPending, requireOpen } = this.#options;
    requireOpen(commands);
    // Urgent commands have room of their own.
    requireRoom(isUrgent ? session.urgent : session, commands, maxPending);
  }

  #encode(commands: readonly unknown[], place: number): Uint8Array {
    const { maxBytes } = this.#options;
    let bytes: Uint8Array;
    try {
      bytes = this.#codec.encode(commands[place]);
    } catch (thrown) {
      throw new CommandInvalidError(toError(thrown), { place, commands });
    }
    if (bytes.length > maxBytes) throw new CommandTooLargeError(bytes.length, maxBytes, { place, commands });
    return bytes;
  }

  #start(call: ManyCall, signal: AbortSignal | undefined): void {
    const { session } = this.#options;
    const cancel = onAbort(signal, () => {
      this.#rejectSoon(call.giveUp(signal?.reason));
      if (this.#ended === undefined) session.withdraw(call.pending);
    });
    this.#calls.add(call);
    call.whenOver(() => {
      this.#calls.delete(call);
      cancel();
    });
    for (const command of call.pending) session.submit(command);
  }

  #rejectSoon(reject: () => void): void {
    if (this.#rejections.push(reject) > 1) return;
    this.#rejected = Promise.resolve(this.#rejected).then(() =>
      this.#inSlices(this.#rejections.splice(0), (each) => each()),
    );
  }

  #inSlices<T>(items: readonly T[], each: (item: T) => void): Promise<void> {
    return new TurnBudget(this.#options.runtime, ENDS_PER_TURN, PACED).forEach(items, each);
  }
}
