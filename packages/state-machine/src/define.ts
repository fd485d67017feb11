import { type ByteSpan, InvalidArgumentError, requireSynchronous } from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { decodeState } from './decode-state.ts';
import { commandCodec, losslessCodec } from './default-codec.ts';
import type {
  ApplyContext,
  EncodedResult,
  LeadershipPreference,
  MachineCodecs,
  MachineInstance,
  QueryContext,
  SnapshotChunks,
  StateChunks,
  StateMachine,
} from './machine.ts';
import { chunksOf, requireSnapshotFunction, stateFrom } from './own-snapshot.ts';
import { StateCheck } from './state-check.ts';
import {
  type AnyDefined,
  type DefinedMachine,
  requireState,
  type UntypedUpgrade,
  type UpgradeDefinition,
  versionUpgrade,
  type WithState,
} from './upgrade.ts';

/** Definition of a state machine. The types of commands, results, queries and answers are inferred from it. */
export interface MachineDefinition<State extends object, Command, Result, Query, Answer> {
  /** Name of the state machine, such as `shop.stock`. Part of the group's id. See {@link StateMachine}. */
  readonly signature: string;
  /** Version of the rules. Increase it by one whenever `apply`, the type of the state, or the schema or codec of commands changes, and define `upgrade`. Default 1. */
  readonly version?: number | undefined;
  /** Returns an empty state. Must return a new object each time, because `apply` changes it. */
  readonly initial: () => State;
  /**
   * Schema for commands, checked before they are sent and when they are applied. Any Standard Schema that validates synchronously works.
   */
  readonly command?: StandardSchemaV1<unknown, Command> | undefined;
  /** Applies a command by changing the state in place. Must be deterministic: see `MachineInstance.apply`. */
  apply(state: State, command: Command, context: ApplyContext): Result;
  /** Applies an encoded command. See `MachineInstance.applyEncoded`. */
  applyEncoded?(state: State, command: ByteSpan, context: ApplyContext): EncodedResult<Result>;
  /** Answers a query from the state. Must not change it. Without this function, the group has no queries. */
  query?(state: State, query: Query, context: QueryContext): Answer;
  /** Saves the copy of each answer. Set it only if answers share no object with the state, because callers may change them. Default false. */
  readonly copiesAnswers?: boolean | undefined;
  /**
   * Returns the state in chunks, see `MachineInstance.snapshot`. Default: the whole state as CBOR, which takes about 10 ms per MiB. A large
   * state is encoded in steps of a few milliseconds. Other events run in between, but commands wait until the last step.
   * Collections of strings and numbers are only copied in these steps, and encoded later.
   *
   * A generator or another synchronous iterator may read the state between its chunks, and commands wait until it has ended. Commands do not
   * wait for any other iterable, such as `{ [Symbol.iterator]: () => encode(copy) }` or an async one. It must read only a copy that was made
   * during the call. An async generator function is therefore refused.
   */
  snapshot?(state: State): SnapshotChunks;
  /** Restores the state from the chunks of `snapshot`, and must read all of them. Required if `snapshot` is defined. */
  restore?(chunks: StateChunks): Promise<State>;
  /** Returns a hash of the state, for the comparison with other members. Default: a hash of the snapshot. */
  hash?(state: State): Uint8Array;
  /** Estimates the size of the state in bytes, so that a member frees its log soon after large deletions. See `MachineInstance.estimateBytes`. */
  estimateBytes?(state: State): number;
  /** Codecs for commands, results, queries and answers. Default CBOR. */
  readonly codecs?: Partial<MachineCodecs<Command, Result, Query, Answer>> | undefined;
  /** Whether members with this machine should become leader. Default `normal`. */
  readonly leadership?: LeadershipPreference | undefined;
}

/**
 * Creates a state machine from a definition.
 *
 * @example
 * const Stock = machine({
 *   signature: 'shop.stock',
 *   initial: () => ({ items: new Map<string, number>() }),
 *   apply({ items }, command: { readonly item: string; readonly add: number }) {
 *     const count = (items.get(command.item) ?? 0) + command.add;
 *     if (count < 0) throw new CommandRejectedError('out-of-stock');
 *     items.set(command.item, count);
 *     return count;
 *   },
 *   query: ({ items }, item: string) => items.get(item) ?? 0,
 * });
 *
 * @throws {InvalidArgumentError} when the signature is empty, only one of `snapshot` and `restore` is defined, or `version` does not
 *   directly follow the one of `upgrade.from`.
 */
export function machine<
  State extends object,
  Command,
  Result,
  Query = never,
  Answer = never,
  Previous extends AnyDefined = never,
>(
  definition: MachineDefinition<State, Command, Result, Query, Answer> & {
    /** Migration from the previous version, see {@link UpgradeDefinition}. */
    readonly upgrade?: UpgradeDefinition<State, Command, Result, Query, Answer, Previous> | undefined;
  },
): DefinedMachine<State, Command, Result, Query, Answer> {
  const { signature, version = 1, leadership, codecs, command } = definition;
  if (signature === '')
    throw new InvalidArgumentError('signature', 'must be a name, such as "shop.stock"', '""');
  if ((definition.snapshot === undefined) !== (definition.restore === undefined)) {
    throw new InvalidArgumentError(
      'snapshot',
      'must be given together with restore',
      definition.snapshot === undefined ? 'only restore' : 'only snapshot',
    );
  }
  requireSnapshotFunction(definition.snapshot);
  const create = (state?: State) => new DefinedInstance(definition, state);
  const upgrade = definition.upgrade as UntypedUpgrade | undefined;
  return {
    signature,
    version,
    upgrade: versionUpgrade(
      { signature, version, upgrade },
      (state) => create(state as State) as MachineInstance,
    ),
    leadership,
    codecs: {
      command: codecs?.command ?? commandCodec(command),
      result: codecs?.result ?? losslessCodec(),
      query: codecs?.query ?? losslessCodec(),
      answer: codecs?.answer ?? losslessCodec(),
    },
    create: () => create(),
  };
}

class DefinedInstance<State extends object, Command, Result, Query, Answer>
  implements MachineInstance<Command, Result, Query, Answer>, WithState<State>
{
  readonly #definition: MachineDefinition<State, Command, Result, Query, Answer>;
  readonly allowsPauses = true;
  readonly copiesAnswers: boolean;
  readonly hash?: () => Uint8Array;
  readonly applyEncoded?: (command: ByteSpan, context: ApplyContext) => EncodedResult<Result>;
  readonly #stateCheck: StateCheck | undefined;
  #state: State;

  constructor(definition: MachineDefinition<State, Command, Result, Query, Answer>, state?: State) {
    this.#definition = definition;
    this.copiesAnswers = definition.copiesAnswers === true;
    this.#state = state ?? requireState('initial', definition.initial());
    const { hash, applyEncoded, snapshot } = definition;
    if (snapshot === undefined) this.#stateCheck = new StateCheck(definition.signature);
    if (hash !== undefined) this.hash = () => hash(this.#state);
    if (applyEncoded !== undefined)
      this.applyEncoded = (command, context) => applyEncoded(this.#state, command, context);
  }

  get state(): State {
    return this.#state;
  }

  apply(command: Command, context: ApplyContext): Result {
    const result = this.#definition.apply(this.#state, command, context);
    this.#stateCheck?.applied(this.#state);
    return result;
  }

  query(query: Query, context: QueryContext): Answer {
    const { query: ask, signature } = this.#definition;
    if (ask === undefined)
      throw new InvalidArgumentError(
        'query',
        'must be left out for a machine without query()',
        `a query to ${signature}`,
      );
    return requireSynchronous('query', ask(this.#state, query, context));
  }

  estimateBytes(): number {
    return this.#definition.estimateBytes?.(this.#state) ?? 0;
  }

  snapshot(): SnapshotChunks {
    const { snapshot } = this.#definition;
    return snapshot === undefined
      ? (this.#stateCheck as StateCheck).encode(this.#state)
      : chunksOf(snapshot, this.#state);
  }

  async restore(chunks: StateChunks): Promise<void> {
    const { restore } = this.#definition;
    this.#state =
      restore === undefined ? ((await decodeState(chunks)) as State) : await stateFrom(restore, chunks);
  }
}
