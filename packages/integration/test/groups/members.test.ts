import { readdirSync } from 'node:fs';
import { copyFile, mkdtemp, mkdtempDisposable, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type GroupId, systemRuntime } from '@mosaik/primitives';
import { StorageDamagedError } from '@mosaik/raft-log';
import { sqlite } from '@mosaik/raft-log/sqlite';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sharedNowMs } from '../support/clock.ts';
import {
  cpuWaits,
  GroupCluster,
  type Leave,
  type MemberProcess,
  type SeenConfiguration,
} from '../support/groups.ts';
import type { Audit } from '../support/ledger.ts';
import { Load } from '../support/load.ts';
import { until, within } from '../support/wait.ts';

const ELECTION_TIMEOUT_MS = 600;
const PAGE_BYTES = 4_096;

/** A group of three with logs on disk, under load, for all tests. */
interface Scene {
  readonly cluster: GroupCluster;
  readonly load: Load;
  readonly leader: number;
  fileOf(member: number): string;
}

/** One group for all tests, each of which leaves it complete. */
let folder: string;
let cluster: GroupCluster;
const fileOf = (member: number): string => join(folder, `${member}.db`);
let loads = 0;
/** Number of damaged logs that each member has set aside. */
const putAside = new Map<number, number>();

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mosaik-members-'));
  cluster = new GroupCluster(3, { fileOf });
  await cluster.start();
}, 60_000);

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function underLoad(test: (scene: Scene) => Promise<void>): Promise<void> {
  const leader = await cluster.untilWhole(30_000);
  const load = new Load(`load ${loads++}, `);
  try {
    await test({ cluster, load, leader, fileOf });
  } finally {
    await load.stop();
  }
}

async function untilWritten(load: Load, more: number): Promise<void> {
  const before = load.acknowledged;
  await until(`${more} more writes are acknowledged`, 20_000, () => load.acknowledged >= before + more);
}

async function expectKept(cluster: GroupCluster, load: Load): Promise<void> {
  await within('the clients end', 30_000, load.stop());
  expect(load.failures).toEqual([]);
  expect(load.repeated).toBe(0);
  for (const audit of await cluster.audit(load.receipts))
    expect(audit).toMatchObject({ missing: [], misplaced: [], repeated: [] });
}

async function kill(member: MemberProcess): Promise<void> {
  member.signal('SIGKILL');
  await member.exited;
}

/** Which of two events of a member came first in the configurations seen by another one. */
async function firstRoleOf(member: string | undefined, witness: MemberProcess): Promise<string> {
  for (const { voters, learners } of await witness.call<SeenConfiguration[]>('configurations')) {
    if (learners.includes(member ?? '')) return 'learner';
    if (voters.includes(member ?? '')) return 'voter';
  }
  return 'none';
}

/** Kills a follower, changes its log, and starts it again. It should return as a new member. */
async function comesBackAsAnother(
  scene: Scene,
  spoil: (file: string, member: number) => Promise<void>,
): Promise<number> {
  const { cluster, load, leader, fileOf } = scene;
  load.through(cluster.members);
  await untilWritten(load, 300);
  const place = (leader + 1) % 3;
  const victim = cluster.members[place] as MemberProcess;
  const before = (await victim.view()).member;
  await kill(victim);
  await spoil(fileOf(place), place);
  await cluster.restart(place);
  const now = await cluster.untilWhole(30_000);
  await untilWritten(load, 100);
  const { member } = await (cluster.members[place] as MemberProcess).view();
  expect(member).not.toBe(before);
  expect(await firstRoleOf(member, cluster.members[now] as MemberProcess)).toBe('learner');
  await expectKept(cluster, load);
  return place;
}

/** The content of the write-ahead log moves into the database when that is opened. */
async function moveIntoDatabase({ cluster }: Scene, member: number): Promise<void> {
  await cluster.restart(member);
  await kill(cluster.members[member] as MemberProcess);
}

/** Whether a copy of the log without its write-ahead log lacks acknowledged writes. */
async function needsWriteAheadLog(file: string, group: GroupId): Promise<boolean> {
  await using scratch = await mkdtempDisposable(join(folder, 'copy-'));
  const copy = join(scratch.path, 'log.db');
  for (const ending of ['', '-mark']) await copyFile(file + ending, copy + ending);
  try {
    await (await sqlite(copy, { isMoved: true }).open({ group, runtime: systemRuntime })).close();
    return false;
  } catch (thrown) {
    if (thrown instanceof StorageDamagedError) return true;
    throw thrown;
  }
}

/**
 * A member that is killed right after a checkpoint has all its writes in the database. Damage to its write-ahead log
 * then loses nothing, so the member runs again until it is killed at another moment.
 */
async function leaveInWriteAheadLog({ cluster, load, leader }: Scene, member: number): Promise<void> {
  const group = await (cluster.members[leader] as MemberProcess).call<GroupId>('groupId');
  while (!(await needsWriteAheadLog(fileOf(member), group))) {
    await cluster.restart(member);
    await cluster.untilWhole(30_000);
    await untilWritten(load, 100);
    await kill(cluster.members[member] as MemberProcess);
  }
}

async function expectPutAside({ cluster, fileOf }: Scene, place: number): Promise<void> {
  const member = cluster.members[place] as MemberProcess;
  const { damagedLog } = await member.view();
  // All tests share the group, so logs that were set aside are counted by member.
  const count = (putAside.get(place) ?? 0) + 1;
  putAside.set(place, count);
  expect(damagedLog).toBe(`${fileOf(place)}.damaged-${count}`);
  const files = readdirSync(dirname(fileOf(place)));
  expect(files).toEqual(expect.arrayContaining([`${place}.db`, `${place}.db.damaged-${count}`]));
  const alarms = (await member.call<string[]>('alarms')).join('\n');
  expect(alarms).toMatch(/groups:log:error .*damaged: [^;]*; this node is another member from now on/);
  console.log(alarms);
}

/** Flips one bit in each page, like a failing disk, except for the first ones. */
async function flipBits(file: string, intact: number): Promise<void> {
  await using handle = await open(file, 'r+');
  const { size } = await handle.stat();
  const byte = Buffer.alloc(1);
  // Pages are filled from their ends.
  for (let at = (intact + 1) * PAGE_BYTES - 50; at < size; at += PAGE_BYTES) {
    await handle.read(byte, 0, 1, at);
    byte[0] = (byte[0] as number) ^ 0x10;
    await handle.write(byte, 0, 1, at);
  }
}

describe('a leader that leaves', () => {
  it('transfers leadership first, and no command fails', { tags: 'slow', timeout: 120_000 }, () =>
    underLoad(async ({ cluster, load, leader }) => {
      const leaving = cluster.members[leader] as MemberProcess;
      const staying = cluster.members.filter((member) => member !== leaving);
      load.through(staying);
      await untilWritten(load, 300);
      load.takeLongestPauseMs();
      const waited = await cpuWaits(staying);
      const left = await within('the leader leaves', 20_000, leaving.call<Leave>('leave'));
      await untilWritten(load, 300);
      const pauseMs = load.takeLongestPauseMs();
      const waitedMs = await waited.longestMs();
      console.log(
        `the longest pause of writes while the leader left: ${pauseMs.toFixed(0)} ms, ` +
          `of which ${waitedMs.toFixed(0)} at most for the machine`,
      );
      expect(left.wasLeader).toBe(true);
      // It has handed over, so no follower had to notice its absence by a timeout.
      expect(pauseMs - waitedMs).toBeLessThan(ELECTION_TIMEOUT_MS);
      await kill(leaving);
      await cluster.restart(leader);
      await cluster.untilWhole(30_000);
      await expectKept(cluster, load);
    }),
  );
});

describe('a leader that is suspended', () => {
  it(
    'is replaced, and gives no stale answer when it continues',
    () =>
      underLoad(async ({ cluster, load, leader }) => {
        const hung = cluster.members[leader] as MemberProcess;
        load.through(cluster.members.filter((member) => member !== hung));
        await untilWritten(load, 300);
        hung.signal('SIGSTOP');
        const stoppedAtMs = sharedNowMs();
        load.mark(stoppedAtMs);
        await until('the others serve', 20_000, () => load.servedAtMs !== undefined);
        console.log(`served again after ${((load.servedAtMs ?? 0) - stoppedAtMs).toFixed(0)} ms`);
        await untilWritten(load, 100);
        // It receives this query when it continues, and still regards itself as the leader.
        const answer = hung.call<Audit>('audit', [...load.receipts]);
        hung.signal('SIGCONT');
        const audit = await within('it answers', 30_000, answer);
        expect(audit).toMatchObject({ missing: [], misplaced: [], repeated: [] });
        await cluster.untilWhole(30_000);
        await expectKept(cluster, load);
      }),
    120_000,
  );
});

describe('a member that returns', () => {
  it(
    'without its disk is a new one, and catches up before it votes',
    { tags: 'slow', timeout: 120_000 },
    () =>
      underLoad(async (scene) => {
        await comesBackAsAnother(scene, async (file) => {
          for (const ending of ['', '-wal', '-shm', '-mark']) await rm(file + ending, { force: true });
        });
      }),
  );

  it.each(isLongSimulation ? ['database', 'write-ahead log'] : ['database'])(
    'with a damaged %s quarantines its log, reports it, and fetches everything from the others',
    { tags: 'slow', timeout: 120_000 },
    (part) =>
      underLoad(async (scene) => {
        const place = await comesBackAsAnother(scene, async (file, victim) => {
          if (part === 'database') {
            await moveIntoDatabase(scene, victim);
            // The first pages of the database identify the file.
            await flipBits(file, 2);
          } else {
            await leaveInWriteAheadLog(scene, victim);
            await flipBits(`${file}-wal`, 0);
          }
        });
        await expectPutAside(scene, place);
      }),
  );
});
