import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { Gossip } from '../../src/gossip/gossip.ts';
import { inWorld, isConverged, type Node, startCluster } from './cluster.ts';

const COUNT = 12;
const TAGS = Array.from({ length: 150 }, (_, index) => `tag ${index}`);

/** Starts nodes that do not repair lost announcements by regular syncs. */
async function start(world: World, tags: readonly string[]): Promise<[Node, ...Node[]]> {
  const nodes = (await startCluster(world, COUNT, { syncIntervalMs: 3_600_000 })) as [Node, ...Node[]];
  await world.sleep(10_000);
  nodes[0].discovery.addTags(...tags);
  await world.sleep(1_000);
  expect(isConverged(nodes)).toBe(true);
  return nodes;
}

describe.each([1, 2, 3])('seed %i', (seed) => {
  it('a small change of a large entry costs each node a small part of its size', () =>
    inWorld({ seed }, async (world) => {
      const nodes = await start(world, TAGS);
      const { discovery } = nodes[0];
      expect(discovery.signedMe.length).toBeGreaterThan(14_000);
      const { bytes } = world.stats;
      for (let change = 0; change < 10; change++) {
        discovery.addTags(`change ${change}`);
        await world.sleep(300);
        expect(isConverged(nodes)).toBe(true);
      }
      expect((world.stats.bytes - bytes) / 10 / COUNT).toBeLessThan(2_000);
    }).then(() => {}));

  it('a node that has missed a change of a large entry receives the next one at once', () =>
    inWorld({ seed }, async (world) => {
      const nodes = await start(world, TAGS);
      const { discovery } = nodes[0];
      const dropped = vi.spyOn(Gossip.prototype, 'announce').mockImplementationOnce(() => {});
      discovery.removeTags(...TAGS.slice(0, 5));
      await world.sleep(300);
      dropped.mockRestore();
      expect(isConverged(nodes)).toBe(false);
      discovery.addTags('next');
      await world.sleep(100);
      expect(isConverged(nodes)).toBe(true);
    }).then(() => {}));

  it.each([
    ['small', ['one']],
    ['large', TAGS],
  ])('a %s entry that all nodes but one receive by other means first reaches that node', (_, tags) =>
    inWorld({ seed }, async (world) => {
      const nodes = await start(world, tags);
      const [{ discovery }, ...others] = nodes;
      for (const outsider of others) {
        const before = discovery.me.version.update;
        discovery.addTags(`not fed to ${outsider.host.name}`);
        await discovery.watchMe().until(({ version }) => version.update > before);
        const fed = others.filter((node) => node !== outsider);
        await Promise.all(fed.map((node) => node.discovery.feed(discovery.signedMe)));
        await world.sleep(400);
        expect(isConverged(nodes)).toBe(true);
      }
    }).then(() => {}),
  );
});
