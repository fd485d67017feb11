import { space } from '@mosaik/collections';
import { type World, workPerTurn } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { queue } from '../../src/index.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const leaseMs = 3_000;

interface Setup {
  readonly workers: number;
  readonly maxStalls: number;
  /** Time for which a handler continues after its signal. */
  readonly stopsInMs?: number;
}

/** Starts workers that have one job each, and disconnects their node. `returned` resolves when they have lost their leases and are back. */
async function cutOff(world: World, { workers, maxStalls, stopsInMs = 0 }: Setup) {
  const Jobs = queue<string, number>('jobs', { maxStalls });
  const [near, far] = [await startNode(world, 'a'), await startNode(world, 'b')];
  const jobs = await near.collections.open(Jobs, { consensus: { founders: 1 } });
  const remote = await far.collections.open(Jobs, { consensus: { founders: 1, mayVote: false } });
  let lost = 0;
  for (let count = 0; count < workers; count++)
    remote.work(
      async ({ data }, { signal, attempt }) => {
        if (data !== 'long' || attempt > 1) return attempt;
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        lost++;
        await world.sleep(stopsInMs);
        return 0;
      },
      { leaseMs, concurrency: 3 },
    );
  await world.sleep(500);
  const long = await jobs.addAll(Array.from({ length: workers }, () => ({ data: 'long' })));
  await world.until(() => jobs.counts.active === workers);
  await world.sleep(100);
  const cut = world.faults.isolate(far.host);
  const returned = world.until(() => lost === workers).then(() => cut.heal());
  return { jobs, long, returned };
}

describe('workers that return after they have lost their leases', () => {
  it('do not pass their jobs to each other', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { jobs, returned } = await cutOff(world, { workers: 10, maxStalls: 10 });
      const added = await jobs.addAll(Array.from({ length: 10 }, () => ({ data: 'short' })));
      await returned;
      const attempts = await Promise.all(added.map((job) => job.result()));
      expect(Math.max(...attempts)).toBe(2);
    }));

  it('return the jobs that they have not started, although a handler ignores its signal', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { jobs } = await cutOff(world, { workers: 1, maxStalls: 0, stopsInMs: 60_000 });
      expect(await (await jobs.add('short')).result()).toBe(2);
    }));

  it('do not run a job again if maxStalls is 0', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { long } = await cutOff(world, { workers: 1, maxStalls: 0 });
      await expect(long[0]?.result()).rejects.toThrow('stopped while they processed this job');
    }));
});

describe('a handler that computes for longer than its lease, and then calls requireLease', () => {
  it('gets its signal, although it has not awaited anything', () =>
    onNode(async ({ collections, host }, world) => {
      const jobs = await collections.open(queue<string, void>('jobs'));
      const signals: AbortSignal[] = [];
      const compute = workPerTurn(host.runtime, 0.95 * leaseMs).count;
      jobs.work(
        (_, { signal, requireLease }) => {
          if (signals.push(signal) === 1) compute();
          requireLease();
        },
        { leaseMs },
      );
      await world.sleep(100);
      await (await jobs.add('long')).result();
      expect(signals.map(({ reason }) => reason?.code)).toEqual(['ERR_JOB_LOST', undefined]);
    }));

  it('in a transaction returns its job at once', () =>
    onNode(async ({ collections, host }, world) => {
      const shop = await collections.open(space('shop', { jobs: queue<string, number>('jobs') }));
      const compute = workPerTurn(host.runtime, 0.95 * leaseMs).count;
      shop.jobs.work(
        async (_, { attempt, requireLease }) => {
          await world.sleep(1);
          if (attempt === 1) compute();
          await shop.transact(() => requireLease());
          return attempt;
        },
        { leaseMs },
      );
      await world.sleep(100);
      const sinceMs = world.now;
      expect(await (await shop.jobs.add('long')).result()).toBe(2);
      expect(world.now - sinceMs).toBeLessThan(50);
    }));
});

it('requireLease throws after a sleep of the machine, which only the wall clock shows', () =>
  onNode(async ({ collections, host }) => {
    const jobs = await collections.open(queue<string, number>('jobs'));
    jobs.work((_, { attempt, requireLease }) => {
      if (attempt === 1) host.setClock(3_600_000);
      requireLease();
      return attempt;
    });
    expect(await (await jobs.add('x')).result()).toBe(2);
  }));
