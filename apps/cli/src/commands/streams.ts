import { type StreamView, survey, type Topology, topologyOf } from '@mosaik/dashboard';
import type { Network } from 'mosaik';
import { safeText, shortId } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { joinToInspect } from '../node/join.ts';
import { bytesText, countText } from '../output/format.ts';
import { omittedTexts } from '../output/omitted.ts';
import { table } from '../output/table.ts';

/** Prints all streams with their producers and consumers. */
export async function streams(context: Context): Promise<void> {
  const { console, io } = context;
  await using network = await joinToInspect(context);
  const topology = topologyOf(await survey(network, io.interrupted));
  await console.show(topology.streams, () => streamsText(topology));
  printOfSilent(context, network, topology);
}

/** Reports the nodes that did not answer, or not completely. Their consumers and groups are missing in the output. */
export function printOfSilent({ console }: Context, { discovery }: Network, { nodes }: Topology): void {
  const silent = nodes.filter(({ inspection }) => inspection === undefined);
  for (const { peer, problem } of silent) console.note(`${shortId(peer.peer)} did not answer: ${problem}`);
  for (const text of omittedTexts(nodes, discovery.catalog.size)) console.note(text);
}

function streamsText({ streams: views }: Topology): string {
  if (views.length === 0) return 'there are no streams';
  const rows = views.map((view) => [
    safeText(view.name),
    shortId(view.stream),
    String(view.producers.length),
    String(new Set(view.edges.map(({ consumer }) => consumer)).size),
    countText(sum(view, 'datums')),
    bytesText(sum(view, 'bytes')),
  ]);
  return table(['STREAM', 'ID', 'PRODUCERS', 'CONSUMERS', 'DELIVERED', 'BYTES'], rows);
}

function sum({ edges }: StreamView, field: 'datums' | 'bytes'): number {
  return edges.reduce((total, edge) => total + edge[field], 0);
}
