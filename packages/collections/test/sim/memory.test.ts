import { queryObjects } from 'node:v8';
import { expect, it } from 'vitest';
import { lock, map } from '../../src/index.ts';
import { CollectionsReplica } from '../../src/replica/replica.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const COLLECTIONS = 30;

it('collections that two nodes close together do not stay in memory', () =>
  inWorld({ seed: 1 }, async (world) => {
    const nodes = [await startNode(world, 'first'), await startNode(world, 'second')];
    const before = queryObjects(CollectionsReplica, { format: 'count' });
    for (let index = 0; index < COLLECTIONS; index++) {
      const definition = map<number>(`temporary ${index}`);
      const handles = await Promise.all(nodes.map(({ collections }) => collections.open(definition)));
      await Promise.all(handles.map((handle) => handle.set('key', index)));
      await Promise.all(handles.map((handle) => handle.close()));
    }
    await world.sleep(60_000);
    // A node may still refer to the last one.
    expect(queryObjects(CollectionsReplica, { format: 'count' }) - before).toBeLessThanOrEqual(nodes.length);
  }));

it('aborted waits for a lock do not stay in memory while an earlier one waits', () =>
  inWorld({ seed: 1 }, async (world) => {
    class Reason {}
    const migration = await (await startNode(world, 'node')).collections.open(lock('migration'));
    const held = await migration.acquire();
    const standby = migration.acquire();
    for (let count = 0; count < 20; count++) {
      const stop = new AbortController();
      const ended = migration.acquire({ signal: stop.signal }).catch(({ code }) => code);
      await world.sleep(100);
      stop.abort(new Reason());
      expect(await ended).toBe('ERR_ABORTED');
    }
    await world.sleep(20_000);
    expect(queryObjects(Reason, { format: 'count' })).toBeLessThan(5);
    await held.release();
    await standby;
  }));
