import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { groupId, systemRuntime } from '@mosaik/primitives';
import type { Entry } from '@mosaik/raft';
import { createIncarnation } from '../../src/incarnation.ts';
import { encodeEntries } from '../../src/sqlite/layout.ts';
import { LogDatabase } from '../../src/sqlite/log-database.ts';

/** Runs a test with a new database in this thread, so that the test decides which operations share a transaction. */
export function withDatabase(test: (database: LogDatabase) => void): void {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-database-'));
  const database = new LogDatabase({
    kind: 'open',
    path: join(folder, 'log.db'),
    group: groupId('database'),
    peer: undefined,
    isMoved: false,
    killAt: undefined,
    pauseAt: undefined,
    incarnation: createIncarnation(systemRuntime),
    fullSince: new BigInt64Array(new SharedArrayBuffer(8)),
  });
  try {
    test(database);
  } finally {
    database.close();
    rmSync(folder, { recursive: true });
  }
}

/** Appends each entry as a separate row. */
export function appendRows(database: LogDatabase, entries: readonly Entry[]): void {
  const unchanged = { hardState: undefined, truncateFrom: undefined, addresses: undefined };
  for (const entry of entries) {
    const run = { first: entry.index, last: entry.index, bytes: encodeEntries([entry]) };
    database.run([{ kind: 'append', run, commit: entry.index, ...unchanged }]);
  }
}
