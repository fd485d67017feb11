import { statSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { uniqueId } from '@mosaik/primitives';
import { readMarker } from '@mosaik/sqlite';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it, vi } from 'vitest';
import type { StoreLog } from '../../src/index.ts';
import { blockTable } from '../../src/sqlite/block-row.ts';
import type { SqliteStoreLog } from '../../src/sqlite/sqlite-log.ts';
import { StoreWorkers } from '../../src/sqlite/store-workers.ts';
import { createPlace, type Place } from './place.ts';
import { blockAt, findDifference, MIRRORED, newLog, PRODUCER, STREAM } from './programs/ledger.ts';

/** Appends blocks of 1,000 data, many of them at once. Returns when all are durable. */
async function grow(log: StoreLog, blocks: number): Promise<void> {
  const start = log.extent.next;
  const all = Array.from({ length: blocks }, (_, index) => start + 1_000 * index);
  await Promise.all(all.map((first) => log.append(blockAt(first, first + 1_000))));
}

function openLogs(store: ReturnType<Place['open']>, length: number): Promise<StoreLog[]> {
  return Promise.all(
    Array.from({ length }, (_, index) => store.openMirror({ ...MIRRORED, producer: uniqueId(`${index}`) })),
  );
}

it.runIf(isLongSimulation)(
  'the write-ahead log stays small while a reader is always active',
  { timeout: 60_000 },
  async () => {
    await using place = createPlace();
    const log = await place.open({ checkpointBytes: 1_000_000 }).openOwn(STREAM, PRODUCER, newLog);
    await grow(log, 20);
    let isGrowing = true;
    const readOn = async (): Promise<void> => {
      while (isGrowing) await log.read(0, 1_000_000);
    };
    const reading = Promise.all([readOn(), readOn(), readOn()]);
    for (let round = 0; round < 25; round++) await grow(log, 20);
    isGrowing = false;
    await reading;
    expect(log.extent.bytes).toBeGreaterThan(20_000_000);
    expect(statSync(`${place.path}-wal`).size).toBeLessThan(10_000_000);
  },
);

it('the write-ahead log stays small while small data is appended in a transaction each', {
  timeout: 60_000,
}, async () => {
  await using place = createPlace();
  const log = await place.open({ checkpointBytes: 250_000 }).openOwn(STREAM, PRODUCER, newLog);
  for (let offset = 0; offset < 50; offset++) await log.append(blockAt(offset, offset + 1));
  expect(statSync(`${place.path}-wal`).size).toBeLessThan(500_000);
});

it('the write-ahead log stays small while many logs share each transaction', {
  timeout: 60_000,
}, async () => {
  await using place = createPlace();
  const logs = await openLogs(place.open({ checkpointBytes: 500_000 }), 20);
  for (let offset = 0; offset < 30; offset++)
    await Promise.all(logs.map((log) => log.append(blockAt(offset, offset + 1))));
  expect(statSync(`${place.path}-wal`).size).toBeLessThan(1_500_000);
});

describe('a log that is trimmed', () => {
  it('uses the space again', { tags: 'slow', timeout: 60_000 }, async () => {
    await using place = createPlace();
    const log = await place.open({ checkpointBytes: 500_000 }).openOwn(STREAM, PRODUCER, newLog);
    await grow(log, 40);
    const { bytes } = log.extent;
    for (let round = 0; round < (isLongSimulation ? 25 : 8); round++) {
      await grow(log, 40);
      await log.trim(log.extent.next - 40_000);
    }
    expect(log.extent.bytes).toBeLessThan(1.1 * bytes);
    expect(statSync(place.path).size).toBeLessThan(5 * bytes);
    expect(await findDifference(log)).toBeUndefined();
  });

  it('has the same start and end when it is opened again', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    const reopened = async (change: (log: StoreLog) => Promise<unknown>): Promise<void> => {
      const store = place.open();
      const log = await store.openMirror(MIRRORED);
      await change(log);
      const { extent } = log;
      await store.close();
      const again = place.open();
      expect((await again.openMirror(MIRRORED)).extent).toEqual(extent);
      await again.close();
    };
    const kept = (first: number, next: number) => (log: StoreLog) =>
      log.append(blockAt(first, next)) ?? Promise.resolve();
    await reopened(kept(100, 200));
    await reopened(kept(300, 400));
    await reopened((log) => log.trim(150));
    await reopened((log) => log.trim(250));
    await reopened((log) => log.trim(300));
    await reopened((log) => log.trim(400));
    await reopened(kept(500, 600));
    await reopened(async (log) => {
      await Promise.all([log.trim(600), log.append(blockAt(700, 800)), log.trim(1_000)]);
      expect(log.extent).toMatchObject({ first: 700, next: 800 });
      expect((await log.read(0, 1))[0]?.first).toBe(700);
    });
  });
});

it('many logs are trimmed and swept in a few transactions', { timeout: 60_000 }, async () => {
  await using place = createPlace();
  const logs = await openLogs(place.open(), 60);
  await Promise.all(logs.flatMap((log) => [log.append(blockAt(0, 10)), log.append(blockAt(10, 100))]));
  const before = readMarker(place.path)?.sequence as number;
  await Promise.all(logs.map((log, index) => log.trim(10 + index)));
  expect(logs.map(({ extent }) => extent.first)).toEqual(logs.map((_, index) => 10 + index));
  using database = new DatabaseSync(place.path, { readOnly: true });
  const rowsOf = (log: StoreLog) =>
    database.prepare(`SELECT first FROM ${blockTable((log as SqliteStoreLog).log)}`).all();
  await expect.poll(() => logs.flatMap(rowsOf).length, { timeout: 30_000 }).toBe(logs.length);
  expect((readMarker(place.path)?.sequence as number) - before).toBeLessThan(10);
});

it('many logs are created in a few transactions, and can be removed together', {
  timeout: 60_000,
}, async () => {
  await using place = createPlace();
  const store = place.open();
  const logs = await openLogs(store, 60);
  expect(readMarker(place.path)?.sequence).toBeLessThan(10);
  await Promise.all(logs.map((log) => log.close()));
  await Promise.all(logs.slice(2).map(({ identity }) => store.remove(identity)));
  await store.close();
  expect(await place.open().list(STREAM)).toMatchObject(logs.slice(0, 2).map(({ identity }) => identity));
});

it('small snapshots share transactions, and the last one of each view stays', {
  timeout: 60_000,
}, async () => {
  await using place = createPlace();
  const store = place.open();
  const views = Array.from({ length: 60 }, (_, index) => index);
  const saveAll = (round: number) =>
    views.map((view) => store.saveSnapshot(`${view}`, Uint8Array.of(round, view)));
  await Promise.all([
    ...saveAll(1),
    store.saveSnapshot('0', new Uint8Array(1_500_000)),
    ...saveAll(2),
    ...saveAll(3),
  ]);
  using database = new DatabaseSync(place.path, { readOnly: true });
  await expect
    .poll(() => database.prepare('SELECT key FROM chunks').all(), { timeout: 30_000 })
    .toHaveLength(60);
  expect(readMarker(place.path)?.sequence).toBeLessThan(20);
  for (const view of views) expect(await store.loadSnapshot(`${view}`)).toEqual(Uint8Array.of(3, view));
});

it('a search by time needs the thread that reads only if it may find a block', async () => {
  await using place = createPlace();
  using reads = vi.spyOn(StoreWorkers.prototype, 'read');
  const log = await place.open().openMirror(MIRRORED);
  expect(await log.offsetAt(0)).toBe(0);
  await grow(log, 2);
  const { newestMs } = log.extent;
  expect(await log.offsetAt(newestMs + 1)).toBe(2_000);
  expect(reads).not.toHaveBeenCalled();
  expect(await log.offsetAt(newestMs)).toBe(1_000);
});
