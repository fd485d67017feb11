import { AbortedError, InvalidArgumentError } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { DatumRefusedError, FullError, OfflineError, ProducerClosedError, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import {
  flood,
  type Item,
  Items,
  KILOBYTE,
  numbersOf,
  range,
  readAll,
  sendItems,
} from '../support/traffic.ts';

const Positive = stream('positive', z.object({ value: z.number().positive() }));

describe('trySend', () => {
  it('returns the datum: offline, full, closed', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items, { bufferBytes: 1_024 });
      const datum: Item = { n: 1 };
      const failure = (): unknown => {
        try {
          for (;;) producer.trySend(datum);
        } catch (error) {
          return error;
        }
      };
      expect(failure()).toBeInstanceOf(OfflineError);
      expect(failure()).toMatchObject({ code: 'ERR_STREAM_OFFLINE', datum });
      expect((failure() as Error).message).toContain('at least 1 consumer');
      // A separate link takes a quarter of a megabyte, and then the queue fills up.
      consumerNode.streams.consumer(Items, { bufferBytes: 1 });
      await producer.when().online();
      const full = failure();
      expect(full).toBeInstanceOf(FullError);
      expect(full).toMatchObject({ code: 'ERR_STREAM_FULL', datum });
      const closing = producer.close();
      expect(failure()).toBeInstanceOf(ProducerClosedError);
      expect(failure()).toMatchObject({ code: 'ERR_CLOSED', datum });
      await closing;
    });
  });
});

describe('send', () => {
  it('waits until the producer is online, in the order of the calls, and ends when it is aborted', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const controller = new AbortController();
      const sent = range(0, 10).map((n) =>
        producer.send({ n }, n === 5 ? { signal: controller.signal } : {}).then(
          () => n,
          (error: Error) => error,
        ),
      );
      await world.sleep(1_000);
      controller.abort();
      expect(await sent[5]).toBeInstanceOf(AbortedError);
      const seen = readAll(consumerNode.streams.consumer(Items));
      await Promise.all(sent);
      await world.sleep(100);
      expect(numbersOf(seen)).toEqual([0, 1, 2, 3, 4, 6, 7, 8, 9]);
      expect(producer.stats.datums).toBe(9);
      await expect(producer.send({ n: 0 }, { signal: AbortSignal.abort() })).rejects.toThrow(AbortedError);
    });
  });

  it('that waits when the producer is closed returns its datum', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const producer = producerNode.streams.producer(Items);
      const sent = range(0, 5).map((n) => producer.send({ n }).catch((error: unknown) => error));
      await producer.close();
      expect(await Promise.all(sent)).toMatchObject(
        range(0, 5).map((n) => ({ code: 'ERR_CLOSED', datum: { n } })),
      );
      await expect(producer.send({ n: 9 })).rejects.toMatchObject({
        name: 'ProducerClosedError',
        datum: { n: 9 },
      });
    });
  });

  it('limits how many calls can wait', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const producer = producerNode.streams.producer(Items);
      const waiting = range(0, 16_384).map((n) => producer.send({ n }).catch(() => {}));
      await expect(producer.send({ n: -1 })).rejects.toMatchObject({
        code: 'ERR_TOO_MANY_WAITING',
        datum: { n: -1 },
      });
      await producer.close();
      await Promise.all(waiting);
    });
  });

  it('refuses data that the schema rejects with its issues, and data that cannot be encoded or is too large', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const producer = producerNode.streams.producer(Positive);
      const error = await producer.send({ value: -1 }).catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(DatumRefusedError);
      expect(error).toMatchObject({
        code: 'ERR_DATUM_REFUSED',
        datum: { value: -1 },
        issues: [{ path: ['value'] }],
      });
      expect(() => producer.trySend({ value: 'x' as never })).toThrow(DatumRefusedError);
      const items = producerNode.streams.producer(stream<unknown>('anything'));
      await expect(items.send(() => {})).rejects.toMatchObject({ issues: [] });
      await expect(items.send(new Uint8Array(17 * 1024 * 1024))).rejects.toThrow('at most 16646144');
    });
  });
});

describe('the handles of a producer', () => {
  it('share one producer, which ends with the last of them', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const acceptIf = (): boolean => true;
      const first = producerNode.streams.producer(Items, { acceptIf });
      const second = producerNode.streams.producer(Items);
      expect(second.position).toEqual(first.position);
      expect(() => producerNode.streams.producer(Items, { maxConsumers: 3 })).toThrow(InvalidArgumentError);
      const seen = readAll(consumerNode.streams.consumer(Items));
      await first.send({ n: 0 });
      await first.close();
      await expect(first.send({ n: 1 })).rejects.toThrow(ProducerClosedError);
      await second.send({ n: 1 });
      await second.close();
      await world.sleep(500);
      expect(numbersOf(seen)).toEqual([0, 1]);
      expect(producerNode.streams.producers).toEqual([]);
      expect(producerNode.discovery.me.streams).toEqual([]);
      await using third = producerNode.streams.producer(Items, { maxConsumers: 3 });
      expect(third.position.epoch).not.toBe(first.position.epoch);
    });
  });
});

it('a flush that waits for a stalled consumer can be aborted, and a later one resolves when it reads', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const producer = producerNode.streams.producer(Items, { disconnectLagging: false });
    const consumer = consumerNode.streams.consumer(Items);
    await producer.when().online();
    const weight = new Uint8Array(100_000);
    for (let n = 0; (producer.consumers[0]?.stats.lagBytes ?? 0) === 0; n++) {
      await producer.send({ n, weight });
      await world.sleep(10);
    }
    const stop = new AbortController();
    const [aborted, later] = [producer.flushed({ signal: stop.signal }), producer.flushed()];
    stop.abort();
    await expect(aborted).rejects.toMatchObject({ code: 'ERR_ABORTED' });
    readAll(consumer);
    await later;
    expect(producer.consumers[0]?.stats.lagBytes).toBe(0);
  }));

describe('the statistics of a producer', () => {
  it('contain its channels, its state and its metrics', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      expect(producer.why()).toMatchObject({ isOnline: false, facts: { subscribed: 0 } });
      expect(producer.why().text).toBe('offline: needs at least 1 consumer, none subscribed');
      const consumer = consumerNode.streams.consumer(Items);
      readAll(consumer);
      await sendItems(producer, 1_000);
      await producer.flushed();
      await world.sleep(2_000);
      const [channel] = producer.consumers;
      expect(channel).toMatchObject({ state: 'live', peer: { peer: consumerNode.transport.local.peerId } });
      expect(channel?.stats).toMatchObject({ datums: 1_000, lagDatums: 0, lastError: undefined });
      expect(`${channel?.stats}`).toMatch(/^1000 datums, \d+\.\d KiB in 2\.\d s$/);
      expect(`${consumer.producers[0]?.stats}`).toMatch(/^1000 datums, \d+\.\d KiB in 2\.\d s$/);
      expect(producer.stats).toMatchObject({ datums: 1_000, refused: 0, droppedTooSlow: 0, undelivered: 0 });
      const value = (from: typeof producerNode, metric: string): number | undefined =>
        from.transport.metrics
          .snapshot()
          [`mosaik.streams.${metric}`]?.find(({ labels }) => labels['stream'] === 'items')?.value;
      expect(value(producerNode, 'sent.datums')).toBe(1_000);
      expect(value(producerNode, 'consumers')).toBe(1);
      expect(value(consumerNode, 'received.datums')).toBe(1_000);
      expect(value(producerNode, 'sent.bytes')).toBe(value(consumerNode, 'received.bytes'));
      expect(value(consumerNode, 'gaps')).toBe(0);
    });
  });
});

describe('onUndelivered', () => {
  it('reports undelivered data, and no other', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      const undelivered: number[] = [];
      const producer = producerNode.streams.producer(Items, {
        onlineWhen: (subscribed) => subscribed.minimumOf(0),
        onUndelivered: ({ n }) => undelivered.push(n),
      });
      await sendItems(producer, 3);
      await world.sleep(1);
      expect(undelivered).toEqual([0, 1, 2]);
      firstConsumerNode.streams.consumer(Items, { criteria: { n: { $lt: 15 } } });
      secondConsumerNode.streams.consumer(Items, { criteria: { n: { $gte: 18 } } });
      await producer.when().subscribed().minimumOf(2);
      await sendItems(producer, 10, 10);
      await producer.flushed();
      expect(undelivered.slice(3)).toEqual([15, 16, 17]);
      expect(producer.stats.undelivered).toBe(6);
    });
  });

  it('reports data that was queued for a disconnected consumer, and an error in the callback has no effect on other consumers', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      let reported = 0;
      const producer = producerNode.streams.producer(Items, {
        onUndelivered: () => {
          reported++;
          throw new Error('a bug of the user');
        },
      });
      consumerNode.streams.consumer(Items, { bufferBytes: 1 });
      await producer.when().online();
      const flow = flood(producer);
      await world.sleep(1_000);
      const lag = producer.consumers[0]?.stats.lagDatums ?? 0;
      expect(lag).toBeGreaterThan(100);
      consumerNode.host.crash();
      await producer.when().offline();
      await flow.stop();
      expect(reported).toBeGreaterThanOrEqual(lag);
      expect(producer.stats.undelivered).toBe(reported);
    });
  });
});

describe('the rate limit of a producer', () => {
  it('is kept, and shared fairly', async () => {
    await inWorld({ seed: 10 }, async (world) => {
      const nodes = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
        'thirdConsumerNode',
      );
      const limits = { maxEgressBytesPerSecond: 600_000, bufferBytes: 512 * 1024 };
      const producer = nodes.producerNode.streams.producer(Items, limits);
      const consumers = [nodes.firstConsumerNode, nodes.secondConsumerNode, nodes.thirdConsumerNode].map(
        ({ streams }) => streams.consumer(Items),
      );
      for (const consumer of consumers) readAll(consumer);
      await producer.when().subscribed().minimumOf(3);
      const flow = flood(producer, KILOBYTE);
      await world.sleep(20_000);
      const received = consumers.map(({ stats }) => stats.bytes);
      for (const bytes of received) expect(bytes / 20).toBeGreaterThan(190_000);
      for (const bytes of received) expect(bytes / 20).toBeLessThan(215_000);
      expect(producer.stats.droppedTooSlow).toBe(0);
      await flow.stop();
    });
  });
});

describe('the ends of a stream as Web Streams', () => {
  it('pipe from one to the other, and close together', async () => {
    await inWorld({ seed: 11 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const reader = consumerNode.streams.consumer(Items).readable.getReader();
      const source = new ReadableStream<Item>({
        start(controller) {
          for (let n = 0; n < 100; n++) controller.enqueue({ n });
          controller.close();
        },
      });
      await source.pipeTo(producer.writable);
      await expect(producer.send({ n: 100 })).rejects.toThrow(ProducerClosedError);
      for (let n = 0; n < 100; n++) expect(await reader.read()).toEqual({ done: false, value: { n } });
      await reader.cancel();
      expect(consumerNode.streams.consumers).toEqual([]);
    });
  });

  it('end a pending write when the writer aborts', async () => {
    await inWorld({ seed: 12 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const producer = producerNode.streams.producer(Items);
      const writer = producer.writable.getWriter();
      const written = writer.write({ n: 1 }).catch((error: unknown) => error);
      await world.sleep(10);
      await writer.abort(new Error('enough'));
      expect(await written).toBeInstanceOf(Error);
      expect(producerNode.streams.producers).toEqual([]);
    });
  });
});
