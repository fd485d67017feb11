import fs, { copyFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommitMarker, readMarker } from '@mosaik/sqlite';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

const content = { format: 1, owner: 'ab'.repeat(16), sequence: 1 };

function createDatabase(): string {
  const folder = mkdtempSync(join(tmpdir(), 'marker-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'log.db');
  writeFileSync(path, '');
  return path;
}

function replace(path: string): void {
  copyFileSync(path, `${path}.copy`);
  renameSync(`${path}.copy`, path);
}

/** Runs `action` while writes fail with the code of a system error. */
function withFailingWrites(code: string, action: () => unknown): void {
  const spy = vi.spyOn(fs, 'writeSync').mockImplementation(() => {
    throw Object.assign(new Error(code), { code });
  });
  syncBuiltinESMExports();
  try {
    action();
  } finally {
    spy.mockRestore();
    syncBuiltinESMExports();
  }
}

describe('a commit marker', () => {
  it('stays older while the disk is full, and follows again afterwards', () => {
    const path = createDatabase();
    const marker = new CommitMarker(path, content);
    onTestFinished(() => marker.close());
    withFailingWrites('ENOSPC', () => marker.write(2));
    expect(readMarker(path)?.sequence).toBe(1);
    marker.write(3);
    expect(readMarker(path)?.sequence).toBe(3);
  });

  it('reports other errors of the disk', () => {
    const marker = new CommitMarker(createDatabase(), content);
    onTestFinished(() => marker.close());
    expect(() => withFailingWrites('EIO', () => marker.write(2))).toThrow('EIO');
  });

  it.each([
    ['its database is deleted', (path: string) => rmSync(path)],
    ['it is deleted', (path: string) => rmSync(`${path}-mark`)],
    ['it and its database are replaced', (path: string) => [path, `${path}-mark`].forEach(replace)],
  ])('fails after %s', (_, change) => {
    const path = createDatabase();
    const marker = new CommitMarker(path, content);
    onTestFinished(() => marker.close());
    marker.write(2);
    change(path);
    const failure = { kind: 'io', detail: expect.stringContaining('the file was deleted') };
    expect(() => marker.write(3)).toThrow(expect.objectContaining({ failure }));
  });

  it('fails after its files were moved, replaced by copies, and deleted later', () => {
    const path = createDatabase();
    const marker = new CommitMarker(path, content);
    onTestFinished(() => marker.close());
    for (const file of [path, `${path}-mark`]) {
      renameSync(file, `${file}.moved`);
      copyFileSync(`${file}.moved`, file);
    }
    marker.write(2);
    rmSync(`${path}-mark.moved`);
    expect(() => marker.write(3)).toThrow(expect.objectContaining({ failure: expect.anything() }));
  });

  it('does not read its own status for each write, which would slow down the next fsync', () => {
    const marker = new CommitMarker(createDatabase(), content);
    const spy = vi.spyOn(fs, 'fstatSync');
    syncBuiltinESMExports();
    onTestFinished(() => {
      spy.mockRestore();
      syncBuiltinESMExports();
      marker.close();
    });
    marker.write(2);
    expect(spy).not.toHaveBeenCalled();
  });

  it('is not created on a full disk', () => {
    const path = createDatabase();
    expect(() => withFailingWrites('ENOSPC', () => new CommitMarker(path, content))).toThrow('ENOSPC');
  });
});
