import { ClosedError } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { countPerTurn } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';

it('hundreds of streams that are retained at once open over several turns', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const storage = memory();
    const opened = countPerTurn(node.host.runtime);
    const openOwn = storage.openOwn.bind(storage);
    vi.spyOn(storage, 'openOwn').mockImplementation((...given) => {
      opened.count();
      return openOwn(...given);
    });
    await Promise.all(range(0, 200).map((index) => node.store.retain(stream(`${index}`), { storage })));
    expect(opened.max).toBeLessThanOrEqual(32);
  }));

it('streams that wait to be retained are rejected when the store closes', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const retained = range(0, 100).map((index) =>
      node.store.retain(stream(`${index}`), { storage: memory() }),
    );
    const [outcomes] = await Promise.all([Promise.allSettled(retained), node.store.close()]);
    expect(outcomes).toEqual(outcomes.map(() => ({ status: 'rejected', reason: expect.any(ClosedError) })));
  }));
