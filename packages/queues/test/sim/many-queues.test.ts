import { type Collections, space } from '@mosaik/collections';
import { JobStore } from '@mosaik/collections/testing';
import { countPerTurn } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { type JobQueue, queue } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const COUNT = 400;
const TABLE: JobStore['table'] = Object.getPrototypeOf(new JobStore().table);

function spaceOf(count: number) {
  const names = Array.from({ length: count }, (_, index) => `queue${index}`);
  return space('many', Object.fromEntries(names.map((name) => [name, queue<number, number>(name)])));
}

type Tasks = Omit<JobQueue<number, number>, 'close'>;

async function openQueues(collections: Collections, count: number): Promise<[Tasks, Tasks, ...Tasks[]]> {
  const definition = spaceOf(count);
  const opened = await collections.open(definition);
  return Object.keys(definition.parts).map((name) => opened[name]) as never;
}

describe('in a space with many queues', () => {
  it.for([
    { job: 'a job', delayMs: 0 },
    { job: 'a delayed job', delayMs: 100 },
  ])('$job does not make the node read the other queues', ({ delayMs }) =>
    onNode(async ({ collections }, world) => {
      const queues = await openQueues(collections, 50);
      for (const tasks of queues) tasks.work(({ data }) => data);
      await Promise.all(queues.map(async (tasks) => (await tasks.add(1)).result()));
      await world.sleep(10_000);
      using planned = vi.spyOn(TABLE, 'hasUnplanned', 'get');
      using counted = vi.spyOn(TABLE, 'count');
      await (await queues[0].add(1, { delayMs })).result();
      // Includes the checks of the leases, and the report of the metrics.
      await world.sleep(10_000);
      expect(new Set([...planned.mock.contexts, ...counted.mock.contexts]).size).toBe(1);
    }),
  );

  it('opening creates no handles, and no signals for each queue', () =>
    onNode(async ({ collections }) => {
      const definition = spaceOf(COUNT);
      using handles = vi.spyOn(definition.parts['queue0']!.kind, 'writes');
      using signals = vi.spyOn(AbortSignal, 'any');
      await collections.open(definition);
      expect(handles).not.toHaveBeenCalled();
      expect(signals.mock.calls.length).toBeLessThan(20);
    }));

  it('opening does not serialize the limits of each queue', () =>
    onNode(async ({ collections }) => {
      using serialized = vi.spyOn(JSON, 'stringify');
      await collections.open(spaceOf(COUNT));
      expect(serialized.mock.calls.length).toBeLessThan(COUNT);
    }));

  it('the metrics of all queues are reported over several turns of the event loop, and reset at the end', () =>
    onNode(async ({ collections, transport, host }, world) => {
      const opened = await collections.open(spaceOf(300));
      const waiting = (): unknown[] =>
        (transport.metrics.snapshot()['mosaik.queues.jobs'] ?? [])
          .filter(({ value }) => value !== 0)
          .map(({ labels }) => labels['queue']);
      await opened['queue0']!.add(1);
      const reports = countPerTurn(host.runtime);
      const { count } = TABLE;
      using _counted = vi.spyOn(TABLE, 'count').mockImplementation(function (this: typeof TABLE, state) {
        if (state === 'delayed') reports.count();
        return count.call(this, state);
      });
      await world.sleep(2_000);
      expect(reports.max).toBeLessThan(150);
      await opened['queue1']!.add(1);
      await world.sleep(2_000);
      expect(waiting()).toEqual(['many/queue0', 'many/queue1']);
      await opened.close();
      expect(waiting()).toEqual([]);
    }));

  it('the workers close over several turns of the event loop', () =>
    onNode(async ({ collections, queues, host }, world) => {
      const ends = countPerTurn(host.runtime);
      for (const tasks of await openQueues(collections, COUNT))
        tasks.work(() => 0).closed.addEventListener('abort', ends.count);
      await world.sleep(1_000);
      await queues.close();
      expect(ends.max).toBeLessThan(COUNT / 2);
    }));
});

describe('in a space with several queues', () => {
  it('a transaction starts jobs in all queues that it writes to', () =>
    onNode(async ({ collections }, world) => {
      const opened = await collections.open(spaceOf(3));
      const names = ['queue0', 'queue1', 'queue2'];
      const started: number[] = [];
      for (const name of names) opened[name]!.work(({ data }) => started.push(data));
      await world.sleep(10_000);
      await opened.transact((inside) => {
        for (const [index, name] of names.entries()) inside[name]!.add(index, { delayMs: index * 1_000 });
      });
      await world.until(() => started.length === 3, { withinMs: 2_100 });
      expect(started).toEqual([0, 1, 2]);
    }));

  it('a delayed job starts in time after an earlier one in another queue', () =>
    onNode(async ({ collections }, world) => {
      const [early, late] = await openQueues(collections, 2);
      await late.add(1, { delayMs: 5_000 });
      await early.add(1, { delayMs: 1_000 });
      await world.until(() => late.counts.waiting === 1, { withinMs: 5_100 });
    }));

  it('a new leader continues the schedules, delays and leases of queues that its program has never used', () =>
    inWorld({ seed: 1 }, async (world) => {
      const first = await startNode(world, 'first');
      const [scheduled, delayed, active] = await openQueues(first.collections, 3);
      const others = [await startNode(world, 'second'), await startNode(world, 'third')];
      const [survivor] = await Promise.all(others.map(({ collections }) => collections.open(spaceOf(3))));
      await world.until(() => scheduled.stats.group.voters.length === 3, { withinMs: 30_000 });
      await scheduled.schedule('minutely', '* * * * *', 1);
      await delayed.add(1, { delayMs: 30_000 });
      active!.work(() => new Promise(() => {}));
      await active!.add(1);
      await world.until(() => active!.counts.active === 1);
      expect(scheduled.stats.group.role).toBe('leader');
      first.host.crash();
      await world.sleep(200_000);
      expect(survivor!['queue0']!.counts.waiting).toBeGreaterThanOrEqual(3);
      expect(survivor!['queue1']!.counts.waiting).toBe(1);
      expect(survivor!['queue2']!.counts.waiting).toBe(1);
    }));

  it('a worker starts a job that its node receives in a snapshot', () =>
    inWorld({ seed: 6 }, async (world) => {
      const consensus = { retainEntries: 0, retainFetchedEntries: 0, retainBytes: 1, snapshotEvery: 10 };
      const [leader, follower] = [await startNode(world, 'leader'), await startNode(world, 'follower')];
      const source = await leader.collections.open(spaceOf(2), { consensus });
      const behind = await follower.collections.open(spaceOf(2), {
        consensus: { ...consensus, mayVote: false },
      });
      behind['queue0']!.work(({ data }) => data, { leaseMs: 60_000 });
      await world.sleep(1_000);
      const cut = world.faults.isolate(follower.host);
      const { id } = await source['queue0']!.add(1);
      for (let count = 0; count < 30; count++) await source['queue1']!.add(count);
      await world.sleep(20_000);
      cut.heal();
      await world.until(() => source['queue0']!.counts.completed === 1, { withinMs: 30_000 });
      expect(source['queue0']!.get(id)?.attempt).toBe(1);
    }));
});
