import { DatabaseSync } from 'node:sqlite';
import { CommitMarker, numberOf, readMarker } from '@mosaik/sqlite';
import { expect, it } from 'vitest';
import { createPlace, type Place } from './place.ts';
import { blockAt, findDifference, newLog, PRODUCER, STREAM } from './programs/ledger.ts';

/** Creates a store with ten datums, and sets the versions of its format. */
async function createStore(place: Place, header: number, marker: number): Promise<void> {
  const store = place.open();
  const log = await store.openOwn(STREAM, PRODUCER, newLog);
  await log.append(blockAt(0, 10));
  await store.close();
  using database = new DatabaseSync(place.path);
  database.exec(`PRAGMA user_version = ${header}`);
  new CommitMarker(place.path, { ...readMarker(place.path)!, format: marker }).close();
}

it.each([
  ['of format 4', 4],
  ['whose upgrade from format 4 was interrupted', 5],
])('a store %s keeps its data, and gets format 5, which older releases refuse', async (_, header) => {
  await using place = createPlace();
  await createStore(place, header, 4);
  const store = place.open();
  const log = await store.openOwn(STREAM, PRODUCER, newLog);
  expect([log.extent.next, await findDifference(log)]).toEqual([10, undefined]);
  await store.close();
  using database = new DatabaseSync(place.path);
  expect([numberOf(database, 'PRAGMA user_version'), readMarker(place.path)?.format]).toEqual([5, 5]);
});

it.each([
  [4, 5],
  [6, 4],
])('a store is damaged if its header has format %d and its marker format %d', async (header, marker) => {
  await using place = createPlace();
  await createStore(place, header, marker);
  await expect(place.open().list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_DAMAGED' });
});
