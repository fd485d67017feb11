import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, it } from 'vitest';
import { createPlace } from './place.ts';
import { blockAt, findDifference, newLog, PRODUCER, STREAM } from './programs/ledger.ts';

const WRITER = new URL('./programs/writer.ts', import.meta.url).pathname;

it('the files of a store can be read by their owner only', async () => {
  await using place = createPlace();
  const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
  await log.append(blockAt(0, 10));
  const folder = dirname(place.path);
  const modes = readdirSync(folder).map((name) => [name, statSync(join(folder, name)).mode & 0o777]);
  expect(modes.length).toBeGreaterThan(3);
  expect(modes.filter(([, mode]) => mode !== 0o600)).toEqual([]);
});

it('data is not acknowledged after the file was deleted', async () => {
  await using place = createPlace();
  const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
  await log.append(blockAt(0, 10));
  rmSync(place.path);
  await expect(log.append(blockAt(10, 20))).rejects.toThrow('the file was deleted');
});

it('a store counts as damaged if only its main file was copied soon after its creation', async () => {
  await using place = createPlace();
  await using copy = createPlace();
  const log = await place.open().openOwn(STREAM, PRODUCER, newLog);
  await log.append(blockAt(0, 10));
  copyFileSync(place.path, copy.path);
  await expect(copy.open().list(STREAM)).rejects.toThrow('its marker is missing');
});

describe('a path that cannot be used', () => {
  it('is refused while another process has it open, and works when that is killed', {
    timeout: 60_000,
  }, async () => {
    await using place = createPlace();
    const child = spawn(process.execPath, [WRITER, place.path], { stdio: ['ignore', 'pipe', 'inherit'] });
    try {
      await once(child.stdout, 'data');
      const store = place.open();
      await expect(store.openOwn(STREAM, PRODUCER, newLog)).rejects.toMatchObject({ code: 'ERR_LOG_IN_USE' });
      child.kill('SIGKILL');
      await once(child, 'close');
      // The same store works when the obstacle is gone.
      const log = await store.openOwn(STREAM, PRODUCER, newLog);
      expect(await findDifference(log)).toBeUndefined();
    } finally {
      child.kill('SIGKILL');
    }
  });

  it('can be opened by another store after it was released, and again by the first one', async () => {
    await using place = createPlace();
    const [first, second] = [place.open(), place.open()];
    const log = await first.openOwn(STREAM, PRODUCER, newLog);
    await log.append(blockAt(0, 10));
    await first.release?.();
    await expect(second.list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_IN_USE' });
    await log.close();
    await first.release?.();
    expect(await findDifference(await second.openOwn(STREAM, PRODUCER, newLog))).toBeUndefined();
    await expect(first.list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_IN_USE' });
    await second.close();
    expect(await findDifference(await first.openOwn(STREAM, PRODUCER, newLog))).toBeUndefined();
  });

  it('is refused while it is in use under another name', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    await using second = createPlace();
    const first = place.open();
    await first.list(STREAM);
    symlinkSync(place.path, second.path);
    await expect(second.open().list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_IN_USE' });
    await first.close();
    const log = await second.open().openOwn(STREAM, PRODUCER, newLog);
    await log.append(blockAt(0, 10));
    expect(await findDifference(log)).toBeUndefined();
  });

  it('is found again if it was created through a symbolic link', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    symlinkSync(`${place.path}.target`, place.path);
    const first = place.open();
    await (await first.openOwn(STREAM, PRODUCER, newLog)).append(blockAt(0, 10));
    await first.close();
    expect((await place.open().openOwn(STREAM, PRODUCER, newLog)).extent.next).toBe(10);
  });

  it('stays locked for other processes after this process was refused', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    await place.open().list(STREAM);
    await expect(place.open().list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_IN_USE' });
    const lock = "new (require('node:sqlite').DatabaseSync)(process.argv[1]).exec('BEGIN EXCLUSIVE')";
    const { stderr } = spawnSync(process.execPath, ['-e', lock, `${place.path}-lock`], { encoding: 'utf8' });
    expect(stderr).toContain('database is locked');
  });

  it('is refused if it has another format, and is not changed', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    const store = place.open();
    await store.list(STREAM);
    await store.close();
    rmSync(`${place.path}-mark`);
    const database = new DatabaseSync(place.path);
    database.exec('PRAGMA user_version = 1');
    database.close();
    await expect(place.open().list(STREAM)).rejects.toMatchObject({
      code: 'ERR_LOG_FORMAT',
      message: expect.stringContaining('format 1'),
    });
  });

  it('is refused if it is a database of another program', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    const database = new DatabaseSync(place.path);
    database.exec('CREATE TABLE people (name TEXT); INSERT INTO people VALUES (1)');
    database.close();
    await expect(place.open().list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_FORMAT' });
    const again = new DatabaseSync(place.path);
    expect(again.prepare('SELECT count(*) AS count FROM people').get()).toEqual({ count: 1 });
    again.close();
  });

  it('is refused if it is no database', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    writeFileSync(
      place.path,
      'a letter to somebody, which is long enough to be read as the header of a database, if it were one',
    );
    await expect(place.open().list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_FORMAT' });
  });

  it('is refused if its marker exists, but not the store', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    const store = place.open();
    await store.list(STREAM);
    await store.close();
    rmSync(place.path);
    await expect(place.open().list(STREAM)).rejects.toMatchObject({
      code: 'ERR_LOG_DAMAGED',
      message: expect.stringContaining('To start with an empty store, delete all files'),
    });
  });

  it('is refused if its folder does not exist', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    const { sqlite } = await import('../../src/sqlite/index.ts');
    const store = sqlite(`${place.path}-none/store.db`);
    await expect(store.list(STREAM)).rejects.toMatchObject({ code: 'ERR_LOG_IO' });
    await store.close();
  });
});

describe('a full disk', () => {
  it('refuses data that does not fit, and loses no acknowledged data', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    const store = place.open({ maxPages: 150 });
    const log = await store.openOwn(STREAM, PRODUCER, newLog);
    const results: PromiseSettledResult<void>[] = [];
    while (results.every(({ status }) => status === 'fulfilled')) {
      const start = results.length;
      const appends = [0, 1, 2, 3].map((index) =>
        log.append(blockAt(500 * (start + index), 500 * (start + index + 1))),
      );
      results.push(...(await Promise.allSettled(appends)));
    }
    const firstRefused = results.findIndex(({ status }) => status === 'rejected');
    expect(firstRefused).toBeGreaterThan(10);
    const refused = { code: 'ERR_LOG_IO', message: expect.stringContaining('no space') };
    for (const [index, result] of results.entries()) {
      if (index < firstRefused) expect(result.status).toBe('fulfilled');
      else expect(result).toMatchObject({ reason: refused });
    }
    const acknowledged = 500 * firstRefused;
    expect(log.extent.next).toBe(acknowledged);
    expect(await findDifference(log)).toBeUndefined();
    await expect(log.append(blockAt(acknowledged, acknowledged + 1))).rejects.toMatchObject({
      code: 'ERR_LOG_IO',
    });
    // With room again it continues, after it was opened again and something was removed.
    await log.trim(acknowledged - 1);
    await log.close();
    const again = await store.openOwn(STREAM, PRODUCER, newLog);
    expect(again.extent).toMatchObject({ first: acknowledged - 1, next: acknowledged });
    await again.append(blockAt(acknowledged, acknowledged + 500));
    expect(await findDifference(again)).toBeUndefined();
  });

  it('keeps the existing snapshot', { timeout: 60_000 }, async () => {
    await using place = createPlace();
    const store = place.open({ maxPages: 150 });
    await store.saveSnapshot('view', new Uint8Array(500_000).fill(1));
    await expect(store.saveSnapshot('view', new Uint8Array(3_000_000).fill(2))).rejects.toMatchObject({
      code: 'ERR_LOG_IO',
    });
    expect(await store.loadSnapshot('view')).toEqual(new Uint8Array(500_000).fill(1));
    // The other data is removed, so there is room again.
    await store.saveSnapshot('view', new Uint8Array(1_000_000).fill(3));
    expect((await store.loadSnapshot('view'))?.[0]).toBe(3);
  });
});
