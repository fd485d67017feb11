import type { Network, PeerId } from 'mosaik';
import type { CallerStats } from 'mosaik/functions';
import type { ChannelInspection, Durations } from 'mosaik/inspection';
import type { FunctionId, GroupId, StreamId } from 'mosaik/primitives';
import { indexBy } from './index-by.ts';
import type { Surveyed } from './inspect.ts';
import { addedSince, type Percentiles, percentilesOf } from './latency.ts';
import { type Problem, problemsOf } from './problems.ts';
import { type GroupView, type StreamView, tagsOf, topologyOf } from './topology.ts';

export interface PeerRow {
  readonly id: PeerId;
  readonly tags: readonly string[];
  /** Roles that its membership pass certifies. */
  readonly roles: readonly string[];
  readonly rttMs?: number;
  readonly address?: string;
  /** Start of the process, in ms since the Unix epoch. Undefined if the peer has not answered. */
  readonly startedAtMs?: number;
  /** `unknown` until the peer has been inspected. */
  readonly state: 'ok' | 'silent' | 'unknown';
}

export interface StreamRow {
  readonly id: StreamId;
  readonly name: string;
  readonly producers: readonly PeerId[];
  readonly consumers: readonly PeerId[];
}

/** Subscription of a consumer to a producer. */
export interface EdgeRow {
  readonly id: string;
  readonly stream: StreamId;
  readonly producer: PeerId;
  readonly consumer: PeerId;
  readonly datumsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly lagDatums: number;
  /** Why no data flows. Undefined if the subscription works. */
  readonly missing?: string;
}

export interface MemberRow {
  readonly peer: PeerId;
  /** Undefined if the peer has not answered. */
  readonly role?: string;
  readonly applied?: number;
  readonly lag?: number;
}

/** A group, which can replicate a collection or a queue. The percentiles are those of its commits. */
export interface GroupRow extends Percentiles {
  readonly id: GroupId;
  readonly name: string;
  /** `group`, or the kind of the collection, such as `map` or `queue`. */
  readonly kind: string;
  readonly leader?: PeerId;
  readonly term?: number;
  readonly committed?: number;
  readonly durability: readonly string[];
  readonly members: readonly MemberRow[];
}

/** The percentiles are the times that the handlers need for a call. */
export interface FunctionRow extends Percentiles {
  readonly id: FunctionId;
  readonly name: string;
  readonly handlers: readonly HandlerRow[];
}

export interface HandlerRow extends Percentiles {
  readonly peer: PeerId;
  readonly running: number;
  readonly queued: number;
  readonly ended: number;
  readonly failed: number;
  readonly refused: number;
  readonly callsPerSecond: number;
}

/** The calls of a function from one node to another. */
export interface CallRow {
  readonly id: string;
  readonly function: FunctionId;
  readonly caller: PeerId;
  readonly handler: PeerId;
  readonly callsPerSecond: number;
  /** Number of calls that have failed or were refused. */
  readonly errors: number;
}

/** State of a network at one moment, as plain data. */
export interface Snapshot {
  readonly atMs: number;
  readonly peers: readonly PeerRow[];
  readonly streams: readonly StreamRow[];
  readonly edges: readonly EdgeRow[];
  readonly groups: readonly GroupRow[];
  readonly functions: readonly FunctionRow[];
  readonly calls: readonly CallRow[];
  readonly problems: readonly Problem[];
  /** Peers that have failed since the previous snapshot. Other peers that are missing have left. */
  readonly failures: readonly { readonly id: PeerId }[];
}

/**
 * Derives the state of a network from the catalog and from the newest inspection of each peer.
 *
 * @param failed peers that have failed since the previous snapshot.
 */
export function snapshotOf(
  nodes: readonly Surveyed[],
  { runtime, discovery }: Network,
  failed: ReadonlySet<PeerId>,
): Snapshot {
  const { streams, groups } = topologyOf(nodes);
  const commits = commitTimes(nodes);
  return {
    atMs: Math.round(runtime.wallNow()),
    peers: nodes.map(peerRow),
    streams: streams.map(streamRow),
    edges: [...streams.flatMap(edgeRows), ...missingEdges(nodes)],
    groups: groups.map((group) => ({ ...groupRow(group), ...percentilesOf(commits.get(group.group) ?? []) })),
    functions: functionRows(nodes),
    calls: callRows(nodes),
    problems: problemsOf(nodes, new Set(discovery.stats.suspects)),
    failures: Array.from(failed, (id) => ({ id })),
  };
}

function peerRow({ peer, inspection, problem }: Surveyed): PeerRow {
  const [address] = peer.addresses;
  const startedAtMs = inspection && inspection.wallMs - inspection.uptimeMs;
  return {
    id: peer.peer,
    tags: tagsOf(peer),
    roles: peer.pass?.roles ?? [],
    ...(peer.rttMs === undefined ? {} : { rttMs: significant(peer.rttMs) }),
    ...(address === undefined ? {} : { address: address.replace(/\/p2p\/.*$/, '') }),
    // Rounded, so that the row changes only when the process does.
    ...(startedAtMs === undefined ? {} : { startedAtMs: Math.round(startedAtMs / 10_000) * 10_000 }),
    state: inspection !== undefined ? 'ok' : problem === undefined ? 'unknown' : 'silent',
  };
}

function streamRow({ stream, name, producers, edges }: StreamView): StreamRow {
  return { id: stream, name, producers, consumers: [...new Set(edges.map(({ consumer }) => consumer))] };
}

function edgeRows({ stream, edges }: StreamView): EdgeRow[] {
  return edges.map(({ producer, consumer, datumsPerSecond = 0, bytesPerSecond = 0, lagDatums }) => ({
    id: edgeId(stream, producer, consumer),
    stream,
    producer,
    consumer,
    datumsPerSecond: significant(datumsPerSecond),
    bytesPerSecond: significant(bytesPerSecond),
    lagDatums,
  }));
}

/** Returns the subscriptions that consumers want and do not have, with the reason. */
function missingEdges(nodes: readonly Surveyed[]): EdgeRow[] {
  return nodes.flatMap(({ peer, inspection }) =>
    (inspection?.consumers ?? []).flatMap(({ stream, producers }) =>
      producers
        .filter(({ state }) => state !== 'live')
        .map(({ peer: producer, state, lastError }: ChannelInspection) => ({
          id: `${edgeId(stream, producer, peer.peer)} missing`,
          stream,
          producer,
          consumer: peer.peer,
          datumsPerSecond: 0,
          bytesPerSecond: 0,
          lagDatums: 0,
          missing: lastError ?? (state === 'connecting' ? 'connecting' : 'waiting for the next attempt'),
        })),
    ),
  );
}

/** The first characters are enough to distinguish edges, and short ids make snapshots much smaller. */
function edgeId(...ids: readonly string[]): string {
  return ids.map((id) => id.slice(0, 10)).join(' ');
}

const COLLECTION = /^(cell|leader|list|lock|map|once|priorityQueue|queue|set|space)\/(.+)$/s;

function groupRow({ group, name, leader, term, committed, members }: GroupView): GroupRow {
  const [, kind = 'group', collection = name] = COLLECTION.exec(name) ?? [];
  return {
    id: group,
    name: collection,
    kind,
    ...(leader === undefined ? {} : { leader }),
    ...(term === undefined ? {} : { term }),
    ...(committed === undefined ? {} : { committed }),
    durability: [...new Set(members.flatMap(({ report }) => report?.durability ?? []))],
    members: members.map(({ peer, report, lag = 0 }) =>
      report === undefined ? { peer } : { peer, role: report.role, applied: report.applied, lag },
    ),
  };
}

/** Returns the durations of the commands that each member has executed since its previous inspection. */
function commitTimes(nodes: readonly Surveyed[]): ReadonlyMap<GroupId, Durations[]> {
  const times = new Map<GroupId, Durations[]>();
  for (const { inspection, previous } of nodes) {
    if (previous === undefined) continue;
    const groups = indexBy(previous.groups, 'group');
    for (const { group, durations } of inspection?.groups ?? []) {
      const before = groups.get(group)?.durations;
      times.set(group, [...(times.get(group) ?? []), addedSince(before, durations)]);
    }
  }
  return times;
}

function functionRows(nodes: readonly Surveyed[]): FunctionRow[] {
  const rows = new Map<FunctionId, { name: string; handlers: HandlerRow[]; durations: Durations[] }>();
  for (const { peer, inspection, previous } of nodes) {
    const seconds = previous && inspection ? (inspection.uptimeMs - previous.uptimeMs) / 1000 : 0;
    const functions = indexBy(previous?.functions, 'function');
    for (const { function: id, name, durations, callers: _, ...stats } of inspection?.functions ?? []) {
      const before = functions.get(id);
      const calls =
        before === undefined || seconds <= 0 ? 0 : Math.max(0, stats.ended - before.ended) / seconds;
      const added = previous === undefined ? [] : addedSince(before?.durations, durations);
      const row = rows.get(id) ?? { name, handlers: [], durations: [] };
      row.handlers.push({
        peer: peer.peer,
        ...stats,
        callsPerSecond: significant(calls),
        ...percentilesOf([added]),
      });
      row.durations.push(added);
      rows.set(id, row);
    }
  }
  const sorted = [...rows].map(([id, { durations, ...row }]) => ({
    id,
    ...row,
    ...percentilesOf(durations),
  }));
  return sorted.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns the calls between nodes of the catalog. Handlers report them. */
function callRows(nodes: readonly Surveyed[]): CallRow[] {
  const known = new Set(nodes.map(({ peer }) => peer.peer));
  return nodes.flatMap(({ peer: { peer: handler }, inspection, previous }) => {
    const functions = indexBy(previous?.functions, 'function');
    return (inspection?.functions ?? []).flatMap(({ function: id, callers = [] }) => {
      const before = indexBy(functions.get(id)?.callers, 'peer');
      const seconds = ((inspection?.uptimeMs ?? 0) - (previous?.uptimeMs ?? 0)) / 1000;
      return callers
        .filter(({ peer }) => known.has(peer))
        .map((counts) => {
          const last = before.get(counts.peer);
          // A handler that forgets a caller restarts its numbers at 0.
          const calls = last === undefined ? 0 : Math.max(0, callsOf(counts) - callsOf(last));
          return {
            id: edgeId(id, counts.peer, handler),
            function: id,
            caller: counts.peer,
            handler,
            callsPerSecond: seconds <= 0 ? 0 : significant(calls / seconds),
            errors: counts.failed + counts.refused,
          };
        });
    });
  });
}

function callsOf({ ended, refused }: CallerStats): number {
  return ended + refused;
}

/** Rounds to three significant digits, so that rows change less often. */
function significant(value: number): number {
  return Number(value.toPrecision(3));
}
