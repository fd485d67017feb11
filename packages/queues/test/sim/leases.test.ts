import { map, space } from '@mosaik/collections';
import { jobRulesForTests } from '@mosaik/collections/testing';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { queue } from '../../src/index.ts';
import { leaseRules } from '../../src/worker/lease.ts';
import { inWorld, type Node, onNode, startNode } from '../support/cluster.ts';

const Work = space('work', { jobs: queue<string, string>('jobs'), effects: map<number>('effects') });
const leaseMs = 3_000;

/** Three nodes that all vote, and their handles. */
async function openThree(world: World) {
  const nodes: Node[] = [];
  for (const name of ['a', 'b', 'c']) nodes.push(await startNode(world, name));
  const open = await Promise.all(nodes.map(({ collections }) => collections.open(Work)));
  await world.until(() => open.every(({ jobs }) => jobs.stats.group.voters.length === 3), {
    withinMs: 20_000,
  });
  return { nodes, open };
}

/** Disconnects a worker. Returns whether its handler was notified before another worker got the job. */
async function isNotifiedFirst(): Promise<boolean> {
  let result = false;
  await inWorld({ seed: 2 }, async (world) => {
    const { nodes, open } = await openThree(world);
    let isAborted = false;
    open[1]!.jobs.work(
      (_, { signal }) =>
        new Promise((resolve) => {
          signal.addEventListener('abort', () => {
            isAborted = signal.reason.code === 'ERR_JOB_LOST';
            resolve('lost');
          });
        }),
      { leaseMs },
    );
    const job = await open[0]!.jobs.add('x');
    await world.until(() => open[0]!.jobs.counts.active === 1, { withinMs: 5_000 });
    // The handler runs for longer than a lease, because the worker renews it.
    await world.sleep(3 * leaseMs);
    expect(isAborted).toBe(false);
    world.faults.isolate(nodes[1]!.host);
    open[2]!.jobs.work(
      (_, { attempt }) => {
        result = isAborted;
        return `attempt ${attempt}`;
      },
      { leaseMs },
    );
    expect(await job.result()).toBe('attempt 2');
  });
  return result;
}

/** Suspends a process right before it completes a job. Returns how often the effect of the job was applied. */
async function effectsAfterPause(): Promise<number | undefined> {
  let result: number | undefined;
  await inWorld({ seed: 3 }, async (world) => {
    const { nodes, open } = await openThree(world);
    const lost: unknown[] = [];
    for (const [index, { jobs, transact }] of open.entries()) {
      if (index === 0) continue;
      jobs.work(
        async (job, { attempt, requireLease }) => {
          if (attempt === 1) {
            nodes[index]!.host.stall(60_000);
            await new Promise<void>((resolve) => nodes[index]!.host.runtime.setTimer(1, resolve));
            try {
              requireLease();
            } catch (error) {
              lost.push(error);
            }
          }
          await transact((tx) => {
            tx.effects.set(job.id, (tx.effects.get(job.id) ?? 0) + 1);
            tx.jobs.complete(job, `attempt ${attempt}`);
          });
        },
        { leaseMs },
      );
    }
    const job = await open[0]!.jobs.add('x');
    expect(await job.result()).toBe('attempt 2');
    await world.sleep(120_000);
    expect(lost).toMatchObject([{ code: 'ERR_JOB_LOST' }]);
    result = open[0]!.effects.get(job.id);
  });
  return result;
}

/** Runs a scenario with a deliberate bug. */
async function withBug<Rules extends object, Result>(
  rules: Rules,
  bug: Partial<Rules>,
  scenario: () => Promise<Result>,
): Promise<Result> {
  const safe = { ...rules };
  Object.assign(rules, bug);
  try {
    return await scenario();
  } finally {
    Object.assign(rules, safe);
  }
}

describe('a worker that is disconnected', () => {
  it('is notified before another worker gets its job', async () => {
    expect(await isNotifiedFirst()).toBe(true);
  });

  it.for([1_500, 2_200])('keeps a short job that begins %i ms after its registration', (ageMs) =>
    inWorld({ seed: 2 }, async (world) => {
      const { nodes, open } = await openThree(world);
      const handler = async (
        { data }: { readonly data: string },
        { attempt }: { readonly attempt: number },
      ) => {
        const cut = data === 'cut' && attempt === 1 ? world.faults.isolate(nodes[1]!.host) : undefined;
        await world.sleep(cut === undefined ? 10 : 0.45 * leaseMs);
        cut?.heal();
        return `attempt ${attempt}`;
      };
      open[1]!.jobs.work(handler, { leaseMs });
      for (const untilMs = world.now + ageMs; world.now < untilMs; await world.sleep(50))
        await (await open[0]!.jobs.add('short')).result();
      expect(await (await open[0]!.jobs.add('cut')).result()).toBe('attempt 1');
    }),
  );

  it('keeps a job that begins after a pause', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { nodes, open } = await openThree(world);
      open[1]!.jobs.work(
        async (_, { attempt }) => {
          const cut = world.faults.isolate(nodes[1]!.host);
          await world.sleep(attempt === 1 ? 0.45 * leaseMs : 0);
          cut.heal();
          return `attempt ${attempt}`;
        },
        { leaseMs },
      );
      await world.sleep(0.75 * leaseMs);
      expect(await (await open[0]!.jobs.add('x')).result()).toBe('attempt 1');
    }));

  it('gets its lost job and new jobs as soon as it returns, although it has given up its lease', () =>
    inWorld({ seed: 2 }, async (world) => {
      const { nodes, open } = await openThree(world);
      const returned = Promise.withResolvers<void>();
      open[1]!.jobs.work(
        async ({ data }, { signal, attempt }) => {
          if (data !== 'cut' || attempt > 1) return 'done';
          const cut = world.faults.isolate(nodes[1]!.host);
          await new Promise((resolve) => signal.addEventListener('abort', resolve));
          cut.heal();
          returned.resolve();
          return 'lost';
        },
        { leaseMs, concurrency: 10 },
      );
      // The group counts the lease from the start of the job, and the worker from its registration.
      await world.sleep(0.3 * leaseMs);
      const lost = await open[0]!.jobs.add('cut');
      await returned.promise;
      await world.sleep(100);
      const startedAt = world.now;
      const added = await open[0]!.jobs.addAll([{ data: 'x' }, { data: 'y' }]);
      await Promise.all([lost, ...added].map((job) => job.result()));
      expect(world.now - startedAt).toBeLessThan(200);
    }));

  it('would be notified too late if leases ended too early', async () => {
    expect(await withBug(jobRulesForTests, { leaseShare: 0.5 }, isNotifiedFirst)).toBe(false);
  });

  it('would be notified too late if it counted on its lease for too long', async () => {
    expect(await withBug(leaseRules, { safeShare: 2 }, isNotifiedFirst)).toBe(false);
  });
});

describe('a process that was suspended', () => {
  it('cannot apply the effect of a job that another worker has completed', async () => {
    expect(await effectsAfterPause()).toBe(1);
  });

  it('would apply it a second time if the group accepted outcomes of lost jobs', async () => {
    expect(await withBug(jobRulesForTests, { isHeld: () => true }, effectsAfterPause)).toBe(2);
  });
});

describe('the token of a job', () => {
  it('is larger than before after all processes have closed a queue in memory', () =>
    onNode(async ({ queues }, world) => {
      const tokens: number[] = [];
      for (let founding = 0; founding < 3; founding++) {
        await using jobs = await queues.open(queue<string>('jobs'));
        jobs.work(({ token }) => void tokens.push(token));
        for (let count = 0; count < 2; count++) {
          await (await jobs.add('x', { id: 'job' })).result();
          await jobs.delete('job');
        }
        await world.sleep(1);
      }
      expect(tokens).toHaveLength(6);
      expect(tokens).toEqual([...new Set(tokens)].sort((x, y) => x - y));
    }));
});

it('a disconnected worker aborts its jobs in time although its timers wait behind many others', () =>
  inWorld({ seed: 2 }, async (world) => {
    const { nodes, open } = await openThree(world);
    const started = Promise.withResolvers<AbortSignal>();
    const { runtime } = nodes[1]!.host;
    const setTimer = runtime.setTimer.bind(runtime);
    runtime.setTimer = (delayMs, callback, options) =>
      setTimer(options?.isUrgent === true ? delayMs : delayMs + leaseMs, callback);
    const handler = (_: unknown, { signal }: { readonly signal: AbortSignal }): Promise<string> => {
      started.resolve(signal);
      return new Promise(() => {});
    };
    await open[0]!.jobs.add('x');
    open[1]!.jobs.work(handler, { leaseMs });
    const signal = await started.promise;
    world.faults.isolate(nodes[1]!.host);
    await world.sleep(leaseMs);
    expect(signal.aborted).toBe(true);
  }));

it('a worker keeps its lease while its results wait for a narrow link', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const Images = queue<number, Uint8Array>('images');
    const [near, far] = [await startNode(world, 'a'), await startNode(world, 'b')];
    const producer = await near.collections.open(Images, { consensus: { founders: 1 } });
    const images = await far.collections.open(Images, { consensus: { founders: 1 } });
    world.faults.slow(far.host, near.host, { bytesPerSecond: 1_000_000 });
    let runs = 0;
    images.work(() => new Uint8Array(100_000).fill(++runs), { concurrency: 200 });
    const jobs = await producer.addAll(Array.from({ length: 200 }, (_, data) => ({ data })));
    await Promise.all(jobs.map((job) => job.result()));
    expect(runs).toBe(200);
  }),
);

it('a node hardly wakes more often while a long job is active', () =>
  onNode(async ({ queues }, world) => {
    const tasks = await queues.open(queue<number, number>('tasks'));
    const eventsPerSecond = async (): Promise<number> => {
      await world.sleep(10_000);
      const before = world.stats.events;
      await world.sleep(60_000);
      return (world.stats.events - before) / 60;
    };
    tasks.work((_, { signal }) => new Promise((_, reject) => signal.addEventListener('abort', reject)));
    const idle = await eventsPerSecond();
    await tasks.add(1);
    expect((await eventsPerSecond()) - idle).toBeLessThan(3);
    expect(tasks.counts.active).toBe(1);
  }));

it('the worker of a killed process gets no more jobs after two seconds', () =>
  inWorld({ seed: 2 }, async (world) => {
    const { nodes, open } = await openThree(world);
    for (const { jobs } of open) jobs.work(({ data }) => data);
    await world.sleep(1_000);
    nodes[2]!.host.crash({ mode: 'kill' });
    await world.sleep(2_000);
    const startMs = world.now;
    for (const text of ['a', 'b', 'c']) await (await open[0]!.jobs.add(text)).result();
    expect(world.now - startMs).toBeLessThan(1_000);
  }));
