import 'fake-indexeddb/auto';
import { ALL_RECORDS, IndexedDatabase, type KeyedRecord } from '@mosaik/primitives/indexed-db';
import { IDBObjectStore } from 'fake-indexeddb';
import { expect, it, vi } from 'vitest';
import type { LogStore } from '../../src/index.ts';
import { indexedDb } from '../../src/indexed-db.ts';
import { logStoreCompliance } from '../compliance/index.ts';
import { blockAt, newLog, PRODUCER, STREAM } from '../sqlite/programs/ledger.ts';

let databases = 0;

// A real browser runs the storage in packages/integration/test/browser.
logStoreCompliance('indexedDb(name)', () => ({
  canShare: true,
  run: async (test) => {
    const names = new Map<LogStore, string>();
    const create = (name = `${databases++}`): LogStore => {
      const store = indexedDb(name, { waitMs: 0 });
      names.set(store, name);
      return store;
    };
    await test({ create: () => create(), again: (store) => create(names.get(store)) });
    await Promise.all(Array.from(names.keys(), (store) => store.close()));
  },
}));

it('upgrades a database of the previous format, which older releases then refuse', async () => {
  const openAsBefore = () => IndexedDatabase.open('mosaik-store previous', { waitMs: 1_000, version: 1 });
  const previous = await openAsBefore();
  await previous.writer().write({ put: [[['snapshot', 'a'], Uint8Array.of(7)]] });
  previous.close();
  const store = indexedDb('previous');
  expect(await store.loadSnapshot('a')).toEqual(Uint8Array.of(7));
  await store.close();
  await expect(openAsBefore()).rejects.toThrow('a newer release');
});

it('removes trimmed data from the database after an append has exceeded the quota', async () => {
  const store = indexedDb('full');
  const log = await store.openOwn(STREAM, PRODUCER, newLog);
  await log.append(blockAt(0, 10));
  using _ = vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementationOnce(() => {
    throw new DOMException('the quota is exceeded', 'QuotaExceededError');
  });
  await expect(log.append(blockAt(10, 20))).rejects.toThrow('quota');
  await log.trim(10);
  await store.close();
  const again = indexedDb('full');
  expect((await again.openOwn(STREAM, PRODUCER, newLog)).extent).toMatchObject({ first: 10, next: 10 });
  await again.close();
});

it('frees space although the browser refuses all writes except deletions', async () => {
  const store = indexedDb('over');
  const log = await store.openOwn(STREAM, PRODUCER, newLog);
  for (const first of [0, 10]) await log.append(blockAt(first, first + 10));
  const put = vi.spyOn(IDBObjectStore.prototype, 'put').mockImplementation(() => {
    throw new DOMException('the quota is exceeded', 'QuotaExceededError');
  });
  await expect(log.trim(10)).rejects.toThrow('quota');
  put.mockRestore();
  await store.close();
  await using again = await indexedDb('over').openOwn(STREAM, PRODUCER, newLog);
  expect(again.extent).toMatchObject({ first: 10, next: 20 });
});

it('still lists a log whose removal has failed', async () => {
  const store = indexedDb('kept');
  const log = await store.openOwn(STREAM, PRODUCER, newLog);
  await log.close();
  using _ = vi.spyOn(IDBObjectStore.prototype, 'delete').mockImplementationOnce(() => {
    throw new DOMException('the disk has failed', 'UnknownError');
  });
  await expect(store.remove(log.identity)).rejects.toThrow('the disk has failed');
  expect(await store.list(STREAM)).toHaveLength(1);
  await store.close();
});

it('a database reads many records in their order, and writes nothing of a change that fails', async () => {
  const database = await IndexedDatabase.open('records', { version: 1 });
  const records = Array.from({ length: 300 }, (_, index): KeyedRecord => [['record', index], index]);
  await database.writer().write({ put: records });
  const uncloneable = () => {};
  const failing = database.writer().write({ remove: [ALL_RECORDS], put: [[['function'], uncloneable]] });
  await expect(failing).rejects.toMatchObject({ reason: 'io' });
  expect(await database.read(ALL_RECORDS)).toEqual(records);
  database.close();
});
