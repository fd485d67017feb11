import { JobStore } from '@mosaik/collections/testing';
import { countPerTurn, type World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { queue } from '../../src/index.ts';
import { inWorld, type Node, onNode, startNode } from '../support/cluster.ts';

const COUNT = 600;
const Tasks = queue<number, string>('tasks', { attempts: 1 });

const ends = {
  'small results': () => 'done',
  'large results': () => 'x'.repeat(5_000),
  errors(): string {
    throw new Error('the database is down');
  },
};

/** Starts jobs whose handlers end together when `release` is called. */
async function startJobs({ queues }: Node, end: () => string) {
  const tasks = await queues.open(Tasks);
  await tasks.addAll(Array.from({ length: COUNT }, (_, data) => ({ data })));
  const { promise, resolve: release } = Promise.withResolvers<void>();
  const worker = tasks.work(() => promise.then(end), { concurrency: COUNT, closeTimeoutMs: 0 });
  return { tasks, worker, release };
}

it('a worker records the failures of jobs that end together over several turns of the event loop', () =>
  onNode(async (node, world) => {
    const { tasks, worker, release } = await startJobs(node, ends.errors);
    await world.until(() => worker.active === COUNT, { withinMs: 100 });
    const lookups = countPerTurn(node.host.runtime);
    const table = Object.getPrototypeOf(new JobStore().table);
    const { job } = table;
    const seen = new Set<unknown>();
    // A worker reads each job before it sends the outcome.
    using _read = vi.spyOn(table, 'job').mockImplementation(function (this: unknown, id) {
      if (seen.size < seen.add(id).size) lookups.count();
      return job.call(this, id);
    });
    release();
    await world.until(() => tasks.counts.failed === COUNT, { withinMs: 1_000 });
    expect(lookups.max).toBeLessThan(COUNT / 2);
  }));

it.for(Object.entries(ends))(
  'a closing worker records the %s of all handlers that have ended before its timeout',
  ([, end]) =>
    onNode(async (node, world) => {
      const { tasks, worker, release } = await startJobs(node, end);
      await world.until(() => worker.active === COUNT, { withinMs: 100 });
      // This timer fires just before the timeout of the worker.
      node.host.runtime.setTimer(0, release);
      await worker.close();
      expect(tasks.counts.completed + tasks.counts.failed).toBe(COUNT);
    }),
);

/** Opens the queue on two nodes with a slow connection, and starts jobs with large results on the follower. */
async function startBehindSlowConnection(world: World) {
  const [leading, working] = [await startNode(world, 'leading'), await startNode(world, 'working')];
  const observed = await leading.queues.open(Tasks);
  const started = await startJobs(working, () => 'x'.repeat(20_000));
  await world.until(() => started.worker.active === COUNT, { withinMs: 5_000 });
  return { ...started, observed, leading };
}

const SLOW = { seed: 1, network: { bytesPerSecond: 4_000_000 } };

it(
  'a closing worker waits for its results while a slow connection keeps delivering them',
  { tags: 'slow' },
  () =>
    inWorld(SLOW, async (world) => {
      const { tasks, worker, release } = await startBehindSlowConnection(world);
      release();
      await worker.close();
      expect(tasks.counts.completed).toBe(COUNT);
    }),
);

it('a closing worker stops waiting for its results after a second without a recorded one', () =>
  inWorld(SLOW, async (world) => {
    const { worker, release, leading } = await startBehindSlowConnection(world);
    leading.host.crash();
    release();
    const startMs = world.now;
    await worker.close();
    expect(world.now - startMs).toBeLessThan(1_100);
  }));

it('a closing worker gives back the job of a handler that returns at its signal, while other results are recorded', () =>
  inWorld(SLOW, async (world) => {
    const [leading, working] = [await startNode(world, 'leading'), await startNode(world, 'working')];
    await leading.queues.open(Tasks);
    const tasks = await working.queues.open(Tasks);
    await tasks.addAll([{ data: 0 }, { data: 1 }]);
    const { promise, resolve: release } = Promise.withResolvers<string>();
    const untilStopped = (signal: AbortSignal) =>
      new Promise<string>((resolve) => signal.addEventListener('abort', () => resolve('not done')));
    const worker = tasks.work(({ data }, { signal }) => (data === 0 ? promise : untilStopped(signal)), {
      concurrency: 2,
      closeTimeoutMs: 0,
    });
    await world.until(() => worker.active === 2, { withinMs: 1_000 });
    release('x'.repeat(100_000));
    await worker.close();
    expect(tasks.counts).toMatchObject({ completed: 1, active: 0 });
  }));
