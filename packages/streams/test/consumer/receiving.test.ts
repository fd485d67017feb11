import { bytesCodec, ClosedError, InvalidArgumentError, setLogSink } from '@mosaik/primitives';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { CriteriaError, type InvalidDatum, type ProducerOptions, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import {
  flood,
  gapsOf,
  type Item,
  Items,
  KILOBYTE,
  largest,
  numbersOf,
  range,
  readAll,
  sendItems,
} from '../support/traffic.ts';

describe('a consumer', () => {
  it('returns its data one by one, in batches, or without waiting', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const consumer = consumerNode.streams.consumer(Items);
      expect(consumer.tryReceive()).toBeUndefined();
      const first = consumer.receive();
      const producer = producerNode.streams.producer(Items);
      await sendItems(producer, 1_000);
      expect(await first).toEqual({ n: 0 });
      await world.sleep(100);
      expect(consumer.tryReceive()).toEqual({ n: 1 });
      for await (const batch of consumer.batches({ maxDatums: 100 })) {
        expect(batch.map(({ n }) => n)).toEqual(range(2, 102));
        break;
      }
      for await (const { n } of consumer) {
        expect(n).toBe(102);
        break;
      }
      expect(consumer.stats).toMatchObject({ datums: 1_000, gaps: 0, invalid: 0 });
      expect(consumer.producers[0]?.stats.lagDatums).toBeLessThan(1_000);
    });
  });

  it('that is closed ends all waits, and later ones fail at once', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const consumer = consumerNode.streams.consumer(Items);
      await consumer.when().subscribed();
      const received = consumer.receive().catch((error: unknown) => error);
      const iterated = consumer[Symbol.asyncIterator]().next();
      const recorded = consumer.records().next();
      const batched = consumer.batches().next();
      const read = consumer.readable.getReader().read();
      const aborted = consumer.receive({ signal: AbortSignal.abort() }).catch((error: Error) => error.name);
      expect(await aborted).toBe('AbortedError');
      await consumer.close();
      expect(await received).toBeInstanceOf(ClosedError);
      for (const end of await Promise.all([iterated, recorded, batched, read])) expect(end.done).toBe(true);
      expect(consumer.tryReceive()).toBeUndefined();
      expect(consumer.why()).toMatchObject({ isOnline: false, text: 'closed' });
      await producer.when().unsubscribed();
    });
  });

  it('takes no buffered datum with a signal that is aborted', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const consumer = consumerNode.streams.consumer(Items);
      await producer.when().subscribed();
      await producer.send({ n: 1, weight: KILOBYTE });
      await world.until(() => consumer.stats.unread === 1);
      await expect(consumer.receive({ signal: AbortSignal.abort() })).rejects.toMatchObject({
        code: 'ERR_ABORTED',
      });
      expect(consumer.stats.unread).toBe(1);
    });
  });

  it('buffers no more unread data than configured, here and at the producer', async () => {
    await inWorld({ seed: 3, network: { bytesPerSecond: 5e6 } }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items, {
        bufferBytes: 256 * 1024,
        disconnectLagging: false,
      });
      const consumer = consumerNode.streams.consumer(Items, { bufferBytes: 64 * 1024 });
      await consumer.when().subscribed();
      const held = largest(world, () => consumer.producers[0]?.stats.lagBytes ?? 0);
      const queued = largest(world, () => producer.consumers[0]?.stats.lagBytes ?? 0);
      const flow = flood(producer);
      await world.sleep(3_000);
      const sent = await flow.stop();
      expect(held.stop()).toBeLessThanOrEqual(64 * 1024);
      expect(queued.stop()).toBeLessThanOrEqual((256 + 64) * 1024);
      // Accepted data is in the two buffers and on the link between them.
      expect(sent).toBeLessThan(2_000);
      const seen = readAll(consumer);
      await world.sleep(2_000);
      expect(numbersOf(seen)).toEqual(range(0, sent));
    });
  });

  it('accepts a block that is larger than its buffer', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const seen = readAll(consumerNode.streams.consumer(Items, { bufferBytes: 10 }));
      await producer.when().online();
      for (let n = 0; n < 5; n++) await producer.send({ n, weight: new Uint8Array(100_000) });
      await world.sleep(500);
      expect(numbersOf(seen)).toEqual(range(0, 5));
    });
  });

  it('shares its node with others, each of which receives everything', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const all = [consumerNode, consumerNode, producerNode, producerNode].map(({ streams }) =>
        readAll(streams.consumer(Items)),
      );
      const producer = producerNode.streams.producer(Items, {
        onlineWhen: (subscribed) => subscribed.minimumOf(4),
      });
      await sendItems(producer, 500);
      await world.sleep(500);
      for (const seen of all) expect(numbersOf(seen)).toEqual(range(0, 500));
    });
  });

  it('receives only data that matches its criteria, and no other is sent', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const consumer = consumerNode.streams.consumer(Items, { criteria: { n: { $gte: 9_990 } } });
      const seen = readAll(consumer);
      await producer.when().online();
      await sendItems(producer, 10_000);
      await world.sleep(500);
      expect(numbersOf(seen)).toEqual(range(9_990, 10_000));
      expect(seen[0]).toMatchObject({ sequence: 9_990 });
      expect(gapsOf(seen)).toEqual([]);
      expect(consumer.stats.bytes).toBeLessThan(500);
      expect(() => consumerNode.streams.consumer(Items, { criteria: { n: { $near: 3 } } as never })).toThrow(
        CriteriaError,
      );
    });
  });

  it('refuses options out of range', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const consume = (options: object) => (): unknown => producerNode.streams.consumer(Items, options);
      expect(consume({ maxProducers: 0 })).toThrow(InvalidArgumentError);
      expect(consume({ bufferBytes: -1 })).toThrow(InvalidArgumentError);
      expect(() => producerNode.streams.producer(Items, { bufferBytes: 0 })).toThrow(InvalidArgumentError);
      await producerNode.streams.close();
      expect(consume({})).toThrow(ClosedError);
    });
  });
});

describe('a consumer whose buffer is full', () => {
  it('loses no gap, even without room for it', async () => {
    await inWorld({ seed: 10 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const onlineWhen: ProducerOptions<Item>['onlineWhen'] = (subscribed) => subscribed.minimumOf(0);
      const producer = producerNode.streams.producer(Items, { onlineWhen });
      const consumer = consumerNode.streams.consumer(Items, { bufferBytes: 1_050 });
      await producer.when().subscribed();
      await producer.send({ n: 0, weight: KILOBYTE });
      await world.until(() => (consumer.producers[0]?.stats.lagBytes ?? 0) > 1_000);
      const cut = world.faults.isolate(producerNode.host);
      await producer.when().unsubscribed();
      await sendItems(producer, 5, 1);
      cut.heal();
      // Accepted, but the gap has to wait, because the consumer does not read.
      await producer.when().subscribed();
      await world.sleep(30_000);
      const seen = readAll(consumer);
      await world.until(() => consumer.when().subscribed().isMet);
      await sendItems(producer, 3, 6);
      await world.sleep(1_000);
      expect(numbersOf(seen)).toEqual([0, 6, 7, 8]);
      expect(gapsOf(seen)).toMatchObject([{ from: 1, to: 6 }]);
    });
  });
});

describe('a datum that cannot be decoded', () => {
  const name = 'checked';
  /** The same stream for a producer that does not check its data. */
  const Unchecked = stream<unknown>(name);
  const Checked = stream(
    name,
    v.object({
      at: v.pipe(
        v.string(),
        v.transform((text) => text.length),
      ),
    }),
  );
  const Raw = stream<Uint8Array>(name, { codec: bytesCodec });

  it('is counted and reported with its position, and the stream continues', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const consumer = consumerNode.streams.consumer(Checked);
      const reports: InvalidDatum[] = [];
      const subscription = consumer.invalid.subscribe();
      void (async () => {
        for await (const event of subscription) if (event.type === 'invalid') reports.push(event);
      })();
      const producer = producerNode.streams.producer(Unchecked);
      await producer.send({ at: 'one' });
      await producer.send({ at: 2 });
      await producer.send({ at: 'three' });
      await world.until(() => consumer.stats.datums === 3);
      expect(consumer.stats).toMatchObject({ unread: 3, invalid: 0 });
      expect([await consumer.receive(), await consumer.receive()]).toEqual([{ at: 3 }, { at: 5 }]);
      await world.sleep(10);
      expect(consumer.stats).toMatchObject({ unread: 0, invalid: 1, gaps: 1 });
      expect(reports).toMatchObject([
        { sequence: 1, producer: producerNode.transport.local.peerId, epoch: producer.position.epoch },
      ]);
      expect(reports[0]?.error).toMatchObject({ code: 'ERR_DECODE', reason: 'schema' });
      const [metric] = consumerNode.transport.metrics.snapshot()['mosaik.streams.invalid'] ?? [];
      expect(metric).toMatchObject({ labels: { stream: name }, value: 1 });
    });
  });

  it('is reported on standard error once if the program does not handle gaps', async () => {
    const lines: string[] = [];
    using _ = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
    await inWorld({ seed: 10 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const handling = consumerNode.streams.consumer(Checked);
      const records = handling.records();
      const ignoring = consumerNode.streams.consumer(Checked);
      const producer = producerNode.streams.producer(Unchecked);
      await producer.when().subscribed().minimumOf(2);
      for (const at of [1, 2, 'three']) await producer.send({ at });
      expect((await records.next()).value).toMatchObject({ type: 'gap' });
      expect(lines).toEqual([]);
      expect(await ignoring.receive()).toEqual({ at: 5 });
      expect(ignoring.stats.gaps).toBe(2);
    });
    expect(lines).toEqual([expect.stringContaining('"checked" has skipped missing or invalid data')]);
  });

  it('because its bytes are invalid is reported as well', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const consumer = consumerNode.streams.consumer(Checked);
      const producer = producerNode.streams.producer(Raw);
      await producer.send(Uint8Array.of(0xff, 0xff));
      await producer.send(Uint8Array.of(0xa1, 0x62, 0x61, 0x74, 0x61, 0x78));
      expect(await consumer.receive()).toEqual({ at: 1 });
      expect(consumer.stats).toMatchObject({ invalid: 1, gaps: 1 });
    });
  });
});

it.each([Symbol.asyncIterator, 'batches', 'records'] as const)(
  'return ends the waiting read of an iterator of a consumer, and no other read: %s',
  async (method) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { node } = await startNodes(world, 'node');
      const consumer = node.streams.consumer(Items);
      const iterator = consumer[method]();
      const [before, left, after] = [consumer.receive(), iterator.next(), consumer.receive()];
      await iterator.return?.();
      await sendItems(node.streams.producer(Items), 3);
      expect([await before, (await left).done, await after]).toEqual([{ n: 0 }, true, { n: 1 }]);
    });
  },
);
