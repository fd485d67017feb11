import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { LogStorageError, StoreLog } from '../../src/index.ts';
import { createPlace, type Place } from './place.ts';
import { blockAt, MIRRORED, newLog, PRODUCER, STREAM } from './programs/ledger.ts';

const BLOCKS = 150;
const BLOCK_BYTES = 1_000;
const SIZE = 10;
/** The time of each block is its number. */
const NUMBERS = Array.from({ length: BLOCKS }, (_, number) => number);

/** Overwrites the page of the block `to` with that of the block `from`. Returns the numbers of the blocks that were lost. */
async function misplacePage(place: Place, to: number, from: number): Promise<number[]> {
  const store = place.open();
  const log = await store.openOwn(STREAM, PRODUCER, newLog);
  const blocks = NUMBERS.map((number) => ({
    ...blockAt(number * SIZE, (number + 1) * SIZE),
    timeMs: number,
    bytes: Buffer.from(`<${number}>`.padEnd(BLOCK_BYTES)),
  }));
  await Promise.all(blocks.map((block) => log.append(block)));
  await store.close();
  const file = readFileSync(place.path);
  const pageBytes = file.readUInt16BE(16);
  const pageOf = (number: number): Buffer => {
    const start = Math.floor(file.lastIndexOf(`<${number}>`) / pageBytes) * pageBytes;
    return file.subarray(start, start + pageBytes);
  };
  const lost = NUMBERS.filter((number) => pageOf(number).byteOffset === pageOf(to).byteOffset);
  pageOf(to).set(pageOf(from));
  writeFileSync(place.path, file);
  return lost;
}

/** Returns the numbers of the blocks that a reader receives if it skips each damaged range. */
async function readable(log: StoreLog, from: number): Promise<number[]> {
  const numbers: number[] = [];
  for (let offset = from * SIZE; offset < BLOCKS * SIZE;) {
    try {
      const blocks = await log.read(offset, 1_000_000);
      numbers.push(...blocks.map(({ timeMs }) => timeMs));
      offset = blocks.at(-1)?.next as number;
    } catch (error) {
      const next = (error as LogStorageError).damaged?.next as number;
      expect(next).toBeGreaterThan(offset);
      offset = next;
    }
  }
  return numbers;
}

describe.each([
  ['a much earlier page', 70, 20],
  ['the previous page', 70, 55],
  ['the next page', 70, 85],
  ['a much later page', 70, 125],
  ['the last page', 40, BLOCKS - 1],
  ['a later page at its start', 0, 70],
])('a log in which %s has overwritten another one', { timeout: 60_000 }, (_, to, from) => {
  it('has a gap only for the blocks of the overwritten page', { tags: 'slow' }, async () => {
    await using place = createPlace();
    const lost = await misplacePage(place, to, from);
    expect(lost).not.toContain(from);
    const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
    for (const start of NUMBERS)
      expect(await readable(log, start)).toEqual(NUMBERS.slice(start).filter((one) => !lost.includes(one)));
  });

  it('skips no block in searches by time or by size', { tags: 'slow' }, async () => {
    await using place = createPlace();
    const lost = await misplacePage(place, to, from);
    const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
    const [first, last] = [lost[0] as number, lost.at(-1) as number];
    for (const number of NUMBERS) {
      // The lost blocks may have had the time of the next one.
      const expected = (number >= first && number <= last + 1 ? first : number) * SIZE;
      expect(await log.offsetAt(number)).toBe(expected);
      expect(await log.offsetWithin((BLOCKS - number) * BLOCK_BYTES)).toBe(expected);
    }
  });

  it('keeps the later blocks when it is trimmed within the overwritten page', async () => {
    await using place = createPlace();
    const last = (await misplacePage(place, to, from)).at(-1) as number;
    const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
    await expect(log.trim(last * SIZE + 1)).rejects.toMatchObject({ code: 'ERR_LOG_DAMAGED' });
    expect(await readable(log, last)).toEqual(NUMBERS.slice(last + 1));
  });
});

it('a log is trimmed although a damaged one is trimmed at the same time', { timeout: 60_000 }, async () => {
  await using place = createPlace();
  await misplacePage(place, 70, 20);
  const store = place.open();
  const [damaged, sound] = [await store.openOwn(STREAM, PRODUCER, newLog), await store.openMirror(MIRRORED)];
  await sound.append(blockAt(0, 100));
  const results = await Promise.allSettled([sound.trim(10), damaged.trim(70 * SIZE + 1), sound.trim(20)]);
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  expect([damaged.extent.first, sound.extent.first]).toEqual([0, 20]);
});
