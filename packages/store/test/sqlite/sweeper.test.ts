import { DatabaseSync } from 'node:sqlite';
import { expect, it, vi } from 'vitest';
import { blockTable } from '../../src/sqlite/block-row.ts';
import type { LogRecord } from '../../src/sqlite/records.ts';
import type { ChunkTable } from '../../src/sqlite/snapshot-table.ts';
import { LogTable } from '../../src/sqlite/writing/log-table.ts';
import { Sweeper } from '../../src/sqlite/writing/sweeper.ts';

/** Size of a block that exceeds the minimum size of a step. */
const LARGE = 100_000;

/** Runs a step over logs with one old block each, and returns the logs that it has swept. */
function step(sweeper: Sweeper, failing?: number): number[] {
  const swept: number[] = [];
  const find = (log: number) => {
    if (log === failing) throw new Error('the disk has failed');
    swept.push(log);
    return {
      table: { sweep: () => [LARGE] } as unknown as LogTable,
      record: { kept: { offset: 1 } } as LogRecord,
    };
  };
  sweeper.step({ find, drop: expect.unreachable as () => void });
  return swept.sort();
}

it.each([
  ['all logs after a full disk', false, [1, 2, 3]],
  ['all logs except a damaged one', true, [1, 3]],
])('a sweep that was rolled back is repeated for %s', (_, skipsCause, expected) => {
  const sweeper = new Sweeper({} as ChunkTable);
  for (const log of [1, 2, 3]) sweeper.addLog(log);
  expect(() => step(sweeper, 2)).toThrow('the disk has failed');
  sweeper.undoStep(skipsCause);
  expect(step(sweeper)).toEqual(expected);
  expect(sweeper.isIdle).toBe(true);
});

it('a step grows only with the blocks that were appended while old ones waited', () => {
  const counts: number[] = [];
  const sweep = (_: number, count: number): number[] => {
    counts.push(count);
    return Array(count).fill(LARGE);
  };
  const found = { table: { sweep } as unknown as LogTable, record: { kept: { offset: 1 } } as LogRecord };
  const sweeper = new Sweeper({} as ChunkTable);
  sweeper.noteAppended(700_000, 0);
  sweeper.addLog(1);
  sweeper.step({ find: () => found, drop: () => {} });
  sweeper.noteAppended(500, 0);
  sweeper.step({ find: () => found, drop: () => {} });
  expect(counts).toEqual([32, 1_000]);
});

it.each([
  { disk: 'with room', isNearlyFull: false, expected: 1_152 },
  { disk: 'that is nearly full', isNearlyFull: true, expected: 32 },
])('a step removes $expected tiny blocks on a disk $disk', ({ isNearlyFull, expected }) => {
  let removed = 0;
  const sweep = (_: number, count: number): number[] => {
    removed += count;
    return Array(count).fill(10);
  };
  const found = { table: { sweep } as unknown as LogTable, record: { kept: { offset: 1 } } as LogRecord };
  const sweeper = new Sweeper({} as ChunkTable);
  sweeper.addLog(1);
  sweeper.step({ find: () => found, drop: () => {} }, { isNearlyFull });
  expect(removed).toBe(expected);
});

it('replaced snapshots and logs are both removed while more of each keep arriving', () => {
  const snapshots: number[] = [];
  const sweep = (number: number): boolean => {
    snapshots.push(number);
    return false;
  };
  const sweeper = new Sweeper({ sweep } as ChunkTable);
  const logs: number[] = [];
  for (const number of [1, 2, 3, 4]) {
    sweeper.addLog(number);
    sweeper.addSnapshot(number, 100);
    logs.push(...step(sweeper));
    sweeper.endStep();
  }
  expect({ logs, snapshots }).toEqual({ logs: [1, 2, 3, 4], snapshots: [1, 2, 3] });
});

it('a step covers 16 logs, however many blocks were appended', () => {
  const sweeper = new Sweeper({} as ChunkTable);
  for (let log = 0; log < 200; log++) sweeper.addLog(log);
  sweeper.noteAppended(2_000, 0);
  expect(step(sweeper)).toHaveLength(16);
});

it('a step drops up to 16 removed logs', () => {
  const sweeper = new Sweeper({} as ChunkTable);
  for (let log = 0; log < 200; log++) sweeper.addLog(log);
  sweeper.noteAppended(100, 0);
  const found = {
    table: { sweep: () => [] } as unknown as LogTable,
    record: { isRemoved: true } as LogRecord,
  };
  const dropped: number[] = [];
  sweeper.step({ find: () => found, drop: (log) => dropped.push(log) });
  expect(dropped).toHaveLength(16);
});

it.each([
  { when: 'after tiny appends', bytes: 10, isNearlyFull: false, expected: [9, 9, 2] },
  { when: 'after 6 MB of appends', bytes: 60_000, isNearlyFull: false, expected: [13, 7] },
  { when: 'on a nearly full disk', bytes: 10, isNearlyFull: true, expected: [20] },
])('steps remove $expected blocks of 1 MB $when', (load) => {
  using database = new DatabaseSync(':memory:');
  LogTable.create(database, 1);
  for (let first = 0; first < 20; first++)
    database.exec(`INSERT INTO ${blockTable(1)} VALUES (${first}, ${first + 1}, 0, 0, 1000000, 0, 0, x'00')`);
  const found = { table: new LogTable(database, 1), record: { kept: { offset: 20 } } as LogRecord };
  using sweep = vi.spyOn(found.table, 'sweep');
  const sweeper = new Sweeper({} as ChunkTable);
  sweeper.addLog(1);
  while (!sweeper.isIdle) {
    sweeper.noteAppended(100, 100 * load.bytes);
    sweeper.step({ find: () => found, drop: () => {} }, load);
  }
  expect(sweep.mock.results.map(({ value }) => value.length)).toEqual(load.expected);
});

it('a block is removed although its stored size is damaged', () => {
  using database = new DatabaseSync(':memory:');
  LogTable.create(database, 1);
  database.exec(`INSERT INTO ${blockTable(1)} VALUES (0, 1, 0, 0, 1 << 60, 0, 0, x'00')`);
  expect(new LogTable(database, 1).sweep(1, 32, 1_000)).toHaveLength(1);
});
