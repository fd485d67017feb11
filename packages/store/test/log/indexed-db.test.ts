import 'fake-indexeddb/auto';
import { IndexedDatabase } from '@mosaik/primitives/indexed-db';
import { expect, it } from 'vitest';
import type { LogStore } from '../../src/index.ts';
import { indexedDb } from '../../src/indexed-db.ts';
import { logStoreCompliance } from '../compliance/index.ts';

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
