import type { Group } from '@mosaik/groups';
import { type Labels, type Observation, type ObserveOptions, shortId } from '@mosaik/primitives';
import type { Store } from '@mosaik/store';
import type { ChannelView } from '@mosaik/streams';
import type { Inspected } from './inspection/inspect.ts';
import { VERSION } from './version.ts';
import { isHealthy } from './why.ts';

interface Observed extends Inspected {
  readonly store: Store;
}

interface NodeMetric extends ObserveOptions {
  readonly name: string;
  readonly read: (node: Observed) => Iterable<Observation>;
}

const METRICS: readonly NodeMetric[] = [
  {
    name: 'mosaik.build.info',
    description: 'Always 1. The label is the version of mosaik',
    read: () => [{ labels: { version: VERSION }, value: 1 }],
  },
  {
    name: 'mosaik.node.healthy',
    description: '1 if the node has no problem, otherwise 0',
    read: ({ transport, discovery }) => [{ value: Number(isHealthy(transport, discovery)) }],
  },
  {
    name: 'mosaik.node.uptime',
    unit: 's',
    description: 'Time since the node started',
    read: ({ transport, startedAtMs }) => [{ value: (transport.runtime.now() - startedAtMs) / 1000 }],
  },
  {
    name: 'mosaik.transport.links',
    description: 'Open links to other nodes',
    read: ({ transport }) => {
      const counts: Record<string, number> = {};
      for (const { protocol } of transport.links()) counts[protocol] = (counts[protocol] ?? 0) + 1;
      return byLabel('protocol', counts);
    },
  },
  {
    name: 'mosaik.discovery.peers',
    description: 'Peers in the catalog',
    read: ({ discovery: { stats } }) =>
      byLabel('state', { known: stats.known, connected: stats.connected, suspected: stats.suspects.length }),
  },
  {
    name: 'mosaik.discovery.health',
    description: 'Local health score, from 0 (healthy) to 8',
    read: ({ discovery }) => [{ value: discovery.stats.health }],
  },
  {
    name: 'mosaik.discovery.clock.ahead',
    unit: 's',
    description: 'How far the wall clock is ahead of the median of the peers',
    read: ({ discovery }) => [{ value: discovery.stats.clockAheadMs / 1000 }],
  },
  {
    name: 'mosaik.discovery.problems',
    description: 'Problems that `why()` of the node can report, by kind',
    read: ({ discovery: { stats } }) =>
      byLabel('kind', {
        bootstrap: stats.bootstrapProblems.size,
        finder: stats.finderProblems.size,
        clock: stats.wrongClocks.length,
        ticket: stats.ticketProblems.length,
        identity: stats.identityConflict === undefined ? 0 : 1,
      }),
  },
  ofProducers('mosaik.streams.produced.datums', 'Data that producers have accepted', 'datums'),
  ofProducers('mosaik.streams.produced.bytes', 'Bytes of data that producers have accepted', 'bytes'),
  {
    name: 'mosaik.streams.queued',
    unit: 'By',
    description: 'Memory of the data that waits to be sent (`producer`) or read (`consumer`)',
    read: (node) => queued(node, 'lagBytes'),
  },
  {
    name: 'mosaik.streams.waiting',
    description: 'Number of datums that wait to be sent (`producer`) or read (`consumer`)',
    read: (node) => queued(node, 'lagDatums'),
  },
  ofGroups('mosaik.groups.healthy', '1 if `why()` of the group returns `ok`, otherwise 0', (group) =>
    Number(group.why().code === 'ok'),
  ),
  ofGroups('mosaik.groups.leader', '1 on the member that leads, 0 on others', ({ stats }) =>
    Number(stats.role === 'leader'),
  ),
  ofGroups('mosaik.groups.term', 'Current term. It grows with each election', ({ stats }) => stats.term),
  ofGroups(
    'mosaik.groups.epoch',
    'Number of times that the group was recovered from a surviving log',
    ({ stats }) => stats.epoch,
  ),
  ofGroups('mosaik.groups.voters', 'Number of voters', ({ stats }) => stats.voters.length),
  ofGroups('mosaik.groups.learners', 'Number of learners', ({ stats }) => stats.learners.length),
  ofGroups('mosaik.groups.bonds', 'Members to which this member is connected', ({ stats }) => stats.bonds),
  ofGroups('mosaik.groups.resting', '1 while the group is idle and sends no messages', ({ stats }) =>
    Number(stats.isResting),
  ),
  ofGroups('mosaik.groups.last', 'Index of the last entry in the log', ({ stats }) => stats.log.lastIndex),
  ofGroups(
    'mosaik.groups.snapshot',
    'Log index up to which the last snapshot contains entries',
    ({ stats }) => stats.log.snapshot,
  ),
  ofGroups(
    'mosaik.groups.committed',
    'Log index up to which entries are committed',
    ({ stats }) => stats.log.committed,
  ),
  ofGroups(
    'mosaik.groups.applied',
    'Log index up to which this member has applied entries',
    ({ stats }) => stats.log.applied,
  ),
  ofGroups(
    'mosaik.groups.pending',
    'Commands and strong queries of this member that wait for an outcome',
    ({ stats }) => ({ command: stats.pendingCommands, query: stats.pendingReads }),
    { label: 'kind' },
  ),
  ofGroups(
    'mosaik.groups.version',
    'Version of the state machine that the group applies (`active`), and newest of this program (`own`)',
    ({ stats: { version } }) => ({ active: version.active, own: version.own }),
    { label: 'kind' },
  ),
  ofGroups('mosaik.groups.elections', 'Changes of the leader', ({ stats }) => stats.leaderChanges, {
    kind: 'counter',
  }),
  ofGroups(
    'mosaik.groups.snapshots',
    'Snapshots that this member has made (`taken`) or received (`fetched`)',
    ({ stats }) => ({ taken: stats.snapshotsTaken, fetched: stats.snapshotsFetched }),
    { kind: 'counter', label: 'kind' },
  ),
  ofGroups(
    'mosaik.groups.chunks.served',
    'Parts of snapshots that this member has sent to others',
    ({ stats }) => stats.snapshotChunksServed,
    { kind: 'counter' },
  ),
  ofGroups(
    'mosaik.groups.entries.fetched',
    'Log entries that this member has requested from others to catch up',
    ({ stats }) => stats.entriesFetched,
    { kind: 'counter' },
  ),
  {
    name: 'mosaik.functions.calls',
    description: 'Calls at the handlers of this node',
    *read({ functions }) {
      for (const { name, stats } of functions.handlers)
        for (const state of ['running', 'queued'] as const)
          yield { labels: { function: name, state }, value: stats[state] };
    },
  },
  {
    name: 'mosaik.store.open',
    description: 'Retained streams, replays, views, and links of readers',
    read: ({ store }) => byLabel('kind', { ...store.stats }),
  },
];

/** Creates a metric of each group. If `read` returns several values, `label` contains their names. */
function ofGroups(
  name: string,
  description: string,
  read: (group: Group<never, unknown, never, unknown>) => number | Readonly<Record<string, number>>,
  { kind = 'gauge', label = '' }: { readonly kind?: 'counter' | 'gauge'; readonly label?: string } = {},
): NodeMetric {
  return {
    name,
    kind,
    description,
    *read({ groups }) {
      for (const [id, group] of groups.joined) {
        const value = read(group);
        const labels = { group: shortId(id) };
        if (typeof value === 'number') yield { labels, value };
        else for (const one of byLabel(label, value)) yield { ...one, labels: { ...labels, ...one.labels } };
      }
    },
  };
}

function ofProducers(name: string, description: string, field: 'datums' | 'bytes'): NodeMetric {
  return {
    name,
    kind: 'counter',
    ...(field === 'bytes' ? { unit: 'By' } : {}),
    description,
    *read({ streams }) {
      yield* byStream(streams.producers, ({ stats }) => stats[field]);
    },
  };
}

function byLabel(label: string, values: Readonly<Record<string, number>>): Observation[] {
  return Object.entries(values).map(([name, value]) => ({
    labels: { [label]: name } satisfies Labels,
    value,
  }));
}

/** Sums a value by the name of the stream. A node can have several consumers of a stream, and streams with different ids can have one name. */
function byStream<T extends { readonly name: string }>(
  ends: Iterable<T>,
  read: (end: T) => number,
  labels?: Labels,
): Observation[] {
  const sums = new Map<string, number>();
  for (const end of ends) sums.set(end.name, (sums.get(end.name) ?? 0) + read(end));
  return [...sums].map(([stream, value]) => ({ labels: { stream, ...labels }, value }));
}

/** Returns what waits in the queues of each stream. */
function* queued({ streams }: Observed, field: 'lagBytes' | 'lagDatums'): Generator<Observation> {
  const lagOf = (channels: readonly ChannelView[]): number =>
    channels.reduce((sum, { stats }) => sum + stats[field], 0);
  yield* byStream(streams.producers, ({ consumers }) => lagOf(consumers), { side: 'producer' });
  yield* byStream(streams.consumers, ({ producers }) => lagOf(producers), { side: 'consumer' });
}

/** Adds the current state of a node to its metrics until it is disposed. Their values are computed only when they are read. */
export function observeNode(node: Observed): Disposable {
  const observed = METRICS.map(({ name, read, ...options }) =>
    node.transport.metrics.observe(name, options, () => read(node)),
  );
  return {
    [Symbol.dispose]: () => {
      for (const metric of observed) metric[Symbol.dispose]();
    },
  };
}
