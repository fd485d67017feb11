import { createDiscovery } from '@mosaik/discovery';
import { createScope, randomId, uniqueId } from '@mosaik/primitives';
import { type Epoch, LinkPool, stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import type { Link, Transport } from '@mosaik/transport';
import { describe, expect, it, vi } from 'vitest';
import { memory, type Retained, StoreCode } from '../../src/index.ts';
import { MemoryLog } from '../../src/memory/memory-log.ts';
import { BUFFERING_LINKS_MAX, REQUESTS_MAX } from '../../src/serve/reader-account.ts';
import { ServedLog } from '../../src/serve/served-log.ts';
import { encodeList, encodeRead, Kind } from '../../src/wire/messages.ts';
import { logProtocol } from '../../src/wire/protocol.ts';
import { encodeAskSnapshot } from '../../src/wire/snapshots.ts';
import { addressOf, inWorld, type Node, range, startNodes, takeToMark } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

interface Scene {
  readonly producerNode: Node;
  readonly retained: Retained;
  readonly attacker: Transport;
  readonly entry: Uint8Array;
  readonly open: () => Promise<Link<Uint8Array>>;
  /** Opens links as parts of a shared one. */
  readonly openMany: (count: number) => Promise<Link<Uint8Array>[]>;
}

/** A producer, and a peer that sends requests to its store by hand. */
async function inScene(test: (scene: Scene, world: World) => Promise<void>): Promise<void> {
  await inWorld({ seed: 1 }, async (world) => {
    const { producerNode } = await startNodes(world, 'producerNode');
    const retained = await producerNode.store.retain(Numbers, { storage: memory() });
    const producer = producerNode.streams.producer(Numbers);
    for (const n of range(0, 100)) await producer.send(n);
    const attacker = world.host('attacker').transport();
    const discovery = await createDiscovery({
      transport: attacker,
      bootstrap: [addressOf(producerNode.host)],
    });
    await world.until(() => discovery.catalog.size === 1);
    const open = (): Promise<Link<Uint8Array>> =>
      attacker.open(producerNode.transport.local.peerId, logProtocol);
    const scope = createScope({ runtime: attacker.runtime, name: 'attacker', onError: () => {} });
    const pool = new LinkPool({
      transport: attacker,
      scope,
      protocol: logProtocol,
      serve: async () => {},
      ownLinksMax: 0,
    });
    const openMany = (count: number): Promise<Link<Uint8Array>[]> =>
      Promise.all(range(0, count).map(() => pool.open(producerNode.transport.local.peerId, {})));
    await test({ producerNode, retained, attacker, entry: discovery.signedMe, open, openMany }, world);
    // Others are still served.
    const replay = producerNode.store.replay(Numbers);
    expect((await takeToMark(replay)).length).toBe(producer.position.next + 1);
  });
}

/** The answer to a request: the code with which the link is closed, or the kind of the answer. */
async function answerTo(link: Link<Uint8Array>, ...messages: readonly Uint8Array[]): Promise<unknown> {
  for (const message of messages) await link.sendEncoded(message).catch(() => {});
  const answer = await link.receive().catch(() => undefined);
  if (answer !== undefined) return { kind: answer[0] };
  const end = await link.ended;
  return 'code' in end ? end.code : end.kind;
}

const log = '00000000000000ff' as Epoch;

describe('a peer that sends its requests by hand', () => {
  it('is disconnected with a code if they cannot be decoded', async () => {
    await inScene(async ({ open }) => {
      const malformed = [
        [],
        [1],
        [1, 0x80],
        [2, 0x81, 0x00],
        [4, 0xff],
        [5, 0x80],
        [99, 1, 2],
        [3, 1, 0, 1, 7],
      ];
      for (const bytes of malformed) {
        expect(await answerTo(await open(), Uint8Array.from(bytes))).toBe(StoreCode.Malformed);
      }
    });
  });

  it('is informed about missing data', async () => {
    await inScene(async ({ open, entry, retained }) => {
      const own = retained.own as NonNullable<Retained['own']>;
      const list = encodeList({ stream: uniqueId('unknown'), entry, sinceMs: undefined });
      expect(await answerTo(await open(), list)).toBe(StoreCode.NotFound);
      const read = { entry, from: 0 };
      const elsewhere = { ...own, producer: randomId(testRandom) as typeof own.producer };
      expect(await answerTo(await open(), encodeRead({ ...read, identity: elsewhere }))).toBe(
        StoreCode.NotFound,
      );
      const other = encodeRead({ ...read, identity: { ...own, log } });
      expect(await answerTo(await open(), other)).toBe(StoreCode.OtherLog);
      const ahead = encodeRead({ ...read, identity: own, from: 101 });
      expect(await answerTo(await open(), ahead)).toBe(StoreCode.Ahead);
      const view = { view: uniqueId('no view'), entry, hash: undefined, from: 0, to: 0 } as const;
      expect(await answerTo(await open(), encodeAskSnapshot(view as never))).toBe(StoreCode.NotFound);
    });
  });

  it('is disconnected if it requests nothing, and does not delay others if it does not read', async () => {
    await inScene(async ({ open, entry, retained, producerNode }, world) => {
      const silent = await open();
      const greedy = await open();
      const identity = retained.own as NonNullable<Retained['own']>;
      await greedy.sendEncoded(encodeRead({ identity, entry, from: 0 }));
      const producer = producerNode.streams.producer(Numbers);
      const before = world.now;
      for (const n of range(100, 200_000)) await producer.send(n);
      expect(world.now - before).toBeLessThan(1_000);
      await world.sleep(20_000);
      expect(await silent.ended).toMatchObject({ code: StoreCode.Timeout });
      expect(greedy.end).toBeUndefined();
      greedy.abort();
      await world.until(() => producerNode.store.stats.readers === 0);
      const replay = producerNode.store.replay(Numbers, { from: { offset: 199_900 } });
      expect((await takeToMark(replay)).length).toBe(101);
    });
  });

  it('is notified of a changed list after an hour without requests', async () => {
    await inScene(async ({ open, entry, producerNode }, world) => {
      const list = encodeList({ stream: Numbers.id, entry, sinceMs: undefined });
      const producer = producerNode.streams.producer(Numbers);
      const silent = await open();
      await answerTo(silent, list);
      await world.sleep(3_600_000);
      await producer.send(100);
      expect(await answerTo(silent)).toEqual({ kind: Kind.Outdated });
    });
  });

  it('uses no memory with data that it sends after its request to follow a log', async () => {
    await inScene(async ({ open, entry, retained, producerNode }, world) => {
      const identity = retained.own as NonNullable<Retained['own']>;
      const link = await open();
      await link.sendEncoded(encodeRead({ identity, entry, from: 0 }));
      for (let part = 0; part < 10; part++) void link.sendEncoded(new Uint8Array(10_000)).catch(() => {});
      await world.sleep(1_000);
      expect(producerNode.transport.links().map(({ stats }) => stats.unreadBytes)).not.toContainEqual(
        expect.toSatisfy((bytes: number) => bytes > 0),
      );
      expect(link.end).toBeUndefined();
      link.abort();
    });
  });

  it('is refused when it has too many open requests, and served again when they have ended', async () => {
    await inScene(async ({ openMany, entry }, world) => {
      const list = encodeList({ stream: Numbers.id, entry, sinceMs: 0 });
      const answered = Promise.withResolvers<number>();
      using _slow = vi.spyOn(MemoryLog.prototype, 'offsetAt').mockReturnValue(answered.promise);
      const links = await openMany(REQUESTS_MAX + 8);
      const answering = Promise.all(links.map((link) => answerTo(link, list)));
      await world.sleep(1_000);
      answered.resolve(0);
      const answers = await answering;
      expect(answers.filter((answer) => answer === StoreCode.TooMany)).toHaveLength(8);
      expect(answers.filter((answer) => typeof answer === 'object')).toHaveLength(REQUESTS_MAX);
      expect(await answerTo(links[0] as Link<Uint8Array>, list)).toBeTypeOf('object');
      for (const link of links) link.abort();
    });
  });

  it('does not make the replica buffer blocks for more than 512 links that it does not read', async () => {
    await inScene(async ({ openMany, entry, producerNode }, world) => {
      const Blobs = stream<Uint8Array>('blobs');
      const { own } = await producerNode.store.retain(Blobs, { storage: memory() });
      await producerNode.streams.producer(Blobs).sendMany(range(0, 100).map(() => new Uint8Array(62_000)));
      const read = encodeRead({ identity: own as NonNullable<Retained['own']>, entry, from: 0 });
      const blocksFor = async (link: Link<Uint8Array>): Promise<number> => {
        using reads = vi.spyOn(ServedLog.prototype, 'read');
        await link.sendEncoded(read);
        await world.sleep(1_000);
        return (await Promise.all(reads.mock.results.map(({ value }) => value))).flat().length;
      };
      const [first] = await openMany(1);
      const buffered = await blocksFor(first as Link<Uint8Array>);
      const links = await openMany(BUFFERING_LINKS_MAX + 1);
      for (const link of links.slice(1))
        await link.sendEncoded(encodeList({ stream: Blobs.id, entry, sinceMs: undefined }));
      await world.sleep(100);
      expect(await blocksFor(links[0] as Link<Uint8Array>)).toBeLessThanOrEqual(buffered - 8);
    });
  });

  it('without a catalog entry is refused', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      const attacker = world.host('attacker').transport();
      const peer = await attacker.connect(addressOf(producerNode.host));
      const link = await attacker.open(peer, logProtocol);
      const list = encodeList({ stream: Numbers.id, entry: new Uint8Array(0), sinceMs: undefined });
      expect(await answerTo(link, list)).toBe(StoreCode.NotAllowed);
    });
  });
});

const testRandom = { randomBytes: (count: number): Uint8Array => new Uint8Array(count).fill(7) };
