import { type GroupView, survey, type Topology, topologyOf } from '@mosaik/dashboard';
import { safeText, shortId } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { joinToInspect } from '../node/join.ts';
import { countText } from '../output/format.ts';
import { table } from '../output/table.ts';
import { printOfSilent } from './streams.ts';

/** Prints all groups with Raft leader, term, commit index and lag. */
export async function groups(context: Context): Promise<void> {
  const { console, io } = context;
  await using network = await joinToInspect(context);
  const topology = topologyOf(await survey(network, io.interrupted));
  await console.show(topology.groups, () => groupsText(topology));
  printOfSilent(context, network, topology);
}

function groupsText({ groups: views }: Topology): string {
  if (views.length === 0) return 'there are no groups';
  const head = ['GROUP', 'ID', 'MEMBERS', 'RAFT LEADER', 'TERM', 'COMMITTED', 'LAG', 'DURABILITY', 'STATE'];
  return table(head, views.map(rowOf));
}

function rowOf(view: GroupView): string[] {
  const reports = view.members.flatMap(({ report }) => report ?? []);
  const lags = view.members.flatMap(({ lag }) => lag ?? []);
  // A group that works has a remedy if a voter is missing.
  const trouble = reports.find(({ reason }) => reason !== 'ok') ?? reports.find(({ remedy }) => remedy);
  const durabilities = [...new Set(reports.map(({ durability }) => durability))];
  return [
    safeText(view.name),
    shortId(view.group),
    String(view.members.length),
    view.leader === undefined ? 'none' : shortId(view.leader),
    view.term === undefined ? '-' : countText(view.term),
    view.committed === undefined ? '-' : countText(view.committed),
    lags.length === 0 ? '-' : countText(Math.max(...lags)),
    durabilities.length === 0 ? '-' : durabilities.map(safeText).join(', '),
    reports.length === 0 ? 'no answer' : safeText(trouble?.why ?? 'ok'),
  ];
}
