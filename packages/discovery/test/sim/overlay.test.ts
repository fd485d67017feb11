import { bytesCodec, type PeerId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { type Link, type Protocol, protocol } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { degreeFor } from '../../src/overlay/overlay.ts';
import { inWorld, knowEachOther, type Node, startCluster } from './cluster.ts';

function degrees(nodes: readonly Node[]): number[] {
  return nodes.map(({ transport }) => transport.connections.value.size);
}

/** Number of nodes that can be reached from the first one through connections. */
function reachable(nodes: readonly Node[]): number {
  const byPeer = new Map<PeerId, Node>(nodes.map((node) => [node.transport.local.peerId, node]));
  const seen = new Set<PeerId>();
  const next = [...byPeer.keys()].slice(0, 1);
  for (let peer = next.pop(); peer !== undefined; peer = next.pop()) {
    if (seen.has(peer)) continue;
    seen.add(peer);
    for (const other of byPeer.get(peer)?.transport.connections.value.keys() ?? []) {
      if (byPeer.has(other)) next.push(other);
    }
  }
  return seen.size;
}

function expectBounded(nodes: readonly Node[]): void {
  const wanted = degreeFor(nodes.length - 1);
  expect(Math.min(...degrees(nodes))).toBeGreaterThanOrEqual(wanted);
  expect(Math.max(...degrees(nodes))).toBeLessThanOrEqual(Math.ceil(1.5 * wanted) + 2);
  expect(reachable(nodes)).toBe(nodes.length);
}

async function settled(world: World, count: number): Promise<Node[]> {
  const nodes = await startCluster(world, count);
  await world.until(() => knowEachOther(nodes), { withinMs: 10_000, everyMs: 20 });
  await world.sleep(20_000);
  return nodes;
}

describe('the overlay', { timeout: 120_000 }, () => {
  it.each([2, 8, isLongSimulation ? 100 : 40])(
    'of %i nodes is connected, with degrees within their bounds',
    async (count) => {
      await inWorld({ seed: count }, async (world) => {
        const nodes = await settled(world, count);
        expectBounded(nodes);
        console.log(
          `${count} nodes: ${Math.min(...degrees(nodes))} to ${Math.max(...degrees(nodes))} connections`,
        );
      });
    },
  );

  it('is repaired after a third of the nodes have crashed at once', { tags: 'slow' }, async () => {
    await inWorld({ seed: 'a third' }, async (world) => {
      // With this seed, the crash cuts four nodes off from gossip. Three of them learn of it by syncs, and must inform the fourth.
      const nodes = await settled(world, 60);
      for (const [index, { host }] of nodes.entries()) if (index % 3 === 0) host.crash();
      const left = nodes.filter((_, index) => index % 3 !== 0);
      await world.until(() => knowEachOther(left), { withinMs: 5_000, everyMs: 20 });
      await world.sleep(10_000);
      expectBounded(left);
    });
  });

  it('keeps connections with open links of any protocol, and releases them when the links have ended', async () => {
    await inWorld({ seed: 'in use' }, async (world) => {
      const nodes = await settled(world, 30);
      const [hub, ...others] = nodes as [Node, ...Node[]];
      const Held: Protocol<Uint8Array> = protocol({ name: 'test/held', codec: bytesCodec });
      const accepted: Link<Uint8Array>[] = [];
      hub.transport.accept(Held, (link) => void accepted.push(link));
      for (const { transport } of others) transport.accept(Held, () => {});
      // Of either side: only the existence of a link matters, not who has opened it.
      const opened = await Promise.all(
        others.map(({ transport, discovery }, index) =>
          index % 2 === 0
            ? hub.transport.open(discovery.me.peer, Held)
            : transport.open(hub.discovery.me.peer, Held),
        ),
      );
      await world.sleep(40_000);
      expect([...opened, ...accepted].filter(({ end }) => end !== undefined)).toEqual([]);
      expect(hub.transport.connections.value.size).toBe(29);
      await Promise.all(opened.map((link) => link.close()));
      await world.sleep(40_000);
      expectBounded(nodes);
    });
  });

  it('keeps the connections of an idle node to nodes that all use each other', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [idle, ...members] = (await settled(world, 25)) as [Node, ...Node[]];
      const Held: Protocol<Uint8Array> = protocol({ name: 'test/held', codec: bytesCodec });
      for (const { transport } of members) transport.accept(Held, () => {});
      for (const [index, { transport }] of members.entries())
        await Promise.all(
          members.slice(0, index).map(({ discovery }) => transport.open(discovery.me.peer, Held)),
        );
      await world.sleep(30_000);
      const seen = new Set<unknown>();
      for (let second = 0; second < 60; second++) {
        for (const { peer, openedAtMs } of idle.transport.connections.value.values())
          seen.add(`${peer} ${openedAtMs}`);
        await world.sleep(1_000);
      }
      expect(seen.size).toBeGreaterThanOrEqual(degreeFor(members.length));
      expect(seen.size).toBeLessThan(members.length);
    }));

  it('ends the idle links to a hung peer without waiting for the timeout of unused connections', {
    tags: 'slow',
  }, async () => {
    await inWorld({ seed: 'hung hub' }, async (world) => {
      // The transport alone would need four minutes.
      const nodes = await startCluster(world, 30, { silenceMs: 20_000 });
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000, everyMs: 20 });
      const [hub, ...others] = nodes.toReversed() as [Node, ...Node[]];
      const Held: Protocol<Uint8Array> = protocol({ name: 'test/held', codec: bytesCodec });
      hub.transport.accept(Held, (link) => link.setIdle(true));
      const links = await Promise.all(
        others.map(({ transport }) => transport.open(hub.discovery.me.peer, Held)),
      );
      for (const link of links) link.setIdle(true);
      await world.sleep(60_000);
      hub.host.stall(100_000);
      await world.sleep(90_000);
      expect(links.filter(({ end }) => end === undefined).length).toBe(0);
      await world.sleep(10_000);
    });
  });

  it('keeps pinned connections', async () => {
    await inWorld({ seed: 'pinned' }, async (world) => {
      const nodes = await settled(world, 30);
      const [hub, ...others] = nodes as [Node, ...Node[]];
      const pins = others.map(({ discovery }) => hub.discovery.pin(discovery.me.peer));
      for (const { discovery } of others) await hub.discovery.dial(discovery.me.peer);
      await world.sleep(30_000);
      expect(hub.transport.connections.value.size).toBeGreaterThan(20);
      for (const pin of pins) pin[Symbol.dispose]();
      await world.sleep(40_000);
      expect(hub.transport.connections.value.size).toBeLessThanOrEqual(Math.ceil(1.5 * degreeFor(29)) + 2);
    });
  });
});
