import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { groupId, systemRuntime } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { sqlite } from '../src/sqlite/index.ts';
import { entry } from './compliance/kit.ts';

it('the files of a log on disk can be read by their owner only', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-permissions-'));
  try {
    await using log = await sqlite(join(folder, 'log.db')).open({
      group: groupId('private'),
      runtime: systemRuntime,
    });
    await log.append({ entries: [entry(1)] });
    const modes = readdirSync(folder).map((name) => [name, statSync(join(folder, name)).mode & 0o777]);
    expect(modes.length).toBeGreaterThan(1);
    expect(modes.filter(([, mode]) => mode !== 0o600)).toEqual([]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it('entries are not acknowledged after the file of the log was deleted', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-deleted-'));
  const log = await sqlite(join(folder, 'log.db')).open({
    group: groupId('deleted'),
    runtime: systemRuntime,
  });
  await log.append({ entries: [entry(1)] });
  rmSync(folder, { recursive: true });
  await expect(log.append({ entries: [entry(2)] })).rejects.toThrow('the file was deleted');
  await log.close().catch(() => {});
});

it.runIf(process.platform === 'linux')(
  'the error for a file that cannot be written names the reason and a remedy',
  async () => {
    // Not even root can write to this file.
    const storage = sqlite('/proc/sys/kernel/osrelease');
    await expect(storage.open({ group: groupId('read-only'), runtime: systemRuntime })).rejects.toThrow(
      /the file cannot be opened \(E\w+: .*\)\. Its folder must exist, and this user must be able to write/,
    );
  },
);

describe('a log', () => {
  const opening = { group: groupId('paths'), runtime: systemRuntime };

  function createFolder(): Disposable & { readonly at: (name: string) => string } {
    const folder = mkdtempSync(join(tmpdir(), 'mosaik-paths-'));
    mkdirSync(join(folder, 'data'));
    return { at: (name) => join(folder, name), [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
  }

  it('counts as damaged if only its main file was copied soon after its creation', async () => {
    using folder = createFolder();
    await using log = await sqlite(folder.at('log.db')).open(opening);
    await log.append({ entries: [entry(1)] });
    copyFileSync(folder.at('log.db'), folder.at('copy.db'));
    await expect(sqlite(folder.at('copy.db')).open(opening)).rejects.toThrow('its marker is missing');
  });

  it('behind a symbolic link has all its files beside the target, also after a quarantine', async () => {
    using folder = createFolder();
    mkdirSync(folder.at('data/deep'));
    symlinkSync('data/deep', folder.at('deep'));
    symlinkSync('deep/../log.db', folder.at('link.db'));
    const linked = sqlite(folder.at('link.db'));
    await (await linked.open(opening)).close();
    await linked.quarantine('damaged');
    const log = await linked.open(opening);
    await log.append({ entries: [entry(1)] });
    await log.close();
    expect(readdirSync(folder.at('')).sort()).toEqual(['data', 'deep', 'link.db']);
    await using target = await sqlite(folder.at('data/log.db')).open(opening);
    expect(target.recovered.last.index).toBe(1);
  });

  it('still opens if an earlier release has put its marker beside a symbolic link', async () => {
    using folder = createFolder();
    const log = await sqlite(folder.at('data/log.db')).open(opening);
    await log.append({ entries: [entry(1)] });
    await log.close();
    symlinkSync('data/log.db', folder.at('link.db'));
    renameSync(folder.at('data/log.db-mark'), folder.at('link.db-mark'));
    await using linked = await sqlite(folder.at('link.db')).open(opening);
    expect(linked.recovered.last.index).toBe(1);
    expect(existsSync(folder.at('data/log.db-mark'))).toBe(false);
  });

  it.each(['', ':memory:', 'file:log.db', '~/log.db', 'postgres://host/log', new URL('file:///log.db')])(
    'rejects the path "%s"',
    (path) => {
      expect(() => sqlite(path as string)).toThrow('must be the path of a file');
    },
  );
});
