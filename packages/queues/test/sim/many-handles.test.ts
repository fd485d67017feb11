import { JobStore } from '@mosaik/collections/testing';
import { describe, expect, it, vi } from 'vitest';
import { queue } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

const Tasks = queue<number, number>('tasks');
const TABLE: JobStore['table'] = Object.getPrototypeOf(new JobStore().table);

describe('with many handles of one queue', () => {
  it('a job causes no more searches for unplanned schedules than with one handle', () =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(Tasks);
      const searchesPerJob = async (): Promise<number> => {
        await world.sleep(10_000);
        using searches = vi.spyOn(TABLE, 'hasUnplanned', 'get');
        await tasks.add(1);
        return searches.mock.calls.length;
      };
      const withOne = await searchesPerJob();
      for (let count = 0; count < 20; count++) await queues.open(Tasks);
      expect(await searchesPerJob()).toBe(withOne);
    }));

  it('schedules continue after the first handle is closed', () =>
    onNode(async ({ queues }, world) => {
      const [first, second] = [await queues.open(Tasks), await queues.open(Tasks)];
      await first.schedule('minutely', '* * * * *', 1);
      await first.close();
      await world.until(() => second.counts.waiting === 3, { withinMs: 200_000 });
    }));

  it('schedules continue when a writer is opened again while a reader keeps the group open', () =>
    onNode(async ({ queues, collections }, world) => {
      const first = await queues.open(Tasks);
      await collections.open(Tasks, { role: 'reader' });
      await first.close();
      const second = await queues.open(Tasks);
      await second.schedule('minutely', '* * * * *', 1);
      await world.until(() => second.counts.waiting === 3, { withinMs: 200_000 });
    }));

  it('a handle follows the queue only while it waits for a result', () =>
    onNode(async ({ queues }, world) => {
      using writes = vi.spyOn(Tasks.kind, 'writes');
      const client = await queues.open(Tasks);
      const [writer] = writes.mock.calls[0]!;
      const tasks = await queues.open(Tasks);
      tasks.work(({ data }) => world.sleep(100).then(() => data));
      expect(await (await client.add(1)).result()).toBe(1);
      await world.sleep(1_000);
      using reads = vi.spyOn(writer, 'store', 'get');
      await (await tasks.add(2)).result();
      expect(reads).not.toHaveBeenCalled();
      expect(await (await client.add(3)).result()).toBe(3);
    }));
});
