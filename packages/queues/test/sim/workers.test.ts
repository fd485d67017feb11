import { space } from '@mosaik/collections';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { type JobContext, type JobQueue, queue } from '../../src/index.ts';
import { inWorld, type Node, onNode, startNode } from '../support/cluster.ts';

const Tasks = queue<string, string>('tasks');

/** Three nodes that all vote, and their handles of a queue. */
async function openThree(world: World) {
  const nodes: Node[] = [];
  for (const name of ['a', 'b', 'c']) nodes.push(await startNode(world, name));
  const tasks = await Promise.all(nodes.map(({ queues }) => queues.open(Tasks)));
  await world.until(() => tasks.every(({ stats }) => stats.group.voters.length === 3), { withinMs: 20_000 });
  return {
    nodes,
    tasks: tasks as [JobQueue<string, string>, JobQueue<string, string>, JobQueue<string, string>],
  };
}

function aborted(signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve) => signal.addEventListener('abort', resolve));
}

describe('the signal of a handler', () => {
  it('fires when the job is cancelled, exceeds its time, or the worker is closed', () =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(queue<string>('tasks', { attempts: 1, timeoutMs: 60_000 }));
      const reasons: unknown[] = [];
      const worker = tasks.work(
        (_, { signal }) => {
          signal.addEventListener('abort', () => reasons.push(signal.reason.code));
          return new Promise(() => {});
        },
        { concurrency: 3 },
      );
      const isActive = (id: string) => () => tasks.get(id)?.state === 'active';
      const cancelled = await tasks.add('x');
      await world.until(isActive(cancelled.id), { withinMs: 1_000 });
      expect(await tasks.cancel(cancelled.id)).toBe(true);
      await expect(cancelled.result()).rejects.toThrow('cancelled');
      expect(await tasks.cancel(cancelled.id)).toBe(false);
      expect(worker.active).toBe(0);
      const slow = await tasks.add('x');
      await expect(slow.result()).rejects.toThrow('60000 ms');
      const last = await tasks.add('x');
      await world.until(isActive(last.id), { withinMs: 1_000 });
      await worker.close();
      expect(reasons).toEqual(['ERR_JOB_CANCELLED', 'ERR_TIMEOUT', 'ERR_CLOSED']);
      const waiting = await tasks.add('x', { delayMs: 1_000 });
      expect(await tasks.cancel(waiting.id)).toBe(true);
      expect(tasks.counts).toMatchObject({ delayed: 0, failed: 3 });
    }));
});

describe('the workers of a queue', () => {
  it('take turns, and are idle without sending anything', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { tasks } = await openThree(world);
      const done = [0, 0, 0];
      for (const [index, own] of tasks.entries())
        own.work(() => {
          done[index]!++;
        });
      await world.until(() => tasks[0].workers.length === 3, { withinMs: 5_000 });
      for (let data = 0; data < 6; data++) await (await tasks[0].add(`${data}`)).result();
      expect(done).toEqual([2, 2, 2]);
      await world.sleep(60_000);
      const { log } = tasks[0].stats.group;
      await world.sleep(60_000);
      expect(tasks[0].stats.group.log).toEqual(log);
      await (await tasks[0].add('after a long pause')).result();
    }));

  it('get new jobs after their lease has ended, although an old handler still runs', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { nodes, tasks } = await openThree(world);
      const work = (_: unknown, { attempt }: { readonly attempt: number }) =>
        attempt === 1 ? new Promise<string>(() => {}) : `attempt ${attempt}`;
      const worker = tasks[1].work(work, { concurrency: 2 });
      const job = await tasks[0].add('x');
      await world.until(() => worker.active === 1, { withinMs: 5_000 });
      world.faults.isolate(nodes[1]!.host);
      await world.until(() => tasks[0].workers.length === 0, { withinMs: 60_000 });
      world.faults.clear();
      expect(await job.result()).toBe('attempt 2');
      expect(tasks[0].workers).toMatchObject([{ concurrency: 1 }]);
    }));

  it('keep a job for longer than a lease, and give it back when their process is closed', () =>
    inWorld({ seed: 3 }, async (world) => {
      const { nodes, tasks } = await openThree(world);
      tasks[1].work(async (_, { signal }) => {
        await aborted(signal);
        throw new Error('closed');
      });
      const job = await tasks[0].add('x');
      await world.sleep(60_000);
      expect(tasks[0].get(job.id)).toMatchObject({ state: 'active', attempt: 1 });
      tasks[2].work(({ data }) => `${data} done`);
      const closing = nodes[1]!.queues.close();
      const startedAtMs = world.now;
      expect(await job.result()).toBe('x done');
      expect(world.now - startedAtMs).toBeLessThan(6_000);
      await closing;
      // The job was given back, which is no failure.
      expect(tasks[0].get(job.id)?.error).toBeUndefined();
    }));
});

it('closing the queues of a node waits for the running job of a queue in a space', () =>
  onNode(async ({ collections, queues }, world) => {
    const { tasks } = await collections.open(space('shop', { tasks: Tasks }));
    const worker = tasks.work(() => world.sleep(500).then(() => 'done'));
    const { id } = await tasks.add('order');
    await world.until(() => worker.active === 1);
    await queues.close();
    expect(tasks.get(id)?.result).toBe('done');
  }));

describe('a worker that is closed', () => {
  it('stops the handler of a job that is cancelled while it waits for that handler', () =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(Tasks);
      const started = Promise.withResolvers<AbortSignal>();
      const handler = (_: unknown, { signal }: { signal: AbortSignal }): Promise<string> => {
        started.resolve(signal);
        return new Promise(() => {});
      };
      const worker = tasks.work(handler, { closeTimeoutMs: 600_000 });
      const { id } = await tasks.add('x');
      const signal = await started.promise;
      const closed = worker.close();
      await world.sleep(1_000);
      await tasks.cancel(id);
      await closed;
      expect(signal.reason).toMatchObject({ code: 'ERR_JOB_CANCELLED' });
    }));

  it('fires the signal of a handler that reads it only after the worker has closed', () =>
    onNode(async ({ queues }) => {
      const tasks = await queues.open(Tasks);
      const started = Promise.withResolvers<JobContext>();
      const handler = (_: unknown, context: JobContext): Promise<string> => {
        started.resolve(context);
        return new Promise(() => {});
      };
      const worker = tasks.work(handler, { closeTimeoutMs: 0 });
      await tasks.add('x');
      const context = await started.promise;
      await worker.close();
      expect(context.signal).toMatchObject({ aborted: true, reason: worker.closed.reason });
    }));

  it('gets no further job if its node had too many pending commands', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = [await startNode(world, 'a'), await startNode(world, 'b')];
      const consensus = { founders: 2, maxPendingCommands: 1 };
      const [tasks] = await Promise.all(nodes.map(({ queues }) => queues.open(Tasks, { consensus })));
      if (tasks === undefined) throw new Error('no queue');
      const worker = tasks.work(({ data }) => data);
      await world.sleep(5_000);
      await (await tasks.add('x')).result();
      await world.sleep(1_000);
      await Promise.all([tasks.resume(), worker.close()]);
      await world.sleep(5_000);
      const { id } = await tasks.add('x');
      expect(tasks.get(id)?.state).toBe('waiting');
    }));
});

it('the signal of a handler fires if its node receives the cancellation and the retry of its job in a snapshot', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes: Node[] = [];
    for (const name of ['a', 'b', 'c']) nodes.push(await startNode(world, name));
    const consensus = { snapshotEvery: 4, retainEntries: 0, retainFetchedEntries: 0, retainBytes: 1 };
    const all = await Promise.all(nodes.map(({ queues }) => queues.open(Tasks, { consensus })));
    await world.until(() => all.every(({ stats }) => stats.group.voters.length === 3), { withinMs: 20_000 });
    const behind = all.findIndex(({ stats }) => stats.group.role !== 'leader');
    const tasks = all.find(({ stats }) => stats.group.role === 'leader') as JobQueue<string, string>;
    const started = Promise.withResolvers<AbortSignal>();
    const handler = (_: unknown, { signal }: { signal: AbortSignal }): Promise<string> => {
      started.resolve(signal);
      return new Promise(() => {});
    };
    all[behind]?.work(handler, { leaseMs: 600_000 });
    const { id } = await tasks.add('x');
    const signal = await started.promise;
    const cut = world.faults.isolate((nodes[behind] as Node).host);
    await tasks.cancel(id);
    await tasks.pause();
    await tasks.retry(id);
    for (let count = 0; count < 40; count++) await tasks.add('x');
    // The connection has to end, because it would still deliver the entries.
    await world.sleep(100_000);
    cut.heal();
    await world.until(() => signal.aborted, { withinMs: 20_000 });
    expect(signal.reason).toMatchObject({ code: 'ERR_JOB_CANCELLED' });
  }));
