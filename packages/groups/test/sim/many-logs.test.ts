import type { LogIndex } from '@mosaik/raft';
import { LogPrunedError, type LogStorage, type Storage } from '@mosaik/raft-log';
import { keyValue } from '@mosaik/state-machine';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogMemory } from '../../src/member/incarnation/log-memory.ts';
import { inWorld } from '../support/world.ts';
import { type Node, startCluster, startNode } from './cluster.ts';

const VALUE = new Uint8Array(500_000);
const GROUPS = 10;
/** Too few for a snapshot of a single group. */
const WRITES = 30;

it.runIf(isLongSimulation)(
  'the logs in memory of a process have a common limit, and a new member receives their states',
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const [first, second] = (await startCluster(world, 2)) as [Node, Node];
      const join = ({ groups }: Node, index: number) =>
        groups.join({ key: `files ${index}`, machine: keyValue<Uint8Array>(), storage: memory() });
      const groups: Awaited<ReturnType<typeof join>>[] = [];
      for (let index = 0; index < GROUPS; index++) {
        const group = await join(first, index);
        groups.push(group);
        for (let write = 0; write < WRITES; write++) await group.execute({ put: 'file', value: VALUE });
      }
      await world.sleep(1_000);
      const shrunk = groups.filter(({ stats }) => stats.snapshotsTaken > 0);
      // Six full logs fit. Those that shrink were idle by then.
      expect(shrunk.length).toBeGreaterThanOrEqual(4);
      expect(shrunk.length).toBeLessThan(7);
      const late = await join(second, groups.indexOf(shrunk[0] as (typeof groups)[number]));
      expect((await late.query({ get: 'file' }, 'strong')).result.entries[0]?.value.length).toBe(
        VALUE.length,
      );
    }),
);

it('the limit for logs in memory counts the memory of small entries, which exceeds their data', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group } = await startNode(world, 'first', { storage: memory() });
    using applied = vi.spyOn(LogMemory.prototype, 'applied');
    for (let value = 0; value < 100; value++) await group.execute({ put: 'x', value });
    expect(applied.mock.lastCall?.[0].appliedBytes).toBeGreaterThan(100 * 200);
  }));

it('a member that has caught up no longer keeps the others from pruning their logs', () =>
  inWorld({ seed: 2 }, async (world) => {
    const consensus = { retainBytes: 100, snapshotEvery: 50, retainEntries: 10 };
    const logs: LogStorage[] = [];
    const inMemory = memory();
    const storage: Storage = {
      ...inMemory,
      async open(options) {
        logs.push(await inMemory.open(options));
        return logs.at(-1) as LogStorage;
      },
    };
    const first = await startNode(world, 'first', { consensus, storage });
    const write = async (): Promise<void> => {
      for (let value = 0; value < 200; value++) await first.group.execute({ put: 'x', value });
    };
    await write();
    const late = await startNode(world, 'late', { bootstrap: [`sim://${first.host.name}`], consensus });
    await late.group.when().caughtUp().wait();
    expect(late.group.stats.snapshotsFetched).toBe(1);
    await world.sleep(1_000);
    await write();
    await world.sleep(1_000);
    const [log] = logs as [LogStorage];
    const from = (first.group.stats.log.applied - 100) as LogIndex;
    await expect(log.read({ from, to: from })).rejects.toBeInstanceOf(LogPrunedError);
  }));
