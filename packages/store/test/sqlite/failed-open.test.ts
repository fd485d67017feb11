import { readdirSync, readlinkSync, symlinkSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import { createPlace } from './place.ts';
import { STREAM } from './programs/ledger.ts';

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
