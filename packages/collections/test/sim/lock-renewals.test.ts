import { workPerTurn } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { type HeldLock, lock, map, space } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

it('two nodes with 40 held locks receive fewer than 10 packets a second each', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = [await startNode(world, 'a'), await startNode(world, 'b')];
    const definitions = Array.from({ length: 40 }, (_, index) => lock(`lock ${index}`));
    const options = { consensus: { founders: 2 } };
    const [locks = []] = await Promise.all(
      nodes.map(({ collections }) => Promise.all(definitions.map((one) => collections.open(one, options)))),
    );
    const held: HeldLock[] = [];
    for (const each of locks) {
      held.push(await each.acquire());
      await world.sleep(85);
    }
    await world.sleep(10_000);
    const { packets } = world.stats;
    await world.sleep(60_000);
    expect((world.stats.packets - packets) / 60 / nodes.length).toBeLessThan(10);
    expect(held.filter(({ signal }) => signal.aborted)).toEqual([]);
  }),
);

it.each(['a signal', 'closing'])('a thousand waiters that %s ends are rejected over several turns', (cause) =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, host } = await startNode(world, 'a');
    const guard = await collections.open(lock('guard'), { consensus: { founders: 1 } });
    await guard.acquire();
    const work = workPerTurn(host.runtime, 0);
    const waiting = new AbortController();
    const ended = Array.from({ length: 1_000 }, () =>
      guard.acquire({ signal: waiting.signal }).then(() => expect.unreachable(), work.count),
    );
    await world.until(() => guard.waiting === 1_000);
    if (cause === 'closing') await guard.close();
    else waiting.abort();
    await Promise.all(ended);
    expect(work.max).toBeLessThan(100);
    if (cause !== 'closing') await world.until(() => guard.waiting === 0, { withinMs: 1_000 });
  }),
);

it.runIf(isLongSimulation)(
  'a node keeps its lock while its own writes to the same space wait for longer than the lease',
  () =>
    inWorld({ seed: 1, network: { latencyMs: 100 } }, async (world) => {
      const nodes = [await startNode(world, 'a'), await startNode(world, 'b')];
      const Shop = space('shop', { guard: lock('guard'), files: map<Uint8Array, number>('files') });
      const options = { consensus: { founders: 2 } };
      const [shop] = await Promise.all(nodes.map(({ collections }) => collections.open(Shop, options)));
      const { guard, files } = shop ?? expect.unreachable();
      const held = await guard.acquire({ leaseMs: 4_000 });
      const startedMs = world.now;
      await Promise.all(Array.from({ length: 99_000 }, () => files.set(0, new Uint8Array(1))));
      expect(world.now - startedMs).toBeGreaterThan(4_000);
      expect(held.signal.aborted).toBe(false);
    }),
  60_000,
);
