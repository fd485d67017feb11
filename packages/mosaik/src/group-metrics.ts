import type { Group, Groups } from '@mosaik/groups';
import { shortId } from '@mosaik/primitives';
import { byLabel, type ObservedMetric } from './observe.ts';

/** The current state of each group of a node. */
export const GROUP_METRICS: readonly ObservedMetric<Groups>[] = [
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
];

/** Creates a metric of each group. If `read` returns several values, `label` contains their names. */
function ofGroups(
  name: string,
  description: string,
  read: (group: Group<never, unknown, never, unknown>) => number | Readonly<Record<string, number>>,
  { kind = 'gauge', label = '' }: { readonly kind?: 'counter' | 'gauge'; readonly label?: string } = {},
): ObservedMetric<Groups> {
  return {
    name,
    kind,
    description,
    *read(groups) {
      for (const [id, group] of groups.joined) {
        const value = read(group);
        const labels = { group: shortId(id) };
        if (typeof value === 'number') yield { labels, value };
        else for (const one of byLabel(label, value)) yield { ...one, labels: { ...labels, ...one.labels } };
      }
    },
  };
}
