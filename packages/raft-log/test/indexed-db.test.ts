import 'fake-indexeddb/auto';
import { groupId, systemRuntime } from '@mosaik/primitives';
import { forceCloseDatabase, IDBDatabase } from 'fake-indexeddb';
import { expect, it, onTestFinished, vi } from 'vitest';
import { indexedDb } from '../src/indexed-db.ts';
import type { Storage } from '../src/storage.ts';
import { storageCompliance } from './compliance/index.ts';
import { entry } from './compliance/kit.ts';

let databases = 0;

// A real browser runs the storage in packages/integration/test/browser.
storageCompliance('indexedDb(name)', () => ({
  canShare: true,
  run: async (test) => {
    const names = new Map<Storage, string>();
    const create = (name = `${databases++}`): Storage => {
      const storage = indexedDb(name, { waitMs: 0 });
      names.set(storage, name);
      return storage;
    };
    await test({
      runtime: systemRuntime,
      create: () => create(),
      again: (storage) => create(names.get(storage)),
    });
  },
}));

it('a write fails when the browser closes the database without ending the transaction', async () => {
  const log = await indexedDb('cleared').open({ group: groupId('cleared'), runtime: systemRuntime });
  const spy = vi.spyOn(IDBDatabase.prototype, 'transaction').mockImplementationOnce(function (this: never) {
    return {
      error: null,
      objectStore: () => ({ put() {} }),
      commit: () => queueMicrotask(() => forceCloseDatabase(this)),
    } as never;
  });
  onTestFinished(() => spy.mockRestore());
  await expect(log.append({ entries: [entry(1)] })).rejects.toThrow('the browser has closed the database');
  await log.close().catch(() => {});
});
