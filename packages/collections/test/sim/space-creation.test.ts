import { expect, it, vi } from 'vitest';
import { map, space } from '../../src/index.ts';
import { CollectionsReplica } from '../../src/replica/replica.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const NAMES = Array.from({ length: 600 }, (_, index) => `map ${index}`);

function spaceOf(names: readonly string[], maxEntries: number) {
  return space('many', Object.fromEntries(names.map((name) => [name, map(name, { maxEntries })])));
}

it('a definition of a space that is refused creates none of its parts', () =>
  onNode(async ({ collections }) => {
    await collections.open(spaceOf(['old'], 1));
    await expect(collections.open(spaceOf(['old', 'new'], 2))).rejects.toThrow('must be 1');
    await collections.open(spaceOf(['old', 'new'], 1));
  }));

it('a large space whose creation was interrupted is completed only by the same definition', () =>
  onNode(async ({ collections }) => {
    await collections.open(spaceOf(['other'], 1));
    const { execute } = CollectionsReplica.prototype;
    using _executed = vi
      .spyOn(CollectionsReplica.prototype, 'execute')
      .mockImplementationOnce(execute)
      .mockRejectedValueOnce(new Error('interrupted'));
    await expect(collections.open(spaceOf(NAMES, 1))).rejects.toThrow('interrupted');
    await expect(collections.open(spaceOf(NAMES, 2))).rejects.toThrow('must be 1');
    await collections.open(spaceOf(NAMES, 1));
  }));

it('one of two different definitions of a large space wins if nodes create it at the same time', () =>
  inWorld({ seed: 1 }, async (world) => {
    await (await startNode(world, 'leader')).collections.open(spaceOf(['other'], 1));
    const [first, second] = [await startNode(world, 'first'), await startNode(world, 'second')];
    await Promise.all([first, second].map(({ collections }) => collections.open(spaceOf(['other'], 1))));
    const outcomes = await Promise.allSettled([
      first.collections.open(spaceOf(NAMES, 1)),
      second.collections.open(spaceOf(NAMES.toReversed(), 2)),
    ]);
    expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  }));
