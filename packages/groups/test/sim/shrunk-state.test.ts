import type { LogIndex } from '@mosaik/raft';
import { LogPrunedError, type LogStorage, type Storage } from '@mosaik/raft-log';
import { keyValue } from '@mosaik/state-machine';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld } from '../support/world.ts';
import { type Node, startCluster } from './cluster.ts';

const value = new Uint8Array(500_000);
const KEYS = Array.from({ length: 40 }, (_, index) => `file ${index}`);

/** Starts a group with 20 MB, most of which are in its only snapshot. */
async function startLarge(world: World) {
  const [first, second] = (await startCluster(world, 2)) as [Node, Node];
  const logs: LogStorage[] = [];
  const storage: Storage = {
    ...memory(),
    async open(options) {
      logs.push(await memory().open(options));
      return logs.at(-1) as LogStorage;
    },
  };
  const join = ({ groups }: Node) => groups.join({ key: 'files', machine: keyValue<Uint8Array>(), storage });
  const group = await join(first);
  const put = async (count: number): Promise<void> => {
    for (const key of KEYS.slice(0, count)) await group.execute({ put: key, value });
  };
  const keep = (count: number) => group.executeMany(KEYS.slice(count).map((key) => ({ delete: key })));
  await put(KEYS.length);
  await world.sleep(60_000);
  expect(group.stats.snapshotsTaken).toBe(1);
  return { group, log: logs[0] as LogStorage, put, keep, joinSecond: () => join(second) };
}

it('an idle group replaces its log once after most of a large state was deleted', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, log, keep, joinSecond } = await startLarge(world);
    await keep(1);
    await world.sleep(11_000);
    expect(group.stats.snapshotsTaken).toBe(2);
    const from = group.stats.log.applied as LogIndex;
    await expect(log.read({ from, to: from })).rejects.toBeInstanceOf(LogPrunedError);
    const late = await joinSecond();
    expect((await late.query({ from: '' }, 'strong')).result.entries.map(({ key }) => key)).toEqual([
      'file 0',
    ]);
    await world.sleep(60_000);
    expect(group.stats.snapshotsTaken).toBe(2);
  }),
);

it('a group takes no early snapshot if a deleted state is refilled within seconds', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, put, keep } = await startLarge(world);
    await keep(0);
    await world.sleep(7_000);
    await put(12);
    await world.sleep(60_000);
    expect(group.stats.snapshotsTaken).toBe(1);
  }),
);
