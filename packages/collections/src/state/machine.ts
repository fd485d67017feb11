import type {
  ApplyContext,
  MachineInstance,
  SnapshotChunks,
  StateChunks,
  StateMachine,
} from '@mosaik/groups';
import { type Codec, cborCodec, runAtOnce, type Sliced } from '@mosaik/primitives';
import type { Removal, StateChange } from './change.ts';
import { type Command, type CommandResult, commandCodec, resultCodec } from './command.ts';
import { type Conversions, hasValues } from './conversion.ts';
import { resultDeferrer } from './deferred-result.ts';
import { GroupState, type OnChange } from './group-state.ts';
import { applyToDraft, isLarge } from './large-commands.ts';
import { captureState, restoreState } from './snapshot.ts';

/** A change to the state of a member. */
export type StateEvent =
  | { readonly type: 'change'; readonly change: StateChange }
  | { readonly type: 'removed'; readonly removal: Removal }
  /** The member received its first state, or was too far behind in the log and received a snapshot. */
  | { readonly type: 'replaced'; readonly before: GroupState | undefined; readonly after: GroupState };

export type CollectionsMachine = StateMachine<Command, CommandResult, null, null>;

/** Approximate size of an entry in a snapshot and in the log, without its key and value. */
const ENTRY_BYTES = 64;

/** One replica of a group's collections. */
export class CollectionsInstance implements MachineInstance<Command, CommandResult, null, null> {
  readonly allowsPauses = true;
  state: GroupState;
  /**
   * Called with each change to the state, in order. Runs inside `apply`, so it must not call user code.
   */
  onEvent: ((event: StateEvent) => void) | undefined;

  /** Reads show the earlier commands of an entry during a pause, so their listeners must be notified. */
  onPause: () => void = () => {};

  /** Settles when the last call of `restore` has ended. */
  restored: Promise<void> | undefined;

  constructor(dataVersion: number) {
    this.state = new GroupState({ dataVersion });
  }

  apply(command: Command, context: ApplyContext): CommandResult {
    const { onEvent } = this;
    const onChange: OnChange | undefined = onEvent && ((change) => onEvent(eventOf(change)));
    return this.state.apply(command, context.sequence, onChange, context.now);
  }

  applyInSlices(command: Command, context: ApplyContext): Sliced<CommandResult> | undefined {
    return isLarge(this.state, command, context.now)
      ? applyToDraft(this.state, command, context, (change) => this.onEvent?.(eventOf(change)))
      : undefined;
  }

  query(): null {
    return null;
  }

  estimateBytes(): number {
    return this.state.collections
      .values()
      .reduce((sum, { store }) => sum + store.bytes + ENTRY_BYTES * store.size, 0);
  }

  snapshot(): SnapshotChunks {
    return captureState(this.state);
  }

  restore(chunks: StateChunks): Promise<void> {
    this.restored = this.#restore(chunks);
    return this.restored;
  }

  async #restore(chunks: StateChunks): Promise<void> {
    const restored = await restoreState(chunks);
    restored.dataVersion = this.state.dataVersion;
    const before = this.state;
    this.state = restored;
    this.onEvent?.({ type: 'replaced', before, after: restored.clone() });
  }
}

function eventOf(change: StateChange | Removal): StateEvent {
  return 'count' in change ? { type: 'removed', removal: change } : { type: 'change', change };
}

/** Options of a group's state machine. */
export interface MachineOptions {
  /** Part of the group's identity. Members with different kinds form different groups. */
  readonly kind: string;
  /** Whether this member neither votes nor leads. */
  readonly isObserver: boolean;
  /** Called with each new replica of this member. A new one is created whenever the log is replaced. */
  readonly onCreated: (instance: CollectionsInstance) => void;
  /** Version of the definition, if it has a migration. Default 1. */
  readonly version?: number | undefined;
  /** Required for versions above 1. */
  readonly conversions?: Conversions | undefined;
}

const CODECS: CollectionsMachine['codecs'] = {
  command: commandCodec,
  result: resultCodec,
  query: cborCodec(),
  answer: cborCodec(),
};

/** The group decodes each result with the codec of the version that has applied its command, also after a switch. */
function resultCodecOf(dataVersion: number): Codec<CommandResult> {
  const { name, encode, decode } = resultCodec;
  return { name, encode, decode: (bytes) => ({ ...decode(bytes), dataVersion }) };
}

/** The state machine of a group of collections. */
export function collectionsMachine(options: MachineOptions): CollectionsMachine {
  const { kind, isObserver, onCreated, version = 1, conversions } = options;
  const codecs = version === 1 ? CODECS : { ...CODECS, result: resultCodecOf(version) };
  return {
    version,
    upgrade: conversions && version > 1 ? upgradeTo({ ...options, version }, conversions) : undefined,
    // Stored commands must keep their effect, including tokens. A new signature is a new group, and `version` belongs to the definition.
    signature: `mosaik.collections.${kind}/${kind === 'queue' || kind === 'space' ? 7 : 4}`,
    leadership: isObserver ? 'observer' : 'normal',
    codecs,
    deferResult: resultDeferrer(version),
    create(use) {
      const instance = new CollectionsInstance(version);
      if (use !== 'temporary') onCreated(instance);
      return instance;
    },
  };
}

/** Above all versions of definitions. */
const ANY_VERSION = Number.MAX_SAFE_INTEGER;

/**
 * The state machine of a tool that does not have the definition. The group does not wait for it before it switches to a new version. The
 * member then fails with a `MachineVersionError`, and must join again with that version.
 */
export function machineOfAnyVersion(
  options: Pick<MachineOptions, 'kind' | 'onCreated'>,
  activeVersion = 1,
): CollectionsMachine {
  const active = collectionsMachine({ ...options, isObserver: true, version: activeVersion });
  return {
    ...active,
    version: ANY_VERSION,
    upgrade: {
      from: active as StateMachine,
      migrate: (previous) => previous,
      command: (command) => command,
      query: (query) => query,
    },
  };
}

/** All versions have the same commands. Only the values that they contain differ. */
function upgradeTo(
  options: MachineOptions & { readonly version: number },
  conversions: Conversions,
): CollectionsMachine['upgrade'] {
  function* migrateInSlices(earlier: MachineInstance): Sliced<MachineInstance> {
    yield* (earlier as unknown as CollectionsInstance).state.migrate(conversions, options.version);
    return earlier;
  }
  return {
    from: collectionsMachine({ ...options, version: options.version - 1 }) as StateMachine<
      unknown,
      unknown,
      unknown,
      unknown
    >,
    migrate: (previous) => runAtOnce(migrateInSlices(previous)),
    migrateInSlices,
    // Programs with the new version write no values before the switch. Renewals of leases must not wait.
    allowsCommandsDuringTrial: true,
    command: (command) => (hasNewValues(command, conversions) ? undefined : command),
    query: (query) => query,
  };
}

/**
 * Whether the switch would convert the values of a command a second time. Such a command is pending when this member's log is discarded for one
 * with an earlier version. Handles mark it with their lineage. Repeated writes have old values and no mark, and a condition on a position fails
 * in the other log anyway. The keys of a set are its values, so deletions count as well.
 */
function hasNewValues(command: Command, conversions: Conversions): boolean {
  if (command.lineage === undefined || command.if.some(({ at }) => at !== undefined)) return false;
  const isConverted = (name: string): boolean => conversions.get(name) !== undefined;
  return (
    hasValues(command, isConverted) ||
    command.do.some(({ in: name, type }) => (type === 'delete' || type === 'deleteAll') && isConverted(name))
  );
}
