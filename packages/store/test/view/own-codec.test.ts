import { bytesCodec } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory, type ViewOptions } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Amounts = stream<number>('amounts');
const sum: ViewOptions<Uint8Array, number> = {
  name: 'sum',
  version: 1,
  initial: () => new Uint8Array(1),
  apply: (state, amount) => state.fill((state[0] as number) + amount),
  codec: bytesCodec,
};

it('serves a restored snapshot unchanged when apply changes a state that its codec did not copy', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, first, second } = await startNodes(world, 'producerNode', 'first', 'second');
    await producerNode.store.retain(Amounts, { storage: memory() });
    const producer = producerNode.streams.producer(Amounts);
    await producer.send(1);
    const storage = memory();
    const earlier = first.store.view(Amounts, { ...sum, storage });
    await earlier.when().caughtUp();
    await earlier.close();
    const restored = first.store.view(Amounts, { ...sum, storage });
    await restored.when().caughtUp();
    await producer.send(2);
    await restored.when().reaches(2);
    await world.sleep(5_000);
    const late = second.store.view(Amounts, sum);
    await late.when().caughtUp();
    expect([late.stats.restored, ...late.state]).toEqual([1, 3]);
  });
});
