import { describe, expect, it } from 'vitest';
import { type PriorityQueueWrites, priorityQueue } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Tasks = priorityQueue<string>('tasks');
const consensus = { retainEntries: 0, retainFetchedEntries: 0, retainBytes: 1, snapshotEvery: 10 };
const tied = { whileAlive: true, graceMs: 100 };

/** Returns the entries after their owner has missed both the result of `write` and the end of its leases. */
async function entriesAfter(
  write: (own: PriorityQueueWrites<string, string, number>) => Promise<unknown>,
): Promise<readonly string[]> {
  let entries: string[] = [];
  await inWorld({ seed: 6 }, async (world) => {
    const [leader, owner] = [await startNode(world, 'leader'), await startNode(world, 'owner')];
    const watcher = await leader.collections.open(Tasks, { consensus });
    const own = await owner.collections.open(Tasks, { consensus: { ...consensus, mayVote: false } });
    await own.put('first', 1, 'old', tied);
    world.faults.oneWay(leader.host, owner.host);
    const written = write(own);
    await watcher.when().changed().wait();
    world.faults.isolate(owner.host);
    await world.sleep(30_000);
    expect(watcher.size).toBe(0);
    for (let count = 0; count < 30; count++) await watcher.delete('other');
    world.faults.clear();
    await written;
    await world.sleep(2_000);
    entries = [...watcher.entries()].map(({ key, value }) => `${key} ${value}`);
  });
  return entries;
}

describe('a tied entry whose last write is part of the snapshot by which its process catches up', () => {
  it('is added again with the value of that write', async () => {
    expect(await entriesAfter((own) => own.put('first', 1, 'new', tied))).toEqual(['first new']);
  });

  it('is added again if that write has created it', async () => {
    expect(await entriesAfter((own) => own.put('second', 2, 'new', tied))).toEqual([
      'first old',
      'second new',
    ]);
  });

  it('is not added again if that write has taken it', async () => {
    expect(await entriesAfter((own) => own.takeMin())).toEqual([]);
  });
});
