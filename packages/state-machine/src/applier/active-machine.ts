import { ByteReader, ByteWriter, type Codec, copyingCodec, type Sliced } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import type { EncodedCommands } from '../encoded-commands.ts';
import type { DeterminismGuard } from '../guard.ts';
import type { MachineInstance, StateChunks, StateMachine } from '../machine.ts';
import { definitionOf, migrate, requireDefinition, translate, versionOf } from '../versions.ts';
import { type ApplyPlace, CommandRunner } from './runner.ts';
import type { SettledRun } from './session.ts';
import type { ApplierRules } from './test-overrides.ts';

/** Entries after `index` are applied by `version`. */
interface Switch {
  readonly version: number;
  readonly index: LogIndex;
}

interface ActiveMachineOptions {
  /** The newest version that this program has. It links to the earlier ones. */
  readonly machine: StateMachine;
  readonly guard: DeterminismGuard;
  readonly rules: ApplierRules;
}

/** An answer, which may be part of the state, and the codec with which it must be copied. */
interface Answered {
  readonly answer: unknown;
  /** Undefined if the answer is a copy already. */
  readonly codec: Codec<unknown> | undefined;
}

/** A running version of a state machine. */
interface Running {
  readonly definition: StateMachine;
  readonly instance: MachineInstance;
  readonly runner: CommandRunner<unknown, unknown, unknown, unknown>;
}

/**
 * The version of a state machine that the group applies, with its state. The version depends on the log only: it is 1 until an entry
 * switches to another one.
 */
export class ActiveMachine {
  readonly #options: ActiveMachineOptions;
  /** Invariant: both fields are ascending. */
  #switches: readonly Switch[] = [];
  /** Undefined while the group applies a version that this program does not have. Only a switch is possible then. */
  #running: Running | undefined;

  constructor(options: ActiveMachineOptions) {
    this.#options = options;
    const { machine } = options;
    if (definitionOf(machine, 1) !== undefined) this.#running = this.#start(1);
  }

  get version(): number {
    return versionAfter(this.#switches);
  }

  /** Index of the entry that switched to the current version. 0 for version 1. */
  get since(): LogIndex {
    return this.#switches.at(-1)?.index ?? (0 as LogIndex);
  }

  get instance(): MachineInstance {
    return this.require().instance;
  }

  /**
   * Returns the running version.
   *
   * @throws {MachineVersionError} when this program does not have it.
   */
  require(): Running {
    this.#running ??= this.#start(this.version);
    return this.#running;
  }

  run(commands: EncodedCommands, skipped: number, place: ApplyPlace): Sliced<SettledRun> {
    return this.require().runner.run(commands, skipped, place);
  }

  /**
   * Switches to a later version. Does nothing if that version is already active. The earlier one stays active until the last slice.
   *
   * @param isUnused Whether no command was ever applied. If so, the new version starts with its own empty state.
   * @throws {MachineVersionError} when this program does not have the version.
   * @throws {MigrationError} when the migration throws.
   */
  *switchTo({ version, index }: Switch, isUnused: boolean): Sliced<void> {
    const { rules } = this.#options;
    const from = rules.migratesOnce ? this.version : Math.min(this.version, version - 1);
    if (version <= from) return;
    const next = this.#definitionOf(version);
    const isFresh = isUnused || !rules.migratesState;
    const migrated = isFresh ? undefined : yield* this.#guarded(migrate(this.instance, from, next));
    this.#switches = [...this.#switches, { version, index }];
    this.#running = this.#start(version, migrated);
  }

  *#guarded<T>(work: Sliced<T>): Sliced<T> {
    while (true) {
      const step = this.#options.guard.run(() => work.next());
      if (step.done === true) return step.value;
      yield;
    }
  }

  /**
   * Answers a query.
   *
   * @throws {VersionNotActiveError} when the current version does not know it.
   */
  query(
    query: unknown,
    { index, isUnused }: { readonly index: LogIndex; readonly isUnused: boolean },
  ): Answered {
    const { machine } = this.#options;
    // No command was applied yet, so an empty state of the newest version gives the right answer.
    if (isUnused && this.version !== versionOf(machine))
      return { answer: machine.create('temporary').query(query, { index }), codec: machine.codecs.answer };
    const { definition, instance } = this.require();
    const { input } = translate(machine, 'query', { input: query, version: versionOf(definition) });
    return {
      answer: instance.query(input, { index }),
      codec: instance.copiesAnswers === true ? undefined : definition.codecs.answer,
    };
  }

  /**
   * Returns the codec with which the results of an entry were encoded.
   *
   * @throws {MachineVersionError} when this program does not have the version.
   */
  resultCodecAt(index: LogIndex): Codec<unknown> {
    const version = this.#switches.findLast((each) => each.index < index)?.version ?? 1;
    return copyingCodec(this.#definitionOf(version).codecs.result);
  }

  /** Encodes the version switches and their indices. Empty while the group applies version 1. */
  encodeSwitches(): Uint8Array {
    const writer = new ByteWriter(16);
    for (const { version, index } of this.#switches) {
      writer.varint(version);
      writer.varint(index);
    }
    return writer.finish();
  }

  /**
   * Restores the state of a snapshot. Queries are answered with the previous state until it is complete.
   *
   * @throws {DecodeError} when the snapshot is malformed.
   * @throws {MachineVersionError} when this program does not have the snapshot's version.
   */
  async restore(switches: Uint8Array, chunks: StateChunks): Promise<void> {
    const next = readSwitches(switches);
    const version = versionAfter(next);
    const running = version === this.version ? this.require() : this.#start(version);
    await running.instance.restore(chunks);
    this.#switches = next;
    this.#running = running;
  }

  #definitionOf(version: number): StateMachine {
    const { machine, rules } = this.#options;
    return rules.keepsEarlierVersions ? requireDefinition(machine, version) : machine;
  }

  #start(version: number, migrated?: MachineInstance): Running {
    const definition = this.#definitionOf(version);
    const instance = migrated ?? definition.create();
    const { guard } = this.#options;
    return {
      definition,
      instance,
      runner: new CommandRunner({ instance, definition, guard }),
    };
  }
}

function versionAfter(switches: readonly Switch[]): number {
  return switches.at(-1)?.version ?? 1;
}

function readSwitches(bytes: Uint8Array): readonly Switch[] {
  const reader = new ByteReader(bytes);
  const switches: Switch[] = [];
  while (reader.remaining > 0)
    switches.push({ version: reader.varint(), index: reader.varint() as LogIndex });
  return switches;
}
