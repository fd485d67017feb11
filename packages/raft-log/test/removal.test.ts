import { describe, expect, it } from 'vitest';
import type { LogDatabase } from '../src/sqlite/log-database.ts';
import type { LogWork } from '../src/sqlite/messages.ts';
import { entry } from './compliance/kit.ts';
import { appendRows, withDatabase } from './support/database.ts';

const ROWS = 9;
/** Two rows of this size fill a step. */
const ROW_BYTES = 150_000;

function chunk(snapshot: number, position: number): LogWork {
  return { kind: 'chunk', snapshot, position, bytes: new Uint8Array(ROW_BYTES) };
}

/** Repeats a removal until it has ended. Returns the number of its steps. */
function stepsOf(database: LogDatabase, work: LogWork): number {
  for (let steps = 1; ; steps++) {
    const [result] = database.run([work]) ?? [];
    if (result === undefined || !('value' in result) || result.value !== 'more') return steps;
  }
}

describe('a log in SQLite removes about 256 KiB in each step', { timeout: 30_000 }, () => {
  it('of large entries, and keeps the later ones', () =>
    withDatabase((database) => {
      const kept = entry(ROWS + 1, 1, ROW_BYTES);
      appendRows(database, [...Array.from({ length: ROWS }, (_, at) => entry(at + 1, 1, ROW_BYTES)), kept]);
      const { index, term } = entry(ROWS);
      expect(stepsOf(database, { kind: 'prune', base: { index, term } })).toBe(5);
      const all = { from: entry(1).index, to: kept.index, maxBytes: 1e8 };
      expect(database.readSome({ kind: 'read', ...all })).toHaveProperty('value.length', 1);
    }));

  it('of a snapshot, and keeps the next one', () =>
    withDatabase((database) => {
      for (let position = 0; position < ROWS; position++) database.run([chunk(1, position)]);
      database.run([chunk(2, 0)]);
      expect(stepsOf(database, { kind: 'drop', snapshot: 1 })).toBe(5);
      const last = { kind: 'readChunk', snapshot: 1, position: ROWS - 1 } as const;
      expect(database.readSome(last)).toHaveProperty('failure');
      expect(database.readSome({ ...last, snapshot: 2, position: 0 })).toHaveProperty('value');
    }));

  it('and more while more is written, so that its file does not grow', () =>
    withDatabase((database) => {
      const chunks = (snapshot: number): LogWork[] =>
        Array.from({ length: ROWS }, (_, position) => chunk(snapshot, position));
      database.run(chunks(1));
      database.run([{ kind: 'drop', snapshot: 9 }]);
      const results = database.run([{ kind: 'drop', snapshot: 1 }, ...chunks(2)]);
      expect(results?.[0]).toEqual({ value: undefined });
    }));
});
