import { stream } from '@mosaik/streams';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { Tail } from '../../src/serve/tail.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';

const Texts = stream<string>('texts');
const READS_MAX = 10_000;

it('a slow reader continues after a gap if the removed blocks are still in memory', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producer, reader } = await startNodes(world, 'producer', 'reader');
    await producer.store.retain(Texts, { storage: memory(), retention: { maxItems: 100 } });
    const texts = producer.streams.producer(Texts);
    const replay = reader.store.replay(Texts);
    world.faults.slow(producer.host, reader.host, { bytesPerSecond: 100_000 });
    const { read } = Tail.prototype;
    using reads = vi.spyOn(Tail.prototype, 'read').mockImplementation(function (this: Tail, ...given) {
      // A loop would otherwise stop the simulation.
      if (reads.mock.calls.length > READS_MAX) throw new Error('the tail is read in a loop');
      return read.apply(this, given);
    });
    const reading = (async () => {
      for await (const record of replay.records())
        if (record.type === 'datum' && record.datum === 'last') return;
    })();
    for (const _ of range(0, 400)) {
      await texts.sendMany(range(0, 20).map(() => 'x'.repeat(1_000)));
      await world.sleep(100);
    }
    await texts.send('last');
    await reading;
    expect(reads.mock.calls.length).toBeLessThan(READS_MAX);
  }));
