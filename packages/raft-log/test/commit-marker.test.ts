import fs, { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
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

  it('is not created on a full disk', () => {
    const path = createDatabase();
    expect(() => withFailingWrites('ENOSPC', () => new CommitMarker(path, content))).toThrow('ENOSPC');
  });
});
