import { bufferBytes, collectGarbage } from '@mosaik/testing/memory';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { lock, map } from '../../src/index.ts';
import { CollectionsReplica } from '../../src/replica/replica.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const COLLECTIONS = 30;

/** Returns the number of objects that survive a garbage collection. */
async function countLive(objects: readonly WeakRef<object>[]): Promise<number> {
  await collectGarbage();
  return objects.filter((object) => object.deref() !== undefined).length;
}

it.each([
  ['one after the other', 1],
  ['at once', COLLECTIONS],
])(
  'collections that two nodes open %s and close together do not stay in memory',
  { tags: 'slow' },
  (_, batch) =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = [await startNode(world, 'first'), await startNode(world, 'second')];
      const replicas: WeakRef<object>[] = [];
      // A spy would keep the replicas in its list of calls.
      const { joined } = CollectionsReplica.prototype;
      CollectionsReplica.prototype.joined = function (...given) {
        replicas.push(new WeakRef(this));
        joined.apply(this, given);
      };
      using _restore = { [Symbol.dispose]: () => Object.assign(CollectionsReplica.prototype, { joined }) };
      const use = async (index: number): Promise<void> => {
        const definition = map<number>(`temporary ${index}`);
        const handles = await Promise.all(nodes.map(({ collections }) => collections.open(definition)));
        await Promise.all(handles.map((handle) => handle.set('key', index)));
        await Promise.all(handles.map((handle) => handle.close()));
      };
      for (let first = 0; first < COLLECTIONS; first += batch)
        await Promise.all(Array.from({ length: batch }, (_, place) => use(first + place)));
      await world.sleep(60_000);
      // A node may still refer to the last one.
      expect(replicas).toHaveLength(COLLECTIONS * nodes.length);
      expect(await countLive(replicas)).toBeLessThanOrEqual(nodes.length);
    }),
);

it('an idle map frees the memory of its snapshot and its log after it was cleared', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const images = await (await startNode(world, 'node')).collections.open(map<Uint8Array>('images'));
    const before = await bufferBytes();
    for (let batch = 0; batch < 40; batch++)
      await images.setAll(
        Array.from({ length: 500 }, (_, key) => [`${batch} ${key}`, new Uint8Array(1_000)] as const),
      );
    await images.clear();
    await world.sleep(11_000);
    expect((await bufferBytes()) - before).toBeLessThan(8_000_000);
  }),
);

it('a closed handle keeps neither the log nor the recent changes in memory', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const images = await (await startNode(world, 'node')).collections.open(map<Uint8Array>('images'));
    const before = await bufferBytes();
    for (let count = 0; count < 100; count++) await images.set('key', new Uint8Array(100_000));
    await images.close();
    expect((await bufferBytes()) - before).toBeLessThan(5_000_000);
    expect(images.stats.entries).toBe(1);
  }),
);

it.runIf(isLongSimulation)(
  'a dropped iterator of changes collects no further ones, but answers a pending read',
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const images = await (await startNode(world, 'node')).collections.open(map<Uint8Array>('images'));
      const overwrite = async (): Promise<number> => {
        for (let count = 0; count < 500; count++) await images.set('key', new Uint8Array(100_000));
        return await bufferBytes();
      };
      const before = await overwrite();
      const first = images.changes().next();
      await bufferBytes();
      await images.set('first', new Uint8Array(1));
      expect((await first).value).toMatchObject({ key: 'first' });
      await bufferBytes();
      await overwrite();
      expect((await overwrite()) - before).toBeLessThan(30_000_000);
    }),
);

it('aborted waits for a lock do not stay in memory while an earlier one waits', () =>
  inWorld({ seed: 1 }, async (world) => {
    const reasons: WeakRef<object>[] = [];
    const migration = await (await startNode(world, 'node')).collections.open(lock('migration'));
    const held = await migration.acquire();
    const standby = migration.acquire();
    for (let count = 0; count < 20; count++) {
      const stop = new AbortController();
      const ended = migration.acquire({ signal: stop.signal }).catch(({ code }) => code);
      await world.sleep(100);
      stop.abort({});
      reasons.push(new WeakRef(stop.signal.reason));
      expect(await ended).toBe('ERR_ABORTED');
    }
    await world.sleep(20_000);
    expect(await countLive(reasons)).toBeLessThan(5);
    await held.release();
    await standby;
  }));
