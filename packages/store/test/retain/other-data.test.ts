import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { LogStorageError, type StoreLog } from '../../src/index.ts';
import { ServedLog } from '../../src/serve/served-log.ts';
import { copyOf, LogDisk } from '../simulated-disk.ts';
import { inWorld, type Node, range, restart, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const DAY_MS = 86_400_000;
const { read } = ServedLog.prototype;

async function produce({ store, streams, host }: Node, disk: LogDisk) {
  await store.retain(Numbers, { storage: disk.mount(host.runtime), replicas: 2 });
  return streams.producer(Numbers);
}

/** A mirror has 20 numbers, and a backup of the producer the first 10. The clock of the producer was `aheadMs` ahead for these. */
async function withBackup(world: World, aheadMs = 0) {
  const { mirroring, producing } = await startNodes(world, 'mirroring', 'producing');
  const storage = new LogDisk().mount(mirroring.host.runtime);
  const mirror = await mirroring.store.retain(Numbers, { storage, mirror: true, own: false });
  const disk = new LogDisk();
  const producer = await produce(producing, disk);
  await world.sleep(1_000);
  producing.host.setClock(aheadMs);
  await producer.sendMany(range(0, 10));
  producing.host.setClock(0);
  const backup = copyOf(disk);
  await producer.sendMany(range(10, 20));
  return { mirror, disk, backup, restarted: await restart(producing, mirroring) };
}

/** Sends ten further numbers, and returns whether a mirror confirms them within a minute. */
async function isConfirmed(world: World, node: Node, disk: LogDisk): Promise<boolean> {
  const sent = (await produce(node, disk)).sendMany(range(100, 110)).then(() => true);
  return await Promise.race([sent, world.sleep(60_000).then(() => false)]);
}

/** Lets the producer fail to read the block with the last datum of the mirror, until a time. */
function failReads(world: World, error: Error, untilMs: number): Disposable {
  return vi.spyOn(ServedLog.prototype, 'read').mockImplementation(function (this: ServedLog, from, maxBytes) {
    if (this.isOwn && from === 19 && world.now < untilMs) return Promise.reject(error);
    return read.call(this, from, maxBytes);
  });
}

const DAMAGED = new LogStorageError('damaged', 'a bad block', { damaged: { first: 10, next: 20 } });

it('a mirror confirms nothing for a restored producer whose other data has the same time', () =>
  inWorld({ seed: 1 }, async (world) => {
    using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
    const { mirror, backup, restarted } = await withBackup(world, DAY_MS);
    expect(await isConfirmed(world, restarted, backup)).toBe(false);
    expect(mirror.why().text).toContain('old copy');
  }));

it('a mirror that is still writing its last block confirms nothing for a restored producer whose other data has the same time', () =>
  inWorld({ seed: 1 }, async (world) => {
    using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
    const { mirroring, producing } = await startNodes(world, 'mirroring', 'producing');
    const storage = new LogDisk().mount(mirroring.host.runtime);
    const openMirror = vi.spyOn(storage, 'openMirror');
    const mirror = await mirroring.store.retain(Numbers, { storage, mirror: true, own: false });
    const disk = new LogDisk();
    const producer = await produce(producing, disk);
    await world.sleep(1_000);
    producing.host.setClock(DAY_MS);
    await producer.sendMany(range(0, 10));
    producing.host.setClock(0);
    const backup = copyOf(disk);

    // The write of the next block lasts until the mirror has reconnected to the restored producer.
    const log: StoreLog = await openMirror.mock.results[0]?.value;
    const append = log.append.bind(log);
    const slowAppend = vi
      .spyOn(log, 'append')
      .mockImplementationOnce((block) => world.sleep(30_000).then(() => append(block)));
    producer.sendMany(range(10, 20)).catch(() => {});
    await world.until(() => slowAppend.mock.calls.length === 1);

    expect(await isConfirmed(world, await restart(producing, mirroring), backup)).toBe(false);
    expect(mirror.why().text).toContain('old copy');
  }));

it.each([
  ['an I/O error', new LogStorageError('io', 'too many files')],
  ['an error that looks like damage', DAMAGED],
])(
  'a mirror confirms nothing for a restored producer that cannot compare their data after %s',
  async (_, error) => {
    await inWorld({ seed: 1 }, async (world) => {
      const alerts: string[] = [];
      using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
      const { mirror, backup, restarted } = await withBackup(world);
      using _reads = failReads(world, error, world.now + 4_000);
      expect(await isConfirmed(world, restarted, backup)).toBe(false);
      expect(mirror.why().text).toContain('old copy');
      expect(alerts).toContainEqual(expect.stringContaining('cannot read the log'));
    });
  },
);

it('a mirror confirms new data although its last block stays damaged at the producer', () =>
  inWorld({ seed: 1 }, async (world) => {
    using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
    const { disk, restarted } = await withBackup(world);
    using _reads = failReads(world, DAMAGED, Number.POSITIVE_INFINITY);
    expect(await isConfirmed(world, restarted, disk)).toBe(true);
  }));

it('a mirror confirms new data if the producer lacks its last block, and reports damage after it', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { disk, restarted } = await withBackup(world);
    const later = new LogStorageError('damaged', 'a bad block', { damaged: { first: 20, next: 30 } });
    using _reads = failReads(world, later, Number.POSITIVE_INFINITY);
    expect(await isConfirmed(world, restarted, disk)).toBe(true);
  }));
