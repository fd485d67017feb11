import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { groupId, systemRuntime } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { sqlite } from '../src/sqlite/index.ts';
import { entry, readAll } from './compliance/kit.ts';

const programOf = (name: string): string => new URL(`./programs/${name}.ts`, import.meta.url).pathname;
/** Size of a file, in blocks of 1024 bytes. */
const BLOCKS_MAX = 400;

it('sqlite(path) that can no longer write fails from then on, and keeps all acknowledged entries', {
  timeout: 60_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-full-'));
  const path = join(folder, 'log.db');
  try {
    const command = `ulimit -f ${BLOCKS_MAX} && exec "$0" "$@"`;
    const { stdout, stderr, status } = spawnSync(
      'bash',
      ['-c', command, process.execPath, programOf('log-filler'), path],
      {
        encoding: 'utf8',
      },
    );
    expect([stderr, status]).toEqual(['', 0]);
    const lines = stdout.trim().split('\n');
    expect(lines.slice(-3)).toEqual([
      'first ERR_STORAGE_FAILED io',
      'second ERR_STORAGE_FAILED io',
      'closed',
    ]);
    const acknowledged = lines.length - 3;
    expect(acknowledged).toBeGreaterThan(10);
    await using log = await sqlite(path).open({ group: groupId('filled'), runtime: systemRuntime });
    const { last } = log.recovered;
    expect(last.index).toBeGreaterThanOrEqual(acknowledged);
    const expected = Array.from({ length: last.index }, (_, at) => entry(at + 1, 1, 10_000));
    expect(await readAll(log, 1)).toEqual(expected);
    await log.append({ entries: [entry(last.index + 1)] });
  } finally {
    rmSync(folder, { recursive: true });
  }
});

/** Runs a command with a disk of 12 MB mounted at a folder. */
function runOnSmallDisk(folder: string, ...command: string[]): SpawnSyncReturns<string> {
  const script = 'mount -t tmpfs -o size=12m tmpfs "$0" && exec "$@"';
  const [program = '', ...rest] = ['unshare', '--mount', '--fork', 'sh', '-c', script, folder, ...command];
  return spawnSync(program, rest, { encoding: 'utf8' });
}

it.skipIf(runOnSmallDisk(tmpdir(), 'true').status !== 0)(
  'sqlite(path) on a full disk waits, continues when the disk has room again, and closes without waiting',
  { timeout: 60_000 },
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'mosaik-full-'));
    try {
      const { stdout, stderr } = runOnSmallDisk(folder, process.execPath, programOf('full-disk'), folder);
      expect(stdout).toBe('complete\n');
      expect(stderr).toContain('the disk is full, and this member of a group waits until it has room');
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);

it.skipIf(runOnSmallDisk(tmpdir(), 'true').status !== 0)(
  'many logs of a thread continue together when their full disk has room again',
  { timeout: 60_000 },
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'mosaik-full-'));
    try {
      const { stdout } = runOnSmallDisk(folder, process.execPath, programOf('many-on-full-disk'), folder);
      expect(stdout).toBe('together\n');
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);
