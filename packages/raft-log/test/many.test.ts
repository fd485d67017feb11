/** @module-tag slow */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { groupId, systemRuntime } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import { WorkerPool } from '@mosaik/sqlite';
import { expect, it, onTestFinished, vi } from 'vitest';
import { sqlite } from '../src/sqlite/index.ts';
import { acquirePort } from '../src/sqlite/pool.ts';
import { entries, metaAt, readAll, readSnapshot, writeSnapshot } from './compliance/kit.ts';
import { Gate } from './support/gate.ts';

it('many logs of one process are separate, whichever worker they share', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-many-'));
  const names = Array.from({ length: 20 }, (_, at) => `log-${at}`);
  const open = (name: string) =>
    sqlite(join(folder, name)).open({ group: groupId(name), runtime: systemRuntime });
  try {
    const logs = await Promise.all(names.map(open));
    await Promise.all(
      logs.map(async (log, at) => {
        for (let index = 1; index <= 5; index++) await log.append({ entries: entries(index, index, at + 1) });
      }),
    );
    await Promise.all(logs.map((log) => log.close()));
    for (const [at, name] of names.entries()) {
      await using log = await open(name);
      const found = await readAll(log, 1);
      expect(found.map(({ term }) => term)).toEqual(Array.from({ length: 5 }, () => at + 1));
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it('the space of a replaced snapshot is used by the next ones', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-many-'));
  const path = join(folder, 'log.db');
  try {
    const log = await sqlite(path).open({ group: groupId('rounds'), runtime: systemRuntime });
    for (let round = 1; round <= 8; round++) {
      const chunks = Array.from({ length: 20 }, () => new Uint8Array(50_000).fill(round));
      await writeSnapshot(log, metaAt(round), chunks);
      expect(await readSnapshot(log)).toEqual(chunks);
    }
    await log.close();
    // One megabyte each: the current one and those that are being removed, but not all eight.
    expect(statSync(path).size).toBeLessThan(5 * 1_000_000);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it('many entries are pruned in steps, also after the log was closed in between', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-many-'));
  const path = join(folder, 'log.db');
  const open = () => sqlite(path).open({ group: groupId('steps'), runtime: systemRuntime });
  try {
    const first = await open();
    for (let at = 1; at <= 100; at++) await first.append({ entries: entries(at, at) });
    await writeSnapshot(first, metaAt(100), [new Uint8Array(10)]);
    await first.prune(90 as LogIndex);
    await first.close();
    const second = await open();
    expect(second.recovered).toMatchObject({ base: { index: 90 }, last: { index: 100 } });
    const indices = (await readAll(second, 91)).map(({ index }) => index);
    expect(indices).toEqual([91, 92, 93, 94, 95, 96, 97, 98, 99, 100]);
    await second.prune(95 as LogIndex);
    // Is written after the remaining steps.
    await second.append({ entries: entries(101, 101) });
    await second.close();
    using database = new DatabaseSync(path);
    expect(database.prepare('SELECT min(first) AS first, count(*) AS count FROM runs').get()).toEqual({
      first: 96,
      count: 6,
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it('a log that another process has opened is refused in both processes', { timeout: 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-many-'));
  const path = join(folder, 'log.db');
  const program = new URL('./programs/log-writer.ts', import.meta.url).pathname;
  const startWriter = () =>
    spawnSync(process.execPath, [program, path, '0', 'written', '3'], { encoding: 'utf8' });
  try {
    const log = await sqlite(path).open({ group: groupId('killed'), runtime: systemRuntime });
    // This attempt must not release the lock of the process.
    const again = sqlite(path).open({ group: groupId('killed'), runtime: systemRuntime });
    await expect(again).rejects.toMatchObject({ code: 'ERR_STORAGE_LOCKED' });
    const refused = startWriter();
    expect([refused.status, refused.stdout]).toEqual([1, '']);
    expect(refused.stderr).toContain('ERR_STORAGE_LOCKED');
    await log.append({ entries: entries(1, 1) });
    await log.close();
    expect(startWriter()).toMatchObject({ signal: 'SIGKILL', stdout: expect.stringContaining('opened 1') });
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it('a large log stays locked after it was read ahead', { timeout: 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-many-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'log.db');
  const open = () => sqlite(path).open({ group: groupId('killed'), runtime: systemRuntime });
  {
    await using log = await open();
    await log.append({
      entries: entries(1, 5).map((each) => ({ ...each, data: new Uint8Array(1024 ** 2) })),
    });
  }
  await using _log = await open();
  await expect(open()).rejects.toMatchObject({ code: 'ERR_STORAGE_LOCKED' });
  const program = new URL('./programs/log-writer.ts', import.meta.url).pathname;
  const refused = spawnSync(process.execPath, [program, path, '0', 'written', '3'], { encoding: 'utf8' });
  expect(refused.stderr).toContain('ERR_STORAGE_LOCKED');
});

it('as many logs as maxThreads wait for their disks at the same time', { timeout: 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-many-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [gate, maxThreads] = [new Gate('committed'), 6];
  const opening = { group: groupId('parallel'), runtime: systemRuntime };
  const logs = await Promise.all(
    Array.from({ length: maxThreads }, (_, index) =>
      sqlite(join(folder, `${index}.db`), { maxThreads, pauseAt: gate }).open(opening),
    ),
  );
  gate.close();
  const appended = logs.map((log) => log.append({ entries: entries(1, 1) }));
  await gate.reached(maxThreads);
  gate.open();
  await expect(Promise.all(appended)).resolves.toHaveLength(maxThreads);
  await Promise.all(logs.map((log) => log.close()));
});

it('a file that is opened while it closes waits for that, so that its new lock stays', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-many-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const gate = new Gate('committed');
  const opening = { group: groupId('reopened'), runtime: systemRuntime };
  const open = (options = {}) => sqlite(join(folder, 'log.db'), options).open(opening);
  const log = await open({ pauseAt: gate });
  gate.close();
  const closing = log.close();
  await gate.reached(1);
  const reopening = open();
  // Another thread would have refused the file by the time that it has opened a further one.
  await (await sqlite(join(folder, 'other.db')).open(opening)).close();
  gate.open();
  await closing;
  await using reopened = await reopening;
  expect(reopened.incarnation).toBe(log.incarnation);
});

it('a large file may start a further thread, unless maxThreads is set', () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-many-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'log.db');
  using acquired = vi.spyOn(WorkerPool.prototype, 'acquire');
  writeFileSync(path, '');
  acquirePort(path).release();
  truncateSync(path, 20_000_000);
  acquirePort(path).release();
  acquirePort(path, 2).release();
  expect(acquired.mock.calls.map(([maxWorkers]) => maxWorkers)).toEqual([undefined, 8, 2]);
});
