import { type PeerId, uniqueId } from '@mosaik/primitives';
import { type Epoch, stream } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import { type Cursor, LogReplacedError, memory } from '../../src/index.ts';
import { MemoryLogState } from '../../src/memory/memory-log.ts';
import { LogDisk } from '../simulated-disk.ts';
import {
  addressOf,
  dataIn,
  inWorld,
  type Node,
  range,
  restart,
  startNode,
  startNodes,
  takeData,
  takeToMark,
  takeUntil,
} from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const Blobs = stream<Uint8Array>('blobs');

async function sendAll(node: Node, numbers: readonly number[]): Promise<void> {
  const producer = node.streams.producer(Numbers);
  for (const n of numbers) await producer.send(n);
}

describe('mirrors', () => {
  it('keep serving a replay whose reader pauses while the log grows', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { mirroring, producing, reading } = await startNodes(world, 'mirroring', 'producing', 'reading');
      await producing.store.retain(Blobs, { storage: memory() });
      const mirror = await mirroring.store.retain(Blobs, { storage: memory(), mirror: true });
      const producer = producing.streams.producer(Blobs);
      const blob = new Uint8Array(100_000);
      await producer.sendMany(range(0, 300).map(() => blob));
      await world.until(() => mirror.logs[0]?.extent.next === 300);
      world.faults.slow(producing.host, reading.host, { bytesPerSecond: 200_000 });
      const records = reading.store.replay(Blobs).records();
      for (let count = 0; count < 20; count++)
        await Promise.all([producer.send(blob), records.next(), world.sleep(500)]);
      const startMs = world.now;
      for (let count = 0; count < 270; count++) await records.next();
      expect(world.now - startMs).toBeLessThan(2_000);
    }));

  it('that send more slowly than the log grows do not keep a replay from catching up', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { mirroring, producing, reading } = await startNodes(world, 'mirroring', 'producing', 'reading');
      await producing.store.retain(Blobs, { storage: memory() });
      const mirror = await mirroring.store.retain(Blobs, { storage: memory(), mirror: true });
      const producer = producing.streams.producer(Blobs);
      const blob = new Uint8Array(20_000);
      await producer.sendMany(range(0, 200).map(() => blob));
      await world.until(() => mirror.logs[0]?.extent.next === 200);
      world.faults.slow(mirroring.host, reading.host, { bytesPerSecond: 200_000 });
      let isCaughtUp = false;
      void takeToMark(reading.store.replay(Blobs)).then(() => {
        isCaughtUp = true;
      });
      for (let count = 0; count < 160; count++) await Promise.all([producer.send(blob), world.sleep(50)]);
      expect(isCaughtUp).toBe(true);
    }));

  it('store the same log, and serve it after its producer has stopped', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { mirrorNode, producerNode, consumerNode } = await startNodes(
        world,
        'mirrorNode',
        'producerNode',
        'consumerNode',
      );
      const own = await producerNode.store.retain(Numbers, { storage: memory() });
      const copy = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      await sendAll(producerNode, range(0, 3_000));
      await world.until(() => copy.logs[0]?.extent.next === 3_000);
      expect(copy.own).toBeUndefined();
      expect(copy.logs[0]).toMatchObject({ identity: own.own, isOwn: false, extent: own.logs[0]?.extent });
      producerNode.host.crash();
      const replay = consumerNode.store.replay(Numbers);
      const past = await takeToMark(replay);
      expect(dataIn(past)).toEqual(range(0, 3_000));
      expect(replay.sources[0]?.from).toBe(mirrorNode.transport.local.peerId);
    });
  });

  it('remove data beyond their retention limits on request', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { mirrorNode, producerNode } = await startNodes(world, 'mirrorNode', 'producerNode');
      await producerNode.store.retain(Blobs, { storage: memory() });
      const retention = { maxBytes: 50_000 };
      const copy = await mirrorNode.store.retain(Blobs, { storage: memory(), mirror: true, retention });
      const producer = producerNode.streams.producer(Blobs);
      await producer.send(new Uint8Array(1));
      await world.until(() => copy.logs[0]?.extent.next === 1);
      for (const _ of range(0, 8)) await producer.send(new Uint8Array(10_000));
      await world.until(() => copy.logs[0]?.extent.next === 9);
      expect(copy.logs[0]?.extent.first).toBe(0);
      await copy.trim();
      expect(copy.logs[0]?.extent.first).toBeGreaterThan(3);
    });
  });

  it('serve the history, and the producer serves new data', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, firstMirrorNode, secondMirrorNode, consumerNode } = await startNodes(
        world,
        'producerNode',
        'firstMirrorNode',
        'secondMirrorNode',
        'consumerNode',
      );
      await producerNode.store.retain(Blobs, { storage: memory() });
      const copies = [
        await firstMirrorNode.store.retain(Blobs, { storage: memory(), mirror: true }),
        await secondMirrorNode.store.retain(Blobs, { storage: memory(), mirror: true }),
      ];
      const producer = producerNode.streams.producer(Blobs);
      for (const n of range(0, 1_200)) await producer.send(new Uint8Array(10_000).fill(n % 251));
      await world.until(() => copies.every(({ logs }) => logs[0]?.extent.next === 1_200));
      const served = (node: Node): number => {
        const [point] = node.transport.metrics.snapshot()['mosaik.store.served.bytes'] ?? [];
        return point !== undefined && 'value' in point ? Number(point.value) : 0;
      };
      const before = served(producerNode);
      const replay = consumerNode.store.replay(Blobs, { minReplicas: 3, maxBuffer: 3 * 1024 * 1024 });
      const past = dataIn(await takeToMark(replay));
      expect(past.map((blob) => blob[0])).toEqual(range(0, 1_200).map((n) => n % 251));
      expect(served(producerNode) - before).toBeLessThan(1_000_000);
      expect(served(firstMirrorNode) + served(secondMirrorNode)).toBeGreaterThan(10_000_000);
      await producer.send(Uint8Array.of(99));
      expect(await takeData(replay, 1)).toEqual([Uint8Array.of(99)]);
      expect(replay.sources[0]?.from).toBe(producerNode.transport.local.peerId);
    });
  });

  it('serve the logs of any number of producers that will not return', async () => {
    await inWorld({ seed: 20 }, async (world) => {
      const { mirrorNode, producerNode, consumerNode } = await startNodes(
        world,
        'mirrorNode',
        'producerNode',
        'consumerNode',
      );
      const [original, copies] = [new LogDisk(), new LogDisk()];
      await producerNode.store.retain(Numbers, { storage: original.mount(producerNode.host.runtime) });
      await sendAll(producerNode, [1, 2, 3]);
      const [written] = original.logs.values();
      for (const n of range(0, 600)) {
        const log = n.toString(16).padStart(16, '0') as Epoch;
        const producer = uniqueId<PeerId>(`producer ${n}`);
        const state = new MemoryLogState({ stream: Numbers.id, producer, log }, false);
        for (const block of written?.read(0, 1_000) ?? []) state.append(block);
        copies.logs.set(`${Numbers.id} ${producer} ${log}`, state);
      }
      await mirrorNode.store.retain(Numbers, {
        storage: copies.mount(mirrorNode.host.runtime),
        mirror: true,
      });
      const replay = consumerNode.store.replay(Numbers, { minReplicas: 2 });
      expect(dataIn(await takeToMark(replay))).toHaveLength(601 * 3);
    });
  });

  it('are awaited with minReplicas before a replay from the start begins, as they may have older data', async () => {
    await inWorld({ seed: 21 }, async (world) => {
      const { producerNode, mirrorNode, consumerNode } = await startNodes(
        world,
        'producerNode',
        'mirrorNode',
        'consumerNode',
      );
      await producerNode.store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
      const disk = new LogDisk();
      const copy = await mirrorNode.store.retain(Numbers, {
        storage: disk.mount(mirrorNode.host.runtime),
        mirror: true,
      });
      await world.until(() => copy.logs.length === 1);
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 50)) {
        await producer.send(n);
        await world.until(() => copy.logs[0]?.extent.next === n + 1);
      }
      mirrorNode.host.crash();
      await world.until(() => consumerNode.discovery.catalog.size === 1);
      const replay = consumerNode.store.replay(Numbers, { minReplicas: 2 });
      const past = takeToMark(replay);
      await world.sleep(5_000);
      const again = await restart(mirrorNode, producerNode);
      await again.store.retain(Numbers, { storage: disk.mount(again.host.runtime), mirror: true });
      expect(dataIn(await past)).toEqual(range(0, 50));
    });
  });

  it('replace one that crashes in the middle', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, firstMirrorNode, secondMirrorNode, consumerNode } = await startNodes(
        world,
        'producerNode',
        'firstMirrorNode',
        'secondMirrorNode',
        'consumerNode',
      );
      await producerNode.store.retain(Blobs, { storage: memory() });
      const copies = [
        await firstMirrorNode.store.retain(Blobs, { storage: memory(), mirror: true }),
        await secondMirrorNode.store.retain(Blobs, { storage: memory(), mirror: true }),
      ];
      const producer = producerNode.streams.producer(Blobs);
      for (const n of range(0, 1_200)) await producer.send(new Uint8Array(10_000).fill(n % 251));
      await world.until(() => copies.every(({ logs }) => logs[0]?.extent.next === 1_200));
      const replay = consumerNode.store.replay(Blobs, { minReplicas: 3, maxBuffer: 3 * 1024 * 1024 });
      const seen = dataIn(
        await takeUntil(replay, (record) => record.type === 'datum' && record.offset === 300),
      );
      firstMirrorNode.host.crash({ mode: 'powerLoss' });
      const rest = dataIn(
        await takeUntil(replay, (record) => record.type === 'datum' && record.offset === 1_199),
      );
      expect([...seen, ...rest].map((blob) => blob[0])).toEqual(range(0, 1_200).map((n) => n % 251));
      expect(replay.stats.gaps).toBe(0);
    });
  });

  it('have data that the producer has removed', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producerNode, mirrorNode, consumerNode } = await startNodes(
        world,
        'producerNode',
        'mirrorNode',
        'consumerNode',
      );
      await producerNode.store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
      const copy = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      for (const end of range(1, 11)) {
        await sendAll(producerNode, range(10 * end - 10, 10 * end));
        await world.until(() => copy.logs[0]?.extent.next === 10 * end);
      }
      const replay = consumerNode.store.replay(Numbers, { minReplicas: 2 });
      expect(dataIn(await takeToMark(replay))).toEqual(range(0, 100));
      expect(replay.stats.gaps).toBe(0);
    });
  });

  it('report data that they have missed, and never serve other data in its place', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { mirrorNode, producerNode, consumerNode } = await startNodes(
        world,
        'mirrorNode',
        'producerNode',
        'consumerNode',
      );
      await producerNode.store.retain(Numbers, { storage: memory(), retention: { maxItems: 10 } });
      const copy = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      await sendAll(producerNode, range(0, 8));
      await world.until(() => copy.logs[0]?.extent.next === 8);
      world.faults.partition([producerNode.host], [mirrorNode.host]);
      await sendAll(producerNode, range(8, 100));
      await world.sleep(20_000);
      world.faults.clear();
      await world.until(() => copy.logs[0]?.extent.next === 100);
      expect(copy.stats.gaps).toBe(1);
      producerNode.host.crash();
      await world.until(() => consumerNode.discovery.catalog.size === 1);
      const past = await takeToMark(consumerNode.store.replay(Numbers));
      expect(dataIn(past)).toEqual([...range(0, 8), ...range(90, 100)]);
      expect(past.filter(({ type }) => type === 'gap')).toMatchObject([{ from: 8, to: 90 }]);
    });
  });

  it('are replaced by the producer when it returns, also if it has removed the next data', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const disk = new LogDisk();
      const { mirrorNode, consumerNode, producerNode } = await startNodes(
        world,
        'mirrorNode',
        'consumerNode',
        'producerNode',
      );
      const retention = { maxItems: 20 };
      await producerNode.store.retain(Numbers, { storage: disk.mount(producerNode.host.runtime), retention });
      const copy = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      await sendAll(producerNode, range(0, 10));
      await world.until(() => copy.logs[0]?.extent.next === 10);
      const replay = consumerNode.store.replay(Numbers, { minReplicas: 2 });
      await takeToMark(replay);
      producerNode.host.crash();
      await world.until(() => replay.sources[0]?.state.startsWith('the producer is offline') === true);
      world.faults.partition([producerNode.host], [mirrorNode.host]);
      const again = await restart(producerNode, consumerNode);
      await again.store.retain(Numbers, { storage: disk.mount(again.host.runtime), retention });
      await sendAll(again, range(10, 100));
      const next = await takeUntil(replay, (record) => record.type === 'datum' && record.datum === 99);
      expect(dataIn(next).at(-1)).toBe(99);
      expect(dataIn(next)).toEqual(range(100 - dataIn(next).length, 100));
    });
  });

  it('keep the bounds of a copy without any remaining data, and continue it when the log returns', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const [disk, storage] = [new LogDisk(), memory()];
      const { mirrorNode, producerNode } = await startNodes(world, 'mirrorNode', 'producerNode');
      await producerNode.store.retain(Numbers, { storage: disk.mount(producerNode.host.runtime) });
      const copy = await mirrorNode.store.retain(Numbers, {
        storage,
        mirror: true,
        retention: { maxAgeMs: 60_000 },
      });
      await sendAll(producerNode, range(0, 100));
      await world.until(() => copy.logs[0]?.extent.next === 100);
      await world.sleep(200_000);
      expect(copy.logs[0]?.extent).toMatchObject({ first: 100, next: 100 });
      producerNode.host.crash();
      await world.sleep(100_000);
      expect(copy.logs).toMatchObject([{ extent: { first: 100, next: 100 } }]);
      const again = await restart(producerNode, mirrorNode);
      await again.store.retain(Numbers, { storage: disk.mount(again.host.runtime) });
      await sendAll(again, [100]);
      await world.until(() => copy.logs[0]?.extent.next === 101);
    });
  });

  it('continue with their copies after a restart', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const disk = new LogDisk();
      const { producerNode, mirrorNode, consumerNode } = await startNodes(
        world,
        'producerNode',
        'mirrorNode',
        'consumerNode',
      );
      await producerNode.store.retain(Numbers, { storage: memory() });
      await mirrorNode.store.retain(Numbers, { storage: disk.mount(mirrorNode.host.runtime), mirror: true });
      await sendAll(producerNode, range(0, 100));
      await world.sleep(1_000);
      const again = await restart(mirrorNode, consumerNode);
      producerNode.host.crash();
      const copy = await again.store.retain(Numbers, {
        storage: disk.mount(again.host.runtime),
        mirror: true,
      });
      expect(copy.logs[0]?.extent).toMatchObject({ first: 0, next: 100 });
      await world.until(() => consumerNode.discovery.catalog.size === 1);
      expect(dataIn(await takeToMark(consumerNode.store.replay(Numbers)))).toEqual(range(0, 100));
    });
  });
});

describe('logs that end', () => {
  it('end with a gap of unknown length, and the next one begins', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { consumerNode, producerNode } = await startNodes(world, 'consumerNode', 'producerNode');
      const first = await producerNode.store.retain(Numbers, { storage: memory() });
      await sendAll(producerNode, range(0, 10));
      const replay = consumerNode.store.replay(Numbers);
      await takeToMark(replay);
      const again = await restart(producerNode, consumerNode);
      const second = await again.store.retain(Numbers, { storage: memory() });
      await sendAll(again, range(0, 5));
      const next = await takeUntil(replay, ({ type }) => type === 'gap');
      const rest = dataIn(next).length === 5 ? [] : await takeData(replay, 5);
      expect([...dataIn(next), ...rest]).toEqual(range(0, 5));
      expect(next.at(-1)).toMatchObject({ type: 'gap', log: first.own?.log, from: 10, to: undefined });
      const saved = JSON.parse(JSON.stringify(replay.cursor)) as Cursor;
      expect(saved.positions).toContainEqual(expect.objectContaining({ log: first.own?.log, isOver: true }));
      await replay.close();
      const resumed = consumerNode.store.replay(Numbers, { from: saved });
      await again.streams.producer(Numbers).send(5);
      const [datum] = await takeUntil(resumed, ({ type }) => type === 'datum');
      expect(datum).toMatchObject({ datum: 5, offset: 5, log: second.own?.log });
    });
  });

  it('refuse a cursor into them, unless a node has kept them', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { consumerNode, producerNode, mirrorNode } = await startNodes(
        world,
        'consumerNode',
        'producerNode',
        'mirrorNode',
      );
      await producerNode.store.retain(Numbers, { storage: memory() });
      await sendAll(producerNode, range(0, 100));
      const replay = consumerNode.store.replay(Numbers);
      await takeData(replay, 50);
      const { cursor } = replay;
      await replay.close();
      const copy = await mirrorNode.store.retain(Numbers, { storage: memory(), mirror: true });
      await world.until(() => copy.logs[0]?.extent.next === 100);
      const again = await restart(producerNode, consumerNode);
      const present = await again.store.retain(Numbers, { storage: memory() });
      await sendAll(again, range(1_000, 1_010));
      const kept = await takeToMark(consumerNode.store.replay(Numbers, { from: cursor, minReplicas: 2 }));
      expect(dataIn(kept).filter((n) => n < 1_000)).toEqual(range(50, 100));
      await copy.close();
      const refused = takeToMark(consumerNode.store.replay(Numbers, { from: cursor }));
      await expect(refused).rejects.toBeInstanceOf(LogReplacedError);
      await expect(refused).rejects.toMatchObject({ offset: 50, present: present.own?.log });
    });
  });
});

describe('several producers', () => {
  it('are merged fairly, each in its own order', async () => {
    await inWorld({ seed: 10 }, async (world) => {
      const { firstProducerNode, secondProducerNode, consumerNode } = await startNodes(
        world,
        'firstProducerNode',
        'secondProducerNode',
        'consumerNode',
      );
      for (const node of [firstProducerNode, secondProducerNode])
        await node.store.retain(Numbers, { storage: memory() });
      await Promise.all([
        sendAll(firstProducerNode, range(0, 50_000)),
        sendAll(secondProducerNode, range(100_000, 150_000)),
      ]);
      const replay = consumerNode.store.replay(Numbers, { minReplicas: 2 });
      const past = dataIn(await takeToMark(replay));
      expect(past.filter((n) => n < 100_000)).toEqual(range(0, 50_000));
      expect(past.filter((n) => n >= 100_000)).toEqual(range(100_000, 150_000));
      const half = past.slice(0, past.length / 2).filter((n) => n < 100_000).length;
      expect(half / past.length).toBeGreaterThan(0.1);
      expect(half / past.length).toBeLessThan(0.4);
    });
  });
});

describe('the start of a replay', () => {
  it('is the end, an offset, or a time', async () => {
    await inWorld({ seed: 11 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory() });
      await sendAll(producerNode, range(0, 100));
      await world.sleep(5_000);
      const since = producerNode.host.runtime.wallNow();
      await sendAll(producerNode, range(100, 150));
      await world.sleep(5_000);
      const past = (from: Parameters<typeof consumerNode.store.replay>[1]) =>
        takeToMark(consumerNode.store.replay(Numbers, from)).then(dataIn);
      expect(await past({ from: 'end' })).toEqual([]);
      expect(await past({ from: { offset: 140 } })).toEqual(range(140, 150));
      expect(await past({ from: { since } })).toEqual(range(100, 150));
      expect(await past({ from: { since: new Date(producerNode.host.runtime.wallNow()) } })).toEqual([]);
      expect(await past({ from: { since: 0 } })).toEqual(range(0, 150));
    });
  });

  it('is corrected and reported if it is older than the oldest kept datum', async () => {
    await inWorld({ seed: 12 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, { storage: memory(), retention: { maxItems: 30 } });
      await sendAll(producerNode, range(0, 100));
      const [gap, ...rest] = await takeToMark(consumerNode.store.replay(Numbers, { from: { offset: 5 } }));
      expect(gap).toMatchObject({ type: 'gap', from: 5, to: 70 });
      expect(dataIn(rest)).toEqual(range(70, 100));
      const fromStart = await takeToMark(consumerNode.store.replay(Numbers));
      expect(fromStart[0]).toMatchObject({ type: 'datum', offset: 70 });
    });
  });

  it.each([
    ['maxBytes', { maxBytes: 1_000 }, 400, 1_000],
    ['maxAgeMs', { maxAgeMs: 60_000 }, 0, 1],
  ])('moves with retention by %s', async (_name, retention, least, most) => {
    await inWorld({ seed: 13 }, async (world) => {
      const { producerNode } = await startNodes(world, 'producerNode');
      const retained = await producerNode.store.retain(Numbers, { storage: memory(), retention });
      const producer = producerNode.streams.producer(Numbers);
      for (const n of range(0, 1_000)) {
        await producer.send(n);
        if (n % 50 === 0) await world.sleep(100);
      }
      await world.sleep(70_000);
      const bytes = retained.logs[0]?.extent.bytes ?? -1;
      expect(bytes).toBeGreaterThanOrEqual(least);
      expect(bytes).toBeLessThanOrEqual(most);
      expect(retained.logs[0]?.extent.next).toBe(1_000);
    });
  });
});

describe('acceptIf', () => {
  it('refuses a reader for which it throws', async () => {
    await inWorld({ seed: 14 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const acceptIf = (): boolean => {
        throw new Error('no ticket');
      };
      await producerNode.store.retain(Numbers, { storage: memory(), acceptIf });
      const replay = consumerNode.store.replay(Numbers);
      await world.sleep(3_000);
      expect(replay.why().facts).toMatchObject({ refused: 1 });
    });
  });

  it('decides which nodes can read, also during a replay', async () => {
    await inWorld({ seed: 14 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Numbers, {
        storage: memory(),
        acceptIf: (peer) => peer.hasTag('reader'),
      });
      await sendAll(producerNode, range(0, 10));
      const refused = consumerNode.store.replay(Numbers);
      const marked = takeToMark(refused);
      await world.sleep(10_000);
      expect(refused.stats.datums).toBe(0);
      expect(refused.why().facts).toMatchObject({ refused: 1 });
      consumerNode.discovery.addTags('reader');
      expect(dataIn(await marked)).toEqual(range(0, 10));
      consumerNode.discovery.removeTags('reader');
      await world.sleep(10_000);
      await sendAll(producerNode, range(10, 20));
      await world.sleep(10_000);
      expect(refused.stats.datums).toBe(10);
      const attacker = await startNode(world.host('attacker'), { bootstrap: [addressOf(producerNode.host)] });
      expect(attacker.store.stats.readers).toBe(0);
    });
  });
});
