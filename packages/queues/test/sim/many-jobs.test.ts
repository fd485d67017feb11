import { space } from '@mosaik/collections';
import { JobStore } from '@mosaik/collections/testing';
import { expect, it, vi } from 'vitest';
import { type JobFilter, JobUnknownError, queue } from '../../src/index.ts';
import { inWorld, type Node, onNode, startNode } from '../support/cluster.ts';

/** More jobs than two commands of `drain` or `retry` change. */
const MANY = 2_500;
const JOBS = Array.from({ length: MANY }, (_, data) => ({ data }));

it('a retry of all jobs starts each one once, although they fail again while it runs', { tags: 'slow' }, () =>
  inWorld({ seed: 3 }, async (world) => {
    const Tasks = queue('tasks', { attempts: 1 });
    const leader = await (await startNode(world, 'leader')).queues.open(Tasks);
    const tasks = await (await startNode(world, 'follower')).queues.open(Tasks);
    await tasks.addAll(JOBS);
    const fail = (): never => {
      throw new Error('the service is down');
    };
    await using _ = leader.work(fail, { concurrency: 1_000 });
    await world.until(() => tasks.counts.failed === MANY);
    const limit = new AbortController();
    world.runtime.setTimer(100, () => limit.abort());
    expect(await tasks.retry(undefined, { signal: limit.signal })).toBe(MANY);
    await world.until(() => tasks.counts.failed === MANY);
    expect(new Set(tasks.jobs().map(({ attempt }) => attempt))).toEqual(new Set([2]));
  }),
);

it('a transaction retries and drains any number of jobs', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(space('shop', { tasks: queue('tasks') }));
    await Promise.all((await shop.tasks.addAll(JOBS)).map(({ id }) => shop.tasks.cancel(id)));
    await shop.transact(({ tasks }) => tasks.retry());
    expect(shop.tasks.counts.waiting).toBe(MANY);
    await shop.transact(({ tasks }) => tasks.drain());
    expect(shop.tasks.size).toBe(0);
  }));

it('an idle queue deletes its surplus jobs when a new version lowers the retention', () =>
  onNode(async ({ queues }, world) => {
    const before = await queues.open(queue('tasks'));
    await Promise.all((await before.addAll(JOBS)).map(({ id }) => before.cancel(id)));
    const other = await startNode(world, 'other');
    const tasks = await other.queues.open(
      queue('tasks', { version: 2, retention: { failed: { maxItems: 10 } } }),
    );
    await before.close();
    await world.until(() => tasks.counts.failed === 10, { withinMs: 10_000 });
  }));

it('schedules add their jobs although their next times do not fit into one command', () =>
  onNode(async ({ queues }, world) => {
    const tasks = await queues.open(queue('tasks'), { consensus: { maxCommandBytes: 4_096 } });
    const ids = Array.from({ length: 100 }, (_, index) => `report ${index}`);
    await Promise.all(ids.map((id) => tasks.schedule(id, '* * * * *', id)));
    await world.until(() => tasks.counts.waiting === 2 * ids.length, { withinMs: 121_000 });
  }));

it(
  'a drain ends although another handle adds more jobs during each command than that deletes',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 3 }, async (world) => {
      const Tasks = queue('tasks');
      const { queues } = await startNode(world, 'node');
      const [tasks, other] = [await queues.open(Tasks), await queues.open(Tasks)];
      await (await startNode(world, 'second')).queues.open(Tasks);
      await (await startNode(world, 'third')).queues.open(Tasks);
      await world.until(() => tasks.stats.group.voters.length === 3);
      await tasks.add('delayed', { id: 'old', delayMs: 3_600_000 });
      await tasks.addAll(JOBS);
      let isDrained = false;
      const drained = tasks.drain().then(() => {
        isDrained = true;
      });
      for (let round = 0; round < 15 && !isDrained; round++) await other.addAll(JOBS);
      expect(isDrained).toBe(true);
      expect(tasks.get('old')).toBeUndefined();
      await drained;
    }),
);

it('a drain keeps its commands small while another handle adds fewer jobs than they delete', () =>
  inWorld({ seed: 3 }, async (world) => {
    const Tasks = queue('tasks');
    const { queues } = await startNode(world, 'node');
    const [tasks, other] = [await queues.open(Tasks), await queues.open(Tasks)];
    await (await startNode(world, 'second')).queues.open(Tasks);
    await world.until(() => tasks.stats.group.voters.length === 2);
    for (let round = 0; round < 4; round++) await tasks.addAll(JOBS);
    using apply = vi.spyOn(JobStore.prototype, 'apply');
    let isDrained = false;
    void tasks.drain().then(() => {
      isDrained = true;
    });
    while (!isDrained) await other.addAll(JOBS.slice(0, 300));
    const sizes = apply.mock.calls.flatMap(([one]) => (one.type === 'drainJobs' ? one.max : []));
    expect(Math.max(...sizes)).toBe(1_000);
  }));

it('a transaction that drains thousands of jobs rejects their results, and reports each of them', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(space('shop', { tasks: queue('tasks') }));
    const added = [...(await shop.tasks.addAll(JOBS)), ...(await shop.tasks.addAll(JOBS))];
    const result = added
      .at(-1)
      ?.result()
      .catch((error: Error) => error);
    const changes = shop.tasks.changes();
    using apply = vi.spyOn(JobStore.prototype, 'apply');
    await shop.transact(({ tasks }) => void tasks.drain());
    // Without a later read, only the group applies the drain.
    expect(apply.mock.calls.filter(([{ type }]) => type === 'drainJobs')).toHaveLength(1);
    expect(shop.tasks.size).toBe(0);
    expect(await result).toBeInstanceOf(JobUnknownError);
    const unreported = new Set(added.map(({ id }) => id));
    for await (const change of changes) {
      if (change.type === 'deleted') unreported.delete(change.job.id);
      if (unreported.size === 0) break;
    }
  }));

/** Opens a space whose queue keeps no completed jobs, and has more delayed ones than a drain reports one by one. */
async function withLargeBacklog({ collections }: Node) {
  const tasks = queue<number, number>('tasks', { retention: { completed: { maxItems: 0 } } });
  const shop = await collections.open(space('shop', { tasks }));
  for (const prefix of ['a', 'b'])
    await shop.tasks.addAll(JOBS.map(({ data }) => ({ data, id: `${prefix}${data}`, delayMs: 1e7 })));
  return shop;
}

it('a job that completes in the same transaction as a large drain has its result', () =>
  onNode(async (node) => {
    const shop = await withLargeBacklog(node);
    const result = (await shop.tasks.add(1)).result();
    shop.tasks.work(async (job) => {
      await shop.transact(({ tasks }) => {
        tasks.drain();
        tasks.complete(job, 42);
      });
      return 0;
    });
    expect(await result).toBe(42);
  }));

it('a handler is stopped if its job is cancelled and deleted in the same transaction as a large drain', () =>
  onNode(async (node, world) => {
    const shop = await withLargeBacklog(node);
    const started = Promise.withResolvers<AbortSignal>();
    shop.tasks.work((_, { signal }) => new Promise(() => started.resolve(signal)));
    const { id } = await shop.tasks.add(1);
    const signal = await started.promise;
    await shop.transact(({ tasks }) => {
      tasks.cancel(id);
      tasks.delete(id);
      tasks.drain();
    });
    await world.until(() => signal.aborted, { withinMs: 1_000 });
  }));

it('the result of a job in a large drain is not that of a later job with its id', () =>
  onNode(async (node) => {
    const shop = await withLargeBacklog(node);
    const result = shop.tasks.result('a1').catch((error: Error) => error);
    shop.tasks.work(({ data }) => data);
    await shop.transact(({ tasks }) => {
      tasks.drain();
      tasks.add(7, { id: 'a1' });
    });
    expect(await result).toBeInstanceOf(JobUnknownError);
  }));

it('a transaction that adds a job through the space itself fails, and adds none', () =>
  onNode(async ({ collections }) => {
    const shop = await collections.open(space('shop', { tasks: queue('tasks') }));
    const wrong = shop.transact(() => void shop.tasks.add('twice').catch(() => {}));
    await expect(wrong).rejects.toThrow('must use the collections of its transaction');
    await shop.tasks.add('once');
    expect(shop.tasks.size).toBe(1);
  }));

it('jobs of many queues in a space that are due together start in several commands', () =>
  onNode(async ({ collections }, world) => {
    const parts = Object.fromEntries(JOBS.slice(0, 12).map((_, index) => [`q${index}`, queue(`q${index}`)]));
    const shop = await collections.open(space('shop', parts));
    const queues = Object.keys(parts).flatMap((name) => shop[name] ?? []);
    const jobs = JOBS.slice(0, 100).map(({ data }) => ({ data, delayMs: 5_000 }));
    await shop.transact((inside) => {
      for (const name of Object.keys(parts)) inside[name]?.addAll(jobs);
    });
    using apply = vi.spyOn(JobStore.prototype, 'apply');
    await world.until(() => queues.every(({ counts }) => counts.waiting === 100), { withinMs: 5_500 });
    const commands = Map.groupBy(apply.mock.calls, ([, { at }]) => at);
    expect(Array.from(commands.values(), ({ length }) => length)).toEqual([3, 3, 3, 3]);
  }));

it('jobs are listed from an offset and in reverse, across their states', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue<number>('tasks'));
    for (const data of [0, 1, 2]) await tasks.add(data);
    for (const data of [3, 4]) await tasks.add(data, { delayMs: data * 60_000 });
    const listed = (filter: JobFilter): number[] => Array.from(tasks.jobs(filter), ({ data }) => data);

    expect(listed({ offset: 2, limit: 2 })).toEqual([2, 3]);
    expect(listed({ offset: 4 })).toEqual([4]);
    expect(listed({ offset: 5 })).toEqual([]);
    expect(listed({ reverse: true, offset: 1 })).toEqual([3, 2, 1, 0]);
    expect(listed({ state: 'waiting', reverse: true, limit: 2 })).toEqual([2, 1]);
    for (const filter of [{ offset: -1 }, { offset: 0.5 }, { limit: -1 }, { reverse: 'false' as never }])
      expect(() => tasks.jobs(filter)).toThrow(expect.objectContaining({ code: 'ERR_INVALID_ARGUMENT' }));
  }));
