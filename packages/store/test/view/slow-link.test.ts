import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { memory, type ViewOptions } from '../../src/index.ts';
import { addressOf, inWorld, type Node, startNode, startNodes } from '../support/cluster.ts';

const Lengths = stream<number>('lengths');
const padded: ViewOptions<string, number> = {
  name: 'padded',
  version: 1,
  initial: () => '',
  apply: (state, length) => state + 'x'.repeat(length),
};

/** Starts a replica with a snapshot of four chunks, and a node with a slow link to it. */
async function start(world: World, bytesPerSecond: number): Promise<Record<'replica' | 'joiner', Node>> {
  const { replica, joiner } = await startNodes(world, 'replica', 'joiner');
  await replica.store.retain(Lengths, { storage: memory() });
  await replica.streams.producer(Lengths).send(1_000_000);
  const view = replica.store.view(Lengths, padded);
  await view.when().reaches(1);
  await view.snapshot();
  await world.sleep(1_000);
  world.faults.slow(replica.host, joiner.host, { bytesPerSecond });
  return { replica, joiner };
}

describe('a view adopts the snapshot of another node', () => {
  it('over a link on which a chunk takes more than five seconds', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { joiner } = await start(world, 40_000);
      const view = joiner.store.view(Lengths, padded);
      await view.when().reaches(1);
      expect(view.stats).toMatchObject({ restored: 1, applied: 0 });
    }));

  it('without a long wait for a further node that hardly answers', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { replica, joiner } = await start(world, 10_000_000);
      const slow = await startNode(world.host('slow'), { bootstrap: [addressOf(replica.host)] });
      const copy = slow.store.view(Lengths, padded);
      await copy.when().reaches(1);
      await copy.snapshot();
      await world.sleep(1_000);
      world.faults.slow(slow.host, joiner.host, { bytesPerSecond: 20 });
      const sinceMs = world.now;
      await joiner.store.view(Lengths, padded).when().reaches(1);
      expect(world.now - sinceMs).toBeLessThan(8_000);
    }));

  it('that answers late, if the snapshot of a quicker one lacks data', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { replica, whole, lacking, joiner } = await startNodes(
        world,
        'replica',
        'whole',
        'lacking',
        'joiner',
      );
      await replica.store.retain(Lengths, { storage: memory(), retention: { maxItems: 10 } });
      const producer = replica.streams.producer(Lengths);
      const original = whole.store.view(Lengths, padded);
      for (let count = 1; count <= 100; count++) {
        await producer.send(1);
        await original.when().reaches(count);
      }
      await original.snapshot();
      await world.sleep(5_000);
      world.faults.partition([whole.host], [lacking.host]);
      const partial = lacking.store.view(Lengths, padded);
      await partial.when().reaches(100);
      await partial.snapshot();
      await world.sleep(3_000);
      world.faults.slow(whole.host, joiner.host, { latencyMs: 1_500 });
      const view = joiner.store.view(Lengths, padded);
      await view.when().reaches(100);
      expect([partial.stats.missing, view.stats.missing]).toEqual([90, 0]);
    }));

  it('although their connection ends during the transfer', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { replica, joiner } = await start(world, 200_000);
      const view = joiner.store.view(Lengths, padded);
      await world.sleep(3_000);
      await replica.transport.disconnect(joiner.transport.local.peerId);
      await view.when().reaches(1);
      expect(view.stats).toMatchObject({ restored: 1, applied: 0 });
    }));

  it('although partitions keep interrupting the transfer', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { joiner } = await start(world, 100_000);
      const view = joiner.store.view(Lengths, padded);
      for (let count = 0; count < 6; count++) {
        await world.until(() => joiner.discovery.catalog.size > 0, { withinMs: 60_000 });
        await world.sleep(4_000);
        const partition = world.faults.isolate(joiner.host);
        await world.sleep(20_000);
        partition.heal();
      }
      await view.when().reaches(1);
      expect(view.stats).toMatchObject({ restored: 1, applied: 0 });
    }));

  it('while so many others do that a chunk for each would take 40 s', { tags: 'slow' }, () =>
    inWorld({ seed: 1 }, async (world) => {
      const { replica, joiner } = await start(world, 200_000);
      const many = Array.from({ length: 30 }, (_, index) => ({ ...padded, name: `padded ${index}` }));
      for (const options of many) {
        const original = replica.store.view(Lengths, options);
        await original.when().reaches(1);
        await original.snapshot();
      }
      await world.sleep(1_000);
      const views = many.map((options) => joiner.store.view(Lengths, options));
      for (const view of views) await view.when().reaches(1);
      expect(views.map(({ stats }) => stats.restored)).toEqual(many.map(() => 1));
    }),
  );
});
