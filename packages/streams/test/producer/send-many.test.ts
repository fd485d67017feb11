import { AbortedError, InvalidArgumentError, yieldNow } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import {
  DatumRefusedError,
  type Epoch,
  FullError,
  type Journal,
  ProducerClosedError,
  SendManyError,
  stream,
} from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { type Item, Items, KILOBYTE, numbersOf, range, readAll } from '../support/traffic.ts';

const small = (from: number, to: number): Item[] => range(from, to).map((n) => ({ n }));
const heavy = (from: number, to: number): Item[] => range(from, to).map((n) => ({ n, weight: KILOBYTE }));
const failureOf = (sent: Promise<void>): Promise<SendManyError<Item>> =>
  sent.then(
    () => expect.unreachable('sendMany has succeeded'),
    (error) => error,
  );
const journalWith = (append: Journal['append']): Journal => ({
  epoch: '00000000000000aa' as Epoch,
  next: 0,
  append,
});

describe('sendMany', () => {
  it.for([1, 2, 3])(
    'keeps the order of concurrent calls while the queue fills repeatedly (seed %i)',
    async (seed) => {
      await inWorld({ seed }, async (world) => {
        const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
        const producer = producerNode.streams.producer(Items, {
          bufferBytes: 64 * 1024,
          disconnectLagging: false,
        });
        const sent: Promise<void>[] = [];
        let next = 0;
        const sendSome = (): void => {
          for (let call = 0; call < 8; call++) {
            const count = Math.floor(world.runtime.random() * 400);
            sent.push(producer.sendMany(heavy(next, next + count)), producer.send({ n: next + count }));
            next += count + 1;
          }
        };
        sendSome();
        const seen = readAll(consumerNode.streams.consumer(Items));
        await Promise.all(sent);
        sendSome();
        await Promise.all(sent);
        await world.until(() => seen.length >= next);
        expect(numbersOf(seen)).toEqual(range(0, next));
      });
    },
  );

  it('stops at a refused datum, returns the rest, and lets later calls continue', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const rest = [{ n: 2, weight: Symbol('invalid') as never }, { n: 3 }];
      const failed = failureOf(producer.sendMany([...small(0, 2), ...rest]));
      const later = producer.send({ n: 4 });
      const seen = readAll(consumerNode.streams.consumer(Items));
      const error = await failed;
      expect(error).toBeInstanceOf(SendManyError);
      expect(error).toMatchObject({
        code: 'ERR_SEND_MANY',
        unsent: rest,
        cause: expect.any(DatumRefusedError),
      });
      expect(error.message).toContain('has sent 2 of 4 datums');
      await later;
      await world.until(() => seen.length >= 3);
      expect(numbersOf(seen)).toEqual([0, 1, 4]);
    });
  });

  it('counts its data, and numbers it like that of send, across blocks and large datums', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items, { disconnectLagging: false });
      const consumer = consumerNode.streams.consumer(Items);
      const seen = readAll(consumer);
      await producer.when().subscribed();
      // No message has room for both of them.
      const large = [300, 301].map((n) => ({ n, weight: new Uint8Array(9_000_000) }));
      await producer.sendMany([...heavy(0, 300), ...large, ...small(302, 600)]);
      await producer.send({ n: 600 });
      await world.until(() => seen.length >= 601);
      expect(seen).toMatchObject(range(0, 601).map((n) => ({ sequence: n, datum: { n } })));
      expect(producer.stats).toMatchObject({ datums: 601, bytes: consumer.stats.bytes });
    });
  });

  it.for(['aborted', 'closed'] as const)(
    'returns exactly the undelivered data when it is %s halfway',
    async (how) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
        const producer = producerNode.streams.producer(Items, {
          bufferBytes: 1_024,
          disconnectLagging: false,
        });
        const consumer = consumerNode.streams.consumer(Items, { bufferBytes: 1 });
        const controller = new AbortController();
        const failed = failureOf(producer.sendMany(heavy(0, 20_000), { signal: controller.signal }));
        await world.sleep(1_000);
        if (how === 'aborted') controller.abort();
        else void producer.close();
        const { cause, unsent } = await failed;
        expect(cause).toBeInstanceOf(how === 'aborted' ? AbortedError : ProducerClosedError);
        const seen = readAll(consumer);
        await world.sleep(4_000);
        expect(seen.length).toBeGreaterThan(0);
        expect([...numbersOf(seen), ...unsent.map(({ n }) => n)]).toEqual(range(0, 20_000));
      });
    },
  );

  it('resolves in a retained stream only when the last datum is stored', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const stores: (() => void)[] = [];
      producerNode.streams.journal(
        Items,
        journalWith(() => new Promise((resolve) => stores.push(resolve))),
      );
      let isSent = false;
      const sent = producerNode.streams
        .producer(Items)
        .sendMany(heavy(0, 150))
        .then(() => {
          isSent = true;
        });
      await world.sleep(100);
      expect(stores.length).toBe(3);
      for (const store of stores.slice(0, -1)) store();
      await world.sleep(100);
      expect(isSent).toBe(false);
      stores.at(-1)?.();
      await sent;
    });
  });

  it('returns all data from the first block that could not be stored, even if later ones were', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const blocks: number[] = [];
      const append: Journal['append'] = async ({ first }) => {
        const isSecond = blocks.push(first) === 2;
        await world.sleep(10);
        if (isSecond) throw new Error('the disk is full');
      };
      producerNode.streams.journal(Items, journalWith(append));
      const { unsent, uncertain, message } = await failureOf(
        producerNode.streams.producer(Items).sendMany(heavy(0, 150)),
      );
      expect(blocks.length).toBeGreaterThan(2);
      expect(unsent.map(({ n }) => n)).toEqual(range(blocks[1] as number, 150));
      expect(uncertain).toBe(unsent.length);
      expect(message).toContain(`${uncertain} more may be stored: the disk is full`);
    });
  });

  it('is completed by close, together with later calls, if there is room for the data', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const seen = readAll(consumerNode.streams.consumer(Items));
      await producer.when().online();
      const sent = [
        producer.sendMany(small(0, 6_000)),
        producer.send({ n: 6_000 }),
        producer.sendMany(small(6_001, 7_000)),
      ];
      await Promise.all([producer.close(), ...sent]);
      await world.until(() => seen.length >= 7_000);
      expect(numbersOf(seen)).toEqual(range(0, 7_000));
    });
  });

  it('is not overtaken by trySend', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      producerNode.streams.journal(
        Items,
        journalWith(() => undefined),
      );
      const producer = producerNode.streams.producer(Items);
      const sent = producer.sendMany(small(0, 5_000));
      expect(() => producer.trySend({ n: 5_000 })).toThrow(FullError);
      await sent;
      producer.trySend({ n: 5_000 });
    });
  });

  it('shares each turn of the event loop with the other producers of the node', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const producers = ['first', 'second'].map((name) => {
        const Numbers = stream<number>(name);
        producerNode.streams.journal(
          Numbers,
          journalWith(() => undefined),
        );
        return producerNode.streams.producer(Numbers);
      });
      const sent = producers.map((producer) => producer.sendMany(range(0, 30_000)));
      await Promise.race(sent);
      for (const { stats } of producers) expect(stats.datums).toBeGreaterThan(25_000);
      await Promise.all(sent);
    });
  });

  it('lets other events run during a large array, even if no queue fills', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      producerNode.streams.journal(
        Items,
        journalWith(() => undefined),
      );
      const producer = producerNode.streams.producer(Items);
      const sent = producer.sendMany(small(0, 50_000));
      await yieldNow(producerNode.host.runtime);
      expect(producer.stats.datums).toBeLessThan(20_000);
      await sent;
      expect(producer.stats.datums).toBe(50_000);
    });
  });

  it('reports an invalid datum that close reaches, and later calls are completed', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const producer = producerNode.streams.producer(Items);
      const consumer = consumerNode.streams.consumer(Items);
      await producer.when().online();
      const invalid = { n: () => 0 } as never;
      const failed = failureOf(producer.sendMany([...small(0, 200), invalid]));
      await Promise.all([producer.send({ n: 200 }), producer.close()]);
      expect(await failed).toMatchObject({ unsent: [invalid], cause: expect.any(DatumRefusedError) });
      const received: number[] = [];
      for (const _ of range(0, 201)) received.push((await consumer.receive()).n);
      expect(received).toEqual(range(0, 201));
    });
  });

  it('accepts an empty array at once, and rejects other arguments and closed producers', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const producer = producerNode.streams.producer(Items);
      await producer.sendMany([]);
      await expect(producer.sendMany({ n: 1 } as never)).rejects.toThrow(InvalidArgumentError);
      await producer.close();
      const error = await failureOf(producer.sendMany(small(0, 2)));
      expect(error).toMatchObject({ unsent: small(0, 2), cause: expect.any(ProducerClosedError) });
    });
  });
});
