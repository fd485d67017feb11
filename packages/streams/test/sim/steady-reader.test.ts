import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { type Consumer, type Epoch, type Producer, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

type Page = { readonly text: string };
const Pages = stream<Page>('pages');
const PAGE: Page = { text: 'x'.repeat(4_000) };

/** Sends as fast as the producer accepts, until it has disconnected consumers `drops` times. */
async function saturate(producer: Producer<Page>, drops = 1): Promise<void> {
  while (producer.stats.droppedTooSlow < drops) await producer.send(PAGE);
}

/** Reads a datum at each interval, for a minute. */
async function readSlowly(world: World, consumer: Consumer<Page>, everyMs: number): Promise<void> {
  const untilMs = world.now + 60_000;
  for await (const _ of consumer) {
    if (world.now >= untilMs) return;
    await world.sleep(everyMs);
  }
}

describe('a consumer that reads a few kilobytes per second', { tags: 'slow' }, () => {
  it.each([200, 5_000])(
    'stays connected to all producers while it reads every %d ms, but no longer',
    async (everyMs) => {
      await inWorld({ seed: 1 }, async (world) => {
        const nodes = await startNodes(world, 'reader', 'a', 'b');
        const producers = Object.values(nodes).map(({ streams }) => streams.producer(Pages));
        const consumer = nodes.reader.streams.consumer(Pages);
        const dropped = (): number[] => producers.map(({ stats }) => stats.droppedTooSlow);
        for (const producer of producers) void saturate(producer).catch(() => {});
        await readSlowly(world, consumer, everyMs);
        expect(dropped()).toEqual([0, 0, 0]);
        await world.sleep(8_500);
        expect(dropped()).toEqual([1, 1, 1]);
      });
    },
  );

  it('is disconnected only once after a pause, although the gap has to wait for room in its buffer', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { source, slow } = await startNodes(world, 'source', 'slow');
      const producer = source.streams.producer(Pages);
      const consumer = slow.streams.consumer(Pages, { bufferBytes: 32_768 });
      void saturate(producer, 2).catch(() => {});
      await world.sleep(12_000);
      for (let minute = 0; minute < 20; minute++) await readSlowly(world, consumer, 1_000);
      expect([producer.stats.droppedTooSlow, consumer.stats.gaps]).toEqual([1, 1]);
    });
  });

  it('does not hold up a journal, which has readers of its own', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { source, slow } = await startNodes(world, 'source', 'slow');
      source.streams.journal(Pages, { epoch: '00000000000000aa' as Epoch, next: 0, append: () => undefined });
      const producer = source.streams.producer(Pages);
      void readSlowly(world, slow.streams.consumer(Pages), 200);
      await producer.when().subscribed();
      void saturate(producer).catch(() => {});
      // The last data leaves the producer after 3 s.
      await world.until(() => producer.stats.droppedTooSlow === 1, { withinMs: 11_000 });
    });
  });

  it.each([{}, { criteria: { text: 'rare' } }])(
    'does not hold up a consumer with the options %j',
    async (options) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { source, slow, fast } = await startNodes(world, 'source', 'slow', 'fast');
        const producer = source.streams.producer(Pages);
        void readSlowly(world, slow.streams.consumer(Pages), 200);
        void Array.fromAsync(fast.streams.consumer(Pages, options), () => 0);
        await producer.when().subscribed().minimumOf(2);
        void saturate(producer).catch(() => {});
        await world.until(() => producer.stats.droppedTooSlow === 1, { withinMs: 9_000 });
      });
    },
  );
});
