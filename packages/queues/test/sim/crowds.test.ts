/** @module-tag slow */

import { JobStore } from '@mosaik/collections/testing';
import { countPerTurn } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { type JobInfo, queue } from '../../src/index.ts';
import { onNode, withPauses } from '../support/cluster.ts';

const COUNT = 600;
const Tasks = queue<number, number>('tasks');

function times<T>(count: number, create: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => create(index));
}

const jobs = (count: number) => times(count, (data) => ({ data }));

it('many workers renew their leases, start their jobs and close over several turns of the event loop', () =>
  onNode(async ({ queues, host }, world) => {
    const tasks = await queues.open(Tasks);
    const [starts, ends] = [countPerTurn(host.runtime), countPerTurn(host.runtime)];
    const handler = (): number => {
      starts.count();
      return 0;
    };
    for (const worker of times(COUNT, () => tasks.work(handler)))
      worker.closed.addEventListener('abort', ends.count);
    // In the second round, the leases are too old to start a job.
    for (const idleMs of [1_000, 60_000]) {
      await world.sleep(idleMs);
      const added = await tasks.addAll(jobs(COUNT));
      await Promise.all(added.map((job) => job.result()));
      expect(added.every(({ id }) => tasks.get(id)?.attempt === 1)).toBe(true);
    }
    await world.sleep(1_000);
    await queues.close();
    expect(starts.max).toBeLessThan(COUNT / 2);
    expect(ends.max).toBeLessThan(COUNT / 2);
  }));

it('jobs for many workers start in a later turn of the event loop than the command that assigns them', () =>
  onNode(async ({ queues }, world) => {
    const tasks = await queues.open(Tasks);
    const handler = vi.fn(() => 0);
    times(100, () => tasks.work(handler));
    await world.sleep(1_000);
    const added = await tasks.addAll(jobs(100));
    expect(handler).not.toHaveBeenCalled();
    await Promise.all(added.map((job) => job.result()));
    expect(handler).toHaveBeenCalledTimes(100);
  }));

it('a job does not make idle workers examine the queue', () =>
  onNode(async ({ queues }, world) => {
    const tasks = await queues.open(Tasks);
    times(COUNT, () => tasks.work(({ data }) => data));
    await world.sleep(1_000);
    using lookups = vi.spyOn(Object.getPrototypeOf(new JobStore().table), 'worker');
    expect(await (await tasks.add(1)).result()).toBe(1);
    expect(lookups.mock.calls.length).toBeLessThan(10);
  }));

it('a worker starts thousands of jobs in their order, which several commands assign to it', () =>
  onNode(async ({ queues }, world) => {
    const tasks = await queues.open(Tasks);
    await tasks.addAll(jobs(2_500));
    const started: number[] = [];
    const perToken = new Map<number, number>();
    tasks.work(
      ({ data, token }) => {
        started.push(data);
        perToken.set(token, (perToken.get(token) ?? 0) + 1);
        return new Promise(() => {});
      },
      { concurrency: 2_500 },
    );
    await world.until(() => started.length === 2_500, { withinMs: 100 });
    expect(started).toEqual(times(2_500, (index) => index));
    expect([...perToken.values()]).toEqual([1_000, 1_000, 500]);
    expect(tasks.workers).toMatchObject([{ concurrency: 2_500 }]);
  }));

it('a new worker receives thousands of jobs over several turns of the event loop', () =>
  onNode(async ({ queues, host }, world) => {
    const tasks = await queues.open(Tasks);
    await tasks.addAll(jobs(3_000));
    const commands = countPerTurn(host.runtime);
    const { apply } = JobStore.prototype;
    using _applied = vi.spyOn(JobStore.prototype, 'apply').mockImplementation(function (
      this: JobStore,
      ...given
    ) {
      commands.count();
      return apply.apply(this, given);
    });
    const worker = tasks.work(() => new Promise(() => {}), { concurrency: 3_000 });
    await world.until(() => worker.active === 3_000, { withinMs: 100 });
    expect(commands.max).toBe(1);
  }));

it('several new workers receive thousands of jobs over several turns of the event loop', () =>
  onNode(async ({ queues, host }, world) => {
    const tasks = await queues.open(Tasks);
    const added = await tasks.addAll(jobs(3_000));
    const moved = countPerTurn(host.runtime);
    const { apply } = JobStore.prototype;
    using _applied = vi.spyOn(JobStore.prototype, 'apply').mockImplementation(function* (
      this: JobStore,
      operation,
      context,
    ) {
      const before = this.table.count('active');
      const result = yield* apply.call(this, operation, context);
      if (operation.type === 'joinWorker')
        times(Math.abs(this.table.count('active') - before), () => moved.count());
      return result;
    });
    const options = { concurrency: 500, closeTimeoutMs: 0 };
    const workers = times(6, () => tasks.work(() => new Promise(() => {}), options));
    await world.until(() => workers.every(({ active }) => active === 500));
    await Promise.all(workers.map((worker) => worker.close()));
    expect(moved.max).toBeGreaterThan(0);
    expect(moved.max).toBeLessThanOrEqual(1_000);
    expect(tasks.workers).toEqual([]);
    // No job has gone to a worker that was waiting to close.
    expect(added.every(({ id }) => tasks.get(id)?.attempt === 1)).toBe(true);
  }));

it('several workers receive and return their jobs over several turns of the event loop if commands are slow', () =>
  withPauses(() =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(Tasks);
      const added = await tasks.addAll(jobs(300));
      const active = new Set<number>();
      const untilActive = async (count: number): Promise<number[]> => {
        for (active.clear(); tasks.counts.active !== count; await world.sleep(1))
          active.add(tasks.counts.active);
        return [...active];
      };
      const options = { concurrency: 100, closeTimeoutMs: 0 };
      const workers = times(3, () => tasks.work(() => new Promise(() => {}), options));
      expect(await untilActive(300)).toEqual([0, 100, 200]);
      await world.until(() => workers.every((worker) => worker.active === 100));
      const closed = Promise.all(workers.map((worker) => worker.close()));
      expect(await untilActive(0)).toEqual([300, 200, 100]);
      await closed;
      expect(tasks.workers).toEqual([]);
      // No job has gone to a worker that was waiting to close.
      expect(added.every(({ id }) => tasks.get(id)?.attempt === 1)).toBe(true);
    }),
  ));

it('a job that is cancelled while it waits for its turn does not start', () =>
  onNode(async ({ queues }, world) => {
    const tasks = await queues.open(Tasks);
    const last = (await tasks.addAll(jobs(1_000))).at(-1)?.id as string;
    const started: string[] = [];
    tasks.work(
      ({ id }) => {
        if (started.push(id) === 1) void tasks.cancel(last);
        return 0;
      },
      { concurrency: 1_000 },
    );
    await world.until(() => tasks.counts.completed === 999, { withinMs: 1_000 });
    expect(started).not.toContain(last);
  }));

it('workers that are closed while they wait for their turn to register leave nothing behind', () =>
  onNode(async ({ queues }, world) => {
    const tasks = await queues.open(Tasks);
    await Promise.all(times(COUNT, () => tasks.work(() => 0).close()));
    await world.sleep(1_000);
    expect(tasks.workers).toEqual([]);
  }));

it('a result does not wait for the subscribers of a queue', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(Tasks);
    let received = 0;
    const subscribers = times(COUNT, async () => {
      for await (const _ of tasks.changes()) received++;
    });
    tasks.work(({ data }) => data, { concurrency: 100 });
    await Promise.all((await tasks.addAll(jobs(100))).map((job) => job.result()));
    expect(received).toBeLessThan(COUNT * 100);
    await Promise.all([tasks.close(), ...subscribers]);
  }));

it('a subscriber cannot change the job that other subscribers receive', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue<number[]>('lists'));
    const subscriptions = [tasks.changes(), tasks.changes()];
    await tasks.add([1], { id: 'original' });
    for (const changes of subscriptions) {
      const { job } = (await changes.next()).value as { job: JobInfo<number[], unknown> };
      expect(job).toMatchObject({ id: 'original', data: [1] });
      Reflect.set(job, 'id', 'changed');
      job.data.push(2);
    }
  }));

it.for(['delete', 'retry'] as const)(
  'the signal of a handler fires if its job is cancelled together with many others, and %s follows at once',
  (next) =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(Tasks);
      const signals: AbortSignal[] = [];
      times(100, () =>
        tasks.work((_, { signal }) => {
          signals.push(signal);
          return new Promise<number>(() => {});
        }),
      );
      const added = await tasks.addAll(jobs(100));
      await world.until(() => signals.length === 100);
      await Promise.all(added.map(({ id }) => tasks.cancel(id)));
      await Promise.all(added.map(({ id }) => tasks[next](id)));
      await world.sleep(1_000);
      expect(signals.slice(0, 100).filter(({ aborted }) => aborted)).toHaveLength(100);
    }),
);
