import { encodeCbor, idToBytes } from '@mosaik/primitives';
import { describe, expect, it, vi } from 'vitest';
import { EntryValidation, verificationsOf } from '../../src/catalog/entry-validation.ts';
import { OwnEntry } from '../../src/entry/own-entry.ts';
import { signEntry } from '../../src/entry/signed-entry.ts';
import { createBroadcast, gossipProtocol } from '../../src/gossip/broadcast.ts';
import { deltaOf } from '../../src/gossip/deltas.ts';
import { encodeGossip } from '../../src/gossip/messages.ts';
import type { DiscoveryEvent } from '../../src/index.ts';
import { inWorld, knowEachOther, type Node, startCluster, startNode } from './cluster.ts';

/** Records all reports of `nodes` from now on. */
function record(nodes: readonly Node[]): readonly DiscoveryEvent[] {
  const seen: DiscoveryEvent[] = [];
  for (const { discovery } of nodes) {
    const events = discovery.events().subscribe({ backlog: 10_000 });
    void (async () => {
      for await (const event of events) if (event.type !== 'lagged') seen.push(event);
    })();
  }
  return seen;
}

/** Returns a function that sends gossip with any content to the neighbours of a node. */
async function gossipOf({ transport }: Node): Promise<(content: Uint8Array) => void> {
  const neighbours = [...transport.connections.value.keys()];
  const links = await Promise.all(neighbours.map((peer) => transport.open(peer, gossipProtocol)));
  return (content) => {
    const message = createBroadcast(transport.runtime.randomBytes(8), content);
    for (const link of links) if (link.end === undefined) link.trySendEncoded(message);
  };
}

describe('a member that spreads false rumours', () => {
  it('removes no node from any catalog', async () => {
    await inWorld({ seed: 21 }, async (world) => {
      const nodes = await startCluster(world, 20);
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
      const [victim, liar] = nodes as [Node, Node];
      const seen = record(nodes);
      const publish = await gossipOf(liar);
      const { peer, version } = victim.discovery.me;
      for (let round = 0; round < 100; round++) {
        const now = Math.floor(world.runtime.wallNow());
        // A false rumour with the current version, a newer one, and an invalid one.
        for (const of of [
          version,
          { start: now + 9_000, update: now + 9_000 },
          { start: 8e15, update: 8e15 },
        ]) {
          publish(encodeGossip({ kind: 'rumour', rumour: { kind: 'dead', peer, version: of, by: peer } }));
        }
        publish(encodeCbor([3, idToBytes(peer), 2 ** 53 - 1, now, idToBytes(liar.discovery.me.peer)]));
        await world.sleep(100);
      }
      await world.sleep(10_000);
      expect(seen.filter(({ type }) => type === 'departed')).toEqual([]);
      expect(knowEachOther(nodes)).toBe(true);
    });
  }, 60_000);
});

describe('a member that claims that a key is used twice', () => {
  it('is not believed without the signature of that key', async () => {
    await inWorld({ seed: 24 }, async (world) => {
      const nodes = await startCluster(world, 5);
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
      const [victim, liar] = nodes as [Node, Node];
      const seen = record(nodes);
      const publish = await gossipOf(liar);
      const { me } = victim.discovery;
      for (const process of [me.process - 1, me.process + 1]) {
        const update = me.version.update + 5_000;
        const entry = { ...me, process, rival: me.process, version: { ...me.version, update } };
        const { bytes } = await signEntry(entry, (data) => liar.transport.local.sign(data));
        publish(encodeGossip({ kind: 'entry', bytes }));
        await world.sleep(1_000);
      }
      expect(seen).toEqual([]);
    });
  }, 30_000);
});

describe('a departure that a node has missed', () => {
  it('is received with the next comparison, with the signature of the peer that left', async () => {
    await inWorld({ seed: 22 }, async (world) => {
      const nodes = await startCluster(world, 5);
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
      // Gossip has started on all connections.
      await world.sleep(1_000);
      const [leaver, late, ...others] = nodes as [Node, Node, ...Node[]];
      const seen = record([late]);
      const cut = world.faults.partition(
        [late.host],
        [leaver, ...others].map(({ host }) => host),
      );
      await leaver.discovery.close();
      await leaver.transport.close();
      await world.sleep(50);
      cut.heal();
      await late.discovery.syncWith((others[0] as Node).discovery.me.peer);
      await world.sleep(1);
      expect(seen).toMatchObject([
        { type: 'departed', reason: 'left', peer: { peer: leaver.discovery.me.peer } },
      ]);
    });
  }, 30_000);
});

describe('a member that invents peers', () => {
  it('uses only its share, and a new node is still known to all', async () => {
    const maxPeers = 64;
    await inWorld({ seed: 23 }, async (world) => {
      const nodes = await startCluster(world, 10, { maxPeers });
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
      const honest = nodes.slice(1);
      const liar = nodes[0] as Node;
      const publish = await gossipOf(liar);
      for (let count = 0; count < 300; count++) {
        const madeUp = world.host(`madeUp${count}`).transport();
        const now = Math.floor(world.runtime.wallNow());
        const own = new OwnEntry({
          network: madeUp.local.network,
          peer: madeUp.local.peerId,
          process: count,
        });
        const entry = own.build({ start: now, update: now }, ['sim://nowhere']);
        const { bytes } = await signEntry(entry, (data) => madeUp.local.sign(data));
        await madeUp.close();
        publish(encodeGossip({ kind: 'entry', bytes }));
        if (count % 10 === 0) await world.sleep(10);
      }
      for (const { discovery } of honest) {
        expect(discovery.catalog.size).toBeGreaterThan(maxPeers / 4);
        expect(discovery.catalog.size).toBeLessThanOrEqual(maxPeers);
      }
      const [seed] = honest as [Node];
      const late = await startNode(world.host('late'), { bootstrap: [`sim://${seed.host.name}`] });
      const isKnown = ({ discovery }: Node): boolean => discovery.catalog.has(late.discovery.me.peer);
      await world.until(() => honest.every(isKnown), { withinMs: 5_000 });
    });
  }, 60_000);
});

describe('a member that sends small messages about a large entry', () => {
  it.each(['request', 'delta'] as const)('causes no more work with a %s than with entries', (kind) =>
    inWorld({ seed: 25 }, async (world) => {
      const nodes = await startCluster(world, 2, { verificationsPerSecond: 20 });
      const [victim, liar] = nodes as [Node, Node];
      liar.discovery.addTags(...Array.from({ length: 400 }, (_, index) => `tag ${index}`));
      await world.sleep(10_000);
      const link = await liar.transport.open(victim.discovery.me.peer, gossipProtocol);
      const { signedMe, me } = liar.discovery;
      const version = { ...me.version, update: me.version.update + 1 };
      const delta = deltaOf(signedMe, signedMe) ?? expect.unreachable();
      using restored = vi.spyOn(EntryValidation.prototype, 'take');
      let replies = 0;
      void (async () => {
        while ((await link.receive().catch(() => undefined)) !== undefined) replies++;
      })();
      for (let count = 0; count < 500; count++) {
        const content = encodeGossip({ kind, peer: me.peer, version, delta });
        await link.send(createBroadcast(world.runtime.randomBytes(8), content));
        await world.sleep(2);
      }
      const entries = kind === 'request' ? replies : restored.mock.calls.length;
      expect(entries).toBeGreaterThan(10);
      // The quota of 50 s and that of one second.
      expect(entries * verificationsOf(signedMe)).toBeLessThan(52 * 20);
    }).then(() => {}),
  );
});
