import { type StreamId, uniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import type { Transport } from '@mosaik/transport';
import { describe, expect, it, vi } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFullMesh, type Member, type Node, type NodeOptions, startNode } from './members.ts';

/** A transport whose gossip reaches no node. */
function withoutGossip(transport: Transport): Transport {
  return new Proxy(transport, {
    get(target, name) {
      if (name === 'accept')
        return (...args: Parameters<Transport['accept']>) =>
          args[0].name === 'discovery/gossip' ? { [Symbol.dispose]: () => {} } : target.accept(...args);
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Nodes without gossip. They compare their catalogs once, when they connect. */
const MUTE: NodeOptions = {
  discovery: (host) => ({ transport: withoutGossip(host.transport()), syncIntervalMs: 3_600_000 }),
};

/** Adds the group of another node to the catalog of a node. */
async function introduce(world: World, to: Node, { discovery }: Node): Promise<void> {
  await world.until(() => discovery.me.groups.length === 1);
  await to.discovery.feed(discovery.signedMe);
}

describe('the record of a member in discovery', () => {
  it('reaches bonded members at once, even without gossip', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes: Node[] = [];
      for (const name of ['n0', 'n1', 'n2'])
        nodes.push(await startNode(world, name, name === 'n0' ? [] : ['sim://n0'], MUTE));
      const [a, b] = nodes as [Node, Node];
      const members = nodes.slice(0, 2).map((node) => node.join('g'));
      await introduce(world, a, b);
      await world.until(() => isFullMesh(nodes.slice(0, 2), members), { withinMs: 5_000 });
      // All have connected by then.
      await world.sleep(5_000);
      b.discovery.addTags('late');
      const knows = ({ discovery }: Node): boolean => discovery.catalog.get(b.peer)?.hasTag('late') === true;
      await world.until(() => knows(a), { withinMs: 200 });
      // They share no group, so the change has to wait for the next comparison.
      expect(knows(nodes[2] as Node)).toBe(false);
    }));

  it('ends a bond at once when the member is no longer accepted, even without gossip', () =>
    inWorld({ seed: 2 }, async (world) => {
      const a = await startNode(world, 'n0', [], MUTE);
      const b = await startNode(world, 'n1', ['sim://n0'], MUTE);
      b.discovery.addTags('good');
      const members: Member[] = [a.join('g', { acceptIf: (peer) => peer.hasTag('good') }), b.join('g')];
      await introduce(world, a, b);
      await world.until(() => isFullMesh([a, b], members), { withinMs: 5_000 });
      b.discovery.removeTags('good');
      await world.until(() => members.every(({ handle }) => handle.bonds.size === 0), { withinMs: 300 });
    }));

  it('is sent once to each member, however many groups they share, and again only when it has changed', () =>
    inWorld({ seed: 3 }, async (world) => {
      const nodes = [await startNode(world, 'n0'), await startNode(world, 'n1', ['sim://n0'])];
      const feed = vi.spyOn((nodes[0] as Node).discovery, 'feed');
      const groups = ['a', 'b', 'c'].map((text) => nodes.map((node) => node.join(text)));
      await world.until(() => groups.every((members) => isFullMesh(nodes, members)));
      await world.sleep(1_000);
      expect(feed.mock.calls.length).toBeLessThan(5);
      feed.mockClear();
      await world.sleep(120_000);
      expect(feed).not.toHaveBeenCalled();
      nodes[1]?.discovery.addTags('new');
      await world.sleep(1_000);
      expect(feed).toHaveBeenCalledTimes(1);
    }));

  it('is sent again for a new tag, but not for a new offer, if it is large', () =>
    inWorld({ seed: 3 }, async (world) => {
      const [reader, writer] = [await startNode(world, 'n0'), await startNode(world, 'n1', ['sim://n0'])];
      const offer = (name: string): StreamId => {
        const id = uniqueId(name) as StreamId;
        writer.discovery.advertise({ kind: 'stream', id, name });
        return id;
      };
      for (let index = 0; index < 100; index++) offer(`stream ${index}`);
      const members = [reader.join('g'), writer.join('g')];
      await world.until(() => isFullMesh([reader, writer], members));
      await world.sleep(1_000);
      const feed = vi.spyOn(reader.discovery, 'feed');
      const late = offer('late');
      await world.sleep(1_000);
      expect(reader.discovery.catalog.get(writer.peer)?.offers(late)).toBe(true);
      expect(feed).not.toHaveBeenCalled();
      offer('later');
      writer.discovery.addTags('new');
      await world.sleep(1_000);
      expect(feed).toHaveBeenCalledTimes(1);
    }));
});
