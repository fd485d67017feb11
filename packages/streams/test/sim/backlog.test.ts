import { expect, it, vi } from 'vitest';
import { stream } from '../../src/index.ts';
import { Subscriber } from '../../src/producer/subscribers/subscriber.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Pages = stream<{ n: number; text: string }>('pages');
const TOTAL_BYTES = 12_000_000;

const cases = [2_000, 7_000, 20_000, 100_000].flatMap((bytes) => [
  { bytes, criteria: undefined },
  { bytes, criteria: { n: { $gte: 0 } } },
]);

// Each datum gets a block of its own. The producer has moved on to other memory when the block is sent, so sending it frees its memory.
it.each(cases)(
  'a consumer that was behind receives the last datums of $bytes bytes, with the criteria $criteria',
  { tags: 'slow' },
  async ({ bytes, criteria }) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      using begun = vi.spyOn(Subscriber.prototype, 'begin');
      const producer = producerNode.streams.producer(Pages);
      const consumer = consumerNode.streams.consumer(Pages, criteria && { criteria });
      await producer.when().online().wait();
      const count = Math.floor(TOTAL_BYTES / bytes);
      const sending = (async () => {
        for (let n = 0; n < count; n++) {
          await producer.send({ n, text: 'x'.repeat(bytes) });
          await world.sleep(1);
        }
      })();
      let received = 0;
      void (async () => {
        for await (const { n } of consumer) {
          if (n === received) received++;
          await world.sleep(4);
        }
      })();
      await sending;
      await world.until(() => received === count, { withinMs: 30_000 });
      expect((begun.mock.contexts[0] as Subscriber).account.copiedBytes).toBe(0);
    });
  },
);
