import { createDiscovery } from '@mosaik/discovery';
import { bytesCodec, encodeCbor, idToBytes } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { CloseCode, type Link, type LinkEnd } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { type Producer, StreamCode, stream } from '../../src/index.ts';
import { BlockWriter } from '../../src/wire/block-writer.ts';
import {
  type Epoch,
  encodeAccepted,
  encodeFinished,
  encodeSubscribe,
  Kind,
} from '../../src/wire/messages.ts';
import { streamProtocol } from '../../src/wire/protocol.ts';
import { inWorld, type Node, startNodes } from '../support/cluster.ts';
import {
  gapsOf,
  type Item,
  Items,
  KILOBYTE,
  numbersOf,
  range,
  readAll,
  sendItems,
} from '../support/traffic.ts';

type RawLink = Link<Uint8Array>;

function subscribe(node: Node, criteria?: unknown): Uint8Array {
  return encodeSubscribe({ stream: Items.id, criteria, entry: node.discovery.signedMe });
}

/** A producer with a correct consumer, and a node that violates the protocol. */
async function withAttacker(
  seed: number,
  test: (cast: { world: World; target: Node; attacker: Node; producer: Producer<Item> }) => Promise<void>,
): Promise<void> {
  await inWorld({ seed }, async (world) => {
    const { target, honest, attacker } = await startNodes(world, 'target', 'honest', 'attacker');
    const producer = target.streams.producer(Items, { maxConsumers: 64 });
    const consumer = honest.streams.consumer(Items);
    const seen = readAll(consumer);
    await producer.when().online();
    await attacker.discovery.watch().until((catalog) => catalog.size === 2);
    await sendItems(producer, 100);
    await test({ world, target, attacker, producer });
    await sendItems(producer, 100, 100);
    await world.sleep(1_000);
    expect(numbersOf(seen).filter((n) => n < 1_000)).toEqual(range(0, 200));
    expect(gapsOf(seen)).toEqual([]);
    expect(consumer.producers[0]?.stats.lastError).toBeUndefined();
  });
}

function message(kind: number, body: unknown): Uint8Array {
  const encoded = encodeCbor(body);
  const bytes = new Uint8Array(1 + encoded.length);
  bytes[0] = kind;
  bytes.set(encoded, 1);
  return bytes;
}

function openTo(target: Node, from: Node): Promise<RawLink> {
  return from.transport.open(target.transport.local.peerId, streamProtocol);
}

function refusedBy(node: Node): Record<string, number> {
  const points = node.transport.metrics.snapshot()['mosaik.streams.refused'] ?? [];
  return Object.fromEntries(points.map(({ labels, value }) => [String(labels['code']), value]));
}

const closed = (code: number): object => ({ kind: 'closed', by: 'remote', code });

describe('a subscriber that violates the protocol', () => {
  const id = idToBytes(Items.id);
  const subscription = (...body: unknown[]): Uint8Array => message(Kind.Subscribe, body);
  const cases: Record<string, Uint8Array> = {
    nothing: new Uint8Array(0),
    garbage: Uint8Array.of(0xff, 1, 2, 3),
    'a block': Uint8Array.of(Kind.Block, 0, 0, 1, 7),
    'no list': message(Kind.Subscribe, 'hello'),
    'half of a subscription': subscription(id, null, new Uint8Array(9)).slice(0, 20),
    'criteria that are none': subscription(id, 'n > 3', new Uint8Array(0)),
    'an operator that runs code': subscription(id, { $where: 'while (true) {}' }, new Uint8Array(0)),
    'criteria that cost too much': subscription(
      id,
      { $or: Array.from({ length: 500 }, (_, n) => ({ n })) },
      new Uint8Array(0),
    ),
  };
  it.each(Object.entries(cases))('%s is refused as malformed', (_, bytes) =>
    withAttacker(1, async ({ target, attacker }) => {
      const link = await openTo(target, attacker);
      await link.sendEncoded(bytes);
      expect(await link.ended).toMatchObject(closed(StreamCode.Malformed));
      expect(refusedBy(target)).toEqual({ [StreamCode.Malformed]: 1 });
    }),
  );

  it('a subscription that is too large is refused by its header', () =>
    withAttacker(1, async ({ target, attacker }) => {
      const boundless = { ...streamProtocol, maxRequestBytes: streamProtocol.maxFrameBytes };
      const link = await attacker.transport.open(target.transport.local.peerId, boundless);
      await link.sendEncoded(subscription(id, null, new Uint8Array(300 * 1024)));
      expect(await link.ended).toMatchObject(closed(CloseCode.FrameTooLarge));
    }));

  it('another stream is answered with an unknown stream', () =>
    withAttacker(2, async ({ target, attacker }) => {
      const link = await openTo(target, attacker);
      const entry = attacker.discovery.signedMe;
      await link.sendEncoded(encodeSubscribe({ stream: stream('none').id, criteria: undefined, entry }));
      expect(await link.ended).toMatchObject(closed(StreamCode.StreamNotFound));
    }));

  it('nothing at all is refused after ten seconds', () =>
    withAttacker(3, async ({ world, target, attacker }) => {
      const link = await openTo(target, attacker);
      await world.sleep(9_000);
      expect(link.end).toBeUndefined();
      expect(await link.ended).toMatchObject(closed(StreamCode.Timeout));
      expect(refusedBy(target)).toEqual({ [StreamCode.Timeout]: 1 });
    }));

  it('random bytes after it was accepted are skipped, and use no memory', () =>
    withAttacker(4, async ({ world, target, attacker, producer }) => {
      const link = await openTo(target, attacker);
      await link.sendEncoded(subscribe(attacker));
      await producer.when().subscribed().minimumOf(2);
      for (let n = 0; n < 3_000; n++) await link.sendEncoded(KILOBYTE);
      await world.sleep(1_000);
      expect(producer.consumers).toHaveLength(2);
      const unread = target.transport.links().map(({ stats }) => stats.unreadBytes);
      expect(Math.max(...unread)).toBe(0);
      await link.close();
    }));
});

describe('a subscriber that subscribes a thousand times', () => {
  it('has 32 subscriptions, and the others are refused', () =>
    withAttacker(5, async ({ world, target, attacker, producer }) => {
      const outcomes: Record<string, number> = {};
      const attempt = async (): Promise<string> => {
        const link = await openTo(target, attacker);
        await link.sendEncoded(subscribe(attacker));
        const answer = await link.receive();
        return answer === undefined ? 'over' : 'accepted';
      };
      const codeOf = (error: { end?: LinkEnd; name: string }): string =>
        error.end !== undefined && 'code' in error.end ? String(error.end.code) : error.name;
      await Promise.all(
        Array.from({ length: 1_000 }, async () => {
          const outcome = await attempt().catch(codeOf);
          outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
        }),
      );
      await world.sleep(100);
      expect(outcomes['accepted']).toBe(32);
      expect(Object.values(outcomes).reduce((sum, count) => sum + count, 0)).toBe(1_000);
      // Beyond a certain rate, the transport refuses the links.
      expect(Object.keys(outcomes).sort()).toEqual([String(StreamCode.NoCapacity), '429', 'accepted'].sort());
      expect(
        producer.consumers.filter(({ peer }) => peer.peer === attacker.transport.local.peerId),
      ).toHaveLength(32);
    }));
});

describe('a subscriber with expensive criteria', () => {
  it('has one budget for all of them together, in which equal ones count once', () =>
    withAttacker(9, async ({ target, attacker, producer }) => {
      const entry = attacker.discovery.signedMe;
      const subscribeTo = async (index: number): Promise<RawLink> => {
        const $or = Array.from({ length: 127 }, (_, value) => ({ n: `${index} ${value}` }));
        const link = await openTo(target, attacker);
        await link.sendEncoded(encodeSubscribe({ stream: Items.id, criteria: { $or }, entry }));
        return link;
      };
      for (const index of [1, 2, 3, 4, 1]) await subscribeTo(index);
      await producer.when().subscribed().minimumOf(6);
      const refused = await subscribeTo(5);
      expect(await refused.ended).toMatchObject(closed(StreamCode.NoCapacity));
      expect(producer.consumers).toHaveLength(6);
    }));

  it('takes a tenth of the time of a producer, however often it comes back', () =>
    withAttacker(12, async ({ world, target, attacker, producer }) => {
      const { runtime } = target.transport;
      const now = runtime.now.bind(runtime);
      let spentMs = 0;
      Object.assign(runtime, { now: () => now() + spentMs });
      // Reading this field takes 5 ms. It is not enumerable, so only criteria read it.
      const slow = { get: () => (spentMs += 5) };
      const criteria = { slow: 0 };
      const codes = new Set<number | undefined>();
      const comeBack = async (): Promise<void> => {
        for (;;) {
          const link = await openTo(target, attacker);
          await link.sendEncoded(subscribe(attacker, criteria));
          const end = await link.ended;
          codes.add('code' in end ? end.code : undefined);
        }
      };
      comeBack().catch(() => {});
      await producer.when().subscribed().minimumOf(2);
      const startMs = runtime.now();
      for (let n = 1_000; n < 3_000; n++) {
        await producer.send(Object.defineProperty({ n }, 'slow', slow));
        await world.sleep(5);
      }
      // A tenth, and the 250 ms that a peer may take at once.
      expect(spentMs).toBeLessThan(0.1 * (runtime.now() - startMs) + 300);
      expect(spentMs).toBeGreaterThan(500);
      expect(codes).toContain(StreamCode.CostlyCriteria);
    }));
});

describe('a subscriber that never reads', () => {
  it('is dropped as too slow, and uses only the memory of its queue', () =>
    withAttacker(6, async ({ world, target, attacker, producer }) => {
      const link = await openTo(target, attacker);
      await link.sendEncoded(subscribe(attacker));
      await producer.when().subscribed().minimumOf(2);
      let queued = 0;
      for (let n = 1_000; n < 20_000 && producer.stats.droppedTooSlow === 0; n++) {
        await producer.send({ n, weight: KILOBYTE });
        queued = Math.max(queued, ...producer.consumers.map(({ stats }) => stats.lagBytes));
      }
      await world.sleep(10);
      expect(producer.stats.droppedTooSlow).toBe(1);
      expect(queued).toBeLessThan(8.1 * 1024 * 1024);
      expect(target.streams.producers).toHaveLength(1);
    }));
});

describe('a subscriber that reads none of many subscriptions with different criteria', () => {
  it('uses the memory of four queues, and a consumer that reads misses nothing', async () => {
    await inWorld({ seed: 11 }, async (world) => {
      const { target, honest, attacker } = await startNodes(world, 'target', 'honest', 'attacker');
      const bufferBytes = 1024 * 1024;
      const producer = target.streams.producer(Items, { bufferBytes });
      const seen = readAll(honest.streams.consumer(Items));
      await attacker.discovery.watch().until((catalog) => catalog.size === 2);
      for (let index = 0; index < 20; index++) {
        const link = await openTo(target, attacker);
        await link.sendEncoded(subscribe(attacker, { n: { $gt: -1 - index } }));
      }
      await producer.when().subscribed().minimumOf(21);
      let queued = 0;
      for (let n = 0; n < 2_000; n++) {
        await producer.send({ n, weight: KILOBYTE });
        queued = Math.max(
          queued,
          producer.consumers.reduce((sum, { stats }) => sum + stats.lagBytes, 0),
        );
      }
      await world.until(() => numbersOf(seen).length === 2_000);
      expect(queued).toBeGreaterThan(2 * bufferBytes);
      expect(queued).toBeLessThan(5 * bufferBytes);
      expect(gapsOf(seen)).toEqual([]);
    });
  });
});

describe('a subscriber that pauses its subscriptions one after the other', () => {
  it('delays the other consumers no longer than with a single subscription', async () => {
    await inWorld({ seed: 12 }, async (world) => {
      const { target, honest, attacker } = await startNodes(world, 'target', 'honest', 'attacker');
      const producer = target.streams.producer(Items, { bufferBytes: 128 * 1024 });
      readAll(honest.streams.consumer(Items));
      await attacker.discovery.watch().until((catalog) => catalog.size === 2);
      const count = 10;
      const turnMs = 400;
      const readExceptInTurn = async (index: number): Promise<void> => {
        const link = await openTo(target, attacker);
        await link.sendEncoded(subscribe(attacker));
        do if (Math.floor(world.now / turnMs) % count === index) await world.sleep(turnMs);
        while ((await link.receive().catch(() => undefined)) !== undefined);
      };
      for (let index = 0; index < count; index++) void readExceptInTurn(index);
      await producer
        .when()
        .subscribed()
        .minimumOf(1 + count);
      const startMs = world.now;
      for (let n = 0; n < 2_000; n++) {
        await producer.send({ n, weight: new Uint8Array(4_000) });
        await world.sleep(1);
      }
      // Without any delay, this takes 2 s. With a wait budget for each subscription, it would take 3 s.
      expect(world.now - startMs).toBeLessThan(2_500);
    });
  });
});

describe('a malicious producer', () => {
  const epoch = '00000000000000aa' as Epoch;
  const other = '00000000000000bb' as Epoch;
  const block = (first: number, count: number): Uint8Array => {
    const writer = new BlockWriter();
    for (let n = first; n < first + count; n++) writer.append(n, Items.codec.encode({ n }));
    return writer.seal().bytes;
  };
  const cutOff = (): Uint8Array => block(10, 3).slice(0, -2);

  /** A node that claims to produce, and sends this to the first subscriber. Later ones get no answer. */
  const startLiar = async (
    world: World,
    messages: readonly Uint8Array[],
  ): Promise<{ readonly ends: LinkEnd[]; readonly peer: string }> => {
    const transport = world.host('liar').transport();
    const discovery = await createDiscovery({ transport, bootstrap: ['sim://honest'] });
    discovery.advertise({ kind: 'stream', id: Items.id, name: 'items' });
    const ends: LinkEnd[] = [];
    transport.accept(streamProtocol, async (link) => {
      await link.receive();
      if (ends.length === 0) for (const bytes of messages) await link.sendEncoded(bytes).catch(() => {});
      ends.push(await link.ended);
    });
    return { ends, peer: transport.local.peerId };
  };

  const run = async (...world: Parameters<typeof inWorld>): Promise<void> => void (await inWorld(...world));

  const lies: Record<string, { says: Uint8Array[]; seen: number[] }> = {
    'answers garbage': { says: [Uint8Array.of(99)], seen: [] },
    'answers with a block': { says: [block(0, 3)], seen: [] },
    'has an epoch that is none': { says: [message(Kind.Accepted, ['aa', 0])], seen: [] },
    'leaves out a block': {
      says: [encodeAccepted({ epoch, next: 0 }), block(0, 3), block(5, 3)],
      seen: [0, 1, 2],
    },
    'repeats a block': {
      says: [encodeAccepted({ epoch, next: 0 }), block(0, 3), block(0, 3)],
      seen: [0, 1, 2],
    },
    'cuts off a datum': { says: [encodeAccepted({ epoch, next: 10 }), cutOff()], seen: [] },
    'ends before its end': {
      says: [encodeAccepted({ epoch, next: 0 }), block(0, 3), encodeFinished({ next: 9 })],
      seen: [0, 1, 2],
    },
    'goes on after its end': {
      says: [encodeAccepted({ epoch, next: 0 }), block(0, 3), encodeFinished({ next: 3 }), block(3, 2)],
      seen: [0, 1, 2],
    },
  };
  it.each(Object.entries(lies))(
    'and %s is refused as malformed, without an effect on others',
    (_, { says, seen }) =>
      run({ seed: 7 }, async (world) => {
        const { honest, consumerNode } = await startNodes(world, 'honest', 'consumerNode');
        const liar = await startLiar(world, says);
        const consumer = consumerNode.streams.consumer(Items);
        const records = readAll(consumer);
        const producer = honest.streams.producer(Items);
        await producer.when().online();
        await world.until(() => liar.ends.length > 0);
        expect(liar.ends[0]).toMatchObject(closed(StreamCode.Malformed));
        await sendItems(producer, 100);
        await world.sleep(1_000);
        const own = honest.transport.local.peerId;
        expect(numbersOf(records.filter((record) => record.producer === own))).toEqual(range(0, 100));
        expect(numbersOf(records.filter((record) => record.producer === liar.peer))).toEqual(seen);
        expect(consumer.producers.find(({ peer }) => peer.peer === liar.peer)?.stats.lastError).toBeDefined();
      }),
  );

  it('and sends a set that would take seconds to build, causes a gap and no delay', () =>
    run({ seed: 10 }, async (world) => {
      const { honest, consumerNode, liar } = await startNodes(world, 'honest', 'consumerNode', 'liar');
      const seen = readAll(consumerNode.streams.consumer(Items));
      const colliding = Array.from({ length: 60_000 }, (_, n) => BigInt(n) << 64n);
      const set = Buffer.concat([Uint8Array.of(0xd9, 0x01, 0x02), encodeCbor(colliding)]);
      const forged = liar.streams.producer(stream<Uint8Array>('x', { id: Items.id, codec: bytesCodec }));
      const producer = honest.streams.producer(Items);
      await Promise.all([forged.when().online(), producer.when().online()]);
      await sendItems(producer, 100);
      await forged.send(set);
      await sendItems(producer, 100, 100);
      await world.until(() => gapsOf(seen).length > 0 && numbersOf(seen).length === 200);
      expect(gapsOf(seen)).toMatchObject([{ producer: liar.transport.local.peerId, from: 0, to: 1 }]);
    }));

  it('and goes back in its epoch, or changes it, delivers nothing twice and nothing without a gap', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { honest, consumerNode } = await startNodes(world, 'honest', 'consumerNode');
      const transport = world.host('liar').transport();
      const discovery = await createDiscovery({ transport, bootstrap: [`sim://${honest.host.name}`] });
      discovery.advertise({ kind: 'stream', id: Items.id, name: 'items' });
      const answers = [
        [encodeAccepted({ epoch, next: 5 }), block(5, 5)],
        [encodeAccepted({ epoch, next: 7 }), block(7, 5)],
        [encodeAccepted({ epoch: other, next: 3 }), block(3, 2)],
      ];
      transport.accept(streamProtocol, async (link) => {
        await link.receive();
        const answer = answers.shift();
        for (const bytes of answer ?? []) await link.sendEncoded(bytes).catch(() => {});
        await world.sleep(50);
        if (answer === undefined) await link.ended;
        else link.abort();
      });
      const seen = readAll(consumerNode.streams.consumer(Items));
      await world.sleep(20_000);
      expect(numbersOf(seen)).toEqual([5, 6, 7, 8, 9, 3, 4]);
      expect(gapsOf(seen)).toMatchObject([
        { epoch, from: 10, to: undefined },
        { epoch: other, from: 0, to: 3 },
      ]);
    });
  });
});
