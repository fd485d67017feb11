/** @module-tag slow */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type PeerId, systemRuntime } from '@mosaik/primitives';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { sqlite } from '../src/sqlite/index.ts';
import type { LogStorage } from '../src/storage.ts';
import { entry, GROUP, index, readAll } from './compliance/kit.ts';

const MIB = 1024 ** 2;
const PEER = 'ab'.repeat(32) as PeerId;
const KEPT = entry(1, 1, 200_000);

let folder: string;
let path: string;

const open = (): Promise<LogStorage> =>
  sqlite(path).open({ group: GROUP, peer: PEER, runtime: systemRuntime });

/** Opens the log in a process that cannot write beyond 100 KiB of a file. Returns its output and its errors. */
function openWithoutRoom(): readonly string[] {
  const program = new URL('./programs/log-opener.ts', import.meta.url).pathname;
  const command = ['-c', 'ulimit -f 100 && exec "$0" "$@"', process.execPath, program, path, GROUP, PEER];
  const { stdout, stderr } = spawnSync('bash', command, { encoding: 'utf8' });
  return [stdout, stderr];
}

/** Prunes the entries up to an index. Most of their rows remain if the log is closed at once. */
async function pruneUpTo(log: LogStorage, last: number): Promise<void> {
  const configuration = { voters: [], learners: [] };
  await using stage = await log.stageSnapshot({ index: index(last), term: KEPT.term, configuration });
  await stage.write(new Uint8Array(1));
  await stage.commit();
  await log.prune(index(last));
}

// Leaves a file that consists mostly of free pages.
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'mosaik-shrink-'));
  path = join(folder, 'log.db');
  await using log = await open();
  await log.append({ entries: [KEPT] });
  await log.append({ entries: [{ ...entry(2), data: new Uint8Array(17 * MIB) }] });
  await log.append({ truncateFrom: index(2) });
});

afterEach(() => rmSync(folder, { recursive: true }));

it('the file of a log shrinks when it is opened and most of its pages are free', async () => {
  expect(statSync(path).size).toBeGreaterThan(17 * MIB);
  {
    await using log = await open();
    expect(statSync(path).size).toBeLessThan(MIB);
    await log.append({ entries: [entry(2)] });
  }
  await using log = await open();
  expect(await readAll(log, 1)).toEqual([KEPT, entry(2)]);
});

it('a log opens although there is no room to shrink its file', async () => {
  expect(openWithoutRoom()).toEqual(['last entry 1\n', '']);
  expect(statSync(path).size).toBeGreaterThan(17 * MIB);
  await using log = await open();
  expect(await readAll(log, 1)).toEqual([KEPT]);
});

it('pruned entries that were not removed before a log was closed are removed when it is opened', async () => {
  {
    await using log = await open();
    for (let next = 2; next < 30; next++)
      await log.append({ entries: [{ ...entry(next), data: new Uint8Array(MIB) }] });
    await log.append({ entries: [entry(30), entry(31)] });
    await pruneUpTo(log, 30);
  }
  await using log = await open();
  expect(statSync(path).size).toBeLessThan(MIB);
  expect(await readAll(log, 31)).toEqual([entry(31)]);
});

it('a log opens although there is no room to remove its pruned entries', async () => {
  {
    await using log = await open();
    for (let next = 2; next <= 2_000; next++) await log.append({ entries: [entry(next, 1, 300)] });
    await pruneUpTo(log, 1_999);
  }
  expect(openWithoutRoom()).toEqual(['last entry 2000\n', '']);
  await using log = await open();
  expect(await readAll(log, 2_000)).toEqual([entry(2_000, 1, 300)]);
});

it('a tool that opens a log does not rewrite its file', async () => {
  await using _log = await sqlite(path).open({ group: GROUP, runtime: systemRuntime });
  expect(statSync(path).size).toBeGreaterThan(17 * MIB);
});
