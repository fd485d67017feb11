import { groupId, systemRuntime, TurnBudget } from '@mosaik/primitives';
import {
  createRaft,
  type Entry,
  type LogIndex,
  type LogPosition,
  type MemberId,
  type SnapshotMeta,
  type Term,
} from '@mosaik/raft';
import { type LogBatch, type LogStorage, memory } from '@mosaik/raft-log';
import { expect, it } from 'vitest';
import { RetentionLeases } from '../../src/catch-up/retention-leases.ts';
import { CatchUpServer, type Question } from '../../src/catch-up/server.ts';
import { Replica, type ReplicaOptions } from '../../src/driver/replica.ts';

const SELF = 'a' as MemberId;
const LEADER = 'b' as MemberId;
const runtime = systemRuntime;

function entriesFrom(from: number, to: number, term: number): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, place) => ({
    index: (from + place) as LogIndex,
    term: term as Term,
    kind: 'noop',
    data: new Uint8Array(0),
  }));
}

function metaAt(index: number, term: number): SnapshotMeta {
  const configuration = { voters: [SELF, LEADER, 'c' as MemberId], learners: [] };
  return { index: index as LogIndex, term: term as Term, configuration };
}

/** The same log on a disk that stalls at the first write of a term. */
function stallingIn(term: number, log: LogStorage): LogStorage {
  let isStalled = false;
  return {
    ...log,
    termAt: (index) => log.termAt(index),
    read: (range) => log.read(range),
    openSnapshot: () => log.openSnapshot(),
    append: async (batch: LogBatch) => {
      isStalled ||= batch.hardState?.term === term;
      await (isStalled ? new Promise(() => {}) : log.append(batch));
    },
  } as LogStorage;
}

function replicaWith(log: LogStorage, entries: readonly Entry[]): Replica {
  const hardState = { term: 2 as Term, vote: undefined };
  const applier = {
    applied: { index: 0, term: 0 } as LogPosition,
    apply: (applied: readonly Entry[]) => {
      applier.applied = applied.at(-1) as Entry;
    },
  };
  const observer = new Proxy({}, { get: () => () => {} });
  return new Replica({
    raft: createRaft({ id: SELF, random: () => 0, stored: { hardState, snapshot: metaAt(0, 0), entries } }),
    log,
    applier,
    observer,
    restore: async (meta: SnapshotMeta) => {
      applier.applied = meta;
    },
    pauseEvery: 1_000,
    bytesUntilPause: () => 0,
    peerCount: () => 0,
    runtime: { now: () => 0, yieldTo: setImmediate },
    applying: new TurnBudget(systemRuntime),
  } as unknown as ReplicaOptions);
}

it('A member serves no committed entries while its log still contains others in their place', async () => {
  await using log = await memory().open({ group: groupId('served'), runtime });
  // A leader of term 2 has never committed its entries.
  const entries = [...entriesFrom(1, 5, 1), ...entriesFrom(6, 8, 2)];
  await log.append({ entries });
  const disk = stallingIn(4, log);
  const replica = replicaWith(disk, entries);
  const stage = await log.stageSnapshot(metaAt(5, 1));
  expect(replica.installSnapshot(stage, 3 as Term)).toBe(true);
  await Promise.resolve();
  const header = { from: LEADER, to: SELF, term: 4 as Term };
  const previous = { index: 5 as LogIndex, term: 1 as Term };
  const commit = 8 as LogIndex;
  replica.step({ ...header, type: 'voteRequest', last: previous, isTransfer: true });
  await Promise.resolve();
  replica.step({ ...header, type: 'append', previous, entries: entriesFrom(6, 8, 4), commit });
  await expect.poll(() => replica.applied).toBe(commit);
  const server = new CatchUpServer({ runtime, log: disk, replica, leases: new RetentionLeases(runtime) });
  const ask = (question: Question) =>
    new Promise((reply, reject) =>
      server.answer({ id: 'c', reply, queue: undefined }, question).catch(reject),
    );
  expect(await ask({ kind: 'entriesAsk', id: 1, from: 5 as LogIndex, to: commit })).toMatchObject({
    entries: [{ index: 5, term: 1 }],
  });
  expect(await ask({ kind: 'rangeAsk', id: 2 })).toMatchObject({ held: { commit: 5 } });
});
