import { stream } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, type Node, range, startNodes, takeToMark, takeUntil } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

/** Sends ten numbers, of which the last two are retained. */
async function sendBurst({ store, streams }: Node, storage = memory()) {
  const retained = await store.retain(Numbers, { storage, retention: { maxItems: 2 } });
  const producer = streams.producer(Numbers);
  await producer.sendMany(range(0, 10));
  return { retained, producer };
}

describe.each(['start', 'end', { since: 0 }] as const)('a replay from %j', (from) => {
  it('reports the removed data of the producer for which it has waited', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, reader } = await startNodes(world, 'producer', 'reader');
      const replay = reader.store.replay(Numbers, { from });
      await world.sleep(60_000);
      await sendBurst(producer);
      expect(await takeToMark(replay)).toMatchObject([
        { type: 'gap', from: 0, to: 8 },
        { datum: 8 },
        { datum: 9 },
        { type: 'caughtUp' },
      ]);
    }));

  it.each([1_000, 60_000])(
    'reports the removed data of a producer that begins after %d ms',
    async (delayMs) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { first, second, reader } = await startNodes(world, 'first', 'second', 'reader');
        await sendBurst(first);
        const replay = reader.store.replay(Numbers, { from });
        await takeToMark(replay);
        await world.sleep(delayMs);
        await sendBurst(second);
        expect(await takeUntil(replay, () => true)).toMatchObject([{ type: 'gap', from: 0, to: 8 }]);
      });
    },
  );

  it('reports the removed data of an older producer that was unreachable', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { first, second, reader } = await startNodes(world, 'first', 'second', 'reader');
      const cut = world.faults.isolate(second.host);
      await sendBurst(first);
      const { producer } = await sendBurst(second);
      const replay = reader.store.replay(Numbers, { from });
      await takeToMark(replay);
      await world.sleep(60_000);
      await producer.sendMany(range(10, 20));
      cut.heal();
      expect(await takeUntil(replay, () => true)).toMatchObject([{ type: 'gap', to: 18 }]);
    }));

  it('reports only the new data of a producer that continues its log', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, reader } = await startNodes(world, 'producer', 'reader');
      const storage = memory();
      const before = await sendBurst(producer, storage);
      await before.producer.close();
      await before.retained.close();
      const replay = reader.store.replay(Numbers, { from });
      await world.sleep(1_000);
      await sendBurst(producer, storage);
      expect(await takeUntil(replay, () => true)).toMatchObject([{ type: 'gap', from: 10, to: 18 }]);
    }));

  it('reports no gap for data that was removed just before it was created', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, reader } = await startNodes(world, 'producer', 'reader');
      await sendBurst(producer);
      const replay = reader.store.replay(Numbers, { from });
      await takeToMark(replay);
      expect(replay.stats).toMatchObject({ gaps: 0, datums: from === 'end' ? 0 : 2 });
    }));
});

it('a replay from the end reports no gap if an unreachable producer has only removed older data', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second, reader } = await startNodes(world, 'first', 'second', 'reader');
    const cut = world.faults.isolate(second.host);
    await sendBurst(first);
    const { producer } = await sendBurst(second);
    await world.sleep(1_000);
    const replay = reader.store.replay(Numbers, { from: 'end' });
    await takeToMark(replay);
    await world.sleep(60_000);
    await producer.send(10);
    cut.heal();
    expect(await takeUntil(replay, () => true)).toMatchObject([{ type: 'datum' }]);
  }));
