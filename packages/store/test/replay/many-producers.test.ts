import { stream } from '@mosaik/streams';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { dataIn, inWorld, startNodes, takeToMark } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

it.runIf(isLongSimulation)(
  'a replay has the data of 260 producers when it has caught up',
  { timeout: 120_000 },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const sent = Array.from({ length: 260 }, (_, index) => index);
      const { reader, ...producers } = await startNodes(
        world,
        'reader',
        ...sent.map((n) => `n${n}` as const),
      );
      for (const [index, { store, streams }] of Object.values(producers).entries()) {
        await store.retain(Numbers, { storage: memory() });
        await streams.producer(Numbers).send(index);
      }
      await world.sleep(2_000);
      const received = dataIn(await takeToMark(reader.store.replay(Numbers)));
      expect(received.toSorted((a, b) => a - b)).toEqual(sent);
    }),
);
