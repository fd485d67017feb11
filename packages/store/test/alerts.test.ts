import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it, onTestFinished } from 'vitest';
import { type LogStore, memory } from '../src/index.ts';
import { LogStorageError } from '../src/log/errors.ts';
import type { StoreLog } from '../src/log/log-storage.ts';
import { LogDisk } from './simulated-disk.ts';
import { dataIn, inWorld, startNodes, takeToMark } from './support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (state: number, n: number) => state + n };

function collectAlerts(): readonly string[] {
  const alerts: string[] = [];
  onTestFinished(setLogSink(({ message }) => void alerts.push(message)));
  return alerts;
}

it('a view reports once that its disk has no room for its snapshots', () => {
  const alerts = collectAlerts();
  return inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).sendMany([1, 2, 3]);
    const disk = Object.assign(new LogDisk(), { isFull: true });
    const storage = disk.mount(node.host.runtime);
    const view = node.store.view(Numbers, { ...sum, storage, snapshotEvery: 1 });
    await view.when().caughtUp();
    await view.close();
    expect(alerts).toEqual([expect.stringMatching(/view "sum" cannot be saved: .*no space/)]);
  });
});

it('a view reports that its state cannot be encoded when it is closed', () => {
  const alerts = collectAlerts();
  return inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    const dated = { initial: (): Date | null => null, apply: (_: unknown, n: number) => new Date(n) };
    const view = node.store.view(Numbers, { ...sum, ...dated, storage: memory() });
    await view.when().caughtUp();
    await node.streams.producer(Numbers).send(1);
    await view.when().reaches(1);
    await view.close();
    expect(alerts).toEqual([expect.stringMatching(/view "sum" cannot be saved: Date/)]);
  });
});

it.each(['full', 'unable to open logs'])('a mirror reports once that its disk is %s', async (problem) => {
  const alerts = collectAlerts();
  await inWorld({ seed: 1 }, async (world) => {
    const { producer, mirror } = await startNodes(world, 'producer', 'mirror');
    await producer.store.retain(Numbers, { storage: memory() });
    await producer.streams.producer(Numbers).send(1);
    const storage = Object.assign(new LogDisk(), { isFull: problem === 'full' }).mount(mirror.host.runtime);
    if (problem !== 'full') storage.openMirror = () => Promise.reject(new Error('the log is damaged'));
    await mirror.store.retain(Numbers, { storage, mirror: true });
    await world.sleep(10_000);
    expect(alerts).toEqual([expect.stringContaining('the mirror of "numbers" cannot store')]);
  });
});

/** Replaces methods of the log that a producer opens. */
function withFaults(storage: LogStore, faults: Partial<StoreLog>): LogStore {
  const openOwn = storage.openOwn.bind(storage);
  storage.openOwn = async (...identity) => Object.assign(await openOwn(...identity), faults);
  return storage;
}

it.each([
  ['a damaged block', new LogStorageError('damaged', 'a wrong checksum', { damaged: { first: 0, next: 1 } })],
  ['a log that cannot be read', new LogStorageError('io', 'an I/O error')],
])('a replica reports %s once', async (_, error) => {
  const alerts = collectAlerts();
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const disk = new LogDisk();
    const retained = await node.store.retain(Numbers, { storage: disk.mount(node.host.runtime) });
    await node.streams.producer(Numbers).send(1);
    await retained.close();
    const read = async (from: number) => (from === 0 ? Promise.reject(error) : []);
    const reopened = withFaults(disk.mount(node.host.runtime), { read });
    await node.store.retain(Numbers, { storage: reopened });
    for (let count = 0; count < 2; count++) void takeToMark(node.store.replay(Numbers));
    await world.sleep(10_000);
    expect(alerts).toEqual([expect.stringMatching(/cannot read the log \w+ of/)]);
  });
});

it('a replica reports once that it cannot remove old data', () => {
  const alerts = collectAlerts();
  return inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const trim = () => Promise.reject(new LogStorageError('io', 'an I/O error'));
    await node.store.retain(Numbers, { storage: withFaults(memory(), { trim }), retention: { maxItems: 1 } });
    await node.streams.producer(Numbers).sendMany([1, 2, 3]);
    await world.sleep(10_000);
    expect(alerts).toEqual([expect.stringMatching(/cannot remove old data .*an I\/O error/)]);
  });
});

it('a mirror and a replay do not skip data that is unreadable for three seconds', () =>
  inWorld({ seed: 1 }, async (world) => {
    const alerts = collectAlerts();
    const { node, mirror } = await startNodes(world, 'node', 'mirror');
    const disk = new LogDisk();
    const retained = await node.store.retain(Numbers, { storage: disk.mount(node.host.runtime) });
    await node.streams.producer(Numbers).sendMany([1, 2, 3]);
    await retained.close();
    const storage = disk.mount(node.host.runtime);
    const openOwn = storage.openOwn.bind(storage);
    const untilMs = world.now + 3_000;
    storage.openOwn = async (...identity) => {
      const log = await openOwn(...identity);
      const read = log.read.bind(log);
      const error = new LogStorageError('damaged', 'an I/O error', { damaged: { first: 0, next: 3 } });
      log.read = (...range) => (world.now < untilMs ? Promise.reject(error) : read(...range));
      return log;
    };
    await node.store.retain(Numbers, { storage });
    const copy = await mirror.store.retain(Numbers, { storage: memory(), mirror: true });
    expect(dataIn(await takeToMark(node.store.replay(Numbers)))).toEqual([1, 2, 3]);
    await world.until(() => copy.stats.datums === 3, { withinMs: 20_000 });
    expect(copy.stats.gaps).toBe(0);
    expect(alerts).toEqual([expect.stringContaining('cannot read')]);
  }));

it('why() of a retained stream and of its producer name a disk that has not answered for five seconds', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const stalled = Promise.withResolvers<void>();
    const storage = withFaults(memory(), { append: () => stalled.promise });
    const retained = await node.store.retain(Numbers, { storage });
    const producer = node.streams.producer(Numbers);
    await world.sleep(10_000);
    const sent = producer.send(1).catch(() => {});
    await world.sleep(4_000);
    expect(retained.why().isOnline).toBe(true);
    await world.sleep(2_000);
    for (const part of [retained, producer]) expect(part.why().text).toContain('waits for its disk');
    stalled.reject(new Error('an I/O error'));
    await sent;
  }));
