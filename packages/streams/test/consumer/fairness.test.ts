import { expect, it } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { range } from '../support/traffic.ts';

const Readings = stream<{ readonly from: 'burst' | 'trickle'; readonly n: number; readonly atMs: number }>(
  'readings',
);

it('a slow consumer reads the single datums of one producer between those of the burst of another', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startNodes(world, 'burst', 'trickle', 'reader');
    const consumer = nodes.reader.streams.consumer(Readings);
    const [burst, trickle] = [
      nodes.burst.streams.producer(Readings),
      nodes.trickle.streams.producer(Readings),
    ];
    await consumer.when().subscribed().minimumOf(2);
    await burst.sendMany(range(0, 5_000).map((n) => ({ from: 'burst', n, atMs: 0 })));
    void (async () => {
      for (const n of range(0, 200)) {
        await trickle.send({ from: 'trickle', n, atMs: world.now });
        await world.sleep(100);
      }
    })();
    const received = { burst: [] as number[], trickle: [] as number[] };
    let longestMs = 0;
    for await (const record of consumer.records()) {
      if (record.type !== 'datum') expect.unreachable();
      const { from, n, atMs } = record.datum;
      expect([record.producer, record.sequence]).toEqual([nodes[from].transport.local.peerId, n]);
      received[from].push(n);
      if (from === 'trickle') longestMs = Math.max(longestMs, world.now - atMs);
      if (received.burst.length + received.trickle.length === 5_200) break;
      await world.sleep(10);
    }
    expect(received).toEqual({ burst: range(0, 5_000), trickle: range(0, 200) });
    expect(longestMs).toBeLessThan(1_000);
  }));

it('the lag of a consumer includes the rest of a block that it has begun to read', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = await startNodes(world, 'burst', 'reader');
    const consumer = nodes.reader.streams.consumer(Readings);
    const producer = nodes.burst.streams.producer(Readings);
    await consumer.when().subscribed();
    await producer.sendMany(range(0, 100).map((n) => ({ from: 'burst', n, atMs: 0 })));
    await world.sleep(1_000);
    await consumer.batches({ maxDatums: 40 }).next();
    expect(consumer.producers[0]?.stats.lagDatums).toBe(60);
  }));
