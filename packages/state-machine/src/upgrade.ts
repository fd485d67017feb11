import { InvalidArgumentError, requireInteger, requireSynchronous } from '@mosaik/primitives';
import type { MachineInstance, StateMachine, VersionUpgrade } from './machine.ts';

/** An instance whose state the next version can migrate. */
export interface WithState<State extends object> {
  readonly state: State;
}

/** A state machine that was created by the helper `machine`. A later version can be based on it. */
export interface DefinedMachine<State extends object, Command, Result, Query, Answer>
  extends StateMachine<Command, Result, Query, Answer> {
  create(): MachineInstance<Command, Result, Query, Answer> & WithState<State>;
}

/** Any state machine that was created by the helper `machine`. */
export interface AnyDefined {
  readonly signature: string;
  readonly version?: number | undefined;
  create(): WithState<object>;
}

type StateOf<Machine> = Machine extends { create(): WithState<infer State> } ? State : never;
type TypesOf<Machine> =
  Machine extends StateMachine<infer Command, infer Result, infer Query, infer Answer>
    ? { readonly command: Command; readonly result: Result; readonly query: Query; readonly answer: Answer }
    : never;

/**
 * Translates a command or query to the previous version, for calls before the switch. If it returns undefined, the previous version has no
 * such call, and the caller gets a `VersionNotActiveError`. The previous version's result must be usable by callers of the new version.
 */
type Translate<Input, Output, PreviousInput, PreviousOutput> = (
  input: Input,
) => [PreviousOutput] extends [Output] ? PreviousInput | undefined : undefined;

/** The translation is only required if the types show that the previous version cannot process the same call. */
type Translation<Name extends string, Input, Output, PreviousInput, PreviousOutput> =
  IsSameCall<Input, Output, PreviousInput, PreviousOutput> extends true
    ? { readonly [_ in Name]?: Translate<Input, Output, PreviousInput, PreviousOutput> }
    : { readonly [_ in Name]: Translate<Input, Output, PreviousInput, PreviousOutput> };

/** `unknown` and `never` also occur for types that TypeScript has not inferred yet. */
type IsSameCall<Input, Output, PreviousInput, PreviousOutput> = unknown extends Input
  ? true
  : [Input] extends [never]
    ? true
    : [Input, PreviousOutput] extends [PreviousInput, Output]
      ? true
      : false;

/**
 * Describes how a group gets from the previous version of its state machine to this one.
 *
 * While some members run the previous program, the group applies the previous version. Then one log entry switches all members, and each
 * migrates its state at this entry.
 *
 * `command` and `query` translate calls to the previous version. TypeScript requires them if the types of the calls differ.
 */
export type UpgradeDefinition<
  State extends object,
  Command,
  Result,
  Query,
  Answer,
  Previous extends AnyDefined,
> = {
  /** The previous version, unchanged. This program applies it until the switch, and when it reads an older log. */
  readonly from: Previous;
  /** Creates the new state from the old one, which it may modify and reuse. Must be deterministic, like `apply`. */
  migrate(state: StateOf<Previous>): NoInfer<State>;
} & Translation<
  'command',
  NoInfer<Command>,
  NoInfer<Result>,
  TypesOf<Previous>['command'],
  TypesOf<Previous>['result']
> &
  Translation<
    'query',
    NoInfer<Query>,
    NoInfer<Answer>,
    TypesOf<Previous>['query'],
    TypesOf<Previous>['answer']
  >;

/** An upgrade without its type parameters. */
export interface UntypedUpgrade {
  readonly from: AnyDefined;
  migrate(state: object): object;
  readonly command?: (command: unknown) => unknown;
  readonly query?: (query: unknown) => unknown;
}

interface Versioned {
  readonly signature: string;
  readonly version: number;
  readonly upgrade: UntypedUpgrade | undefined;
}

/**
 * Creates the upgrade of a version from its definition.
 *
 * @param create Creates an instance of the new version with the given state.
 * @throws {InvalidArgumentError} when the version does not directly follow the previous one.
 */
export function versionUpgrade(
  { signature, version, upgrade }: Versioned,
  create: (state: object) => MachineInstance,
): VersionUpgrade<unknown, unknown> | undefined {
  requireInteger('version', 1, version);
  if (upgrade === undefined) return undefined;
  const { from, command = unchanged, query = unchanged } = upgrade;
  if (from.signature !== signature)
    throw new InvalidArgumentError(
      'signature',
      `must be that of upgrade.from, "${from.signature}"`,
      `"${signature}"`,
    );
  const expected = (from.version ?? 1) + 1;
  if (version !== expected)
    throw new InvalidArgumentError('version', `must be one above that of upgrade.from, ${expected}`, version);
  return {
    from: from as unknown as StateMachine,
    migrate: (previous) =>
      create(requireState('migrate', upgrade.migrate((previous as unknown as WithState<object>).state))),
    command,
    query,
  };
}

/** Returns the result of a function that creates a state. The types forbid anything but an object, but not every program checks its types. */
export function requireState<State>(name: 'initial' | 'migrate' | 'restore', state: State): State {
  if (typeof state === 'object' && state !== null) return requireSynchronous(name, state);
  const remedy =
    name !== 'initial'
      ? 'Return the state, also if it was changed in place'
      : 'apply changes the state in place, so put the value into a field: initial: () => ({ count: 0 })';
  throw new InvalidArgumentError(name, 'must return an object', state, { remedy });
}

function unchanged<T>(call: T): T {
  return call;
}
