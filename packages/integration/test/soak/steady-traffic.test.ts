import { queryObjects } from 'node:v8';
import { createWorld } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { fn, Network, stream } from 'mosaik';
import { expect, it } from 'vitest';

/** Links copy, refer to and split messages of these sizes. */
const SIZES = [10, 3_000, 9_000, 30_000, 70_000];
const ROUNDS = 250;

const Bytes = stream<Uint8Array>('bytes');
const Echo = fn<Uint8Array, Uint8Array>('echo');

it.runIf(isLongSimulation)('datums and calls of all sizes leave no objects behind', async () => {
  const world = createWorld({ seed: 1, networkName: 'steady' });
  await world.run(async () => {
    await using sender = await Network.create('steady', { transport: world.host('sender').transport() });
    await using receiver = await Network.create('steady', {
      transport: world.host('receiver').transport(),
      bootstrap: ['sim://sender'],
    });
    receiver.functions.handler(Echo, (bytes) => bytes);
    const echo = sender.functions.caller(Echo);
    const producer = sender.streams.producer(Bytes);
    const consumer = receiver.streams.consumer(Bytes);

    const objectsAfter = async (rounds: number): Promise<number> => {
      for (let round = 0; round < rounds; round++) {
        const bytes = new Uint8Array(SIZES[round % SIZES.length] as number);
        await Promise.all([producer.send(bytes), consumer.receive(), echo(bytes)]);
      }
      // Lets timeouts expire.
      await world.sleep(60_000);
      return queryObjects(Object, { format: 'count' });
    };

    const [first, second, third] = [
      await objectsAfter(50),
      await objectsAfter(ROUNDS),
      await objectsAfter(ROUNDS),
    ];
    // A leak shows in both intervals. The test runner may create objects in one of them.
    expect(Math.min(second - first, third - second)).toBeLessThan(ROUNDS / 5);
  });
});
