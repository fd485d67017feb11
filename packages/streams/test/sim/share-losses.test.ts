import { setLogSink, sleep, TimeSlices } from '@mosaik/primitives';
import { describe, expect, it, vi } from 'vitest';
import { inWorld, type Node, startNodes } from '../support/cluster.ts';
import { Items, range, sendItems } from '../support/traffic.ts';

const join = ({ streams }: Node) => streams.consumer(Items, { share: 'workers' });

describe('a producer prints an alert, because the receivers of a gap may fail before they read it,', () => {
  /** Returns the alerts after a number of members have crashed with the same datum. */
  async function alertsAfter(
    crashes: number,
    { isReplaced }: { readonly isReplaced: boolean },
  ): Promise<string[]> {
    const lines: string[] = [];
    using _ = { [Symbol.dispose]: setLogSink(({ message }) => void lines.push(message)) };
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, healthy, ...workers } = await startNodes(world, 'producer', 'healthy', 'a', 'b');
      void producer.streams.producer(Items).send({ n: 0 });
      for (const worker of Object.values(workers).slice(0, crashes)) {
        await join(worker).receive();
        worker.host.crash({ mode: 'kill' });
      }
      if (isReplaced) void Array.fromAsync(join(healthy).records()).catch(() => {});
      await world.sleep(20_000);
    });
    return lines.filter((line) => line.startsWith('the share "workers"'));
  }

  it('if a datum was lost with two members of a share, but not with one', async () => {
    expect(await alertsAfter(1, { isReplaced: true })).toEqual([]);
    expect(await alertsAfter(2, { isReplaced: true })).toEqual([
      expect.stringContaining('skips the datum with the sequence number 0'),
    ]);
  });

  it('if a share expires with unprocessed data', async () => {
    expect(await alertsAfter(1, { isReplaced: false })).toEqual([
      expect.stringContaining('has lost data from the sequence number 0 on'),
    ]);
  });
});

describe('while the shares of a node wait for their time slice', () => {
  /** Makes each share of a node wait for `ms` whenever it checks its slice. */
  function delayShares({ host }: Node, ms: number): Disposable {
    const { check } = TimeSlices.prototype;
    return vi.spyOn(TimeSlices.prototype, 'check').mockImplementation(function (this: TimeSlices, loop) {
      const isShare = new Error('finds the caller').stack?.includes('shares/share.ts') === true;
      return isShare ? sleep(host.runtime, ms) : check.call(this, loop);
    });
  }

  it('the last data of a producer that closes reaches the members', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, worker } = await startNodes(world, 'producer', 'worker');
      const items = producer.streams.producer(Items);
      const consumer = join(worker);
      await items.when().subscribed();
      using _ = delayShares(producer, 3_000);
      const received: number[] = [];
      void (async () => {
        for await (const { n } of consumer) received.push(n);
      })();
      await sendItems(items, 60);
      await items.close();
      await world.sleep(30_000);
      expect(received).toEqual(range(0, 60));
    }));

  it('a member that has crashed meanwhile gets no datum, so that its loss does not count against one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, early, late, healthy } = await startNodes(
        world,
        'producer',
        'early',
        'late',
        'healthy',
      );
      const items = producer.streams.producer(Items);
      const consumer = join(early);
      await items.when().subscribed();
      await sendItems(items, 2);
      await consumer.receive();
      using _ = delayShares(producer, 1_000);
      void consumer.receive().catch(() => {});
      await world.sleep(100);
      early.host.crash({ mode: 'kill' });
      await world.sleep(2_000);
      expect(await join(late).receive()).toMatchObject({ n: 1 });
      late.host.crash({ mode: 'kill' });
      expect((await join(healthy).records().next()).value).toMatchObject({ datum: { n: 1 } });
    }));
});

it('an alert escapes the control characters in the name of a share', () =>
  inWorld({ seed: 1 }, async (world) => {
    const lines: string[] = [];
    using _ = { [Symbol.dispose]: setLogSink(({ message }) => void lines.push(message)) };
    const { producer, worker } = await startNodes(world, 'producer', 'worker');
    void producer.streams.producer(Items).send({ n: 0 });
    await worker.streams.consumer(Items, { share: 'a\n\u001b[2J' }).receive();
    worker.host.crash({ mode: 'kill' });
    await world.sleep(20_000);
    expect(lines.filter((line) => line.startsWith('the share'))).toEqual([
      expect.stringContaining(String.raw`the share "a\n\u001b[2J" of`),
    ]);
  }));
