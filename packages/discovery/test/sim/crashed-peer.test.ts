import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { inWorld, knowEachOther, type Node, startNode } from './cluster.ts';

/** Starts three nodes, each with the address of the one before it. */
async function startChain(world: World): Promise<[Node, Node, Node]> {
  const first = await startNode(world.host('first'));
  const second = await startNode(world.host('second'), { bootstrap: ['sim://first'] });
  const third = await startNode(world.host('third'), { bootstrap: ['sim://second'] });
  await world.until(() => knowEachOther([first, second, third]));
  return [first, second, third];
}

/** Kills a node, and counts how often another one dials it in a minute, ten minutes later. */
async function dialsAfterCrash(world: World, killed: Node, { transport }: Node): Promise<number> {
  killed.host.crash({ mode: 'kill' });
  await world.sleep(600_000);
  using open = vi.spyOn(transport, 'open');
  await world.sleep(60_000);
  return open.mock.calls.filter(([peer]) => peer === killed.transport.local.peerId).length;
}

describe('a peer that has crashed ten minutes ago', () => {
  it('is dialled about twice a minute', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [first, , third] = await startChain(world);
      expect(await dialsAfterCrash(world, third, first)).toBeOneOf([1, 2]);
    }));

  it('is dialled in each interval while a bootstrap node is down', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [first, second, third] = await startChain(world);
      await startNode(world.host('fourth'), { bootstrap: ['sim://second'] });
      await first.discovery.close();
      first.host.crash({ mode: 'kill' });
      expect(await dialsAfterCrash(world, third, second)).toBeGreaterThan(35);
    }));

  it('is dialled every 1.5 s if it has no bootstrap address', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [first, , third] = await startChain(world);
      expect(await dialsAfterCrash(world, first, third)).toBeGreaterThan(35);
    }));
});
