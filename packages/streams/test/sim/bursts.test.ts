import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import type { Epoch, Journal } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { gapsOf, Items, largest, numbersOf, range, readAll } from '../support/traffic.ts';

const MIB = 1024 * 1024;

interface Burst {
  /** Number of consumers of all data on one node. Several ones have criteria. */
  readonly consumers: number;
  readonly datums: number;
  readonly datumBytes: number;
  readonly bufferBytes: number;
  readonly hasJournal: boolean;
}

/** A journal that needs 50 ms for any amount of data. */
function slowJournal(world: World): Journal {
  return { epoch: '00000000000000aa' as Epoch, next: 0, append: () => world.sleep(50) };
}

describe('a consumer that the producer waits for', () => {
  it.each<[string, Burst]>([
    [
      'the copies of a full block for its node',
      { consumers: 30, datums: 200, datumBytes: 10_000, bufferBytes: MIB / 4, hasJournal: false },
    ],
    [
      'the copies of a large datum for its node',
      { consumers: 20, datums: 4, datumBytes: MIB / 2, bufferBytes: MIB, hasJournal: false },
    ],
    [
      'the data that a journal was still writing',
      { consumers: 1, datums: 100, datumBytes: 100_000, bufferBytes: 4 * MIB, hasJournal: true },
    ],
    [
      'the copies of the data that a journal was still writing',
      { consumers: 10, datums: 60, datumBytes: 100_000, bufferBytes: 4 * MIB, hasJournal: true },
    ],
  ])('is not disconnected because of %s', { tags: 'slow' }, (_, burst) =>
    inWorld({ seed: 1 }, async (world) => {
      const { consumers, datums, datumBytes, bufferBytes, hasJournal } = burst;
      const { source, gateway } = await startNodes(world, 'source', 'gateway');
      if (hasJournal) source.streams.journal(Items, slowJournal(world));
      const producer = source.streams.producer(Items, { bufferBytes });
      gateway.streams.consumer(Items, { criteria: { n: -1 } });
      const options = consumers > 1 ? { criteria: { n: { $gte: 0 } } } : {};
      const seen = range(0, consumers).map(() => readAll(gateway.streams.consumer(Items, options)));
      const subscribed = producer.when().subscribed();
      await subscribed.minimumOf(consumers + 1);
      const queued = largest(world, () =>
        producer.consumers.reduce((sum, { stats }) => sum + stats.lagBytes, 0),
      );
      const weight = new Uint8Array(datumBytes);
      await producer.sendMany(range(0, datums).map((n) => ({ n, weight })));
      await world.sleep(2_000);
      expect(producer.stats.droppedTooSlow).toBe(0);
      expect(seen.flatMap(gapsOf)).toEqual([]);
      expect(seen.map(numbersOf)).toEqual(seen.map(() => range(0, datums)));
      expect(queued.stop()).toBeLessThan(2 * bufferBytes + 12 * MIB);
    }).then(() => {}),
  );
});
