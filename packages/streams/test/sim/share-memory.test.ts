import { bufferBytes } from '@mosaik/testing/memory';
import { expect, it } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const SHARES = 40;
const DATUM_BYTES = 500_000;

it('idle shares do not keep their last datums in memory', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const before = await bufferBytes();

    for (let index = 0; index < SHARES; index++) {
      const Uploads = stream<Uint8Array>(`uploads-${index}`);
      const consumer = consumerNode.streams.consumer(Uploads, { share: 'workers' });
      const producer = producerNode.streams.producer(Uploads);
      const datums = consumer[Symbol.asyncIterator]();
      await producer.when().subscribed();
      await producer.send(new Uint8Array(DATUM_BYTES));
      await datums.next();
      // Reading again confirms the datum.
      datums.next().catch(() => {});
    }
    await world.sleep(5_000);

    expect((await bufferBytes()) - before).toBeLessThan((SHARES * DATUM_BYTES) / 4);
  }),
);
