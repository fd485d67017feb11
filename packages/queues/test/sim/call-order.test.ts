import { JobStore } from '@mosaik/collections/testing';
import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { type JobQueue, queue } from '../../src/index.ts';
import { inWorld, type Node, onNode, startNode } from '../support/cluster.ts';

const HUGE = new Uint8Array(2_000_000);
/** More jobs than one command of `drain` or `retry` changes. */
const MANY = 1_500;

const jobs = (count: number) => Array.from({ length: count }, (_, data) => ({ data, id: `job ${data}` }));

/** Returns the reason or the code of each call that is rejected. */
async function outcomesOf(calls: readonly Promise<unknown>[]): Promise<string[]> {
  return (await Promise.allSettled(calls)).map((outcome) =>
    outcome.status === 'fulfilled' ? 'ok' : (outcome.reason.reason ?? outcome.reason.code),
  );
}

/** Processes all jobs, and returns their data in the order of their starts. */
async function processed(tasks: JobQueue<unknown, unknown>): Promise<unknown[]> {
  const started: unknown[] = [];
  await using _ = tasks.work(({ data }) => void started.push(data));
  await (await tasks.add('end', { priority: -1 })).result();
  return started.slice(0, -1);
}

it('jobs with the same key keep their order if a call between them is too large', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks'));
    const { signal } = new AbortController();
    const calls = [tasks.add('a', { key: 'k' }), tasks.add(HUGE), tasks.add('b', { key: 'k', signal })];
    expect(await outcomesOf(calls)).toEqual(['ok', 'ERR_COMMAND_TOO_LARGE', 'ok']);
    expect(await processed(tasks)).toEqual(['a', 'b']);
  }));

it('jobs with the same key keep their order if the queue has no room for a call between them', () =>
  inWorld({ seed: 3 }, async (world) => {
    const Tasks = queue('tasks', { maxEntries: 10 });
    const leader = await (await startNode(world, 'leader')).queues.open(Tasks);
    const tasks = await (await startNode(world, 'follower')).queues.open(Tasks);
    const { signal } = new AbortController();
    const calls = [
      tasks.add('a', { key: 'k' }),
      tasks.addAll(jobs(10)),
      tasks.add('b', { key: 'k' }),
      tasks.add('c', { key: 'k', signal }),
    ];
    expect(await outcomesOf(calls)).toEqual(['ok', 'full', 'ok', 'ok']);
    expect(await processed(leader)).toEqual(['a', 'b', 'c']);
  }));

it('cancel finds a job that was added in the same turn as calls that are refused', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks', { maxEntries: 10 }));
    const calls = outcomesOf([tasks.add('a', { id: 'a' }), tasks.addAll(jobs(10)), tasks.add(HUGE)]);
    expect(await tasks.cancel('a')).toBe(true);
    expect(await calls).toEqual(['ok', 'full', 'ERR_COMMAND_TOO_LARGE']);
  }));

it('calls of add and completed jobs share commands that stay within a small maxCommandBytes', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks'), { consensus: { maxCommandBytes: 4_096 } });
    using commands = vi.spyOn(JobStore.prototype, 'apply');
    const long = '€'.repeat(100);
    const calls = jobs(60).map(({ data }) =>
      tasks.add(data, { id: `${long}${data}`, key: `${long}${data}` }),
    );
    const added = await Promise.all(calls);
    expect(commands.mock.calls.length).toBeLessThan(calls.length / 2);
    tasks.work(() => long, { concurrency: calls.length });
    await Promise.all(added.map((job) => job.result()));
    expect(added.map(({ id }) => tasks.get(id)?.attempt)).toEqual(calls.map(() => 1));
  }));

it('a result that is too large fails only its own job', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks', { attempts: 1 }));
    const added = await tasks.addAll(jobs(3));
    tasks.work(({ data }) => (data === 1 ? HUGE : data), { concurrency: 3 });
    expect(await outcomesOf(added.map((job) => job.result()))).toEqual(['ok', 'ERR_JOB_FAILED', 'ok']);
  }));

it('complete does not overtake a job that its handler has added before', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks'));
    const changes = tasks.changes();
    await tasks.add('first', { id: 'first' });
    tasks.work(async (job) => {
      if (job.id === 'first') await Promise.all([tasks.add('next', { id: 'next' }), tasks.complete(job)]);
    });
    const added: string[] = [];
    for await (const event of changes) {
      if (event.type === 'added') added.push(event.job.id);
      if (event.type === 'completed') break;
    }
    expect(added).toEqual(['first', 'next']);
  }));

it('a drain of many jobs does not delete jobs that are added after the call', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks'));
    await tasks.addAll(jobs(MANY));
    const [drained, again] = await Promise.all([
      tasks.drain(),
      tasks.add('again', { id: `job ${MANY - 1}` }),
    ]);
    expect([drained, again.isNew]).toEqual([MANY, true]);
    const calls = [tasks.drain(), tasks.add('a'), tasks.drain(), tasks.add('b')];
    expect(await Promise.all(calls)).toMatchObject([1, {}, 1, {}]);
    expect(await processed(tasks)).toEqual(['b']);
  }));

it('a retry of many jobs does not start a job that is cancelled after the call', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks'));
    await Promise.all((await tasks.addAll(jobs(MANY))).map(({ id }) => tasks.cancel(id)));
    expect(await Promise.all([tasks.retry(), tasks.cancel('job 0')])).toEqual([MANY, true]);
    expect(tasks.get('job 0')?.state).toBe('failed');
  }));

it('a call that waits for a drain ends without an effect when its signal fires', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks'));
    await tasks.addAll(jobs(MANY));
    const stop = new AbortController();
    const drained = tasks.drain();
    const added = tasks.add('late', { signal: stop.signal });
    stop.abort();
    await expect(added).rejects.toMatchObject({ effect: 'notApplied' });
    expect([await drained, tasks.size]).toEqual([MANY, 0]);
  }));

/** Opens a queue twice on a node that then loses its quorum, and starts a drain on the returned handle. */
async function stuckDrain(world: World, consensus: { readonly maxPendingCommands?: number } = {}) {
  const [node, other] = [await startNode(world, 'node'), await startNode(world, 'other')];
  const third = await startNode(world, 'third');
  const open = ({ queues }: Node) => queues.open(queue('tasks'), { consensus });
  const [tasks] = await Promise.all([open(node), open(node), open(other), open(third)]);
  await world.until(() => tasks.stats.group.voters.length === 3);
  const cut = world.faults.isolate(node.host);
  void outcomesOf([tasks.drain()]);
  return { tasks, cut };
}

it('at most maxPendingCommands writes wait for a drain, and an aborted one makes room', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { tasks, cut } = await stuckDrain(world, { maxPendingCommands: 10 });
    const stop = new AbortController();
    const waiting = outcomesOf([
      tasks.pause({ signal: stop.signal }),
      ...jobs(9).map(({ id }) => tasks.cancel(id)),
    ]);
    const overloaded = { code: 'ERR_GROUP_OVERLOADED', effect: 'notApplied' };
    await expect(tasks.add('refused')).rejects.toMatchObject(overloaded);
    await expect(tasks.retry()).rejects.toMatchObject(overloaded);
    stop.abort();
    const added = tasks.add('accepted');
    cut.heal();
    await added;
    expect(await waiting).toEqual(['ERR_COMMAND_ABORTED', ...jobs(9).map(() => 'ok')]);
    expect(await processed(tasks)).toEqual(['accepted']);
  }));

it('at most 64 MiB of jobs wait for a drain', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { tasks } = await stuckDrain(world);
    const data = new Uint8Array(1_000_000);
    const waiting = outcomesOf(jobs(68).map(() => tasks.add(data)));
    await expect(tasks.add(data)).rejects.toMatchObject({ code: 'ERR_GROUP_OVERLOADED' });
    await tasks.close();
    expect(new Set(await waiting)).toEqual(new Set(['ERR_CLOSED']));
  }));

it('calls that wait for a drain are rejected when their handle is closed, while another handle stays open', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { tasks } = await stuckDrain(world);
    const waiting = outcomesOf([tasks.add('a'), tasks.drain(), tasks.pause()]);
    await tasks.close();
    expect(await waiting).toEqual(['ERR_CLOSED', 'ERR_CLOSED', 'ERR_CLOSED']);
    expect(await outcomesOf([tasks.drain(), tasks.add('b')])).toEqual(['ERR_CLOSED', 'ERR_CLOSED']);
  }));

it('calls that wait for a drain or for a result refuse a signal that is not an AbortSignal', () =>
  onNode(async ({ queues }) => {
    const tasks = await queues.open(queue('tasks'));
    const job = await tasks.add('job');
    const options = { signal: new AbortController() as never };
    const calls = [tasks.drain(), tasks.pause(options), tasks.drain(options), job.result(options)];
    expect(await outcomesOf(calls)).toEqual(['ok', ...Array(3).fill('ERR_INVALID_ARGUMENT')]);
  }));

it.each(['retry', 'cancel', 'delete', 'unschedule', 'result'] as const)(
  '%s refuses an id that is not a string',
  (method) =>
    onNode(async ({ queues }) => {
      const tasks = await queues.open(queue('tasks'));
      await expect(tasks[method](null as never)).rejects.toMatchObject({ code: 'ERR_INVALID_ARGUMENT' });
    }),
);
