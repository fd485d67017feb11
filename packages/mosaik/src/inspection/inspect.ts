import type { Discovery } from '@mosaik/discovery';
import type { Functions, Handler } from '@mosaik/functions';
import type { Group, Groups } from '@mosaik/groups';
import { encodeCbor, type GroupId, type Metrics, shortId } from '@mosaik/primitives';
import type { ChannelView, Consumer, Producer, Streams } from '@mosaik/streams';
import type { Transport } from '@mosaik/transport';
import { explainNode } from '../why.ts';
import type {
  ChannelInspection,
  ConsumerInspection,
  Durations,
  FunctionInspection,
  GroupInspection,
  Inspection,
  ProducerInspection,
} from './inspection.ts';

/** Maximum number of producers, consumers, groups, functions, and channels of each. */
const ITEMS_MAX = 256;

/** The parts of a node that an inspection reads. */
export interface Inspected {
  readonly transport: Transport;
  readonly startedAtMs: number;
  readonly discovery: Discovery;
  readonly streams: Streams;
  readonly groups: Groups;
  readonly functions: Functions;
}

/**
 * Returns the current state of a node as CBOR, with up to 256 producers, consumers and groups, and as many channels of each. Lists fewer of
 * them if the result would have more than `maxBytes`. If it omits some, it prefers those that are offline.
 */
export function encodeInspection(inspected: Inspected, maxBytes: number): Uint8Array {
  for (let itemsMax = ITEMS_MAX; ; itemsMax >>= 1) {
    const encoded = encodeCbor(inspectNode(inspected, itemsMax));
    if (encoded.length <= maxBytes || itemsMax === 0) return encoded;
  }
}

function inspectNode(
  { transport, startedAtMs, discovery, streams, groups, functions }: Inspected,
  itemsMax: number,
): Inspection {
  const { code, text } = explainNode(transport, discovery);
  const commits = durationsBy('group', transport.metrics, 'mosaik.groups.commits');
  const calls = durationsBy('function', transport.metrics, 'mosaik.functions.handled');
  const counts = [
    streams.producers.length,
    streams.consumers.length,
    groups.joined.size,
    functions.handlers.length,
  ];
  const omitted = counts.reduce((sum, count) => sum + Math.max(0, count - itemsMax), 0);
  return {
    uptimeMs: transport.runtime.now() - startedAtMs,
    wallMs: transport.runtime.wallNow(),
    reason: code,
    why: text,
    producers: mostUrgent(streams.producers, itemsMax, (one) => one.when().online().isMet).map((one) =>
      producerOf(one, itemsMax),
    ),
    consumers: mostUrgent(streams.consumers, itemsMax, (one) => one.when().online().isMet).map((one) =>
      consumerOf(one, itemsMax),
    ),
    groups: mostUrgent([...groups.joined], itemsMax, ([, one]) => one.when().online().isMet).map(
      ([id, group]) => ({
        ...groupOf(id, group),
        ...commits.get(shortId(id)),
      }),
    ),
    functions: functions.handlers.slice(0, itemsMax).map((one) => ({
      ...functionOf(one, itemsMax),
      ...calls.get(one.name),
    })),
    waitingCalls: functions.waiting.slice(0, itemsMax),
    ...(omitted > 0 && { omitted }),
  };
}

/** Returns up to `max` items. If there are more, those that are offline come first. `why()` would take eight times as long. */
function mostUrgent<Item>(
  items: readonly Item[],
  max: number,
  isOnline: (item: Item) => boolean,
): readonly Item[] {
  if (items.length <= max) return items;
  const urgent = items
    .values()
    .filter((item) => !isOnline(item))
    .take(max);
  return [...new Set([...urgent, ...items.slice(0, max)])].slice(0, max);
}

/** Returns the buckets of a histogram by the value of a label, where something was measured. */
function durationsBy(
  label: string,
  metrics: Metrics,
  name: string,
): ReadonlyMap<unknown, { readonly durations: Durations }> {
  const points = metrics.points(name).filter(({ value }) => value > 0);
  return new Map(
    points.map(({ labels, buckets = [] }) => {
      const end = buckets.findLastIndex((count) => count > 0) + 1;
      return [labels[label], { durations: buckets.slice(0, end) }];
    }),
  );
}

function producerOf(producer: Producer<never>, itemsMax: number): ProducerInspection {
  const { datums, bytes, droppedTooSlow, refused } = producer.stats;
  const { isOnline, text } = producer.why();
  return {
    stream: producer.id,
    name: producer.name,
    datums,
    bytes,
    droppedTooSlow,
    refused,
    isOnline,
    why: text,
    consumers: producer.consumers.slice(0, itemsMax).map(channelOf),
  };
}

function consumerOf(consumer: Consumer<unknown>, itemsMax: number): ConsumerInspection {
  const { datums, bytes, gaps } = consumer.stats;
  const { isOnline, text } = consumer.why();
  return {
    stream: consumer.id,
    name: consumer.name,
    datums,
    bytes,
    gaps,
    isOnline,
    why: text,
    producers: consumer.producers.slice(0, itemsMax).map(channelOf),
  };
}

function channelOf({ peer, state, stats }: ChannelView): ChannelInspection {
  const { datums, bytes, uptimeMs, lagDatums, lagBytes, lastError } = stats;
  return {
    peer: peer.peer,
    state,
    datums,
    bytes,
    uptimeMs,
    lagDatums,
    lagBytes,
    ...(lastError === undefined ? {} : { lastError }),
  };
}

function functionOf({ id, name, stats, callers }: Handler, itemsMax: number): FunctionInspection {
  const { running, queued, ended, failed, refused } = stats;
  return {
    function: id,
    name,
    running,
    queued,
    ended,
    failed,
    refused,
    callers: callers.slice(0, itemsMax),
  };
}

function groupOf(id: GroupId, group: Group<never, unknown, never, unknown>): GroupInspection {
  const { role, leader, term, log, bonds, voters, learners } = group.stats;
  const { code, text, remedy } = group.why();
  return {
    group: id,
    durability: group.durability,
    role,
    ...(leader === undefined ? {} : { leader }),
    term,
    lastIndex: log.lastIndex,
    committed: log.committed,
    applied: log.applied,
    bonds,
    voters: voters.length,
    learners: learners.length,
    reason: code,
    why: text,
    remedy,
  };
}
