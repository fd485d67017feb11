import { set, space } from '@mosaik/collections';
import { expect, it } from 'vitest';
import { queue } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Shop = space('shop', { jobs: queue<string, void>('jobs'), online: set('online') });

it.each([1, 2, 3])(
  'after recover() beside a running job, the other members restore their tied entries (seed %i)',
  (seed) =>
    inWorld({ seed }, async (world) => {
      const nodes = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
      const [a, b] = await Promise.all(nodes.map(({ collections }) => collections.open(Shop)));
      await world.until(() => a!.jobs.stats.group.voters.length === 3, { withinMs: 30_000 });
      a!.jobs.work(
        (_, { signal }) => new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve())),
      );
      await a!.jobs.add('long');
      await world.sleep(1_000);
      const cut = world.faults.isolate(nodes[0]!.host);
      await world.sleep(5_000);
      await b!.online.add('b', { whileAlive: true });
      await world.sleep(5_000);
      await a!.recover();
      cut.heal();
      await world.until(() => a!.online.has('b'), { withinMs: 120_000 });
    }),
);

it('a job that was assigned before recover() starts with a larger token than its lost attempts', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = [await startNode(world, 'a'), await startNode(world, 'b'), await startNode(world, 'c')];
    const handles = await Promise.all(nodes.map(({ queues }) => queues.open(queue<string, void>('jobs'))));
    await world.until(() => handles.every(({ stats }) => stats.group.voters.length === 3));
    const place = handles.findIndex(({ stats }) => stats.group.role !== 'leader');
    const [survivor, other] = [handles[place]!, handles[(place + 1) % 3]!];
    const tokens: number[] = [];
    survivor.work(({ token }) => void tokens.push(token));
    // An idle worker renews its lease before it starts a job.
    await world.sleep(20_000);
    void other.add('job');
    await world.until(() => survivor.counts.active === 1);
    world.faults.isolate(nodes[place]!.host);
    other.work(({ token }) => void tokens.push(token));
    await world.until(() => tokens.length === 1, { withinMs: 60_000 });
    await survivor.recover();
    await world.until(() => tokens.length === 2, { withinMs: 5_000 });
    expect(tokens[1]).toBeGreaterThan(tokens[0]!);
  }));
