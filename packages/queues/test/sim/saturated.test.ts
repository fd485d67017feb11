/** @module-tag slow */

import { map } from '@mosaik/collections';
import { expect, it } from 'vitest';
import { queue } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

it('a worker that adds a medium job keeps its lease while many other groups fill its connection', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 1_000_000 } }, async (world) => {
    const [leading, working] = [await startNode(world, 'leading'), await startNode(world, 'working')];
    const Jobs = queue<Uint8Array, void>('jobs');
    const definitions = Array.from({ length: 20 }, (_, index) => map<Uint8Array>(`map ${index}`));
    await leading.queues.open(Jobs);
    const jobs = await working.queues.open(Jobs);
    await Promise.all(definitions.map((each) => leading.collections.open(each)));
    const maps = await Promise.all(definitions.map((each) => working.collections.open(each)));
    const started = Promise.withResolvers<AbortSignal>();
    jobs.work((_, { signal }) => new Promise<void>(() => started.resolve(signal)), { leaseMs: 5_000 });
    await jobs.add(new Uint8Array(0));
    const signal = await started.promise;
    const writes = maps.map((each) => each.set('key', new Uint8Array(300_000)));
    await world.sleep(100);
    await Promise.all([jobs.add(new Uint8Array(10_000)), ...writes]);
    expect(signal.aborted).toBe(false);
  }));
