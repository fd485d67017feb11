import type { PeerId, PeerInfo } from 'mosaik';
import type { ChannelInspection, GroupInspection, Inspection } from 'mosaik/inspection';
import type { GroupId, StreamId } from 'mosaik/primitives';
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
  const views = [...names].map(([stream, name]) => ({
    stream,
    name,
    producers: nodes.filter(({ peer }) => peer.produces(stream)).map(({ peer }) => peer.peer),
    edges: edgesOf(stream, nodes),
  }));
  return views.sort((a, b) => compareTexts(a.name, b.name));
}

/** Returns the subscriptions of a stream as their producers report them, or as consumers do for producers that did not answer. */
function edgesOf(stream: StreamId, nodes: readonly Surveyed[]): Edge[] {
  const edges = new Map<string, Edge>();
  for (const { peer, inspection, previous } of nodes) {
    const producerIn = (one: Inspection | undefined) =>
      one?.producers.find((producer) => producer.stream === stream);
    const last = producerIn(previous)?.consumers;
    for (const channel of producerIn(inspection)?.consumers ?? []) {
      const ends = { producer: peer.peer, consumer: channel.peer };
      edges.set(`${ends.producer} ${ends.consumer}`, { ...ends, ...flowOf(channel, last) });
    }
  }
  for (const { peer, inspection, previous } of nodes) {
    const consumerIn = (one: Inspection | undefined) =>
      one?.consumers.find((consumer) => consumer.stream === stream);
    const last = consumerIn(previous)?.producers;
    for (const channel of consumerIn(inspection)?.producers ?? []) {
      const ends = { producer: channel.peer, consumer: peer.peer };
      const key = `${ends.producer} ${ends.consumer}`;
      if (channel.state === 'live' && !edges.has(key)) edges.set(key, { ...ends, ...flowOf(channel, last) });
    }
  }
  return [...edges].sort(([a], [b]) => compareTexts(a, b)).map(([, edge]) => edge);
}

function flowOf(
  { peer, datums, bytes, uptimeMs, lagDatums }: ChannelInspection,
  previous: readonly ChannelInspection[] = [],
): Omit<Edge, 'producer' | 'consumer'> {
  const last = previous.find((channel) => channel.peer === peer);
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
  for (const { peer, inspection } of nodes)
    for (const group of peer.groups) {
      // An observer can use another name for the group, so the name that voters use has priority.
      const role = inspection?.groups.find((one) => one.group === group)?.role;
      const isVoter = role === 'leader' || role === 'voter';
      if (isVoter || !names.has(group)) names.set(group, peer.nameOf(group));
    }
  // A member that has failed no longer advertises its group, and still reports it.
  for (const { peer, inspection } of nodes)
    for (const { group } of inspection?.groups ?? [])
      if (!names.has(group)) names.set(group, peer.nameOf(group));
  const views = [...names].map(([group, name]) => groupOf(group, name, nodes));
  return views.sort((a, b) => compareTexts(a.name, b.name));
}

function groupOf(group: GroupId, name: string, nodes: readonly Surveyed[]): GroupView {
  const reports = nodes.flatMap(({ peer, inspection }) => {
    const report = inspection?.groups.find((one) => one.group === group);
    return report !== undefined || peer.offers(group) ? [{ peer: peer.peer, report }] : [];
  });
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
