import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';

const Blobs = stream<Uint8Array>('blobs');

it.each(['replay', 'store'])('a %s closes while the buffer of an unread replay is full', async (closed) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, readerNode } = await startNodes(world, 'producerNode', 'readerNode');
    await producerNode.store.retain(Blobs, { storage: memory() });
    await producerNode.streams.producer(Blobs).sendMany(range(0, 100).map(() => new Uint8Array(60_000)));
    const replay = readerNode.store.replay(Blobs);
    await world.sleep(2_000);
    expect(producerNode.store.stats.readers).toBe(2);

    let isClosed = false;
    void (closed === 'replay' ? replay : readerNode.store).close().then(() => {
      isClosed = true;
    });
    await world.until(() => isClosed && producerNode.store.stats.readers === 0, { withinMs: 10_000 });
    expect(replay.stats.waitingBytes).toBe(0);
  });
});
