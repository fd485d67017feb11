import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';

const Texts = stream<string>('texts');

it('a reader that has paused continues after large blocks that have left the retention but not yet the storage', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Texts, { storage: memory(), retention: { maxItems: 100 } });
    const producer = node.streams.producer(Texts);
    const reading = (async () => {
      let count = 0;
      for await (const text of node.store.replay(Texts)) {
        if (text === 'last') return true;
        if (++count % 100 === 10) await world.sleep(3_000);
      }
      return false;
    })();
    for (const _ of range(0, 1_500)) await Promise.all([producer.send('x'.repeat(40_000)), world.sleep(10)]);
    await producer.send('last');
    expect(await reading).toBe(true);
  }));
