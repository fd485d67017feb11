import type { UniqueId } from '@mosaik/primitives';
import { createWatch } from '@mosaik/primitives';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld, knowEachOther, type Node, startNode } from '../sim/cluster.ts';
import { MulticastNetwork } from '../support/multicast.ts';

const RENDEZVOUS = 'a'.repeat(64) as UniqueId;

/** Returns the nodes that can be reached from the first one over found addresses, in either direction. */
function connectedTo(first: string, found: ReadonlyMap<string, readonly string[]>): ReadonlySet<string> {
  const reached = new Set([first]);
  for (let before = 0; before < reached.size;) {
    before = reached.size;
    for (const [node, others] of found)
      if (reached.has(node) || others.some((other) => reached.has(other)))
        for (const one of [node, ...others]) reached.add(one);
  }
  return reached;
}

it('connects 200 nodes that search within a second, with far fewer messages than nodes', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const multicast = new MulticastNetwork();
    const found = new Map<string, readonly string[]>();
    const search = async (name: string): Promise<void> => {
      const host = world.host(name);
      const { runtime } = host;
      await world.sleep(1_000 * world.runtime.random());
      const finder = multicast.finderOn(host);
      finder.announce?.(RENDEZVOUS, createWatch([name]), { runtime });
      const others: string[] = [];
      for await (const other of finder.find(RENDEZVOUS, { runtime, signal: new AbortController().signal }))
        if (other !== name && others.length < 3) others.push(other);
      found.set(name, others);
    };
    const names = Array.from({ length: 200 }, (_, index) => `n${index}`);
    await Promise.all(names.map(search));
    expect(connectedTo('n0', found).size).toBe(200);
    expect(multicast.sent.query).toBeLessThan(60);
    expect(multicast.sent.answer).toBeLessThan(150);
  });
});

it('brings nodes that start at the same time into one network within 10 s', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const multicast = new MulticastNetwork();
    const starting = Array.from({ length: isLongSimulation ? 200 : 15 }, async (_, index): Promise<Node> => {
      const host = world.host(`n${index}`);
      await world.sleep(1_000 * world.runtime.random());
      return startNode(host, { find: [multicast.finderOn(host)] });
    });
    const nodes = await Promise.all(starting);
    for (let seconds = 0; seconds < 9 && !knowEachOther(nodes); seconds++) await world.sleep(1_000);
    expect(knowEachOther(nodes)).toBe(true);
  });
}, 120_000);
