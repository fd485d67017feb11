import type { Labels, Observation } from '@mosaik/primitives';
import type { Store } from '@mosaik/store';
import type { ChannelView } from '@mosaik/streams';
import type { Inspected } from './inspection/inspect.ts';
import { byLabel, type ObservedMetric, observeAll } from './observe.ts';
import { VERSION } from './version.ts';
import { isHealthy } from './why.ts';

interface Observed extends Inspected {
  readonly store: Store;
}

type NodeMetric = ObservedMetric<Observed>;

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
  return observeAll(node.transport.metrics, METRICS, node);
}
