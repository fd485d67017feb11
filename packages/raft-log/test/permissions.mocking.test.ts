import { failureOfValidDatabase } from '@mosaik/sqlite';
import { expect, it, vi } from 'vitest';

// Permissions do not apply to root, who runs the tests in containers.
const files = vi.hoisted(() => ({ readOnly: '' }));
vi.mock('node:fs', async (original) => ({
  ...(await original<object>()),
  existsSync: () => true,
  accessSync(path: string) {
    if (path === files.readOnly) throw new Error('EACCES');
  },
}));

const refusal = new Error('attempt to write a readonly database');

it.each(['/data', '/data/log.db', '/data/log.db-wal', '/data/log.db-shm'])(
  'a log does not count as damaged if %s is read-only',
  (path) => {
    files.readOnly = path;
    expect(failureOfValidDatabase('/data/log.db', refusal)).toEqual({
      kind: 'io',
      detail: expect.stringContaining('this user must be able to write'),
    });
  },
);

it('a log counts as damaged if SQLite refuses to write although the permissions allow it', () => {
  files.readOnly = '';
  expect(failureOfValidDatabase('/data/log.db', refusal)).toEqual({
    kind: 'damaged',
    detail: refusal.message,
  });
});
