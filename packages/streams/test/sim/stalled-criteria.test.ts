import { expect, it } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Letters = stream<{ to: string; n: number }>('letters');

it.each([2, 10, 100])(
  'a consumer whose criteria match one of %i datums is not held up by one that has stalled',
  { tags: 'slow' },
  async (every) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { source, stalled, reader } = await startNodes(world, 'source', 'stalled', 'reader');
      const producer = source.streams.producer(Letters, { bufferBytes: 2 ** 20 });
      stalled.streams.consumer(Letters, { criteria: { to: 'ann' }, bufferBytes: 1 });
      const consumer = reader.streams.consumer(Letters, { criteria: { to: 'bob' } });
      await producer.when().subscribed().minimumOf(2);
      const letters = Array.from({ length: 2_000 }, (_, n) => ({ to: n % every === 0 ? 'bob' : 'ann', n }));
      let longestWaitMs = 0;
      while (producer.stats.droppedTooSlow === 0) {
        const startMs = source.host.runtime.now();
        await producer.sendMany(letters);
        longestWaitMs = Math.max(longestWaitMs, source.host.runtime.now() - startMs);
        await world.sleep(10);
        while (consumer.tryReceive() !== undefined);
      }
      expect(longestWaitMs).toBeLessThan(1_000);
    });
  },
);
