import { afterEach, expect, it, vi } from 'vitest';
import { list, map } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

afterEach(() => vi.unstubAllEnvs());

const migrated = { version: 2, migrate: (value: unknown) => value };

it.each([
  { environment: undefined, definition: {}, option: undefined, joinsWith: false },
  { environment: undefined, definition: {}, option: true, joinsWith: true },
  { environment: undefined, definition: migrated, option: undefined, joinsWith: undefined },
  { environment: undefined, definition: { version: 2 }, option: undefined, joinsWith: false },
  { environment: 'test', definition: {}, option: undefined, joinsWith: undefined },
])('a collection only turns the determinism guard off if it runs no code of the program: %o', (given) =>
  inWorld({ seed: 1 }, async (world) => {
    vi.stubEnv('NODE_ENV', given.environment);
    const { collections, groups } = await startNode(world, 'node');
    const join = vi.spyOn(groups, 'join');
    const consensus = { founders: 1, guardDeterminism: given.option };
    await collections.open(map('prices', given.definition), { consensus });
    expect(join.mock.calls[0]?.[0].consensus).toEqual({ founders: 1, guardDeterminism: given.joinsWith });
  }),
);

it('a long list takes fewer snapshots than a short one', { tags: 'slow' }, () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections } = await startNode(world, 'node');
    const snapshotsOf = async (length: number): Promise<number> => {
      const consensus = { founders: 1, snapshotEvery: 10, compareStateEvery: 0 };
      const numbers = await collections.open(list<number>(`numbers ${length}`), { consensus });
      await numbers.pushAll(new Array<number>(length).fill(0));
      for (let write = 0; write < 60; write++) {
        await numbers.set(0, write);
        await world.sleep(100);
      }
      return numbers.stats.group.snapshotsTaken;
    };
    expect([await snapshotsOf(10), await snapshotsOf(65_000)]).toEqual([6, 4]);
  }),
);
