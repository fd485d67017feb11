/** @module-tag slow */

import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { inWorld, knowEachOther, type Node, startCluster, startNode } from './cluster.ts';

const CLIENTS = 24;

/** Runs a test with idle clients that accept no connections. */
function withClients(
  serverCount: number,
  test: (world: World, servers: Node[], clients: Node[]) => Promise<void>,
): Promise<void> {
  return eachSeed({ count: 2, long: 100 }, async (seed) => {
    await inWorld({ seed }, async (world) => {
      const servers = await startCluster(world, serverCount);
      const clients: Node[] = [];
      while (clients.length < CLIENTS) {
        const host = world.host(`client${clients.length}`, { isReachable: false });
        clients.push(await startNode(host, { bootstrap: ['sim://n0'] }));
        await world.sleep(100);
      }
      await world.sleep(30_000);
      await test(world, servers, clients);
    });
  });
}

function probeBytesOf(nodes: readonly Node[]): number {
  return nodes
    .flatMap(({ transport }) => transport.metrics.points('mosaik.link.bytes'))
    .filter(({ labels }) => `${labels['protocol']}`.includes('probe'))
    .reduce((sum, point) => sum + ('value' in point ? point.value : 0), 0);
}

describe('clients that accept no connections', { timeout: 600_000 }, () => {
  it('find two relays, and dial only two other clients', () =>
    withClients(3, async (_world, _servers, clients) => {
      for (const { transport } of clients) {
        const all = [...transport.connections.value.values()];
        const relayed = all.filter(({ relay }) => relay !== undefined);
        expect(transport.local.reachability.relays).toHaveLength(2);
        expect(relayed.filter(({ direction }) => direction === 'outbound').length).toBeLessThanOrEqual(2);
      }
    }));

  it('do not dial again and again the servers that have too many connections', () =>
    withClients(4, async (world, servers) => {
      let changes = 0;
      for (const { transport } of servers) transport.connections.subscribe(() => changes++);
      await world.sleep(60_000);
      // Each client has a random peer checked twice a minute, for which a server may need a connection.
      expect(changes).toBeLessThan(4 * CLIENTS);
    }));

  it('compare their clock with more than a few others if it differs from one', () =>
    withClients(1, async (world, _servers, clients) => {
      const { host, transport } = clients.at(-1) as Node;
      host.setClock(3_600_000);
      await world.until(() => transport.connections.value.size >= 9, { withinMs: 15_000 });
    }));

  it('exchange their regular probes with their relay, and not through it', () =>
    withClients(1, async (world, servers, clients) => {
      const [ofServer, ofClients] = [probeBytesOf(servers), probeBytesOf(clients)];
      await world.sleep(60_000);
      // The rest is for the checks of random peers.
      expect((probeBytesOf(servers) - ofServer) / (probeBytesOf(clients) - ofClients)).toBeGreaterThan(0.75);
    }));

  it('leave all catalogs within the detection bound after a power loss, although only their relay watches them', () =>
    withClients(1, async (world, servers, [failed, ...others]) => {
      failed?.host.crash({ mode: 'powerLoss' });
      // The rumour needs a few milliseconds.
      await world.sleep(5_020);
      expect(knowEachOther([...servers, ...others])).toBe(true);
    }));
});
