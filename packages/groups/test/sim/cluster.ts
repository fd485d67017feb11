import type { Discovery } from '@mosaik/discovery';
import type { PeerId } from '@mosaik/primitives';
import type { Storage } from '@mosaik/raft-log';
import {
  keyValue,
  type LeadershipPreference,
  type MapAnswer,
  type MapCommand,
  type MapQuery,
  type MapResult,
} from '@mosaik/state-machine';
import type { Host, World } from '@mosaik/testing';
import type { Transport } from '@mosaik/transport';
import type { BondOptions } from '../../src/bonds/options.ts';
import type { Group } from '../../src/group.ts';
import { createGroupsWith, type Groups } from '../../src/groups.ts';
import type { ConsensusOptions, GroupsTestOptions, JoinOptions } from '../../src/options.ts';
import { delayPacedWork } from '../../src/testing.ts';
import { startBase } from '../support/world.ts';

export type Values = Group<MapCommand<number>, MapResult<number>, MapQuery, MapAnswer<number>>;

/** A node of a cluster, in a group. */
export interface Node {
  readonly host: Host;
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly groups: Groups;
  readonly peer: PeerId;
  readonly group: Values;
  close(): Promise<void>;
}

export interface NodeOptions {
  readonly bootstrap?: readonly string[];
  readonly consensus?: ConsensusOptions;
  readonly bonds?: BondOptions;
  readonly tickMs?: number | undefined;
  /** Default: that of the host. */
  readonly secretKey?: string;
  readonly storage?: Storage;
  readonly leadership?: LeadershipPreference;
  readonly rules?: GroupsTestOptions['rules'];
  readonly watchCore?: GroupsTestOptions['watchCore'];
  readonly join?: Partial<JoinOptions<MapCommand<number>, MapResult<number>, MapQuery, MapAnswer<number>>>;
}

/** A state machine that waits before it restores a snapshot. */
export function slowToRestore(wait: () => Promise<void>): ReturnType<typeof keyValue<number>> {
  const values = keyValue<number>();
  const create = (): ReturnType<typeof values.create> => {
    const machine = values.create();
    const restore = machine.restore.bind(machine);
    machine.restore = async (chunks) => {
      await wait();
      await restore(chunks);
    };
    return machine;
  };
  return { ...values, create };
}

/** Starts a node on a host and joins the group. */
export async function startNode(world: World, name: string, options: NodeOptions = {}): Promise<Node> {
  const host = world.hosts.find((known) => known.name === name) ?? world.host(name);
  const { bootstrap = [], consensus, storage, leadership, join, rules, watchCore } = options;
  const { secretKey, bonds, tickMs } = options;
  const transport = secretKey === undefined ? {} : { transport: host.transport({ secretKey }) };
  const base = await startBase(host, bootstrap, transport);
  if (rules?.sliceMs === 0) delayPacedWork(host.runtime);
  const groups = createGroupsWith({ ...base, ...(rules && { rules }), watchCore, bonds, tickMs });
  const group = await groups.join({
    key: 'sim',
    machine: { ...keyValue<number>(), leadership },
    consensus: { compareStateEvery: 64, ...consensus },
    storage,
    ...join,
  });
  return {
    ...base,
    groups,
    group,
    peer: base.transport.local.peerId,
    close: async () => {
      await groups.close();
      await base.discovery.close();
      await base.transport.close();
    },
  };
}

/** Starts nodes `n0`, `n1`, …, each with the address of the first one. */
export async function startCluster(world: World, count: number, options: NodeOptions = {}): Promise<Node[]> {
  const nodes: Node[] = [];
  for (let index = 0; index < count; index++)
    nodes.push(
      await startNode(world, `n${index}`, { ...options, bootstrap: index === 0 ? [] : ['sim://n0'] }),
    );
  return nodes;
}

/** The leader, if all members agree on one. */
export function leaderOf(nodes: readonly Node[]): Node | undefined {
  const leaders = new Set(nodes.map(({ group }) => group.stats.leader));
  if (leaders.size !== 1) return undefined;
  return nodes.find(({ peer, group }) => leaders.has(peer) && group.stats.role === 'leader');
}

/** Whether there is a leader, this number of voters, and every member belongs to the configuration. */
export function isFormed(nodes: readonly Node[], voters: number): boolean {
  if (leaderOf(nodes) === undefined) return false;
  return nodes.every(({ group }) => {
    const { stats } = group;
    return stats.voters.length === voters && stats.voters.length + stats.learners.length === nodes.length;
  });
}

/** The group in the view of each member, for error messages. */
export function describe(nodes: readonly Node[]): string {
  return nodes
    .map(({ host, group }) => {
      const { role, term, bonds, voters, learners, log, pendingCommands, pendingReads } = group.stats;
      const work = group.stats.isResting ? 'rests' : `${pendingCommands} commands, ${pendingReads} reads`;
      const counts = `${voters.length}+${learners.length}, ${bonds} bonds, log ${log.applied}/${log.committed}/${log.lastIndex}`;
      return `${host.name}: ${role} in term ${term}, ${counts}, ${work}; ${group.why().text}`;
    })
    .join('\n');
}
