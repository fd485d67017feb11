import { readdirSync, readlinkSync, renameSync, symlinkSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import { createPlace } from './place.ts';
import { blockAt, newLog, PRODUCER, STREAM } from './programs/ledger.ts';

/** Each write to this device fails with ENOSPC. */
const FULL = '/dev/full';

function isOpen(path: string): boolean {
  return readdirSync('/proc/self/fd').some((descriptor) => {
    try {
      return readlinkSync(`/proc/self/fd/${descriptor}`) === path;
    } catch {
      // The descriptor of the listing itself is closed by now.
      return false;
    }
  });
}

it.runIf(process.platform === 'linux')('a marker that cannot be written does not stay open', async () => {
  await using place = createPlace();
  symlinkSync(FULL, `${place.path}-mark`);
  await expect(place.open().list(STREAM)).rejects.toThrow('no space is left');
  expect(isOpen(FULL)).toBe(false);
});

it('a store whose snapshots cannot be read does not stay locked', async () => {
  await using place = createPlace();
  const first = place.open();
  await first.list(STREAM);
  await first.close();
  const rename = (from: string, to: string): void => {
    const database = new DatabaseSync(place.path);
    database.exec(`ALTER TABLE ${from} RENAME TO ${to}`);
    database.close();
  };
  rename('chunks', 'hidden');
  await expect(place.open().list(STREAM)).rejects.toThrow('chunks');
  rename('hidden', 'chunks');
  expect(await place.open().list(STREAM)).toEqual([]);
});

it('a log can be read after its first read could not open the file', async () => {
  await using place = createPlace();
  const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
  await log.append(blockAt(0, 10));
  renameSync(place.path, `${place.path}.away`);
  await expect(log.read(0, 1_000)).rejects.toMatchObject({ code: 'ERR_LOG_IO' });
  renameSync(`${place.path}.away`, place.path);
  expect(await log.read(0, 1_000)).toMatchObject([{ first: 0, next: 10 }]);
});
