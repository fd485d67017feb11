import { createDiscovery } from '@mosaik/discovery';
import { setLogSink } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { eachSeed, isLongSimulation } from '@mosaik/testing/seeds';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { createStreams, type Epoch, type Gap, stream } from '../../src/index.ts';
import { ShareMember } from '../../src/producer/shares/share-member.ts';
import { addressOf, inWorld, type Node, startNode, startNodes } from '../support/cluster.ts';
import { Items, range, type Seen, sendItems } from '../support/traffic.ts';
import { runShareSwarm } from './share-swarm.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

describe('consumers that share a stream', () => {
  it('receive all data of a producer that closes after flushed(), also if they are slow', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, worker } = await startNodes(world, 'producer', 'worker');
      const items = producer.streams.producer(Items);
      const consumer = worker.streams.consumer(Items, { share: 'workers' });
      const processed: number[] = [];
      void (async () => {
        for await (const { n } of consumer) {
          await world.sleep(100);
          processed.push(n);
        }
      })();
      await items.when().subscribed();
      await items.flushed();
      await sendItems(items, 200);
      await items.flushed();
      await items.close();
      await world.sleep(30_000);
      expect(processed).toEqual(range(0, 200));
    });
  });

  it('receive the datum on which a consumer was working when its node closed', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, first, second } = await startNodes(world, 'producer', 'first', 'second');
      const items = producer.streams.producer(Items);
      const consumer = first.streams.consumer(Items, { share: 'workers' });
      await sendItems(items, 1);
      await consumer.receive();
      await first.streams.close();
      expect(await second.streams.consumer(Items, { share: 'workers' }).receive()).toMatchObject({ n: 0 });
    });
  });

  it('stop reading when their node begins to close, so that another one gets the rest', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, second } = await startNodes(world, 'producer', 'second');
      const transport = world.host('first').transport();
      const discovery = await createDiscovery({ transport, bootstrap: [addressOf(producer.host)] });
      const closing = new AbortController();
      const streams = createStreams({ transport, discovery, closing: closing.signal });
      const consumer = streams.consumer(Items, { share: 'workers' });
      await sendItems(producer.streams.producer(Items), 3);
      for await (const _ of consumer) closing.abort();
      expect(await second.streams.consumer(Items, { share: 'workers' }).receive()).toMatchObject({ n: 0 });
    });
  });

  it('do not keep flushed() waiting for an invalid datum that only a hung one has not rejected', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, hung, strict } = await startNodes(world, 'producer', 'hung', 'strict');
      const values = producer.streams.producer(stream<unknown>('values'));
      const Numbers = stream('values', z.number());
      hung.streams.consumer(Numbers, { share: 'workers' });
      await values.send(1);
      await world.sleep(1_000);
      const consumer = strict.streams.consumer(Numbers, { share: 'workers' });
      void Array.fromAsync(consumer);
      await values.when().subscribed().minimumOf(2);
      await values.send('text');
      await world.sleep(1_000);
      let isFlushed = false;
      void values.flushed().then(() => {
        isFlushed = true;
      });
      await world.until(() => isFlushed, { withinMs: 35_000 });
    });
  });

  it('do not keep flushed() waiting after the last one has left', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, worker } = await startNodes(world, 'producer', 'worker');
      const items = producer.streams.producer(Items);
      const consumer = worker.streams.consumer(Items, { share: 'workers' });
      await items.when().subscribed();
      await sendItems(items, 200);
      const startMs = world.now;
      await Promise.all([items.flushed(), consumer.close()]);
      expect(world.now - startMs).toBeLessThan(11_000);
    });
  });

  it('receive each datum once together, and a slow one receives less', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, ...workers } = await startNodes(world, 'producer', 'quick', 'steady', 'slow');
      const pauses = { quick: 0, steady: 10, slow: 500 };
      const processed = { quick: [] as number[], steady: [] as number[], slow: [] as number[] };
      const items = producer.streams.producer(Items);
      for (const name of ['quick', 'steady', 'slow'] as const) {
        const consumer = workers[name].streams.consumer(Items, { share: 'workers' });
        void (async () => {
          for await (const { n } of consumer) {
            if (pauses[name] > 0) await world.sleep(pauses[name]);
            processed[name].push(n);
          }
        })();
      }
      await items.when().subscribed().minimumOf(3);
      expect(items.consumers).toHaveLength(3);
      await sendItems(items, 1_000);
      const { quick, steady, slow } = processed;
      await world.until(() => quick.length + steady.length + slow.length === 1_000, { everyMs: 100 });
      expect([...quick, ...steady, ...slow].sort((a, b) => a - b)).toEqual(range(0, 1_000));
      expect(quick.length).toBeGreaterThan(steady.length);
      expect(slow.length).toBeLessThan(20);
    });
  });

  it.each([0, 2])(
    'keep up with data that is sent one by one, with %i ms of work for each',
    async (workMs) => {
      await inWorld({ seed: 1, network: { latencyMs: 50 } }, async (world) => {
        const { producer, node } = await startNodes(world, 'producer', 'node');
        const Numbers = stream<number>('numbers');
        const numbers = producer.streams.producer(Numbers);
        const consumer = node.streams.consumer(Numbers, { share: 'workers' });
        await numbers.when().subscribed();
        const processed: number[] = [];
        void (async () => {
          for await (const number of consumer) {
            if (workMs > 0) await world.sleep(workMs);
            processed.push(number);
          }
        })();
        for (const number of range(0, 2_000)) await Promise.all([numbers.send(number), world.sleep(5)]);
        await world.until(() => processed.length === 2_000, { withinMs: 1_000 });
        expect(processed).toEqual(range(0, 2_000));
      });
    },
  );

  it('delay the producer while one rejects all data and the other one hangs', async () => {
    await inWorld({ seed: 1, network: { latencyMs: 50 } }, async (world) => {
      const { producer, old, hung } = await startNodes(world, 'producer', 'old', 'hung');
      const Numbers = stream<number>('numbers');
      const numbers = producer.streams.producer(Numbers, { bufferBytes: 64 * 1024 });
      const rejecting = old.streams.consumer(stream('numbers', { schema: z.string() }), { share: 'workers' });
      hung.streams.consumer(Numbers, { share: 'workers' });
      await numbers.when().subscribed().minimumOf(2);
      void rejecting.receive();
      let sent = 0;
      void (async () => {
        for (; ; sent += 15_000) await Promise.all([numbers.sendMany(range(0, 15_000)), world.sleep(1)]);
      })();
      await world.sleep(60_000);
      const backlog = sent - rejecting.stats.invalid;
      await world.sleep(40_000);
      expect(sent - rejecting.stats.invalid).toBeLessThan(backlog + 30_000);
    });
  });

  it('get a gap if they return after hundreds of other shares have lost their consumers', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, node } = await startNodes(world, 'producer', 'node');
      const items = producer.streams.producer(Items);
      const join = async (share: string) => {
        const consumer = node.streams.consumer(Items, { share });
        await consumer.when().subscribed();
        return consumer;
      };
      const sinceMs = world.now;
      for (const number of [1, 0, ...range(1, 257)]) {
        await (await join(`share ${number}`)).close();
        await world.until(() => items.consumers.length === 0);
      }
      await using _other = node.streams.consumer(Items);
      await sendItems(items, 1);
      const firstOf = async (share: string) => (await (await join(share)).records().next()).value?.type;
      expect([await firstOf('share 1'), await firstOf('share 0')]).toEqual(['datum', 'gap']);
      expect(world.now - sinceMs).toBeLessThan(10_000);
    });
  });

  it('may write the keys of their criteria in another order', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producer, node } = await startNodes(world, 'producer', 'node');
      const items = producer.streams.producer(Items);
      let count = 0;
      for (const n of [
        { $gte: 0, $lt: 10 },
        { $lt: 10, $gte: 0 },
      ])
        void (async () => {
          for await (const _ of node.streams.consumer(Items, { share: 'a', criteria: { n } })) count++;
        })();
      await items.when().subscribed().minimumOf(2);
      await sendItems(items, 100);
      await world.sleep(1_000);
      expect(count).toBe(10);
    });
  });

  it('do not affect consumers without a share, or with another one', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producer, node } = await startNodes(world, 'producer', 'node');
      const items = producer.streams.producer(Items);
      const options = [
        { share: 'a' },
        { share: 'a' },
        { share: 'b' },
        { share: 'a', criteria: { n: { $lt: 10 } } },
        {},
      ];
      const consumers = options.map((one) => node.streams.consumer(Items, one));
      await items.when().subscribed().minimumOf(5);
      const counts = consumers.map(() => 0);
      consumers.forEach((consumer, index) => {
        void (async () => {
          for await (const _ of consumer) (counts[index] as number)++;
        })();
      });
      await sendItems(items, 100);
      await world.sleep(1_000);
      expect([(counts[0] as number) + (counts[1] as number), ...counts.slice(2)]).toEqual([
        100, 100, 10, 100,
      ]);
    });
  });

  it('pass unread data on when they are closed, and the last one finds it when it returns', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producer, first, second } = await startNodes(world, 'producer', 'first', 'second');
      const items = producer.streams.producer(Items);
      const open = (node: typeof first) => node.streams.consumer(Items, { share: 'workers' });
      const processed: number[] = [];
      const take = async (consumer: ReturnType<typeof open>, count: number): Promise<void> => {
        for (let index = 0; index < count; index++) processed.push((await consumer.receive()).n);
        await consumer.close();
      };
      const leaving = open(first);
      await items.when().subscribed();
      await sendItems(items, 500);
      await take(leaving, 123);
      await take(open(second), 77);
      await take(open(first), 300);
      expect(processed.sort((a, b) => a - b)).toEqual(range(0, 500));
    });
  });
});

describe('a datum that makes each consumer crash', () => {
  it('reaches two consumers of a share, and the others report a gap', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producer, ...workers } = await startNodes(world, 'producer', 'a', 'b', 'c');
      const items = producer.streams.producer(Items);
      const processed = new Set<number>();
      const gaps: Gap[] = [];
      for (const { host, streams } of Object.values(workers)) {
        const consumer = streams.consumer(Items, { share: 'workers' });
        const take = (record: Seen): void => {
          if (record.type === 'gap') gaps.push(record);
          else if (record.sequence === 50) host.crash({ mode: 'kill' });
          else processed.add(record.sequence);
        };
        void (async () => {
          for await (const record of consumer.records()) take(record);
        })();
      }
      await items.when().subscribed().minimumOf(3);
      await sendItems(items, 100);
      await world.until(() => processed.size === 99 && gaps.length > 0, { withinMs: 60_000 });
      expect(gaps).toMatchObject([{ from: 50, to: 51 }]);
      expect(Object.values(workers).filter(({ host }) => host.isUp)).toHaveLength(1);
    });
  });
});

describe.each([0, 4])(
  'members of a share that fail together, with %d own links per peer',
  (ownLinksPerPeer) => {
    /** Three members on one node precede a healthy one. Resolves with the first record of the healthy one. */
    async function firstRecord(world: World, fail: (producer: Node, failing: Node) => void): Promise<Seen> {
      const { producer, healthy } = await startNodes(world, 'producer', 'healthy');
      const bootstrap = [addressOf(producer.host)];
      const failing = await startNode(world.host('failing'), { bootstrap, ownLinksPerPeer });
      const items = producer.streams.producer(Items);
      for (const _ of range(0, 3)) failing.streams.consumer(Items, { share: 'workers' });
      await items.when().subscribed().minimumOf(3);
      const consumer = healthy.streams.consumer(Items, { share: 'workers' });
      await items.when().subscribed().minimumOf(4);
      await world.sleep(30_000);
      fail(producer, failing);
      await items.send({ n: 0 });
      return (await consumer.records().next()).value as Seen;
    }

    it.each(['kill', 'powerLoss'] as const)('lose no datum if their node fails by %s', async (mode) => {
      await inWorld({ seed: 1 }, async (world) => {
        const record = await firstRecord(world, (_, { host }) => host.crash({ mode }));
        expect(record).toMatchObject({ datum: { n: 0 } });
      });
    });

    it('lose no datum if their path to the producer is blocked', async () => {
      await inWorld({ seed: 1 }, async (world) => {
        const block = (a: Node, b: Node) => world.faults.partition([a.host], [b.host]);
        expect(await firstRecord(world, block)).toMatchObject({ datum: { n: 0 } });
      });
    });
  },
);

describe('members of a share that fail together while a report is in transit', () => {
  it.each(['kill', 'powerLoss'] as const)('lose no datum if the distant one fails by %s', async (mode) => {
    await inWorld({ seed: 1 }, async (world) => {
      const nodes = await startNodes(world, 'producer', 'near', 'distant', 'healthy');
      const { producer, near, distant, healthy } = nodes;
      world.faults.slow(producer.host, distant.host, { latencyMs: 100 });
      const items = producer.streams.producer(Items);
      near.streams.consumer(Items, { share: 'workers' });
      await items.when().subscribed();
      const records = distant.streams.consumer(Items, { share: 'workers' }).records();
      await items.when().subscribed().minimumOf(2);
      await sendItems(items, 2);
      const { value } = await records.next();
      if (value?.type !== 'datum') expect.unreachable();
      // The next read reports the datum as processed.
      void records.next();
      await world.sleep(10);
      near.host.crash({ mode: 'kill' });
      distant.host.crash({ mode });
      await world.sleep(1_000);
      const consumer = healthy.streams.consumer(Items, { share: 'workers' });
      expect((await consumer.records().next()).value).toMatchObject({ datum: { n: 1 - value.datum.n } });
    });
  });
});

it('producers that send at the same time choose different members of a share', () =>
  inWorld({ seed: 1 }, async (world) => {
    const names = ['first', 'second', 'third', 'fourth'] as const;
    const nodes = await startNodes(world, 'workers', ...names);
    const producers = names.map((name) => nodes[name].streams.producer(Items));
    const consumers = Array.from({ length: 20 }, () =>
      nodes.workers.streams.consumer(Items, { share: 'workers' }),
    );
    for (const producer of producers) await producer.when().subscribed().minimumOf(20);
    for (const producer of producers) await sendItems(producer, 1);
    await world.sleep(100);
    expect(consumers.filter((consumer) => consumer.tryReceive() !== undefined).length).toBeGreaterThan(2);
  }));

describe('consumers that share a stream while they crash, leave and are cut off', () => {
  it('process every datum, or report it as a gap', async () => {
    await eachSeed({ count: 4, long: 2_000 }, runShareSwarm);
  }, 3_600_000);

  it('would lose data if that of a lost consumer did not go to another one', async () => {
    vi.spyOn(ShareMember.prototype, 'unread', 'get').mockReturnValue([]);
    const problems: string[] = [];
    for (let seed = 1; seed <= 20 && problems.length === 0; seed++)
      await runShareSwarm(seed).catch((error: Error) => problems.push(error.message));
    expect(problems[0]).toMatch(/were lost without a gap/);
  }, 600_000);
});

it.each([
  ['reads nothing', Number.POSITIVE_INFINITY],
  ['is slow', 100],
])('a producer closes within five seconds although a share with a backlog %s', async (_, perDatumMs) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const Backlog = stream<number>('backlog');
    const consumer = consumerNode.streams.consumer(Backlog, { share: 'workers' });
    const producer = producerNode.streams.producer(Backlog);
    await producer.when().subscribed();
    const types: string[] = [];
    const read = async (): Promise<void> => {
      for await (const { type } of consumer.records()) {
        types.push(type);
        await world.sleep(100);
      }
    };
    if (Number.isFinite(perDatumMs)) void read();
    await producer.sendMany(Array.from({ length: 200 }, (_, index) => index));
    const startMs = world.now;
    await producer.close();
    expect(world.now - startMs).toBeLessThan(5_100);
    if (!Number.isFinite(perDatumMs)) void read();
    producerNode.streams.producer(Backlog);
    await world.until(() => types.includes('gap'), { withinMs: 30_000 });
  });
});

it.each([
  ['processes its data', 0],
  ['is killed', 1],
  ['is closed', 1],
] as const)('a closing producer whose last member of a share %s prints %d alerts', async (event, alerts) => {
  const lines: string[] = [];
  using _ = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const consumer = consumerNode.streams.consumer(Items, { share: 'workers' });
    const producer = producerNode.streams.producer(Items);
    await producer.when().subscribed();
    await producer.send({ n: 0 });
    const closing = producer.close();
    await world.sleep(1_000);
    if (event === 'processes its data') await consumer.receive();
    if (event === 'is killed') consumerNode.host.crash({ mode: 'kill' });
    else await consumer.close();
    await closing;
  });
  expect(lines.filter((line) => line.includes('before its shares had processed'))).toHaveLength(alerts);
});

describe('a closing producer whose share has expired without members', () => {
  it.each([
    ['alerts if the share had unprocessed data', { unread: 1, isReplaced: false, alerts: 1 }],
    ['does not alert if the share had processed all data', { unread: 0, isReplaced: false, alerts: 0 }],
    ['does not alert if a later member has received the gap', { unread: 1, isReplaced: true, alerts: 0 }],
  ])('%s', async (_, { unread, isReplaced, alerts }) => {
    const lines: string[] = [];
    using _sink = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const open = () => consumerNode.streams.consumer(Items, { share: 'workers' });
      const consumer = open();
      const producer = producerNode.streams.producer(Items);
      await producer.when().subscribed();
      await sendItems(producer, 1 + unread);
      await consumer.receive();
      await consumer.close();
      await world.sleep(20_000);
      if (isReplaced) expect((await open().records().next()).value).toMatchObject({ type: 'gap', from: 1 });
      await producer.close();
    });
    expect(lines.filter((line) => line.includes('before its shares had processed'))).toHaveLength(alerts);
  });
});

it('a producer alerts if a share without members loses data because its stream begins to be retained', async () => {
  const lines: string[] = [];
  using _ = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
  await inWorld({ seed: 1 }, async (world) => {
    const { streams } = (await startNodes(world, 'node')).node;
    const consumer = streams.consumer(Items, { share: 'workers' });
    const producer = streams.producer(Items);
    await producer.when().subscribed();
    await producer.send({ n: 0 });
    await consumer.close();
    await producer.when().unsubscribed();
    streams.journal(Items, { epoch: '00000000000000aa' as Epoch, next: 0, append: () => undefined });
    await world.until(() => lines.length > 0, { withinMs: 20_000 });
  });
  expect(lines).toEqual([expect.stringContaining('began another epoch before its shares had processed')]);
});

describe('a share that has lost data, after more than two thousand others have ended', () => {
  it.runIf(isLongSimulation).each([
    ['receives its gap if they had processed all data', 0, 'gap', 0],
    ['causes an alert if they have lost data, too', 1, 'datum', 1],
  ])('%s', async (_, unread, type, alerts) => {
    const lines: string[] = [];
    using _sink = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
    await inWorld({ seed: 1 }, async (world) => {
      const { streams } = (await startNodes(world, 'node')).node;
      const producer = streams.producer(Items);
      const visit = async (names: readonly string[], count: number): Promise<void> => {
        const consumers = names.map((share) => streams.consumer(Items, { share }));
        await producer.when().subscribed().minimumOf(names.length);
        await sendItems(producer, count);
        await Promise.all(consumers.map((consumer) => consumer.close()));
        await world.sleep(20_000);
      };
      await visit(['workers'], 1);
      for (let from = 0; from < 2_100; from += 300) await visit(range(from, from + 300).map(String), unread);
      const returned = streams.consumer(Items, { share: 'workers' });
      await producer.send({ n: 0 });
      expect((await returned.records().next()).value).toMatchObject({ type });
    });
    expect(lines.filter((line) => line.includes('get no gap if they return'))).toHaveLength(alerts);
  });
});
