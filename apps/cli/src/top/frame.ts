import { type Edge, type GroupView, type StreamView, type Topology, tagsOf } from '@mosaik/dashboard';
import type { PeerId } from 'mosaik';
import { safeText, shortId } from 'mosaik/primitives';
import { bytesText, countText, durationText, plural, rateText } from '../output/format.ts';
import { omittedTexts } from '../output/omitted.ts';
import { table } from '../output/table.ts';

/** A topology with the number of peers in the catalog. */
export interface CountedTopology extends Topology {
  readonly peerCount: number;
}

/** Styles a heading. */
export type Emphasis = (text: string) => string;

/** Formats peers, streams and groups as lines of text. */
export function frameLines(network: string, topology: CountedTopology, emphasis: Emphasis): string[] {
  const { nodes, streams, groups, peerCount } = topology;
  const total = streams
    .flatMap(({ edges }) => edges)
    .reduce((sum, { datumsPerSecond = 0 }) => sum + datumsPerSecond, 0);
  const counts = [
    plural(nodes.length, 'peer'),
    plural(streams.length, 'stream'),
    plural(groups.length, 'group'),
    `${rateText(total)} delivered`,
  ];
  return [
    `${emphasis(safeText(network))}  ${counts.join(', ')}`,
    ...omittedTexts(nodes, peerCount),
    '',
    emphasis('PEERS'),
    ...nodeLines(topology),
    '',
    emphasis('STREAMS'),
    ...(streams.length === 0 ? ['  none'] : streams.flatMap(streamLines)),
    '',
    emphasis('GROUPS'),
    ...(groups.length === 0 ? ['  none'] : groups.flatMap(groupLines)),
  ];
}

function nodeLines({ nodes }: Topology): string[] {
  if (nodes.length === 0) return ['  no other node is known'];
  const rows = nodes.map(({ peer, inspection, problem }) => [
    `  ${shortId(peer.peer)}`,
    tagsOf(peer).map(safeText).join(', ') || '-',
    peer.rttMs === undefined ? '-' : `${peer.rttMs.toFixed(1)} ms`,
    inspection === undefined ? `no answer: ${problem ?? ''}` : `up ${durationText(inspection.uptimeMs)}`,
    safeText(peer.addresses[0] ?? '-').replace(/\/p2p\/.*$/, ''),
  ]);
  return table(['  PEER', 'TAGS', 'RTT', 'STATE', 'ADDRESS'], rows).split('\n');
}

function streamLines({ name, producers, edges }: StreamView): string[] {
  const idle = producers.filter((peer) => !edges.some(({ producer }) => producer === peer));
  return [
    `  ${safeText(name)}`,
    ...edges.map((edge) => `    ${shortId(edge.producer)} ──▶ ${shortId(edge.consumer)}  ${flowText(edge)}`),
    ...idle.map((peer) => `    ${shortId(peer)} ──▶ no consumer`),
  ];
}

function flowText({ datums, datumsPerSecond, bytesPerSecond, lagDatums }: Edge): string {
  const rate =
    datumsPerSecond === undefined ? '' : `${rateText(datumsPerSecond)} ${bytesText(bytesPerSecond ?? 0)}/s, `;
  return `${rate}${countText(datums)} in total${lagDatums > 0 ? `, ${countText(lagDatums)} waiting` : ''}`;
}

function groupLines({ name, leader, term, committed, members }: GroupView): string[] {
  const head = [
    leader === undefined ? 'no Raft leader' : `Raft leader ${shortId(leader)}`,
    term === undefined ? 'no node answers' : `term ${term}`,
    ...(committed === undefined ? [] : [`committed ${countText(committed)}`]),
  ];
  return [
    `  ${safeText(name)}  ${head.join(', ')}`,
    ...members.map(
      ({ peer, report, lag }) => `    ${shortId(peer)}  ${memberText(peer, { report, lag, leader })}`,
    ),
  ];
}

function memberText(
  peer: PeerId,
  {
    report,
    lag,
    leader,
  }: Pick<GroupView['members'][number], 'report' | 'lag'> & { readonly leader: PeerId | undefined },
): string {
  if (report === undefined) return peer === leader ? 'leader, does not answer' : 'does not answer';
  const trouble = report.reason === 'ok' ? '' : `, ${safeText(report.why)}`;
  return `${safeText(report.role)}, applied ${countText(report.applied)}, lag ${countText(lag ?? 0)}, ${safeText(report.durability)}${trouble}`;
}
