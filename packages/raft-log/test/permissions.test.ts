import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { failureOfValidDatabase, type SqliteFailure } from '@mosaik/sqlite';
import { expect, it } from 'vitest';

// Permissions do not apply to root, who runs the tests in containers.
const refusal = new Error('attempt to write a readonly database');

function failureWith(writeVersion: number): SqliteFailure {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'mosaik-log-'));
  const path = join(folder.path, 'log.db');
  writeFileSync(path, new Uint8Array(100).fill(writeVersion, 18, 19));
  return failureOfValidDatabase(path, refusal);
}

it('a log with an intact header does not count as damaged if SQLite refuses to write', () => {
  expect(failureWith(2)).toEqual({
    kind: 'io',
    detail: expect.stringContaining('this user must be able to write'),
  });
});

it('a log counts as damaged if its header makes SQLite refuse to write', () => {
  expect(failureWith(3)).toEqual({ kind: 'damaged', detail: refusal.message });
});
