import { describe, expect, it } from 'vitest';
import { GroupCode } from '../../src/codes.ts';
import { inWorld } from '../support/world.ts';
import { isFullMesh, type Member, type Node, startNodes } from './members.ts';
import { counted } from './scene.ts';

/** More than one review joins, and more than the refused joins that a connection allows. */
const COUNT = 80;

function joinAll(node: Node): Member[] {
  return Array.from({ length: COUNT }, (_, index) => node.join(`g${index}`));
}

describe('two nodes with many common groups', () => {
  it('keep their other bonds when one leaves most groups before its catalog entry shows this', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await startNodes(world, 2);
      const [leaving, staying] = nodes.map(joinAll) as [Member[], Member[]];
      const remaining = nodes.map((node) => node.join('remaining'));
      await world.until(() => [...leaving, ...staying, ...remaining].every(({ made }) => made > 0));
      const made = remaining.map((member) => member.made);
      for (const { handle } of leaving) handle.leave('leaving');
      await world.sleep(1_500);
      expect(counted({ nodes }, GroupCode.GroupNotFound)).toBeGreaterThanOrEqual(COUNT);
      expect(isFullMesh(nodes, remaining)).toBe(true);
      expect(remaining.map((member) => member.made)).toEqual(made);
    }));
});
