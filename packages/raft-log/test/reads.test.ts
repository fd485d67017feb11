import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { groupId, systemRuntime } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import { describe, expect, it } from 'vitest';
import { sqlite } from '../src/sqlite/index.ts';
import type { ReadWork } from '../src/sqlite/messages.ts';
import type { LogStorage } from '../src/storage.ts';
import { chunksOf, entry, metaAt, writeSnapshot } from './compliance/kit.ts';
import { appendRows, withDatabase } from './support/database.ts';

const ROWS = 100;
const ENTRIES = Array.from({ length: ROWS }, (_, at) => entry(at + 1, 1, 1_000));
const ALL = { from: 1 as LogIndex, to: ROWS as LogIndex };

/** Runs a test with a log in which each entry has its own row. */
async function withRows(test: (log: LogStorage) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-reads-'));
  try {
    const storage = sqlite(join(folder, 'log.db'));
    await using log = await storage.open({ group: groupId('reads'), runtime: systemRuntime });
    for (const one of ENTRIES) await log.append({ entries: [one] });
    await test(log);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe('a read of many rows from sqlite(path)', { timeout: 30_000 }, () => {
  it('lets a later append go first', () =>
    withRows(async (log) => {
      const reading = log.read(ALL);
      const appending = log.append({ entries: [entry(ROWS + 1)] });
      expect(await Promise.race([reading.then(() => 'read'), appending.then(() => 'append')])).toBe('append');
      expect(await reading).toEqual(ENTRIES);
    }));

  it('lets the removal of earlier entries and of a snapshot go first', () =>
    withRows(async (log) => {
      await writeSnapshot(log, metaAt(10), chunksOf('first'));
      const stage = await log.stageSnapshot(metaAt(20));
      const reading = log.read({ ...ALL, from: 11 as LogIndex });
      const removing = Promise.all([log.prune(10 as LogIndex), stage.discard()]);
      const order: string[] = [];
      await Promise.all([
        reading.then(() => order.push('read')),
        log.append({ entries: [entry(ROWS + 1)] }).then(() => order.push('append')),
        removing,
      ]);
      expect(order).toEqual(['append', 'read']);
      expect(await reading).toEqual(ENTRIES.slice(10));
    }));

  it('returns each row once if a step runs again, as it does after a full disk', () =>
    withDatabase((database) => {
      appendRows(database, ENTRIES);
      const { rest } = database.readSome({ kind: 'read', ...ALL, maxBytes: 1e6 }) as { rest: ReadWork };
      database.run([rest]);
      expect(database.run([rest])).toHaveProperty('0.value.length', ROWS);
    }));

  it('takes large rows one at a time, unless large writes would outpace it', () =>
    withDatabase((database) => {
      const large = Array.from({ length: 20 }, (_, at) => entry(at + 1, 1, 100_000));
      const read = { kind: 'read', ...ALL, maxBytes: 1e7 } as const;
      appendRows(database, large);
      expect(database.readSome(read)).toHaveProperty('rest.rows.length', 16);
      appendRows(database, [entry(large.length + 1)]);
      expect(database.readSome(read)).toHaveProperty('rest.rows.length', 1);
    }));

  it.each([15, 16, 17, 32, 33, 99])('ends at maxBytes, after %d entries', (count) =>
    withRows(async (log) => {
      expect(await log.read({ ...ALL, maxBytes: count * 1_000 })).toEqual(ENTRIES.slice(0, count));
    }),
  );

  it.each<[string, (log: LogStorage) => Promise<void>]>([
    ['a truncation', (log) => log.append({ truncateFrom: 20 as LogIndex, entries: [entry(20, 2)] })],
    [
      'pruning',
      (log) => writeSnapshot(log, metaAt(90), chunksOf('first')).then(() => log.prune(90 as LogIndex)),
    ],
    ['closing the log', (log) => log.close()],
  ])('is not affected by %s while it waits', (_, change) =>
    withRows(async (log) => {
      const reads = Array.from({ length: 200 }, () => log.read(ALL));
      await log.append({ entries: [entry(ROWS + 1)] });
      await change(log);
      expect((await Promise.all(reads)).at(-1)).toEqual(ENTRIES);
    }),
  );
});
