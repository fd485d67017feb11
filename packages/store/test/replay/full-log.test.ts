import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { memory, type ReplayRecord } from '../../src/index.ts';
import { dataIn, inWorld, type Node, range, startNodes, takeToMark, takeUntil } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const FAR = { seed: 1, network: { latencyMs: 50 } };
const retention = { maxItems: 100 };
const COUNT = 1_000;
const INTERVAL_MS = 10;

/** Sends so often that the oldest datum is removed before a request for it arrives. */
async function write(world: World, { store, streams }: Node, { maxItems } = retention): Promise<void> {
  await store.retain(Numbers, { storage: memory(), retention: { maxItems } });
  const producer = streams.producer(Numbers);
  for (const index of range(0, COUNT)) await Promise.all([producer.send(index), world.sleep(INTERVAL_MS)]);
}

const isAtLeast = (least: number) => (record: ReplayRecord<number>) =>
  record.type === 'datum' && record.datum >= least;

describe('while a full log removes its oldest datum with each new one', () => {
  it.each([0, 2])('a replay soon receives data, beside %i full mirrors', async (count) => {
    await inWorld(FAR, async (world) => {
      const names = range(0, count).map((index) => `mirror${index}`);
      const nodes = await startNodes(world, 'writer', 'reader', ...names);
      const [writer, reader, ...mirrors] = Object.values(nodes) as [Node, Node, ...Node[]];
      for (const { store } of mirrors)
        await store.retain(Numbers, { storage: memory(), retention, mirror: true });
      const writing = write(world, writer);
      await world.sleep(3_000);
      const startMs = world.now;
      await takeUntil(reader.store.replay(Numbers), isAtLeast(0));
      expect(world.now - startMs).toBeLessThan(1_000 * (1 + count));
      await writing;
    });
  });

  it('a replay reports exactly the data that it does not deliver', () =>
    inWorld(FAR, async (world) => {
      const { writer, reader } = await startNodes(world, 'writer', 'reader');
      const writing = write(world, writer);
      await world.sleep(3_000);
      const replay = reader.store.replay(Numbers, { from: { offset: 0 } });
      const offsets = (await takeUntil(replay, isAtLeast(COUNT - 1))).flatMap((record) => {
        if (record.type === 'gap') return range(record.from, record.to ?? 0);
        return record.type === 'datum' ? [record.datum] : [];
      });
      expect(offsets).toEqual(range(0, COUNT));
      await writing;
    }));

  it('a new mirror begins to copy it', () =>
    inWorld(FAR, async (world) => {
      const { writer, mirror } = await startNodes(world, 'writer', 'mirror');
      const writing = write(world, writer);
      await world.sleep(3_000);
      const copy = await mirror.store.retain(Numbers, { storage: memory(), mirror: true });
      await writing;
      expect(copy.logs[0]?.extent.first).toBeLessThan(300);
      expect(copy.logs[0]?.extent.next).toBeGreaterThan(COUNT - 20);
    }));
});

describe('while the producer retains less than the data of a round trip', () => {
  it.each([10, 40, COUNT])(
    'a replay catches up beside a mirror of %i datums, and then misses none',
    async (maxItems) => {
      await inWorld(FAR, async (world) => {
        const { writer, mirror, reader } = await startNodes(world, 'writer', 'mirror', 'reader');
        await mirror.store.retain(Numbers, { storage: memory(), retention: { maxItems }, mirror: true });
        const writing = write(world, writer, { maxItems: 5 });
        await world.sleep(3_000);
        const replay = reader.store.replay(Numbers);
        const last = dataIn(await takeToMark(replay)).at(-1) ?? 0;
        expect(last).toBeLessThan(COUNT / 2);
        expect(dataIn(await takeUntil(replay, isAtLeast(COUNT - 1)))).toEqual(range(last + 1, COUNT));
        await writing;
      });
    },
  );

  it.each(['without', 'with'])('a replay keeps up with a gap in each block, %s a mirror', async (kind) => {
    await inWorld(FAR, async (world) => {
      const { writer, reader, mirror } = await startNodes(world, 'writer', 'reader', 'mirror');
      await writer.store.retain(Numbers, { storage: memory(), retention: { maxItems: 5 } });
      if (kind === 'with') await mirror.store.retain(Numbers, { storage: memory(), mirror: true });
      await world.sleep(2_000);
      const producer = writer.streams.producer(Numbers);
      const reading = takeUntil(reader.store.replay(Numbers), isAtLeast(COUNT - 1));
      for (const first of range(0, COUNT / 10))
        await Promise.all([producer.sendMany(range(10 * first, 10 * first + 10)), world.sleep(20)]);
      const endMs = world.now;
      await reading;
      expect(world.now - endMs).toBeLessThan(1_000);
    });
  });
});
