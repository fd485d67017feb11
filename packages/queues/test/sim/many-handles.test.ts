import { ChangeFeed, JobStore } from '@mosaik/collections/testing';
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

  it('a node follows the queue only while a handle waits for a result', () =>
    onNode(async ({ queues }, world) => {
      const client = await queues.open(Tasks);
      using onEvents = spyOnObservers();
      const job = await client.add(1);
      const result = job.result();
      await using worker = client.work(({ data }) => data);
      expect(await result).toBe(1);
      expect(onEvents.count()).toBeGreaterThan(0);
      await worker.close();
      await world.sleep(1_000);
      const before = onEvents.count();
      await client.add(2);
      expect(onEvents.count()).toBe(before);
    }));

  it('a job notifies no more observers if each handle has a worker and waits for a result', () =>
    onNode(async ({ queues }, world) => {
      using onEvents = spyOnObservers();
      const addClient = async () => {
        const client = await queues.open(Tasks);
        client.work(({ data }) => data);
        (await client.add(0, { delayMs: 3_600_000 })).result().catch(() => {});
        return client;
      };
      const tasks = await addClient();
      const callsPerJob = async (): Promise<number> => {
        await world.sleep(1_000);
        const before = onEvents.count();
        await tasks.add(1, { delayMs: 3_600_000 });
        return onEvents.count() - before;
      };
      const withOne = await callsPerJob();
      for (let count = 0; count < 20; count++) await addClient();
      expect([withOne, await callsPerJob()]).toEqual([2, 2]);
    }));

  it('closing the first handle ends only its own waits and workers', () =>
    onNode(async ({ queues }) => {
      const [first, second] = [await queues.open(Tasks), await queues.open(Tasks)];
      for (const [index, handle] of [first, second].entries()) handle.work(() => index);
      const { id } = await first.add(1, { delayMs: 5_000 });
      const results = Promise.allSettled([first.result(id), second.result(id)]);
      await first.close();
      expect(await results).toMatchObject([{ reason: { code: 'ERR_CLOSED' } }, { value: 1 }]);
    }));

  it('aborting the signal of one leaves only its running jobs to the lease', () =>
    onNode(async ({ queues }, world) => {
      const request = new AbortController();
      const own = await queues.open(Tasks, { signal: request.signal });
      const tasks = await queues.open(Tasks);
      const worker = own.work(() => new Promise<number>(() => {}), { concurrency: 10 });
      const running = await tasks.add(0);
      await world.until(() => worker.active === 1);
      tasks.work(() => world.now, { concurrency: 10 });
      await world.sleep(100);
      const abortedAtMs = world.now;
      request.abort();
      const added = await Promise.all([1, 2, 3, 4].map((data) => tasks.add(data)));
      const startsMs = await Promise.all(added.map((job) => job.result()));
      expect(Math.max(...startsMs) - abortedAtMs).toBeLessThan(100);
      expect((await running.result()) - abortedAtMs).toBeGreaterThan(5_000);
    }));

  it('aborting the signal of one does not pass a job through all its workers', () =>
    onNode(async ({ queues }, world) => {
      const request = new AbortController();
      const own = await queues.open(Tasks, { signal: request.signal });
      const tasks = await queues.open(Tasks);
      for (let count = 0; count < 8; count++) own.work(() => -1);
      await world.sleep(100);
      const added = tasks.add(1);
      request.abort();
      await own.close();
      tasks.work((_, { attempt }) => attempt);
      expect(await (await added).result()).toBeOneOf([1, 2]);
    }));

  it('a busy worker that closes beside another one does not register again', () =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(Tasks);
      const busy = tasks.work(() => world.sleep(4_000).then(() => 1), { leaseMs: 6_000 });
      const job = await tasks.add(1);
      tasks.work(() => 2);
      await world.sleep(100);
      const changes = tasks.changes();
      await busy.close();
      expect(await job.result()).toBe(1);
      await tasks.add(2);
      const types: string[] = [];
      for await (const { type } of changes) {
        if (type === 'added') break;
        types.push(type);
      }
      expect(types.filter((type) => type.startsWith('worker'))).toEqual(['workerLeft']);
    }));

  it.each([8, 200])('closing one does not pass a job through its %d workers', (workers) =>
    onNode(async ({ queues }, world) => {
      const [own, tasks] = [await queues.open(Tasks), await queues.open(Tasks)];
      for (let count = 0; count < workers; count++) own.work(() => -1);
      await world.sleep(100);
      const added = tasks.addAll([{ data: 1 }]);
      await own.close();
      tasks.work((_, { attempt }) => attempt);
      expect(await (await added)[0]?.result()).toBeOneOf([1, 2]);
    }),
  );
});

/** Counts the calls of all further observers of changes. */
function spyOnObservers(): Disposable & { count(): number } {
  const { observe } = ChangeFeed.prototype;
  let count = 0;
  const spy = vi.spyOn(ChangeFeed.prototype, 'observe');
  spy.mockImplementation(function (this: ChangeFeed, name, observer) {
    return observe.call(this, name, (events) => {
      count++;
      observer(events);
    });
  });
  return { count: () => count, [Symbol.dispose]: () => spy.mockRestore() };
}
