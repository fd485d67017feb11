import type { PeerId, PeerInfo } from 'mosaik';
import type { ChannelInspection, GroupInspection } from 'mosaik/inspection';
import type { GroupId, StreamId } from 'mosaik/primitives';
import { indexBy } from './index-by.ts';
import type { Surveyed } from './inspect.ts';

/** The data that one producer has sent to one consumer. */
export interface Edge {
  readonly producer: PeerId;
  readonly consumer: PeerId;
  readonly datums: number;
  readonly bytes: number;
  /** Rate since the previous inspection of the node that reports the edge. Undefined for the first one. */
  readonly datumsPerSecond: number | undefined;
  /** Rate since the previous inspection of the node that reports the edge. Undefined for the first one. */
  readonly bytesPerSecond: number | undefined;
  readonly lagDatums: number;
}

export interface StreamView {
  readonly stream: StreamId;
  readonly name: string;
  readonly producers: readonly PeerId[];
  readonly edges: readonly Edge[];
}

export interface MemberView {
  readonly peer: PeerId;
  /** Its inspection. Undefined if the node did not answer. */
  readonly report: GroupInspection | undefined;
  /** Number of committed entries that it has not applied. */
  readonly lag: number | undefined;
}

export interface GroupView {
  readonly group: GroupId;
  readonly name: string;
  readonly leader: PeerId | undefined;
  readonly term: number | undefined;
  readonly committed: number | undefined;
  readonly members: readonly MemberView[];
}

/** Peers, streams and groups of a network at one moment. */
export interface Topology {
  readonly nodes: readonly Surveyed[];
  readonly streams: readonly StreamView[];
  readonly groups: readonly GroupView[];
}

/** Combines the inspections of all nodes. */
export function topologyOf(nodes: readonly Surveyed[]): Topology {
  return { nodes, streams: streamsOf(nodes), groups: groupsOf(nodes) };
}

function streamsOf(nodes: readonly Surveyed[]): StreamView[] {
  const names = new Map<StreamId, string>();
  for (const { peer, inspection } of nodes) {
    for (const stream of peer.streams) names.set(stream, peer.nameOf(stream));
    for (const { stream, name } of inspection?.producers ?? []) names.set(stream, name);
    for (const { stream, name } of inspection?.consumers ?? [])
      if (!names.has(stream)) names.set(stream, name);
  }
  const producers = Map.groupBy(
    nodes.flatMap(({ peer }) => producedBy(peer, names).map((stream) => ({ stream, peer: peer.peer }))),
    ({ stream }) => stream,
  );
  const edges = edgesOf(nodes);
  const views = [...names].map(([stream, name]) => ({
    stream,
    name,
    producers: producers.get(stream)?.map(({ peer }) => peer) ?? [],
    edges: [...(edges.get(stream) ?? [])].sort(([a], [b]) => compareTexts(a, b)).map(([, edge]) => edge),
  }));
  return views.sort((a, b) => compareTexts(a.name, b.name));
}

/** Returns the known streams that a peer produces. A large entry lists only some of them. */
function producedBy(peer: PeerInfo, known: ReadonlyMap<StreamId, unknown>): readonly StreamId[] {
  if (peer.listsAllOffers) return peer.streams;
  return [...known.keys()].filter((stream) => peer.offers(stream) && peer.produces(stream));
}

/** Returns the subscriptions of each stream as their producers report them, or as consumers do for producers that did not answer. */
function edgesOf(nodes: readonly Surveyed[]): ReadonlyMap<StreamId, ReadonlyMap<string, Edge>> {
  const streams = new Map<StreamId, Map<string, Edge>>();
  const add = (stream: StreamId, edge: Edge, { replaces }: { readonly replaces: boolean }): void => {
    const edges = streams.get(stream) ?? new Map<string, Edge>();
    const key = `${edge.producer} ${edge.consumer}`;
    if (replaces || !edges.has(key)) streams.set(stream, edges.set(key, edge));
  };
  for (const { peer, inspection, previous } of nodes) {
    const before = indexBy(previous?.producers, 'stream');
    for (const { stream, consumers } of inspection?.producers ?? []) {
      const last = indexBy(before.get(stream)?.consumers, 'peer');
      for (const channel of consumers) {
        const flow = flowOf(channel, last.get(channel.peer));
        add(stream, { producer: peer.peer, consumer: channel.peer, ...flow }, { replaces: true });
      }
    }
  }
  for (const { peer, inspection, previous } of nodes) {
    const before = indexBy(previous?.consumers, 'stream');
    for (const { stream, producers } of inspection?.consumers ?? []) {
      const last = indexBy(before.get(stream)?.producers, 'peer');
      for (const channel of producers.filter(({ state }) => state === 'live')) {
        const flow = flowOf(channel, last.get(channel.peer));
        add(stream, { producer: channel.peer, consumer: peer.peer, ...flow }, { replaces: false });
      }
    }
  }
  return streams;
}

function flowOf(
  { datums, bytes, uptimeMs, lagDatums }: ChannelInspection,
  last: ChannelInspection | undefined,
): Omit<Edge, 'producer' | 'consumer'> {
  const seconds = last === undefined ? 0 : (uptimeMs - last.uptimeMs) / 1000;
  // The counters and the uptime of a new subscription restart at 0.
  const rate = (now: number, then: number | undefined): number | undefined =>
    then === undefined || seconds <= 0 || now < then ? undefined : (now - then) / seconds;
  return {
    datums,
    bytes,
    datumsPerSecond: rate(datums, last?.datums),
    bytesPerSecond: rate(bytes, last?.bytes),
    lagDatums,
  };
}

function groupsOf(nodes: readonly Surveyed[]): GroupView[] {
  const names = new Map<GroupId, string>();
  const members = nodes.map(({ peer, inspection }) => ({
    peer,
    reports: indexBy(inspection?.groups, 'group'),
  }));
  for (const { peer, reports } of members)
    for (const group of peer.groups) {
      // An observer can use another name for the group, so the name that voters use has priority.
      const role = reports.get(group)?.role;
      const isVoter = role === 'leader' || role === 'voter';
      if (isVoter || !names.has(group)) names.set(group, peer.nameOf(group));
    }
  // A member that has failed no longer advertises its group, and still reports it.
  for (const { peer, inspection } of nodes)
    for (const { group } of inspection?.groups ?? [])
      if (!names.has(group)) names.set(group, peer.nameOf(group));
  const memberships = members.flatMap(({ peer, reports }) => {
    const offered = peer.listsAllOffers
      ? peer.groups
      : [...names.keys()].filter((group) => peer.offers(group));
    const groups = new Set([...offered, ...reports.keys()]);
    return Array.from(groups, (group) => ({ group, peer: peer.peer, report: reports.get(group) }));
  });
  const byGroup = Map.groupBy(memberships, ({ group }) => group);
  const views = [...names].map(([group, name]) => groupOf(group, name, byGroup.get(group) ?? []));
  return views.sort((a, b) => compareTexts(a.name, b.name));
}

function groupOf(group: GroupId, name: string, reports: readonly Omit<MemberView, 'lag'>[]): GroupView {
  // The members in the newest term know the current leader. Among them, the highest commit index is the most recent.
  const newest = reports
    .flatMap(({ report }) => report ?? [])
    .sort((a, b) => b.term - a.term || b.committed - a.committed)[0];
  const committed = newest?.committed;
  return {
    group,
    name,
    leader:
      reports.find(({ report }) => report?.role === 'leader' && report.term === newest?.term)?.peer ??
      newest?.leader,
    term: newest?.term,
    committed,
    members: reports.map(({ peer, report }) => ({
      peer,
      report,
      lag:
        report === undefined || committed === undefined ? undefined : Math.max(0, committed - report.applied),
    })),
  };
}

/** Returns the tags of a peer in alphabetical order, with their ids where the name is unknown. */
export function tagsOf(peer: PeerInfo): string[] {
  return peer.tags.map((tag) => peer.nameOf(tag)).sort(compareTexts);
}

function compareTexts(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
