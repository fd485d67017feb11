import { type PeerId, setLogSink, uniqueId } from '@mosaik/primitives';
import { type Producer, stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { memory, type Retained } from '../../src/index.ts';
import { ServedLog } from '../../src/serve/served-log.ts';
import { LogDisk } from '../simulated-disk.ts';
import { startBusyNode } from '../support/busy-node.ts';
import { inWorld, type Node, range, restart, startNode, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');

interface Producing {
  readonly retained: Retained;
  readonly producer: Producer<number>;
}

async function produce(node: Node, replicas: number, disk: LogDisk = new LogDisk()): Promise<Producing> {
  const retained = await node.store.retain(Numbers, { storage: disk.mount(node.host.runtime), replicas });
  return { retained, producer: node.streams.producer(Numbers) };
}

function mirrorOn(node: Node, disk: LogDisk = new LogDisk()): Promise<Retained> {
  return node.store.retain(Numbers, { storage: disk.mount(node.host.runtime), mirror: true });
}

/** Whether a promise is still pending after a time in which connected mirrors would have answered. */
async function isPending(world: World, promise: Promise<unknown>): Promise<boolean> {
  const pending = Symbol('pending');
  return (await Promise.race([promise, world.sleep(3_000).then(() => pending)])) === pending;
}

/** Isolates a producer with unconfirmed data. Its only mirror on disk then copies the last 10 datums from a mirror in memory. */
async function omitDuringPartition(world: World, kind: string) {
  const { mirroring, caching, producing } = await startNodes(world, 'mirroring', 'caching', 'producing');
  const storage = new LogDisk().mount(producing.host.runtime);
  const retained = await producing.store.retain(Numbers, { storage, replicas: 2 });
  const producer = producing.streams.producer(Numbers);
  const disk = new LogDisk();
  if (kind === 'restarted') {
    await using _earlier = await mirrorOn(mirroring, disk);
    await producer.send(0);
  }
  await caching.store.retain(Numbers, { storage: memory(), mirror: true, retention: { maxItems: 10 } });
  const outcomes = Promise.allSettled(
    range(1, 100).map((value) => world.sleep(50 * value).then(() => producer.send(value))),
  );
  await world.sleep(10_000);
  world.faults.partition([producing.host], [mirroring.host, caching.host]);
  const copy = await mirrorOn(mirroring, disk);
  await world.sleep(600_000);
  // The producer may never return, so the mirror copies what is left.
  expect(copy.logs[0]?.extent.next).toBe(retained.logs[0]?.extent.next);
  return { producing, producer, retained, storage, outcomes, disk };
}

describe('retain with replicas', () => {
  it.each(['new', 'restarted'])(
    'resolves send after the producer was too busy for a %s mirror for ten minutes',
    async (kind) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { mirroring, caching } = await startNodes(world, 'mirroring', 'caching');
        const busyFor = new Set<PeerId>();
        const { producer } = await produce(await startBusyNode(world, mirroring, busyFor), 2);
        const disk = new LogDisk();
        if (kind === 'restarted') {
          const earlier = await mirrorOn(mirroring, disk);
          await producer.send(0);
          await earlier.close();
        }
        await caching.store.retain(Numbers, { storage: memory(), mirror: true, retention: { maxItems: 10 } });
        const sent = Promise.all(
          range(1, 100).map((value) => world.sleep(50 * value).then(() => producer.send(value))),
        );
        await world.sleep(10_000);
        busyFor.add(mirroring.transport.local.peerId);
        await mirrorOn(mirroring, disk);
        await world.sleep(600_000);
        busyFor.clear();
        await world.sleep(10_000);
        expect(await isPending(world, sent)).toBe(false);
      });
    },
  );

  it.each(['new', 'restarted'])(
    'rejects sends whose data a %s mirror omitted during a partition, and resolves later ones',
    async (kind) => {
      await inWorld({ seed: 1 }, async (world) => {
        const lines: string[] = [];
        onTestFinished(setLogSink(({ message }) => void lines.push(message)));
        const { producer, retained, outcomes, disk } = await omitDuringPartition(world, kind);
        world.faults.clear();
        await world.until(() => retained.why().facts['mirrorsConnected'] === 1);
        expect(retained.why().text).toBe(
          'waits for another mirror: a connected one has omitted unconfirmed data',
        );
        await world.sleep(35_000);
        expect(await isPending(world, outcomes)).toBe(false);
        for (const outcome of await outcomes)
          expect(outcome).toMatchObject({ status: 'rejected', reason: { code: 'ERR_LOG_UNREPLICATED' } });
        expect(lines).toEqual([expect.stringContaining('Give all mirrors at least the retention')]);
        await producer.send(100);
        expect([...disk.logs.values()][0]?.extent.next).toBe(retained.logs[0]?.extent.next);
      });
    },
  );

  it('does not report a datum as unreplicated that is not in the log of the producer', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      onTestFinished(setLogSink(() => {}));
      const { producing, producer, storage, outcomes } = await omitDuringPartition(world, 'new');
      const open = storage.openOwn.bind(storage);
      const slowOpen = vi
        .spyOn(storage, 'openOwn')
        .mockImplementation((...args) => world.sleep(100).then(() => open(...args)));
      world.faults.clear();
      await outcomes;
      await producer.close();
      await world.until(() => slowOpen.mock.calls.length > 0);
      await expect(producing.streams.producer(Numbers).send(100)).rejects.toMatchObject({
        code: 'ERR_LOG_CLOSED',
      });
    });
  });

  it('resolves sends whose data one mirror has omitted if another mirror connects soon after it', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producer, retained, outcomes } = await omitDuringPartition(world, 'new');
      world.faults.clear();
      await world.until(() => retained.why().facts['mirrorsConnected'] === 1);
      await world.sleep(20_000);
      await mirrorOn(await startNode(world.host('spare'), { bootstrap: ['sim://producing'] }));
      expect((await outcomes).filter(({ status }) => status === 'rejected')).toEqual([]);
      for (const value of range(0, 100)) await Promise.all([producer.send(value), world.sleep(200)]);
    });
  });

  it('resolves send when enough mirrors have the datum on disk, and explains what it waits for', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producing, first, second, consuming } = await startNodes(
        world,
        'producing',
        'first',
        'second',
        'consuming',
      );
      const { retained, producer } = await produce(producing, 3);
      const consumer = consuming.streams.consumer(Numbers);
      await producer.when().subscribed();
      const sent = producer.send(1);
      expect(await isPending(world, sent)).toBe(true);
      expect(retained.why()).toMatchObject({
        isOnline: false,
        text: 'waits for 2 more mirrors: 0 of 2 connected',
      });
      const disks = [new LogDisk(), new LogDisk()];
      await mirrorOn(first, disks[0]);
      expect(await isPending(world, sent)).toBe(true);
      expect(producer.why().text).toBe(
        'online: 1 consumer subscribed; send waits for 1 more mirror: 1 of 2 connected',
      );
      expect(consumer.tryReceive()).toBeUndefined();
      await mirrorOn(second, disks[1]);
      await sent;
      for (const { logs } of disks) expect([...logs.values()].map(({ extent }) => extent.next)).toEqual([1]);
      expect(await consumer.receive()).toBe(1);
      expect(retained.why()).toEqual({
        isOnline: true,
        text: 'stores 1 log, with 2 mirrors connected',
        facts: { logs: 1, mirrorsNeeded: 2, mirrorsConnected: 2 },
      });
    });
  });

  it('ends a waiting send with its signal, and delivers the datum once a mirror has it', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
      const { producer } = await produce(producing, 2);
      const consumer = mirroring.streams.consumer(Numbers);
      await producer.when().subscribed();
      const abort = new AbortController();
      const sent = producer.send(1, { signal: abort.signal });
      expect(await isPending(world, sent)).toBe(true);
      abort.abort();
      await expect(sent).rejects.toMatchObject({ code: 'ERR_ABORTED' });
      await mirrorOn(mirroring);
      expect(await consumer.receive()).toBe(1);
    });
  });

  it('limits the data that waits for mirrors', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producing } = await startNodes(world, 'producing');
      const Blobs = stream<Uint8Array>('blobs');
      const storage = new LogDisk().mount(producing.host.runtime);
      await producing.store.retain(Blobs, { storage, replicas: 2 });
      const producer = producing.streams.producer(Blobs);
      const abort = new AbortController();
      const sends = range(0, 100).map(() =>
        producer.send(new Uint8Array(200_000), { signal: abort.signal }).catch(() => {}),
      );
      await world.sleep(5_000);
      expect(() => producer.trySend(new Uint8Array(1))).toThrow(
        expect.objectContaining({ code: 'ERR_STREAM_FULL' }),
      );
      // 8 MiB wait in the journal, and the remaining sends before it.
      expect(producer.stats.datums).toBeGreaterThanOrEqual(42);
      expect(producer.stats.datums).toBeLessThan(50);
      abort.abort();
      await Promise.all(sends);
    });
  });

  it('rejects a send that no mirror has confirmed when the producer closes', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { producing } = await startNodes(world, 'producing');
      const { producer } = await produce(producing, 2);
      const sent = producer.send(1);
      expect(await isPending(world, sent)).toBe(true);
      const before = world.now;
      const [outcome] = await Promise.allSettled([sent, producer.close()]);
      expect(outcome).toMatchObject({ status: 'rejected', reason: { code: 'ERR_CLOSED' } });
      expect(world.now - before).toBeLessThan(6_000);
    });
  });

  it('counts a mirror only for data that it still has after it has lost its disk', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { producing, first, second } = await startNodes(world, 'producing', 'first', 'second');
      const { producer } = await produce(producing, 3);
      await mirrorOn(first);
      const sent = Promise.all(range(0, 500).map((n) => producer.send(n)));
      expect(await isPending(world, sent)).toBe(true);
      // The first mirror had everything, and returns without its disk while the producer cannot be reached.
      const again = await restart(first, second);
      world.faults.partition([producing.host], [first.host, second.host]);
      const copy = await mirrorOn(again);
      const other = new LogDisk();
      await mirrorOn(second, other);
      expect(await isPending(world, sent)).toBe(true);
      expect(copy.logs).toEqual([]);
      world.faults.clear();
      await sent;
      expect(copy.logs[0]?.extent.next).toBe(500);
      expect([...other.logs.values()][0]?.extent.next).toBe(500);
    });
  });

  it('counts what a mirror stored before it was restarted', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producing, first, second } = await startNodes(world, 'producing', 'first', 'second');
      const { producer } = await produce(producing, 3);
      const disk = new LogDisk();
      await mirrorOn(first, disk);
      const sent = producer.send(1);
      expect(await isPending(world, sent)).toBe(true);
      await mirrorOn(await restart(first, producing), disk);
      await mirrorOn(second);
      await sent;
    });
  });

  it('does not count mirrors in memory, and counts two mirrors on one other machine once', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producing, mirroring, volatile } = await startNodes(
        world,
        'producing',
        'mirroring',
        'volatile',
      );
      const neighbour = await startNode(mirroring.host, { bootstrap: ['sim://producing'] });
      const { retained, producer } = await produce(producing, 3);
      await volatile.store.retain(Numbers, { storage: memory(), mirror: true });
      await mirrorOn(mirroring);
      await mirrorOn(neighbour);
      const sent = producer.send(1);
      expect(await isPending(world, sent)).toBe(true);
      expect(retained.why().text).toBe('waits for 1 more mirror: 1 of 2 connected');
      await mirrorOn(await startNode(world.host('another'), { bootstrap: ['sim://producing'] }));
      await sent;
    });
  });

  it('does not wait for mirrors to copy data that retention has removed', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
      const storage = new LogDisk().mount(producing.host.runtime);
      await producing.store.retain(Numbers, { storage, replicas: 2, retention: { maxItems: 10 } });
      const producer = producing.streams.producer(Numbers);
      const sent = Promise.all(range(0, 100).map((n) => world.sleep(10 * n).then(() => producer.send(n))));
      expect(await isPending(world, sent)).toBe(true);
      const disk = new LogDisk();
      await mirrorOn(mirroring, disk);
      expect(await isPending(world, sent)).toBe(false);
      expect([...disk.logs.values()][0]?.extent).toMatchObject({ first: 90, next: 100 });
      expect(await isPending(world, producer.send(100))).toBe(false);
    });
  });

  it('ends the wait for a datum that has expired before a mirror connects', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
      const storage = new LogDisk().mount(producing.host.runtime);
      const options = { storage, replicas: 2, retention: { maxAgeMs: 60_000 } };
      const retained = await producing.store.retain(Numbers, options);
      const sent = producing.streams.producer(Numbers).send(1);
      await world.sleep(180_000);
      expect(retained.logs[0]?.extent.first).toBe(1);
      expect(await isPending(world, sent)).toBe(true);
      await mirrorOn(mirroring);
      expect(await isPending(world, sent)).toBe(false);
    });
  });

  it('ends the wait for a datum that expires while a connected mirror reads it', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { read } = ServedLog.prototype;
      using _slow = vi.spyOn(ServedLog.prototype, 'read').mockImplementation(async function (
        this: ServedLog,
        ...range
      ) {
        if (this.isOwn) await world.sleep(5_000);
        return read.apply(this, range);
      });
      const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
      const storage = new LogDisk().mount(producing.host.runtime);
      await producing.store.retain(Numbers, { storage, replicas: 2, retention: { maxAgeMs: 10_000 } });
      const sent = producing.streams.producer(Numbers).send(1);
      await world.sleep(8_000);
      await mirrorOn(mirroring);
      await world.sleep(60_000);
      expect(await isPending(world, sent)).toBe(false);
    });
  });

  it('rejects values that no set of machines can satisfy', async () => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producing } = await startNodes(world, 'producing');
      const storage = new LogDisk().mount(producing.host.runtime);
      const retain = (options: object): Promise<Retained> =>
        producing.store.retain(Numbers, { storage, ...options });
      await expect(retain({ replicas: 0 })).rejects.toThrow(
        'replicas must be an integer from 1 to 256, got 0',
      );
      await expect(retain({ replicas: 1.5 })).rejects.toThrow('got 1.5');
      await expect(retain({ replicas: 2, storage: memory() })).rejects.toThrow(
        'replicas must be 1 with a storage in memory, got 2. Pass sqlite(path)',
      );
      await expect(retain({ replicas: 2, mirror: true })).rejects.toThrow(
        'replicas must be 1 on a node that only mirrors, got 2',
      );
    });
  });
});

it('a mirror fetches its first datum once, although that takes longer than a minute', () =>
  inWorld({ seed: 1 }, async (world) => {
    const Blobs = stream<Uint8Array>('blobs');
    const { mirroring, producing } = await startNodes(world, 'mirroring', 'producing');
    await producing.store.retain(Blobs, { storage: memory() });
    await producing.streams.producer(Blobs).send(new Uint8Array(900_000));
    world.faults.slow(producing.host, mirroring.host, { bytesPerSecond: 10_000 });
    const mirror = await mirroring.store.retain(Blobs, { storage: memory(), mirror: true });
    await world.until(() => mirror.logs[0]?.extent.next === 1, { withinMs: 105_000, everyMs: 1_000 });
  }));

it('a send resolves when the mirror that has stored its datum gets the ticket of the stream', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
    const ticket = { class: uniqueId('role'), data: new Uint8Array() };
    const producersNeed = { class: ticket.class, signature: 'any', isValid: () => true };
    const Guarded = stream<number>('guarded', { producersNeed });
    const disks = (node: Node) => ({ storage: new LogDisk().mount(node.host.runtime) });
    producing.discovery.addTicket(ticket);
    await producing.store.retain(Guarded, { ...disks(producing), replicas: 2 });
    await mirroring.store.retain(Guarded, { ...disks(mirroring), mirror: true });
    const sent = producing.streams.producer(Guarded).send(1);
    expect(await isPending(world, sent)).toBe(true);
    mirroring.discovery.addTicket(ticket);
    expect(await isPending(world, sent)).toBe(false);
  });
});

it('flushed() rejects when the producer closes while its data waits for a mirror', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producer } = await produce((await startNodes(world, 'producing')).producing, 2);
    const outcomes = Promise.allSettled([producer.send(1), world.sleep(10).then(() => producer.flushed())]);
    await world.sleep(100);
    await producer.close();
    expect(await Promise.race([outcomes, world.sleep(1_000)])).toMatchObject(
      Array(2).fill({ status: 'rejected' }),
    );
  });
});
