import type { PeerId } from '@mosaik/primitives';
import type { Storage } from '@mosaik/raft-log';
import { type DefinedMachine, type MachineDefinition, machine } from '@mosaik/state-machine';
import type { Host } from '@mosaik/testing';
import type { Group } from '../../../src/group.ts';
import { createGroupsWith } from '../../../src/groups.ts';
import type { ConsensusOptions, GroupsTestOptions } from '../../../src/options.ts';
import { delayPacedWork } from '../../../src/testing.ts';
import { startBase } from '../../support/world.ts';

interface Numbers {
  readonly ids: number[];
}
interface Items {
  readonly items: string[];
}
/** A command of version 2. */
export type Command = { readonly add: number } | { readonly mark: number };

const v1: MachineDefinition<Numbers, number, number, null, readonly string[]> = {
  signature: 'test.list',
  initial: () => ({ ids: [] }),
  apply: ({ ids }, id) => ids.push(id),
  query: ({ ids }) => ids.map((id) => `1:${id}`),
};

const v2: MachineDefinition<Items, Command, number, null, readonly string[]> = {
  signature: 'test.list',
  version: 2,
  initial: () => ({ items: [] }),
  apply: ({ items }, command) => items.push('add' in command ? `2:${command.add}` : `2:${command.mark}!`),
  query: ({ items }) => [...items],
};

const V1 = machine(v1);
const upgrade = {
  from: V1,
  migrate: ({ ids }: Numbers): Items => ({ items: ids.map((id) => `1:${id}`) }),
  command: (command: Command): number | undefined => ('add' in command ? command.add : undefined),
};

function broken(): Items {
  throw new RangeError('no such currency');
}

function migrateUnlessNegative(state: Numbers): Items {
  if ((state.ids.at(-1) ?? 0) < 0) throw new RangeError('the last number is negative');
  return upgrade.migrate(state);
}

const withRareError = machine({ ...v2, upgrade: { ...upgrade, migrate: migrateUnlessNegative } });

const V3 = machine({
  ...v2,
  version: 3,
  upgrade: { from: withRareError, migrate: (state: Items) => state, command: (command: Command) => command },
});

type Lists = DefinedMachine<object, Command | number, number, null, readonly string[]>;

/**
 * Programs with a list whose items record the version that has added them. Version 2 has another form of commands, and the additional command `mark`.
 * The result of a command is the length of the list.
 */
const programs: Readonly<Record<Program, Lists>> = {
  1: V1 as unknown as Lists,
  2: machine({ ...v2, upgrade }) as unknown as Lists,
  '2 alone': machine(v2) as unknown as Lists,
  '2 with an error': machine({ ...v2, upgrade: { ...upgrade, migrate: broken } }) as unknown as Lists,
  '2 with a rare error': withRareError as unknown as Lists,
  '2 with a rare error that does not wait': {
    ...withRareError,
    upgrade: { ...withRareError.upgrade, allowsCommandsDuringTrial: true },
  } as unknown as Lists,
  tool: { ...V3, leadership: 'observer' } as unknown as Lists,
};

/**
 * `2 alone` lacks the migration from version 1. In `2 with an error`, the migration fails. In `2 with a rare error`, it fails while the last number is
 * negative. Like the tools of operators, `tool` is an observer with a later version than all programs.
 */
export type Program =
  | 1
  | 2
  | '2 alone'
  | '2 with an error'
  | '2 with a rare error'
  | '2 with a rare error that does not wait'
  | 'tool';
export type List = Group<Command | number, number, null, readonly string[]>;

export interface Running {
  readonly peer: PeerId;
  readonly group: List;
  close(): Promise<void>;
}

export interface StartOptions {
  readonly program: Program;
  readonly bootstrap: readonly string[];
  readonly storage: Storage;
  readonly consensus?: ConsensusOptions;
  readonly rules?: GroupsTestOptions['rules'];
  readonly watchCore?: GroupsTestOptions['watchCore'];
  /** Delays each trial of the migration until the result settles. */
  readonly onTrial?: (() => Promise<void>) | undefined;
}

/** Returns a state machine whose temporary copies of the earlier version wait before they restore the state. */
function withSlowTrials(lists: Lists, wait: () => Promise<void>): Lists {
  const create = (purpose?: 'temporary'): ReturnType<typeof V1.create> => {
    const instance = V1.create();
    if (purpose !== 'temporary') return instance;
    const restore = instance.restore.bind(instance);
    instance.restore = (chunks) => wait().then(() => restore(chunks));
    return instance;
  };
  return { ...lists, upgrade: lists.upgrade && { ...lists.upgrade, from: { ...V1, create } } } as Lists;
}

/** Starts a program on a host. */
export async function startProgram(host: Host, options: StartOptions): Promise<Running> {
  const { program, bootstrap, storage, rules = {}, watchCore, onTrial } = options;
  const lists = onTrial === undefined ? programs[program] : withSlowTrials(programs[program], onTrial);
  const base = await startBase(host, bootstrap);
  if (rules.sliceMs === 0) delayPacedWork(host.runtime);
  const groups = createGroupsWith({ ...base, rules, watchCore });
  const close = async (): Promise<void> => {
    await groups.close();
    await base.discovery.close();
    await base.transport.close();
  };
  const consensus = { compareStateEvery: 50, ...options.consensus };
  try {
    const group = await groups.join({ key: 'k', machine: lists, storage, consensus });
    return { peer: base.transport.local.peerId, group, close };
  } catch (thrown) {
    await close();
    throw thrown;
  }
}

/** Adds a number in the form of this program. */
export function adding(program: Program, id: number): Command | number {
  return program === 1 ? id : { add: id };
}
