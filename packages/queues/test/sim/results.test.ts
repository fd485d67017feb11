import { JobStore } from '@mosaik/collections/testing';
import { simulated } from '@mosaik/raft-log/simulated';
import { countPerTurn, createDisk } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { type ActiveJob, queue } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const jobs = (count: number) => Array.from({ length: count }, (_, data) => ({ data }));

it('result() returns the result of a job that is deleted during a burst of changes', () =>
  onNode(async ({ queues }, world) => {
    const retention = { completed: { maxItems: 10 } };
    const tasks = await queues.open(queue<number, number>('tasks', { retention }));
    const awaited = await tasks.addAll(jobs(20));
    const results = Promise.all(awaited.map((job) => job.result()));
    const held: ActiveJob<number>[] = [];
    tasks.work((job) => new Promise(() => held.push(job)), { concurrency: 20 });
    await world.until(() => held.length === 20);
    await Promise.all([tasks.addAll(jobs(4_200)), ...held.map((job, index) => tasks.complete(job, index))]);
    expect(await results).toEqual(awaited.map((_, index) => index));
  }));

it('result() finds its job in a snapshot, which is searched over several turns of the event loop', () =>
  inWorld({ seed: 7 }, async (world) => {
    const Tasks = queue<number, number>('tasks');
    const consensus = { snapshotEvery: 4, retainEntries: 0, retainFetchedEntries: 0, retainBytes: 1 };
    const [leader, follower, client] = [
      await startNode(world, 'leader'),
      await startNode(world, 'follower'),
      await startNode(world, 'client'),
    ];
    const tasks = await leader.queues.open(Tasks, { consensus });
    await follower.queues.open(Tasks, { consensus });
    const added = await (await client.queues.open(Tasks, { consensus })).addAll(jobs(300));
    const results = Promise.all(added.map((job) => job.result()));
    await world.sleep(2_000);
    const cut = world.faults.isolate(client.host);
    const worker = tasks.work(({ data }) => data, { concurrency: 20 });
    await world.until(() => tasks.counts.completed === 300);
    await worker.close();
    await world.sleep(3_000);
    const reads = countPerTurn(client.host.runtime);
    const table = Object.getPrototypeOf(new JobStore().table) as JobStore['table'];
    const { job } = table;
    using _read = vi.spyOn(table, 'job').mockImplementation(function (this: typeof table, id) {
      reads.count();
      return job.call(this, id);
    });
    cut.heal();
    expect(await results).toEqual(added.map((_, index) => index));
    expect(reads.max).toBeLessThan(300);
  }));

it('result() waits for a job that another node has just added or retried', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const Tasks = queue<number, number>('tasks', { attempts: 1 });
    const [first, second] = [await startNode(world, 'first'), await startNode(world, 'second')];
    const near = await first.queues.open(Tasks);
    const far = await second.queues.open(Tasks, { consensus: { mayVote: false } });
    let starts = 0;
    near.work(() => (++starts === 1 ? Promise.reject(new Error('once')) : starts));
    const { id } = await near.add(0);
    await expect(far.result(id)).rejects.toMatchObject({ code: 'ERR_JOB_FAILED' });
    await near.retry(id);
    expect(await far.result(id)).toBe(2);
    await expect(far.result('other')).rejects.toMatchObject({ code: 'ERR_JOB_UNKNOWN' });
  }));

it('result() does not report the failure of a job that another node has since completed and deleted', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const Tasks = queue<number, number>('tasks', { retention: { completed: { maxItems: 0 } } });
    const [first, second] = [await startNode(world, 'first'), await startNode(world, 'second')];
    const near = await first.queues.open(Tasks);
    const far = await second.queues.open(Tasks, { consensus: { mayVote: false } });
    const { id } = await far.add(0);
    await far.cancel(id);
    near.work(() => 1);
    await near.retry(id);
    await near.result(id);
    expect(far.get(id)?.state).toBe('failed');
    await expect(far.result(id)).rejects.toMatchObject({ code: 'ERR_JOB_UNKNOWN' });
  }));

it('result() finds a job that was added in the same turn', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue<number, number>('tasks'));
    tasks.work(({ data }) => data + 1);
    const [, result] = await Promise.all([tasks.add(1, { id: 'one' }), tasks.result('one')]);
    expect(result).toBe(2);
  }));

it('calls of result() for many unknown jobs leave room for other commands', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks'), { consensus: { maxPendingCommands: 100 } });
    const codes = jobs(500).map(({ data }) => tasks.result(`${data}`).catch(({ code }) => code));
    await tasks.pause();
    expect(new Set(await Promise.all(codes))).toEqual(new Set(['ERR_JOB_UNKNOWN']));
  }));

it('result() rejects when the member of the queue has failed', () =>
  onNode(async ({ queues, host }, world) => {
    const disk = createDisk(host, { runtime: world.runtime });
    const tasks = await queues.open(queue('tasks'), { storage: simulated(disk), consensus: { founders: 1 } });
    const result = (await tasks.add('first')).result().catch(({ code }) => code);
    disk.failSyncs();
    await expect(tasks.add('second')).rejects.toMatchObject({ code: 'ERR_GROUP_FAILED' });
    expect(await Promise.race([result, world.sleep(1_000)])).toBe('ERR_GROUP_FAILED');
  }));

it('changes() returns the remaining changes, and then rejects when the member of the queue has failed', () =>
  onNode(async ({ queues, host }, world) => {
    const disk = createDisk(host, { runtime: world.runtime });
    const tasks = await queues.open(queue('tasks'), { storage: simulated(disk), consensus: { founders: 1 } });
    const [late, waiting] = [tasks.changes(), Array.fromAsync(tasks.changes()).catch(({ code }) => code)];
    await tasks.add('first');
    disk.failSyncs();
    await expect(tasks.add('second')).rejects.toMatchObject({ code: 'ERR_GROUP_FAILED' });
    expect(await Promise.race([waiting, world.sleep(1_000)])).toBe('ERR_GROUP_FAILED');
    expect((await late.next()).value).toMatchObject({ type: 'added' });
    for (const changes of [late, tasks.changes()]) {
      await expect(changes.next()).rejects.toMatchObject({ code: 'ERR_GROUP_FAILED' });
      expect((await changes.next()).done).toBe(true);
    }
  }));

it('workers end with the error of their failed member', () =>
  onNode(async ({ queues, host }, world) => {
    const disk = createDisk(host, { runtime: world.runtime });
    const tasks = await queues.open(queue('tasks'), { storage: simulated(disk), consensus: { founders: 1 } });
    const earlier = tasks.work(() => {});
    await (await tasks.add('first')).result();
    disk.failSyncs();
    await expect(tasks.add('second')).rejects.toMatchObject({ code: 'ERR_GROUP_FAILED' });
    const workers = [earlier, tasks.work(() => {})];
    await world.sleep(100);
    expect(workers.map(({ closed }) => closed.reason?.code)).toEqual([
      'ERR_GROUP_FAILED',
      'ERR_GROUP_FAILED',
    ]);
  }));
