import { bytesCodec, type StreamId, uniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { protocol } from '@mosaik/transport';
import { expect, it } from 'vitest';
import { prefixesOf } from '../../src/entry/id-prefixes.ts';
import { createBroadcast, gossipProtocol } from '../../src/gossip/broadcast.ts';
import { encodeGossip } from '../../src/gossip/messages.ts';
import { inWorld, isConverged, type Node, startCluster } from './cluster.ts';

const usage = protocol({ name: 'test/usage', codec: bytesCodec });
const idOf = (name: number | string): StreamId => uniqueId(`stream ${name}`) as StreamId;

function offer({ discovery }: Node, name: number | string): Disposable {
  return discovery.advertise({ kind: 'stream', id: idOf(name), name: `stream ${name}` });
}

function knows({ discovery }: Node, name: number | string): boolean {
  return discovery.catalog.offering(idOf(name)).length > 0;
}

function linksOf({ transport }: Node): readonly string[] {
  const links = transport.links().filter(({ protocol: id }) => id.includes('/gossip/'));
  return links.map(({ peer }) => peer);
}

/** Starts a network. The user has a link to the server, but no link for gossip. */
async function start(world: World): Promise<{ nodes: Node[]; server: Node; user: Node }> {
  const nodes = await startCluster(world, 10);
  await world.sleep(10_000);
  const server = nodes[5] as Node;
  const user = nodes.find(
    (node) =>
      node !== server &&
      server.transport.connections.value.has(node.discovery.me.peer) &&
      !linksOf(server).includes(node.discovery.me.peer),
  ) as Node;
  server.transport.accept(usage, (link) =>
    link.receive().then(
      () => {},
      () => {},
    ),
  );
  await user.transport.open(server.discovery.me.peer, usage);
  return { nodes, server, user };
}

/** Adds each offer when the user knows the previous one. */
async function offerInOrder(server: Node, user: Node, count: number): Promise<void> {
  for (let index = 0; index < count; index++) {
    offer(server, index);
    await user.discovery.watch().until(() => knows(user, index));
  }
}

/** Makes the next announcement of a node wait for about half a second, because its entry is large. */
async function delayAnnouncements(world: World, { discovery }: Node): Promise<void> {
  discovery.addTags(...Array.from({ length: 300 }, (_, index) => `tag ${index}`));
  for (let tookMs = 0, index = 0; tookMs < 300; index++) {
    const sinceMs = world.now;
    discovery.addTags(`change ${index}`);
    await discovery.pendingAnnouncement;
    tookMs = world.now - sinceMs;
  }
  await world.sleep(20);
}

it(
  'a peer in use learns 1,000 offers one after the other without waiting for their announcements',
  { tags: 'slow' },
  () =>
    eachSeed({ count: 2 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const { nodes, server, user } = await start(world);
        const sinceMs = world.now;
        await offerInOrder(server, user, 1_000);
        // With an announcement for each offer, it takes 174 s.
        expect(world.now - sinceMs).toBeLessThan(3_000);
        await world.sleep(1_000);
        expect(isConverged(nodes)).toBe(true);
        expect(nodes.filter((node) => !knows(node, 999))).toEqual([server]);
      });
    }),
);

it('a hint reaches a peer in use before the announcement, and the link for it closes later', {
  tags: 'slow',
}, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { nodes, server, user } = await start(world);
    await delayAnnouncements(world, server);
    offer(server, 'first');
    await world.sleep(20);
    offer(server, 'second');
    await world.sleep(20);
    expect(server.discovery.pendingAnnouncement).toBeDefined();
    expect([knows(user, 'first'), knows(user, 'second')]).toEqual([true, true]);
    const informed = nodes.filter((node) => knows(node, 'second')).map(({ discovery }) => discovery.me.peer);
    expect(informed.sort()).toEqual([...new Set(linksOf(server))].sort());
    await world.sleep(15_000);
    expect(linksOf(server)).not.toContain(user.discovery.me.peer);
  });
});

it('an offer that is withdrawn after its hint disappears with the next entry', { tags: 'slow' }, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { nodes, server } = await start(world);
    await delayAnnouncements(world, server);
    const offered = offer(server, 'brief');
    await world.until(() => nodes.some((node) => knows(node, 'brief')), { withinMs: 20, everyMs: 1 });
    offered[Symbol.dispose]();
    await world.sleep(1_000);
    expect(nodes.filter((node) => knows(node, 'brief'))).toEqual([]);
  });
});

it('a withdrawn offer is no longer hinted', { tags: 'slow' }, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { nodes, server } = await start(world);
    await delayAnnouncements(world, server);
    const informed = (name: string): Node[] => nodes.filter((node) => knows(node, name));
    const offered = offer(server, 'brief');
    await world.until(() => informed('brief').length > 0, { withinMs: 20, everyMs: 1 });
    offered[Symbol.dispose]();
    offer(server, 'lasting');
    await world.sleep(20);
    expect(server.discovery.pendingAnnouncement).toBeDefined();
    expect(informed('lasting')).not.toEqual([]);
    expect(informed('brief')).toEqual([]);
  });
});

it('thousands of short-lived offers do not use up the hints for later ones', { tags: 'slow' }, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { server, user } = await start(world);
    await delayAnnouncements(world, server);
    for (let index = 0; index < 2_500; index++) {
      const offered = offer(server, `brief ${index}`);
      await world.sleep(1);
      offered[Symbol.dispose]();
      await world.sleep(1);
    }
    const sinceMs = world.now;
    await offerInOrder(server, user, 200);
    expect(world.now - sinceMs).toBeLessThan(2_000);
  });
});

it('no node learns an offer before a tag that was added earlier', { tags: 'slow' }, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { nodes, server } = await start(world);
    await delayAnnouncements(world, server);
    server.discovery.addTags('canary');
    offer(server, 'experiment');
    const others = nodes.filter((node) => node !== server);
    const catalogs = others.map((node) => node.discovery.watch().until(() => knows(node, 'experiment')));
    for (const catalog of await Promise.all(catalogs))
      expect(catalog.get(server.discovery.me.peer)?.hasTag('canary')).toBe(true);
  });
});

it('a hint replaces the previous one, and changes the catalog only if it differs', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const [receiver, sender] = (await startCluster(world, 2)) as [Node, Node];
    await world.sleep(5_000);
    const { peer, version } = sender.discovery.me;
    const link = await sender.transport.open(receiver.discovery.me.peer, gossipProtocol);
    const hint = async (name: string): Promise<void> => {
      const content = encodeGossip({ kind: 'hint', version, offers: prefixesOf([idOf(name)]) });
      await link.send(createBroadcast(world.runtime.randomBytes(8), content));
      await world.sleep(20);
    };
    await hint('first');
    await hint('second');
    expect([knows(receiver, 'first'), knows(receiver, 'second')]).toEqual([false, true]);
    expect(receiver.discovery.catalog.get(peer)?.listsAllOffers).toBe(false);
    const { catalog } = receiver.discovery;
    await hint('second');
    expect(receiver.discovery.catalog).toBe(catalog);
  });
});
