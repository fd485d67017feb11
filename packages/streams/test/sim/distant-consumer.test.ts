import type { SimulatedNetworkOptions, World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { inWorld, startNodes } from '../support/cluster.ts';
import { gapsOf, Items, range, readAll } from '../support/traffic.ts';

const network: SimulatedNetworkOptions = (from, to) => ({
  latencyMs: [from, to].some(({ name }) => name === 'distant') ? 60 : 0.2,
});

/** Subscribes a near and a distant consumer. `sendBurst` returns its duration, in ms. */
async function subscribe(world: World) {
  const { source, near, distant } = await startNodes(world, 'source', 'near', 'distant');
  const producer = source.streams.producer(Items);
  readAll(near.streams.consumer(Items));
  const seen = readAll(distant.streams.consumer(Items));
  await producer.when().subscribed().minimumOf(2);
  const sendBurst = async (datums: number): Promise<number> => {
    const sinceMs = world.now;
    const weight = new Uint8Array(50_000);
    for (const n of range(0, datums)) await producer.send({ n, weight });
    return world.now - sinceMs;
  };
  return { source, distant, producer, seen, sendBurst };
}

describe('a distant consumer beside a near one', () => {
  it('receives a burst that exceeds its queue while its windows grow', () =>
    inWorld({ seed: 1, network }, async (world) => {
      const { producer, seen, sendBurst } = await subscribe(world);
      await sendBurst(400);
      await world.sleep(2_000);
      expect([producer.stats.droppedTooSlow, gapsOf(seen)]).toEqual([0, []]);
    }));

  it('delays a long burst by at most 12 round trips', { tags: 'slow' }, () =>
    inWorld({ seed: 1, network }, async (world) => {
      const { producer, sendBurst } = await subscribe(world);
      // 150 MB take 1.2 s at 1 Gbit/s, and 4.3 s to the distant consumer.
      expect(await sendBurst(3_000)).toBeLessThan(1_300 + 12 * 120);
      expect(producer.stats.droppedTooSlow).toBeGreaterThan(0);
    }),
  );

  it('gets no further time if it has stopped receiving', () =>
    inWorld({ seed: 1, network }, async (world) => {
      const { source, distant, sendBurst } = await subscribe(world);
      world.faults.partition([source.host], [distant.host]);
      expect(await sendBurst(400)).toBeLessThan(500);
    }));
});
