import { mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { stateFile } from '../../src/libp2p/index.ts';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'state-file-'));
});

afterEach(() => rm(folder, { recursive: true }));

describe('a state file', () => {
  it('has no text before the first write, and then the last one', async () => {
    const path = join(folder, 'node.state');
    const file = stateFile(path);
    expect(await file.read()).toBeUndefined();
    await file.write('one');
    await file.write('two');
    expect(await stateFile(path).read()).toBe('two');
    expect(await readdir(folder)).toEqual(['node.state']);
  });

  it.runIf(process.platform === 'linux')('has one lock at a time, also through a symbolic link', async () => {
    const lock = (name: string) => stateFile(join(folder, name)).lock?.();
    await symlink('node.state', join(folder, 'link.state'));
    const unlock = await lock('node.state');
    expect([await lock('node.state'), await lock('link.state')]).toEqual([undefined, undefined]);
    await ((await lock('other.state')) ?? expect.unreachable())();
    await unlock?.();
    await ((await lock('link.state')) ?? expect.unreachable())();
  });

  it('leaves the report of a missing folder to the first write', async () => {
    expect(await stateFile(join(folder, 'missing', 'node.state')).lock?.()).toBeDefined();
  });

  it('must be a regular file', async () => {
    await expect(stateFile(folder).read()).rejects.toThrow(`${folder} is not a regular file`);
    await expect(stateFile(folder).write('one')).rejects.toThrow(`${folder} is not a regular file`);
    expect(() => stateFile('')).toThrow('must be the path of a file');
  });

  it.skipIf(process.platform === 'win32')('behind a symbolic link is written to the target', async () => {
    await symlink('target.state', join(folder, 'link.state'));
    for (const text of ['one', 'two']) {
      await stateFile(join(folder, 'link.state')).write(text);
      expect(await readFile(join(folder, 'target.state'), 'utf8')).toBe(text);
    }
  });

  it.skipIf(process.platform === 'win32')('can only be read by its owner', async () => {
    const path = join(folder, 'node.state');
    await stateFile(path).write('secret');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
  });

  it('replaces a file or link that it finds under its temporary name, without following the link', async () => {
    const path = join(folder, 'node.state');
    const victim = join(folder, 'other');
    await writeFile(victim, 'untouched', { mode: 0o644 });
    await symlink(victim, `${path}.next`);
    await stateFile(path).write('secret');
    expect(await readFile(victim, 'utf8')).toBe('untouched');
    await writeFile(`${path}.next`, '', { mode: 0o644 });
    await stateFile(path).write('secret');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
  });

  it('rejects a write into a folder that does not exist', async () => {
    await expect(stateFile(join(folder, 'missing', 'node.state')).write('x')).rejects.toThrow('ENOENT');
  });
});
