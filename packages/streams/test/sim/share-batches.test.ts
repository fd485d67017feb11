/** @module-tag slow */

import { workPerTurn } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { stream } from '../../src/index.ts';
import { ShareFlushes } from '../../src/producer/shares/share-flushes.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { range } from '../support/traffic.ts';

/** Sends each datum in a block of its own. Returns the batches in which a consumer of a share then reads them. */
async function batchesOf(datums: readonly unknown[], msFor: (count: number) => number): Promise<unknown[][]> {
  const batches: unknown[][] = [];
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const Backlog = stream<unknown>('backlog');
    const consumer = consumerNode.streams.consumer(Backlog, { share: 'workers' });
    const producer = producerNode.streams.producer(Backlog);
    await producer.when().subscribed();
    for (const datum of datums) await Promise.all([producer.send(datum), world.sleep(1)]);
    for await (const batch of consumer.batches()) {
      batches.push(batch);
      if (batches.flat().length === datums.length) break;
      await world.sleep(msFor(batch.length));
    }
  });
  expect(batches.flat()).toEqual(datums);
  return batches;
}

const twice = (object: object) => [object, object];

describe('a consumer of a share with a backlog', () => {
  it('receives large batches if each batch takes 50 ms', async () => {
    expect((await batchesOf(range(0, 300), () => 50)).length).toBeLessThan(15);
  });

  it('receives large batches if each batch takes 500 ms', async () => {
    expect((await batchesOf(range(0, 300), () => 500)).length).toBeLessThan(20);
  });

  it('receives work for at most 250 ms at once if each datum takes 50 ms', async () => {
    const batches = await batchesOf(range(0, 30), (count) => count * 50);
    for (const { length } of batches) expect(length * 50).toBeLessThanOrEqual(250);
  });

  it('receives single datums of 200 ms each, apart from rare trials of two', async () => {
    const sizes = (await batchesOf(range(0, 300), (count) => count * 200)).map(({ length }) => length);
    expect(sizes.filter((size) => size > 1)).toEqual([2, 2, 2]);
  });

  it('gets single datums of 200 ms each if it does not read batches', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { node } = await startNodes(world, 'node');
      const Tasks = stream<number>('tasks');
      const consumer = node.streams.consumer(Tasks, { share: 'workers' });
      await node.streams.producer(Tasks).sendMany(range(0, 30));
      for (let count = 0; count < 30; count++) {
        await consumer.receive();
        expect(consumer.stats.unread).toBe(0);
        await world.sleep(200);
      }
    });
  });

  it('receives only single datums if each takes 2 s', async () => {
    expect(await batchesOf(range(0, 30), (count) => count * 2_000)).toHaveLength(30);
  });

  it('returns to large batches soon after each of several stalls', async () => {
    let reads = 0;
    const batches = await batchesOf(range(0, 4_000), () => (++reads % 35 === 0 ? 3_000 : 50));
    expect(batches.length).toBeLessThan(180);
  });

  it('mostly receives single datums if two take twice as long', async () => {
    const batches = await batchesOf(range(0, 300), (count) => count * 50);
    expect(batches.filter(({ length }) => length > 1).length).toBeLessThan(5);
  });

  it('receives large batches of datums that contain lists of objects', async () => {
    const orders = range(0, 300).map((n) => [twice({ line: n }), twice({ note: n })].slice(0, n % 3));
    expect((await batchesOf(orders, () => 0)).length).toBeLessThan(15);
  });

  it('receives datums separately if their lists have different keys', async () => {
    const datums = range(0, 30).map((n) => twice(n % 2 === 0 ? { bid: n } : { ask: n }));
    expect(await batchesOf(datums, () => 0)).toHaveLength(30);
  });
});

it('a flush after a large block does not wait for later data', async () => {
  // With some of these counts, the block ends while the share has room for the next one.
  for (let count = 340; count < 352; count++)
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, workerNode } = await startNodes(world, 'producerNode', 'workerNode');
      const Numbers = stream<number>('numbers');
      const producer = producerNode.streams.producer(Numbers);
      const work = async (): Promise<void> => {
        for await (const workMs of workerNode.streams.consumer(Numbers, { share: 'workers' }))
          await world.sleep(workMs);
      };
      void work();
      await world.sleep(1_000);
      await producer.sendMany(Array(count).fill(1));
      const sinceMs = world.now;
      const flushed = producer.flushed();
      await world.sleep(20);
      await producer.sendMany(Array(500).fill(1_000));
      await flushed;
      expect(world.now - sinceMs).toBeLessThan(1_000);
    });
});

it('flushes that wait for a share end in order, and do not add work to each report of a member', async () => {
  const clockReads = async (isFlushing: boolean): Promise<number> => {
    let reads = 0;
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, workerNode } = await startNodes(world, 'producerNode', 'workerNode');
      const Numbers = stream<number>('numbers');
      const producer = producerNode.streams.producer(Numbers);
      let received = 0;
      const work = async (): Promise<void> => {
        for await (const _ of workerNode.streams.consumer(Numbers, { share: 'workers' })) {
          received++;
          await world.sleep(200);
        }
      };
      void Promise.all(range(0, 10).map(work));
      await producer.when().subscribed().minimumOf(10);
      using now = vi.spyOn(producerNode.host.runtime, 'now');
      const flushed: number[] = [];
      for (const n of range(0, 200)) {
        await producer.send(n);
        if (isFlushing) void producer.flushed().then(() => flushed.push(n));
        await world.sleep(1);
      }
      expect(flushed.length).toBeLessThan(50);
      while (received < 200) await world.sleep(200);
      expect(flushed).toEqual(range(0, isFlushing ? 200 : 0));
      reads = now.mock.calls.length;
    });
    return reads;
  };
  expect(await clockReads(true)).toBeLessThan(1.5 * (await clockReads(false)));
});

it('a flush waits for data that has returned to a share since an earlier flush, which still waits for another share', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, workerNode } = await startNodes(world, 'producerNode', 'workerNode');
    const Numbers = stream<number>('numbers');
    const producer = producerNode.streams.producer(Numbers);
    const join = (share: string) => workerNode.streams.consumer(Numbers, { share });
    const [leaving, busy, slow] = [join('first'), join('first'), join('second')];
    workerNode.streams.consumer(Numbers);
    await producer.when().subscribed().minimumOf(4);
    await producer.sendMany([1, 2]);
    void producer.flushed();
    await world.sleep(500);
    const received = [await busy.receive()];
    await leaving.close();
    await world.sleep(500);
    const onFlushed = vi.fn();
    const flushed = producer.flushed().then(onFlushed);
    await slow.receive();
    await slow.receive();
    await world.sleep(5_000);
    expect(onFlushed).not.toHaveBeenCalled();
    received.push(await busy.receive());
    await flushed;
    expect(received.sort()).toEqual([1, 2]);
  }));

it('concurrent flushes wait only once for each share, also if the first caller aborts', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, workerNode } = await startNodes(world, 'producerNode', 'workerNode');
    const Numbers = stream<number>('numbers');
    const producer = producerNode.streams.producer(Numbers);
    const consumers = range(0, 10).map((n) => workerNode.streams.consumer(Numbers, { share: `share ${n}` }));
    await producer.when().subscribed().minimumOf(10);
    using waits = vi.spyOn(ShareFlushes.prototype, 'wait');
    await producer.sendMany(range(0, 3));
    const first = new AbortController();
    const aborted = producer.flushed({ signal: first.signal }).catch((error: unknown) => error);
    const onFlushed = vi.fn();
    const flushed = Promise.all(range(0, 100).map(() => producer.flushed().then(onFlushed)));
    await world.sleep(500);
    first.abort();
    expect(await aborted).toMatchObject({ code: 'ERR_ABORTED' });
    await world.sleep(500);
    expect(onFlushed).not.toHaveBeenCalled();
    for (const consumer of consumers) for (const _ of range(0, 3)) await consumer.receive();
    await flushed;
    expect(waits.mock.calls.length).toBeLessThanOrEqual(20);
  }));

it('a burst for many shares lets other events of the producer run, and reaches each share in order', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode } = await startNodes(world, 'producerNode');
    const work = workPerTurn(producerNode.host.runtime, 0.1);
    const Items = stream<number>('items');
    const consumers = range(0, 200).map((n) => producerNode.streams.consumer(Items, { share: `share ${n}` }));
    const producer = producerNode.streams.producer(Items);
    await producer.when().subscribed().minimumOf(consumers.length);
    const items = range(0, 100);
    const received = consumers.map(async (consumer) => {
      const datums: number[] = [];
      while (datums.length < items.length) {
        datums.push(await consumer.receive());
        work.count();
      }
      return datums;
    });
    await producer.sendMany(items);
    expect(await Promise.all(received)).toEqual(consumers.map(() => items));
    expect(work.max).toBeLessThan(500);
  }));
