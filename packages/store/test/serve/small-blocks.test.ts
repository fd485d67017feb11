import { describe, expect, it } from 'vitest';
import { Tail, TailBudget } from '../../src/serve/tail.ts';
import { blockOf } from '../compliance/kit.ts';
import { createPlace } from '../sqlite/place.ts';
import { newLog, PRODUCER, STREAM } from '../sqlite/programs/ledger.ts';

const MIB = 1024 * 1024;

describe('a log with a block for each datum', () => {
  it('keeps a limited number of blocks in memory', () => {
    const tail = new Tail(new TailBudget());
    for (let offset = 0; offset < 10_000; offset++) tail.push(blockOf(offset, offset + 1));
    expect(tail.read(10_000 - 8_193, MIB)).toBeUndefined();
    expect(tail.read(10_000 - 8_192, MIB)).toHaveLength(8_192);
  });

  it('is read from SQLite in parts with a limited number of blocks', async () => {
    await using place = createPlace();
    const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
    await Promise.all(Array.from({ length: 1_500 }, (_, offset) => log.append(blockOf(offset, offset + 1))));
    const parts = [await log.read(0, MIB), await log.read(1_024, MIB)];
    expect(parts.map((blocks) => [blocks[0]?.first, blocks.at(-1)?.next])).toEqual([
      [0, 1_024],
      [1_024, 1_500],
    ]);
  });
});

it('the logs of a node keep at most 32 MiB in memory, of those that were written last', () => {
  const budget = new TailBudget();
  const bytes = new Uint8Array(MIB);
  const busy = new Tail(budget);
  const idle = Array.from({ length: 100 }, () => new Tail(budget));
  for (const [offset, tail] of idle.entries()) {
    tail.push({ ...blockOf(0, 1), bytes });
    busy.push(blockOf(offset, offset + 1));
  }
  expect(idle.filter((tail) => tail.read(0, MIB) !== undefined)).toEqual(idle.slice(-31));
  expect(busy.read(0, MIB)).toHaveLength(100);
});
