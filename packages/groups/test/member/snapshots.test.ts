import { groupId, systemRuntime } from '@mosaik/primitives';
import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { memory } from '@mosaik/raft-log';
import { expect, it } from 'vitest';
import { RetentionLeases } from '../../src/catch-up/retention-leases.ts';
import { Snapshots } from '../../src/member/incarnation/snapshots.ts';
import { createLineage } from '../../src/wire/lineage.ts';

const MIB = 1024 ** 2;
const term = 1 as Term;

interface Run {
  readonly entries: number;
  readonly entryBytes?: number;
  readonly entryWeight?: number;
  readonly stateBytes: number;
  /** Size of the snapshot from which the member has started. */
  readonly snapshotBytes?: number;
  /** Index of that snapshot. */
  readonly startIndex?: number;
  /** Index of an entry that requests a snapshot. */
  readonly requestedAt?: number;
  readonly snapshotEvery?: number;
  readonly retainEntries?: number;
  readonly captureSteps?: number;
  /** Whether the member closes as soon as it has applied the last entry. */
  readonly closesAtOnce?: boolean;
  /** Number of entries to keep for another member that fetches the state from the beginning. Default: no member does. */
  readonly retainFetchedEntries?: number;
}

/** A member that applies entries to a state. Returns the indices of its snapshots and of the entries that it removes. */
async function snapshotsOf({
  entries,
  entryBytes = MIB,
  entryWeight = entryBytes,
  stateBytes,
  snapshotBytes = stateBytes,
  startIndex = 0,
  requestedAt,
  snapshotEvery = 10_000,
  retainEntries = 10_000,
  captureSteps = 0,
  closesAtOnce = false,
  retainFetchedEntries = 0,
}: Run): Promise<unknown[]> {
  const runtime = systemRuntime;
  await using log = await memory().open({ group: groupId('large'), runtime });
  const replica = {
    appliedBytes: 0,
    appliedWeight: 0,
    appliedEntries: 0,
    applied: startIndex,
    requestedIndex: 0,
    status: { role: 'follower' },
    isOver: false,
    snapshotAt: (index: LogIndex) => ({ index, term, configuration: { voters: [], learners: [] } }),
    compacted: (upTo: LogIndex) => taken.push({ removed: upTo }),
  };
  const state = [new Uint8Array(stateBytes)];
  const applier = {
    applied: { index: startIndex },
    versionSince: 0,
    estimateBytes: () => 0,
    captureSteps,
    snapshot: () => ({ chunks: state }),
  };
  const taken: unknown[] = [];
  const leases = new RetentionLeases(runtime);
  if (retainFetchedEntries > 0) leases.asked('b', 0 as LogIndex);
  const snapshots = new Snapshots({
    runtime,
    log,
    lineage: createLineage(runtime),
    replica,
    applier,
    settings: { snapshotEvery, retainEntries, retainFetchedEntries },
    bytes: snapshotBytes,
    leases,
    fail: (error: Error) => taken.push(error),
  } as unknown as ConstructorParameters<typeof Snapshots>[0]);
  const data = new Uint8Array(entryBytes);
  for (let index = 1; index <= entries; index++) {
    await log.append({ entries: [{ index, term, kind: 'command', data } as Entry] });
    if (index <= startIndex) continue;
    applier.applied.index = index;
    replica.appliedBytes += entryBytes;
    replica.appliedWeight += index === requestedAt ? 16 * MIB : entryWeight;
    replica.appliedEntries++;
    replica.applied = index;
    if (index === requestedAt) replica.requestedIndex = index;
    snapshots.applied(index as LogIndex);
    if (snapshots.lastIndex === index) taken.push(index);
    if (index < entries || !closesAtOnce) await snapshots.idle();
  }
  replica.isOver = true;
  await snapshots.close();
  return taken;
}

it('takes a snapshot after 16 MiB of entries, and removes those before the previous one', async () => {
  expect(await snapshotsOf({ entries: 50, stateBytes: 1 })).toEqual([
    16,
    32,
    { removed: 16 },
    48,
    { removed: 32 },
  ]);
});

it('removes the entries from before a restart, whose size is unknown, with the first snapshot after changes of members', async () => {
  const restarted = { entries: 21, startIndex: 5, entryBytes: 1, entryWeight: MIB, stateBytes: 1 };
  expect(await snapshotsOf(restarted)).toEqual([21, { removed: 5 }]);
});

it.each([
  ['keeps small', 2_000, [21]],
  ['removes large', MIB, [21, { removed: 5 }]],
])('%s entries from before a restart at a requested snapshot', async (_, entryBytes, expected) => {
  const restarted = { entries: 21, startIndex: 15, requestedAt: 21, entryBytes, stateBytes: 1 };
  expect(await snapshotsOf(restarted)).toEqual(expected);
});

it('removes old entries although the member closes while it writes the snapshot', async () => {
  const brief = { entries: 21, startIndex: 5, stateBytes: 1, closesAtOnce: true };
  expect(await snapshotsOf(brief)).toEqual([21, { removed: 5 }]);
});

it('takes a snapshot of a large state only after entries of half of its size', async () => {
  expect(await snapshotsOf({ entries: 45, stateBytes: 40 * MIB })).toEqual([20, 41, { removed: 20 }]);
});

it('takes a snapshot of a large state after more entries than usual, so that small writes do not rewrite it often', async () => {
  const small = { entries: 45, entryBytes: 1, stateBytes: 1, snapshotEvery: 10 };
  expect(await snapshotsOf(small)).toEqual([10, 20, 30, 40]);
  expect(await snapshotsOf({ ...small, snapshotBytes: 128 * MIB })).toEqual([40]);
});

it.each([
  ['twice as many small entries', 100, 2_096],
  ['larger entries only up to an eighth of its size', 6_000, 2_561],
])('keeps for a state of 64 MiB %s', async (_, entryBytes, removed) => {
  const run = {
    entries: 4_096,
    entryBytes,
    snapshotEvery: 2_048,
    retainEntries: 1_000,
    stateBytes: 64 * MIB,
  };
  expect(await snapshotsOf(run)).toEqual([4_096, { removed }]);
});

it('takes fewer snapshots of a small state for which commands have to wait long', async () => {
  const small = { entries: 85, entryBytes: 1, stateBytes: 1, snapshotEvery: 10 };
  expect(await snapshotsOf({ ...small, captureSteps: 40 })).toEqual([10, 40, 80]);
  expect(await snapshotsOf({ ...small, captureSteps: 1e6, snapshotEvery: 1 })).toEqual([1, 32, 64]);
});

it('keeps more entries for a member that fetches a large state, as this takes longer', {
  tags: 'slow',
}, async () => {
  const fetched = { entries: 65, retainFetchedEntries: 10 };
  expect(await snapshotsOf({ ...fetched, stateBytes: 64 * MIB })).toEqual([32, 65, { removed: 12 }]);
});

it('keeps at most 256 MiB of entries for a member that fetches a small state', async () => {
  const taken = await snapshotsOf({ entries: 288, retainFetchedEntries: 100_000, stateBytes: 1 });
  expect(taken.slice(15)).toEqual([256, 272, { removed: 16 }, 288, { removed: 32 }]);
});
