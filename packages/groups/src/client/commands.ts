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
import { type Ending, ManyCall, type Settled, SingleCall } from './call.ts';
import type { ExecuteOptions } from './execute-options.ts';
import { requireRoom } from './limits.ts';
import type { CommandSession } from './session.ts';

const EXECUTE_OPTIONS = { signal: true, isUrgent: true };
/** Number of calls that closing rejects in one turn of the event loop. Each gets an error of its own. */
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
  #ended: Promise<unknown> | undefined;

  constructor(options: CommandsOptions) {
    this.#options = options;
    this.#codec = copyingCodec(options.codec);
  }

  /** Runs several commands. Either all are accepted or none. */
  async run(commands: readonly unknown[], options: ExecuteOptions = {}): Promise<readonly Settled[]> {
    let encoded: Uint8Array[];
    try {
      encoded = this.#encodeAll(commands, options);
    } catch (thrown) {
      return await rejectPaced(this.#options.runtime, thrown);
    }
    if (commands.length === 0) return [];
    // The caller may reuse its array, and the outcomes of an error are derived from it.
    return await this.#start(new ManyCall([...commands], encoded, options.isUrgent), options.signal);
  }

  /** Throws unless all commands can be sent. */
  #encodeAll(commands: readonly unknown[], options: ExecuteOptions): Uint8Array[] {
    if (!Array.isArray(commands))
      throw new InvalidArgumentError('commands', 'must be an array', typeof commands);
    requireKnownOptions(options, EXECUTE_OPTIONS);
    const { signal, isUrgent } = options;
    requireSwitches({ isUrgent });
    if (signal?.aborted === true)
      throw new CommandAbortedError(outcomesOfUnsent(commands), { cause: signal.reason });
    this.#options.requireOpen(commands);
    this.#requireRoom(commands, isUrgent);
    const encoded: Uint8Array[] = [];
    for (let place = 0; place < commands.length; place++) encoded.push(this.#encode(commands, place));
    return encoded;
  }

  /** Same as {@link Commands.run} for a single command. Most calls use it, so it takes only one promise and one object. */
  runOne(command: unknown, options?: ExecuteOptions): Promise<Settled> {
    const commands = [command];
    if (options !== undefined) return this.run(commands, options).then(onlyOf, throwOnly);
    let one: SingleCall;
    try {
      this.#options.requireOpen(commands);
      this.#requireRoom(commands);
      one = new SingleCall(command, this.#encode(commands, 0));
    } catch (thrown) {
      return rejectPaced(this.#options.runtime, thrown);
    }
    this.#options.session.submit(one);
    return one.settled;
  }

  /** Closes the session at once. Resolves when all pending calls are rejected with the outcomes of their commands. */
  close(ending: Ending): Promise<unknown> {
    if (this.#ended !== undefined) return this.#ended;
    const { session, runtime } = this.#options;
    const calls = [...this.#calls, ...session.close().filter((command) => command instanceof SingleCall)];
    this.#ended = new TurnBudget(runtime, ENDS_PER_TURN, PACED).forEach(calls, (call) => call.end(ending));
    return this.#ended;
  }

  /** Urgent commands have room of their own. */
  #requireRoom(commands: readonly unknown[], isUrgent = false): void {
    const { session, maxPending } = this.#options;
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

  #start(call: ManyCall, signal: AbortSignal | undefined): Promise<readonly Settled[]> {
    const { session } = this.#options;
    const cancel = onAbort(signal, () => {
      call.giveUp(signal?.reason);
      if (this.#ended === undefined) session.withdraw(call.pending);
    });
    this.#calls.add(call);
    call.whenOver(() => {
      this.#calls.delete(call);
      cancel();
    });
    for (const command of call.pending) session.submit(command);
    return call.settled;
  }
}

function onlyOf([settled]: readonly Settled[]): Settled {
  return settled as Settled;
}

/** Unwraps the error of a single command. */
function throwOnly(thrown: unknown): never {
  throw thrown instanceof CommandsFailedError ? thrown.cause : thrown;
}
