import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, type Node, startNodes, takeUntil } from '../support/cluster.ts';

const Texts = stream<string>('texts');

it('a mirror fetches nothing while its disk is full, and continues soon after it has room', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
    await producing.store.retain(Texts, { storage: new LogDisk().mount(producing.host.runtime) });
    const disk = new LogDisk();
    disk.isFull = true;
    const storage = disk.mount(mirroring.host.runtime);
    const mirror = await mirroring.store.retain(Texts, { storage, mirror: true });
    const producer = producing.streams.producer(Texts);
    for (let count = 0; count < 20; count++) await producer.send('x'.repeat(20_000));
    await world.sleep(10_000);
    const before = world.stats.bytes;
    await world.sleep(60_000);
    expect(world.stats.bytes - before).toBeLessThan(20_000);
    expect(mirror.why().text).toContain('no space is left');
    disk.isFull = false;
    await world.until(() => mirror.logs[0]?.extent.next === 20, { withinMs: 2_000 });
  }));

it('a mirror with a full disk does not fetch the data that its producer keeps sending', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
    await producing.store.retain(Texts, { storage: memory() });
    const disk = new LogDisk();
    const mirror = await mirroring.store.retain(Texts, {
      storage: disk.mount(mirroring.host.runtime),
      mirror: true,
    });
    const producer = producing.streams.producer(Texts);
    const send = async (count: number): Promise<void> => {
      for (let sent = 0; sent < count; sent++)
        await producer.send('x'.repeat(20_000)).then(() => world.sleep(500));
    };
    await send(4);
    disk.isFull = true;
    await send(4);
    const before = world.stats.bytes;
    await send(40);
    expect(world.stats.bytes - before).toBeLessThan(20_000);
    disk.isFull = false;
    await world.until(() => mirror.logs[0]?.extent.next === 48, { withinMs: 2_000 });
  }));

it('a producer without its mirror accepts a limited number of small datums', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Texts, { storage: new LogDisk().mount(node.host.runtime), replicas: 2 });
    const producer = node.streams.producer(Texts);
    const sendOneByOne = async (): Promise<void> => {
      for (let count = 0; count < 5_000; count++) {
        producer.trySend('x');
        await world.sleep(10);
      }
    };
    await expect(sendOneByOne()).rejects.toMatchObject({ name: 'FullError' });
  }));

it.each([
  { other: 'keeps it', maxAgeMs: 3_600_000, first: 0 },
  { other: 'removes it later', maxAgeMs: 50_000, first: 1 },
])('a mirror removes expired data for good, while another mirror $other', async ({ maxAgeMs, first }) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { short, long, producing } = await startNodes(world, 'short', 'long', 'producing');
    await producing.store.retain(Texts, { storage: memory() });
    const options = { storage: memory(), mirror: true, own: false, retention: { maxAgeMs: 20_000 } };
    const mirror = await short.store.retain(Texts, options);
    const other = await long.store.retain(Texts, { ...options, storage: memory(), retention: { maxAgeMs } });
    await producing.streams.producer(Texts).send('x');
    await world.sleep(3_000);
    producing.host.crash();
    await world.sleep(600_000);
    expect(mirror.stats.datums).toBe(1);
    expect([mirror.logs, other.logs]).toMatchObject([[{ extent: { first: 1 } }], [{ extent: { first } }]]);
  });
});

const TEN_MINUTE_MIRROR = { mirror: true, own: false, retention: { maxAgeMs: 600_000 } };

/** Sends one datum and crashes its producer. Then lets a minute pass in which the clocks of the other nodes are a day ahead. */
async function crashBeforeClockJump(world: World, producing: Node, others: readonly Node[]): Promise<void> {
  await producing.store.retain(Texts, { storage: memory() });
  await producing.streams.producer(Texts).send('x');
  await world.sleep(10_000);
  producing.host.crash();
  for (const { host } of others) host.setClock(86_400_000);
  await world.sleep(60_000);
}

it('a mirror copies and keeps the log of an absent producer while the clock of the network has jumped ahead', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second, producing } = await startNodes(world, 'first', 'second', 'producing');
    await first.store.retain(Texts, { ...TEN_MINUTE_MIRROR, storage: memory() });
    const mirror = await second.store.retain(Texts, { ...TEN_MINUTE_MIRROR, storage: memory() });
    const cut = world.faults.isolate(second.host);
    await crashBeforeClockJump(world, producing, [first, second]);
    cut.heal();
    await world.sleep(120_000);
    expect(mirror.logs).toMatchObject([{ extent: { first: 0, next: 1 } }]);
    await world.sleep(600_000);
    expect(mirror.logs).toMatchObject([{ extent: { first: 1, next: 1 } }]);
  }));

it('a mirror that has started while the clock was ahead copies the log of an absent producer once it is right', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second, producing } = await startNodes(world, 'first', 'second', 'producing');
    await first.store.retain(Texts, { ...TEN_MINUTE_MIRROR, storage: memory() });
    await crashBeforeClockJump(world, producing, [first, second]);
    const mirror = await second.store.retain(Texts, { ...TEN_MINUTE_MIRROR, storage: memory() });
    await world.sleep(60_000);
    for (const { host } of [first, second]) host.setClock(0);
    await world.until(() => mirror.logs[0]?.extent.next === 1, { withinMs: 70_000 });
  }));

it('a mirror copies a log again after its full disk has prevented the removal of the empty copy', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
    await producing.store.retain(Texts, { storage: memory() });
    const storage = new LogDisk().mount(mirroring.host.runtime);
    const mirror = await mirroring.store.retain(Texts, { storage, mirror: true, own: false });
    await world.until(() => mirror.logs.length === 1);
    const remove = vi.spyOn(storage, 'remove').mockRejectedValue(new Error('no space is left'));
    const cut = world.faults.isolate(producing.host);
    await world.until(() => remove.mock.calls.length > 0, { withinMs: 70_000 });
    cut.heal();
    await producing.streams.producer(Texts).send('x');
    await world.until(() => mirror.logs[0]?.extent.next === 1, { withinMs: 20_000 });
  }));

it('a mirror without a route to the producer continues after data that the other mirror has removed', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { near, producing, far } = await startNodes(world, 'near', 'producing', 'far');
    world.faults.partition([producing.host], [far.host]);
    await producing.store.retain(Texts, { storage: memory() });
    const options = { mirror: true, own: false };
    await near.store.retain(Texts, { ...options, storage: memory(), retention: { maxItems: 5 } });
    const mirror = await far.store.retain(Texts, { ...options, storage: memory() });
    const producer = producing.streams.producer(Texts);
    await producer.send('first');
    await world.until(() => mirror.logs[0]?.extent.next === 1, { withinMs: 60_000 });
    await world.sleep(10_000);
    await producer.sendMany(Array.from({ length: 50 }, () => 'x'));
    await world.sleep(60_000);
    expect(far.discovery.catalog.get(producing.transport.local.peerId)).toBeDefined();
    await world.until(() => mirror.logs[0]?.extent.next === 51, { withinMs: 600_000 });
  }));

it('a replay reports no gap for the data of a copy that a mirror is opening again', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { reading, mirroring, producing } = await startNodes(world, 'reading', 'mirroring', 'producing');
    await producing.store.retain(Texts, { storage: memory(), retention: { maxItems: 2 } });
    const disk = new LogDisk();
    const storage = disk.mount(mirroring.host.runtime);
    const mirror = await mirroring.store.retain(Texts, { storage, mirror: true, own: false });
    const producer = producing.streams.producer(Texts);
    for (const text of ['a', 'b', 'c', 'd']) await producer.send(text).then(() => world.sleep(6_000));
    const open = storage.openMirror.bind(storage);
    using _slow = vi.spyOn(storage, 'openMirror').mockImplementation(async (identity) => {
      if (identity.stream === Texts.id) await world.sleep(2_000);
      return await open(identity);
    });
    disk.isFull = true;
    await producer.send('e');
    await world.sleep(500);
    disk.isFull = false;
    await world.until(() => mirror.logs.length === 0);
    const replay = reading.store.replay(Texts, { from: 'start' });
    const records = await takeUntil(replay, ({ type }) => type === 'caughtUp');
    expect(records.map((record) => (record.type === 'datum' ? record.datum : record.type)).join('')).toBe(
      'abcdecaughtUp',
    );
  }));

it('a mirror whose disk hangs accepts a limited number of small blocks', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
    await producing.store.retain(Texts, { storage: memory() });
    const storage = memory();
    const open = storage.openMirror.bind(storage);
    vi.spyOn(storage, 'openMirror').mockImplementation(async (identity) =>
      Object.assign(await open(identity), { append: () => new Promise<void>(() => {}) }),
    );
    const mirror = await mirroring.store.retain(Texts, { storage, mirror: true, own: false });
    const producer = producing.streams.producer(Texts);
    await world.until(() => mirror.logs.length === 1, { withinMs: 20_000 });
    for (let count = 0; count < 5_000; count++) await producer.send('x').then(() => world.sleep(2));
    expect(mirror.stats.datums).toBeGreaterThan(0);
    expect(mirror.stats.datums).toBeLessThan(4_500);
  }));
