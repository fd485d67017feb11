import { uniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { inWorld, knowEachOther, type Node, startNode } from './cluster.ts';

const SEED = 'sim://seed';
const GROUP = { key: uniqueId('a group'), isDurable: false, onChange() {} };

/** Starts a bootstrap node and further nodes. Only the first of those has its address. Returns after the bootstrap node has been down for minutes. */
async function afterOutage(world: World, others: number, beforeCrash?: (nodes: readonly Node[]) => void) {
  const seed = await startNode(world.host('seed'));
  const dialler = await startNode(world.host('dialler'), { bootstrap: [SEED] });
  const nodes = [dialler];
  for (let index = 0; index < others; index++)
    nodes.push(await startNode(world.host(`n${index}`), { bootstrap: ['sim://dialler'] }));
  beforeCrash?.(nodes);
  await world.sleep(2_000);
  seed.host.crash({ mode: 'kill' });
  await world.sleep(120_000);
  const connect = vi.spyOn(dialler.transport, 'connect');
  const dialsIn = async (durationMs: number): Promise<number> => {
    connect.mockClear();
    await world.sleep(durationMs);
    return connect.mock.calls.filter(([target]) => target === SEED).length;
  };
  return { seed, nodes, dialsIn };
}

it('a node dials rarely at a bootstrap address whose node has another peer id', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [seed, other] = [await startNode(world.host('seed')), await startNode(world.host('other'))];
    const { transport } = await startNode(world.host('dialler'), {
      bootstrap: seed.transport.local.addresses.value.map((address) =>
        address.replace(seed.discovery.me.peer, other.discovery.me.peer),
      ),
    });
    await world.sleep(20_000);
    const connect = vi.spyOn(transport, 'connect');
    await world.sleep(20_000);
    expect(connect.mock.calls.length).toBeGreaterThanOrEqual(3);
    expect(connect.mock.calls.length).toBeLessThanOrEqual(5);
  }));

describe('a bootstrap address that has been down for minutes', () => {
  it('is dialled every few seconds in a network without groups, and its node joins when it returns', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { seed, nodes, dialsIn } = await afterOutage(world, 2);
      expect(await dialsIn(20_000)).toBeLessThanOrEqual(10);
      seed.host.restart();
      const returned = await startNode(seed.host);
      await world.until(() => knowEachOther([returned, ...nodes]), { withinMs: 3_500 });
    }));

  it('is dialled four times a second by a node without peers', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { dialsIn } = await afterOutage(world, 0);
      expect(await dialsIn(10_000)).toBeGreaterThanOrEqual(35);
    }));

  it('is dialled four times a second while a member of a group may be behind a partition', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, dialsIn } = await afterOutage(world, 2, (all) => all[1]?.discovery.claim(GROUP).keep());
      nodes[1]?.host.crash({ mode: 'powerLoss' });
      await world.sleep(60_000);
      expect(await dialsIn(10_000)).toBeGreaterThanOrEqual(35);
    }));

  it.for([
    ['the node that dials', 0],
    ['another node', 1],
  ] as const)('is dialled at once, and then four times a second, when %s has a group', async ([, index]) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { nodes, dialsIn } = await afterOutage(world, 2);
      while ((await dialsIn(100)) === 0);
      nodes[index]?.discovery.claim(GROUP).keep();
      expect(await dialsIn(50)).toBe(1);
      expect(await dialsIn(1_200)).toBeGreaterThanOrEqual(4);
    });
  });
});
