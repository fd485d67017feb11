import { copyFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { setLogSink } from '@mosaik/primitives';
import { isLongSimulation } from '@mosaik/testing/seeds';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LogStorageError, type LogStore } from '../../src/index.ts';
import { createPlace, type Place } from './place.ts';
import {
  blockAt,
  findDifference,
  MIRRORED,
  newLog,
  PRODUCER,
  STREAM,
  snapshotAt,
  VIEW,
} from './programs/ledger.ts';

const FLIPS = isLongSimulation ? 400 : 25;
const BLOCKS = 40;
const SIZE = 100;
const END = BLOCKS * SIZE;

/** A store with a log, a copy and a snapshot. The first tenth of the log is trimmed. */
async function fill(store: LogStore): Promise<void> {
  const own = await store.openOwn(STREAM, PRODUCER, newLog);
  const mirror = await store.openMirror(MIRRORED);
  for (let first = 0; first < END; first += SIZE) {
    await Promise.all([
      own.append(blockAt(first, first + SIZE)),
      mirror.append(blockAt(first, first + 10, 1)),
    ]);
  }
  await own.trim(END / 10);
  await store.saveSnapshot(VIEW, snapshotAt(1));
}

/** The files of a store after a crash, with the last writes only in the write-ahead log. */
async function crashed(place: Place): Promise<ReadonlyMap<string, Buffer>> {
  const store = place.open();
  await fill(store);
  const files = new Map(['', '-wal', '-mark'].map((ending) => [ending, readFileSync(place.path + ending)]));
  await store.close();
  return files;
}

async function closed(place: Place): Promise<ReadonlyMap<string, Buffer>> {
  const store = place.open();
  await fill(store);
  await store.close();
  return new Map(['', '-mark'].map((ending) => [ending, readFileSync(place.path + ending)]));
}

/** Whether it was refused with a clear error. Other errors are thrown. */
async function isRefused(work: () => Promise<void>): Promise<boolean> {
  try {
    await work();
    return false;
  } catch (error) {
    if (error instanceof LogStorageError) return true;
    throw error;
  }
}

/** Compares everything that can be read from the store with the written data, and again after further appends. */
async function check(store: LogStore): Promise<void> {
  await isRefused(async () => {
    const own = await store.openOwn(STREAM, PRODUCER, newLog);
    expect([own.identity.log, own.extent.first, own.extent.next]).toEqual([newLog(), END / 10, END]);
    await isRefused(async () => expect(await findDifference(own)).toBeUndefined());
    await own.append(blockAt(END, END + 2 * SIZE));
    await isRefused(async () => expect(await findDifference(own)).toBeUndefined());
  });
  await isRefused(async () => {
    const mirror = await store.openMirror(MIRRORED);
    expect(mirror.extent).toMatchObject({ first: 0, next: END - SIZE + 10 });
    let from = 0;
    while (from < mirror.extent.next) {
      const blocks = await mirror.read(from, 10_000);
      for (const block of blocks) {
        expect(block.first).toBe(Math.ceil(from / SIZE) * SIZE);
        expect(Buffer.compare(block.bytes, blockAt(block.first, block.next, 1).bytes)).toBe(0);
        from = block.next;
      }
    }
  });
  await isRefused(async () => expect(await store.loadSnapshot(VIEW)).toEqual(snapshotAt(1)));
}

async function checkFlips(place: Place, files: ReadonlyMap<string, Buffer>): Promise<void> {
  const total = [...files.values()].reduce((sum, { length }) => sum + length, 0);
  const flip = fc.record({ at: fc.nat(total - 1), bit: fc.nat(7) });
  await fc.assert(
    fc.property(flip, async ({ at, bit }) => {
      let offset = at;
      for (const ending of ['', '-wal', '-shm', '-mark']) {
        const bytes = Buffer.from(files.get(ending) ?? []);
        if (offset >= 0 && offset < bytes.length) bytes[offset] = (bytes[offset] ?? 0) ^ (1 << bit);
        offset -= bytes.length;
        writeFileSync(place.path + ending, bytes);
      }
      const store = place.open();
      try {
        await check(store);
      } finally {
        await store.close();
      }
    }),
    { numRuns: FLIPS },
  );
}

/** Flips a bit in a block of the store's own log, which is the first one. */
function damageBlock(path: string, first: number): void {
  const database = new DatabaseSync(path);
  const row = database.prepare('SELECT bytes FROM blocks_2 WHERE first = ?').get(first);
  const bytes = Uint8Array.from(row?.['bytes'] as Uint8Array);
  bytes[7] = (bytes[7] ?? 0) ^ 4;
  database.prepare('UPDATE blocks_2 SET bytes = ? WHERE first = ?').run(bytes, first);
  database.close();
}

/** Writes 400 blocks, and zeroes the page of one of them. With a `hole` after that one, the log is a copy. Returns the offsets of the blocks on that page. */
async function damagePage(
  place: Place,
  block: number,
  keptBytes: number,
  hole = 0,
): Promise<{ first: number; next: number }> {
  const store = place.open();
  const log = await (hole > 0 ? store.openMirror(MIRRORED) : store.openOwn(STREAM, PRODUCER, newLog));
  const firstOf = (index: number): number => index * SIZE + (index > block ? hole : 0);
  const blocks = Array.from({ length: 400 }, (_, index) => ({
    ...blockAt(firstOf(index), firstOf(index) + SIZE),
    timeMs: index,
    bytes: Buffer.from(`<${index}>`.padEnd(1_000)),
  }));
  await Promise.all(blocks.map((one) => log.append(one)));
  await store.close();
  const file = readFileSync(place.path);
  const pageBytes = file.readUInt16BE(16);
  // The root page still contains a copy of the first blocks.
  const start = Math.floor(file.lastIndexOf(`<${block}>`) / pageBytes) * pageBytes;
  const lost = blocks.filter(({ timeMs }) => file.subarray(start, start + pageBytes).includes(`<${timeMs}>`));
  writeFileSync(place.path, file.fill(0, start + keptBytes, start + pageBytes));
  return { first: lost[0]?.first as number, next: lost.at(-1)?.next as number };
}

describe('a damaged store', () => {
  it('is refused or returns its former data, with any bit flipped', { timeout: 600_000 }, async () => {
    await using place = createPlace();
    await checkFlips(place, await closed(place));
  });

  it('is refused or returns its former data, with any bit flipped after a crash', {
    timeout: 600_000,
  }, async () => {
    await using place = createPlace();
    await checkFlips(place, await crashed(place));
  });

  it('reports the offsets of a damaged block, and returns the data before and after it', {
    timeout: 60_000,
  }, async () => {
    await using place = createPlace();
    await closed(place);
    damageBlock(place.path, 2_000);
    const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
    const range = { first: 2_000, next: 2_000 + SIZE };
    const before = await log.read(1_500, 1_000_000);
    expect([before[0]?.first, before.at(-1)?.next]).toEqual([1_500, 2_000]);
    for (const from of [2_000, 2_050]) {
      const damaged = { first: from, next: range.next };
      await expect(log.read(from, 1)).rejects.toMatchObject({ code: 'ERR_LOG_DAMAGED', damaged });
    }
    const after = await log.read(range.next, 1_000_000);
    expect([after[0]?.first, after.at(-1)?.next]).toEqual([range.next, END]);
    await log.append(blockAt(END, END + 1));
    expect(log.extent.next).toBe(END + 1);
    await expect(log.read(2_000, 1)).rejects.toMatchObject({ damaged: range });
    // Retention can remove it.
    await log.trim(3_000);
    expect(await findDifference(log)).toBeUndefined();
  });

  it('continues a log whose last block has damaged data, and reports its offsets', {
    timeout: 60_000,
  }, async () => {
    await using place = createPlace();
    await closed(place);
    damageBlock(place.path, END - SIZE);
    const damaged = { first: END - SIZE, next: END };
    const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
    await log.append(blockAt(END, END + 1));
    await expect(log.read(END - SIZE, 1)).rejects.toMatchObject({ code: 'ERR_LOG_DAMAGED', damaged });
    expect(await log.read(END, 1)).toMatchObject([{ first: END }]);
  });

  it.each([
    ['in the middle', 200, 0],
    ['of which only the header is left', 200, 512],
    ['at the start', 0, 0],
  ])(
    'loses only the blocks on a damaged page %s, also in searches by time',
    { timeout: 60_000 },
    async (_, block, keptBytes) => {
      await using place = createPlace();
      const damaged = await damagePage(place, block, keptBytes);
      const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
      await expect(log.read(damaged.first, 1)).rejects.toMatchObject({ code: 'ERR_LOG_DAMAGED', damaged });
      expect((await log.read(damaged.next, 1_000_000)).at(-1)?.next).toBe(400 * SIZE);
      const offsets = await Promise.all([50, block, 350].map((timeMs) => log.offsetAt(timeMs)));
      expect(offsets).toEqual([50 * SIZE, damaged.first, 350 * SIZE]);
    },
  );

  it('keeps the blocks after a damaged page with a large hole in its offsets', {
    timeout: 60_000,
  }, async () => {
    await using place = createPlace();
    const damaged = await damagePage(place, 200, 0, 100_000_000);
    const log = await place.open().openMirror(MIRRORED);
    await expect(log.read(damaged.first, 1)).rejects.toMatchObject({ code: 'ERR_LOG_DAMAGED', damaged });
  });

  it('prints an alert if a damaged page prevents removing old data', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    const alert = Promise.withResolvers<string>();
    using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alert.resolve(message)) };
    await damagePage(place, 200, 0);
    const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
    await log.trim(300 * SIZE);
    expect(await alert.promise).toContain('Old data cannot be removed');
  });

  it('is refused if its last acknowledged data was lost with the write-ahead log', {
    timeout: 60_000,
  }, async () => {
    await using place = createPlace();
    const store = place.open();
    await fill(store);
    const kept = `${place.path}-kept`;
    copyFileSync(place.path, kept);
    await store.close();
    copyFileSync(kept, place.path);
    expect(statSync(place.path).size).toBeGreaterThan(0);
    await expect(place.open().list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_DAMAGED' });
  });
});
