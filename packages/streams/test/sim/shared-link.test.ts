import { systemRuntime, TurnBudget } from '@mosaik/primitives';
import { CloseCode } from '@mosaik/transport';
import { FlowControl } from '@mosaik/transport/link';
import { describe, expect, it } from 'vitest';
import { type Consumer, createLoopback, stream } from '../../src/index.ts';
import {
  decodeShared,
  encodeCredit,
  encodeShared,
  SharedKind,
  sharedProtocolOf,
  WINDOW_BYTES,
} from '../../src/shared-link/messages.ts';
import { SharedLink } from '../../src/shared-link/shared-link.ts';
import { SubChannel } from '../../src/shared-link/sub-channel.ts';
import { streamProtocol } from '../../src/wire/protocol.ts';
import { addressOf, inWorld, type Node, startNode, startNodes } from '../support/cluster.ts';
import {
  flood,
  gapsOf,
  type Item,
  Items,
  KILOBYTE,
  numbersOf,
  range,
  readAll,
  requireExact,
  sendItems,
} from '../support/traffic.ts';

const STREAMS = 300;
const numbered = Array.from({ length: STREAMS }, (_, index) => stream<Item>(`customer.${index}`));

/** Two nodes whose subscriptions all share a link. */
async function startSharing(
  world: Parameters<Parameters<typeof inWorld>[1]>[0],
): Promise<{ producerNode: Node; consumerNode: Node }> {
  const producerNode = await startNode(world.host('producerNode'));
  const consumerNode = await startNode(world.host('consumerNode'), {
    bootstrap: [addressOf(producerNode.host)],
    ownLinksPerPeer: 0,
  });
  return { producerNode, consumerNode };
}

function linksOf({ transport }: Node, protocol: string): number {
  return transport.links().filter((link) => link.protocol.replace(/\/\d+$/, '').endsWith(`/${protocol}`))
    .length;
}

describe('hundreds of streams between two nodes', () => {
  it('are subscribed within a second over a few links, also after the connection was lost', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await consumerNode.discovery.watch().until((catalog) => catalog.size === 1);
      const producers = numbered.map((definition) => producerNode.streams.producer(definition));
      const consumers = numbered.map((definition) => consumerNode.streams.consumer(definition));
      const seen = consumers.map(readAll);
      const areSubscribed = (): boolean => consumers.every((consumer) => consumer.when().subscribed().isMet);
      const startMs = world.now;
      await world.until(areSubscribed);
      expect(world.now - startMs).toBeLessThan(1_000);
      expect([linksOf(consumerNode, 'stream'), linksOf(consumerNode, 'stream/shared')]).toEqual([4, 1]);
      await Promise.all(producers.map((producer) => sendItems(producer, 2)));
      await world.until(() => seen.every(({ length }) => length === 2));

      await consumerNode.transport.disconnect(producerNode.transport.local.peerId);
      await world.until(() => !consumers.some((consumer) => consumer.when().subscribed().isMet));
      const lostMs = world.now;
      await world.until(areSubscribed);
      expect(world.now - lostMs).toBeLessThan(2_000);
      await Promise.all(producers.map((producer) => sendItems(producer, 1, 2)));
      await world.until(() => seen.every((records) => numbersOf(records).length === 3));
      expect(seen.flatMap(gapsOf)).toEqual([]);

      await Promise.all(consumers.map((consumer) => consumer.close()));
      await world.until(() => linksOf(consumerNode, 'stream/shared') === 0);
    });
  }, 60_000);
});

describe('subscriptions that share a link', () => {
  it('do not wait for one whose consumer does not read', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, consumerNode } = await startSharing(world);
      const Other = stream<Item>('other');
      const stuck: Consumer<Item> = consumerNode.streams.consumer(Other);
      const seen = readAll(consumerNode.streams.consumer(Items));
      const [busy, producer] = [producerNode.streams.producer(Other), producerNode.streams.producer(Items)];
      const flooding = flood(busy);
      await world.until(() => busy.stats.datums > 2_000);
      const startMs = world.now;
      await sendItems(producer, 1_000);
      await world.until(() => seen.length === 1_000);
      expect(world.now - startMs).toBeLessThan(1_000);
      await flooding.stop();
      const late = readAll(stuck);
      await world.until(() => busy.consumers.length === 1 && late.length > 0);
      requireExact(late);
    });
  });

  it('deliver the datum of a quiet stream before the backlog of busy ones', async () => {
    await inWorld({ seed: 2, network: { bytesPerSecond: 1_000_000 } }, async (world) => {
      const { producerNode, consumerNode } = await startSharing(world);
      const busy = numbered.slice(0, 64);
      for (const definition of busy) readAll(consumerNode.streams.consumer(definition));
      const seen = readAll(consumerNode.streams.consumer(Items));
      const producers = busy.map((definition) => producerNode.streams.producer(definition));
      const quiet = producerNode.streams.producer(Items);
      await Promise.all([quiet, ...producers].map((producer) => producer.when().online().wait()));
      const backlog = range(0, 200).map((n) => ({ n, weight: KILOBYTE }));
      await Promise.all(producers.map((producer) => producer.sendMany(backlog)));
      await world.sleep(2_000);
      for (let n = 0; n < 3; n++) {
        const startMs = world.now;
        await quiet.send({ n });
        await world.until(() => seen.length > n);
        // One frame of each busy stream takes 4 s.
        expect(world.now - startMs).toBeLessThan(2_000);
      }
    });
  });

  it('deliver a small datum before one medium datum of each other stream', async () => {
    await inWorld({ seed: 2, network: { bytesPerSecond: 1_000_000 } }, async (world) => {
      const { producerNode, consumerNode } = await startSharing(world);
      for (const definition of numbered) readAll(consumerNode.streams.consumer(definition));
      const seen = readAll(consumerNode.streams.consumer(Items));
      const producers = numbered.map((definition) => producerNode.streams.producer(definition));
      const quiet = producerNode.streams.producer(Items);
      await Promise.all([quiet, ...producers].map((producer) => producer.when().online().wait()));
      await Promise.all(producers.map((producer) => producer.send({ n: 0, weight: new Uint8Array(10_000) })));
      await world.sleep(100);
      await quiet.send({ n: 0 });
      await world.until(() => seen.length === 1, { withinMs: 450 });
    });
  });

  it('take turns if credit arrives while their frames are sent in pieces', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { runtime, local } = world.host('node').transport();
      const { peerId: peer, network } = local;
      const { outbound: link, inbound } = createLoopback({
        peer,
        network,
        runtime,
        protocol: sharedProtocolOf(streamProtocol),
      });
      Object.defineProperty(link, 'roomBytes', { get: () => 8_192 - link.stats.unsentBytes });
      link.flushed = () => world.sleep(10);
      const budgets = { receivedMessages: new TurnBudget(runtime), sentBytes: new TurnBudget(runtime) };
      const shared = new SharedLink({
        link,
        protocol: streamProtocol,
        budgets,
        runtime,
        network,
        rttMs: () => 1,
      });
      void shared.run();
      for (const part of [shared.open(), shared.open()]) part.trySendEncoded(new Uint8Array(250_000));
      const senders: number[] = [];
      while (senders.length < 32) {
        const { kind, id, body } = decodeShared((await inbound.receive()) as Uint8Array);
        if (kind === SharedKind.Data) senders.push(id);
        inbound.trySendEncoded(encodeCredit(id, body.length));
      }
      expect(senders.join('')).toMatch(/^1+2+1+2+$/);
    });
  });

  it('let a stream with large datums continue while many others send small ones', {
    tags: 'slow',
  }, async () => {
    await inWorld({ seed: 2, network: { bytesPerSecond: 1_000_000 } }, async (world) => {
      const { producerNode, consumerNode } = await startSharing(world);
      for (const definition of numbered) readAll(consumerNode.streams.consumer(definition));
      const seen = readAll(consumerNode.streams.consumer(Items));
      const producers = numbered.map((definition) => producerNode.streams.producer(definition));
      const large = producerNode.streams.producer(Items);
      await Promise.all([large, ...producers].map((producer) => producer.when().online().wait()));
      for (let n = 0; n < 100; n++) {
        if (n === 50) await large.send({ n: 0, weight: new Uint8Array(200_000) });
        await Promise.all(producers.map((producer) => producer.send({ n, weight: new Uint8Array(400) })));
        await world.sleep(100);
      }
      expect(numbersOf(seen)).toEqual([0]);
    });
  });

  it('carry data larger than the window, and end in order', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, consumerNode } = await startSharing(world);
      const seen = readAll(consumerNode.streams.consumer(Items));
      const producer = producerNode.streams.producer(Items);
      const weight = new Uint8Array(5 * WINDOW_BYTES).map((_, index) => index % 251);
      for (let n = 0; n < 3; n++) await producer.send({ n, weight });
      for (let n = 3; n < 2_000; n++) await producer.send({ n, weight: KILOBYTE });
      await producer.close();
      expect(numbersOf(seen)).toEqual(range(0, 2_000));
      expect(seen[0]).toMatchObject({ datum: { weight } });
      expect(gapsOf(seen)).toEqual([]);
    });
  });

  it('are as fast as one with a link of its own, also over a long distance', async () => {
    const elapsedMs = async (ownLinksPerPeer: number): Promise<number> => {
      let resultMs = 0;
      await inWorld({ seed: 4, network: { latencyMs: 100 } }, async (world) => {
        const producerNode = await startNode(world.host('producerNode'));
        const consumerNode = await startNode(world.host('consumerNode'), {
          bootstrap: [addressOf(producerNode.host)],
          ownLinksPerPeer,
        });
        const seen = readAll(consumerNode.streams.consumer(Items));
        const producer = producerNode.streams.producer(Items);
        await producer.when().online();
        const startMs = world.now;
        for (let n = 0; n < 500; n++) await producer.send({ n, weight: new Uint8Array(60_000) });
        await world.until(() => seen.length === 500);
        resultMs = world.now - startMs;
      });
      return resultMs;
    };
    expect(await elapsedMs(0)).toBeLessThan(1.25 * (await elapsedMs(1)));
  });
});

function createChannel() {
  const received: Uint8Array[] = [];
  const data = (chunk: Uint8Array): boolean => received.push(chunk) < 0;
  const events = { data, drain: () => {}, remoteEnd: () => {}, closed: () => {} };
  const windows = new FlowControl({ runtime: systemRuntime, rttMs: () => 1 });
  const channel = new SubChannel({ id: 1, windows, events, onReady: () => {}, onClosed: () => {} });
  return { channel, received };
}

describe('a shared link', () => {
  it('has a bound for what a peer sends to a reader that has paused', () => {
    const { channel } = createChannel();
    channel.pause();
    const sendFrames = (): void => {
      for (let bytes = 0; bytes < 2 * WINDOW_BYTES; bytes += 60_000)
        channel.take({ kind: SharedKind.Data, id: 1, body: new Uint8Array(60_000) });
    };
    expect(sendFrames).toThrow('that were granted');
  });

  it('keeps many tiny messages for a paused reader in few chunks', () => {
    const { channel, received } = createChannel();
    const sent = Uint8Array.from({ length: 20_000 }, (_, index) => index % 251);
    channel.pause();
    for (const byte of sent) channel.take({ kind: SharedKind.Data, id: 1, body: Uint8Array.of(byte) });
    channel.resume();
    expect(received.length).toBeLessThan(100);
    expect(Buffer.concat(received).equals(sent)).toBe(true);
  });

  it('does not keep the data of other channels in memory with a small message', () => {
    const { channel, received } = createChannel();
    channel.take({ kind: SharedKind.Data, id: 1, body: new Uint8Array(60_000).fill(7).subarray(10, 12) });
    expect(received.map(({ buffer }) => [...new Uint8Array(buffer)])).toEqual([[7, 7]]);
  });

  it.each([
    ['nothing', [new Uint8Array(0)]],
    ['half of a number', [Uint8Array.of(SharedKind.Data, 0x80)]],
  ])('is closed when a peer sends %s', async (_, messages) => {
    await inWorld({ seed: 5 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await consumerNode.discovery.watch().until((catalog) => catalog.size === 1);
      const link = await consumerNode.transport.open(
        producerNode.transport.local.peerId,
        sharedProtocolOf(streamProtocol),
      );
      for (const message of messages) await link.sendEncoded(message).catch(() => {});
      expect(await link.ended).toMatchObject({ kind: 'closed', by: 'remote', code: CloseCode.Malformed });
    });
  });

  it('holds 16 MiB of incomplete requests, and refuses further ones', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await consumerNode.discovery.watch().until((catalog) => catalog.size === 1);
      const link = await consumerNode.transport.open(
        producerNode.transport.local.peerId,
        sharedProtocolOf(streamProtocol),
      );
      // A header that announces 200 KiB, and enough of them that memory for the whole frame is reserved.
      const announced = 200 * 1_024;
      const part = new Uint8Array(60_000);
      new DataView(part.buffer).setUint32(0, announced);
      for (let id = 1; id <= 400; id++) await link.sendEncoded(encodeShared(SharedKind.Data, id, [part]));
      await world.sleep(1_000);
      const refused = new Set<number>();
      const reading = (async () => {
        for await (const message of link)
          if (message[0] === SharedKind.Data) refused.add(decodeShared(message).id);
      })();
      await world.sleep(1_000);
      await link.close();
      await reading;
      expect(refused.size).toBe(400 - Math.floor((16 * 1_024 * 1_024) / announced));
    });
  });

  it.each([
    ['leaves them open after they were refused', []],
    ['resets them', [SharedKind.Reset]],
  ])('is closed when a peer that reads nothing opens links without end and %s', async (_, further) => {
    await inWorld({ seed: 8 }, async (world) => {
      const { runtime, local } = world.host('node').transport();
      const { peerId: peer, network } = local;
      const protocol = sharedProtocolOf(streamProtocol);
      const { outbound, inbound } = createLoopback({ peer, network, runtime, protocol });
      const unlimited = new TurnBudget(runtime);
      const shared = new SharedLink({
        link: inbound,
        protocol: streamProtocol,
        budgets: { receivedMessages: unlimited, sentBytes: unlimited },
        runtime,
        network,
        rttMs: () => 1,
        onOpen: (link) => void link.trySendEncoded(Uint8Array.of(1)),
      });
      void shared.run();
      for (const bytes of [60_000, 100])
        while (inbound.trySendEncoded(new Uint8Array(bytes))) await world.sleep(1);
      const thousandFrom = (first: number): Uint8Array[] =>
        [SharedKind.Credit, ...further].flatMap((kind) =>
          range(first, first + 1_000).map((id) => encodeShared(kind, id, [Uint8Array.of(0)])),
        );
      for (const message of range(0, 40).flatMap((index) => thousandFrom(1_000 * index)))
        await outbound.sendEncoded(message).catch(() => {});
      await world.sleep(1);
      expect(inbound.end).toMatchObject({ kind: 'closed', by: 'local', code: CloseCode.Malformed });
    });
  });

  it('is closed when the subscription for which it was opened has ended in the meantime', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producerNode, consumerNode } = await startSharing(world);
      producerNode.streams.producer(Items);
      const { transport } = consumerNode;
      const open = transport.open.bind(transport);
      const consumer = consumerNode.streams.consumer(Items);
      transport.open = async (peer, protocol, options) => {
        if (protocol.name.endsWith('/shared')) await consumer.close();
        return await open(peer, protocol, options);
      };
      await world.until(() => linksOf(consumerNode, 'shared') === 1);
      await world.until(() => linksOf(consumerNode, 'shared') === 0, { withinMs: 5_000 });
    });
  });

  it('skips messages for subscriptions that have ended, and of unknown kinds', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await consumerNode.discovery.watch().until((catalog) => catalog.size === 1);
      const link = await consumerNode.transport.open(
        producerNode.transport.local.peerId,
        sharedProtocolOf(streamProtocol),
      );
      for (const kind of [SharedKind.Reset, SharedKind.Data, SharedKind.End, SharedKind.Credit, 77])
        await link.sendEncoded(encodeShared(kind, 1, [Uint8Array.of(1)]));
      await world.sleep(1_000);
      expect(link.end).toBeUndefined();
      await link.close();
    });
  });
});
