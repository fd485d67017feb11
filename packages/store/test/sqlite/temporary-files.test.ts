import { on } from 'node:events';
import { mkdirSync, watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { createPlace } from './place.ts';
import { blockAt, newLog, PRODUCER, STREAM } from './programs/ledger.ts';

/** Makes all threads of this process create the temporary files of SQLite in a new folder. */
function temporaryFilesIn(folder: string): Disposable {
  const choose = (path: string): void => {
    using database = new DatabaseSync(':memory:');
    database.exec(`PRAGMA temp_store_directory = '${path}'`);
  };
  mkdirSync(folder);
  choose(folder);
  return { [Symbol.dispose]: () => choose('') };
}

it('a store removes old blocks without temporary files, which a container may not allow', {
  tags: 'slow',
}, async () => {
  await using place = createPlace();
  const folder = `${place.path}.temporary`;
  using _chosen = temporaryFilesIn(folder);
  // Such files have no lasting name, so only the events of the folder show them.
  const watcher = watch(folder);
  onTestFinished(() => watcher.close());
  const changes = on(watcher, 'change');
  const store = place.open();
  const log = await store.openOwn(STREAM, PRODUCER, newLog);
  for (let round = 0; round < 10; round++) {
    const start = log.extent.next;
    const firsts = Array.from({ length: 200 }, (_, index) => start + 100 * index);
    await Promise.all(firsts.map((first) => log.append(blockAt(first, first + 100))));
    await log.trim(start);
  }
  await store.close();
  writeFileSync(join(folder, 'end'), '');
  expect((await changes.next()).value).toEqual([expect.any(String), 'end']);
});
