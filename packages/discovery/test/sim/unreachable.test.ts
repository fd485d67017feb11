import { textCodec } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { protocol } from '@mosaik/transport';
import { describe, expect, it, vi } from 'vitest';
import { inWorld, knowEachOther, type Node, startCluster, startNode } from './cluster.ts';

it('does not suspect nodes to which other nodes cannot connect', async () => {
  await eachSeed({ count: 2, long: 200 }, async (seed) => {
    await inWorld({ seed }, async (world) => {
      // With few connections, most nodes are checked by others that are not their neighbours.
      const nodes = await startCluster(world, 5, { degree: 2 });
      const hidden: Node[] = [];
      for (const name of ['a', 'b', 'c']) {
        const host = world.host(name, { isReachable: false });
        hidden.push(await startNode(host, { bootstrap: ['sim://n0'], degree: 2 }));
      }
      nodes.push(...hidden);
      const hasRelays = ({ transport }: Node): boolean => transport.local.addresses.value.length === 2;
      await world.until(() => hidden.every(hasRelays), { withinMs: 30_000 });
      await world.sleep(1_000);
      const versions = (): number[] => hidden.map(({ discovery }) => discovery.me.version.update);
      const before = versions();
      await world.sleep(120_000);
      // A suspected node refutes with a new version.
      expect(versions()).toEqual(before);
      expect(knowEachOther(nodes)).toBe(true);
    });
  });
}, 600_000);

it('a node whose neighbours have dialled it through its first relay also gets a second one', () =>
  inWorld({ seed: 1496957068 }, async (world) => {
    await startCluster(world, 5, { degree: 2 });
    const hidden: Node[] = [];
    for (const name of ['a', 'b', 'c'])
      hidden.push(
        await startNode(world.host(name, { isReachable: false }), { bootstrap: ['sim://n0'], degree: 2 }),
      );
    await world.sleep(5_000);
    expect(hidden.map(({ transport }) => transport.local.reachability.relays?.length)).toEqual([2, 2, 2]);
  }));

it('nodes that cannot be dialled connect to a restarted server at once', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [, { host }] = (await startCluster(world, 2)) as [Node, Node];
    const options = { bootstrap: ['sim://n0'] };
    // The server itself would reach a few of them through their relay.
    const hosts = Array.from({ length: 12 }, (_, index) => world.host(`h${index}`, { isReachable: false }));
    const hidden = await Promise.all(hosts.map((each) => startNode(each, options)));
    await world.sleep(20_000);
    host.crash({ mode: 'kill' });
    await world.sleep(800);
    host.restart();
    const { peer } = (await startNode(host, options)).discovery.me;
    const isConnected = ({ transport }: Node): boolean => transport.connections.value.has(peer);
    await world.until(() => hidden.every(isConnected), { withinMs: 500, everyMs: 50 });
  }));

const Greetings = protocol<string>({ name: 'greetings', codec: textCodec });

it('nodes to which others cannot connect reach each other again after their relays have failed', async () => {
  await eachSeed({ count: 3, long: 500 }, async (seed) => {
    await inWorld({ seed }, async (world) => {
      const open = await startCluster(world, 4);
      const start = (name: string): Promise<Node> =>
        startNode(world.host(name, { isReachable: false }), { bootstrap: ['sim://n0', 'sim://n1'] });
      const [a, b] = [await start('a'), await start('b')];
      b.transport.accept(Greetings, (link) => link.send('hello'));
      const greet = async (): Promise<string | undefined> => {
        await using link = await a.transport.open(b.discovery.me.peer, Greetings);
        return await link.receive();
      };
      await world.until(() => knowEachOther([...open, a, b]));
      await world.sleep(5_000);
      expect(await greet()).toBe('hello');

      const { relays = [] } = b.transport.local.reachability;
      expect(relays).toHaveLength(2);
      for (const { host, transport } of open) if (relays.includes(transport.local.peerId)) host.crash();
      await world.sleep(5_000);
      expect(await greet()).toBe('hello');
    });
  });
}, 600_000);

describe('two sets of nodes that only the bootstrap node connects', { tags: 'slow' }, () => {
  async function split(
    world: World,
  ): Promise<{ nodes: Node[]; left: Node[]; right: Node[]; heal: () => void }> {
    const nodes = await startCluster(world, 31);
    await world.sleep(10_000);
    const [left, right] = [nodes.slice(1, 16), nodes.slice(16)];
    const partition = world.faults.partition(
      left.map(({ host }) => host),
      right.map(({ host }) => host),
    );
    // The blocked connections end after a minute. A set with few connections to the bootstrap node can then fall apart for a while.
    await world.sleep(240_000);
    return { nodes, left, right, heal: () => partition.heal() };
  }

  it('return to less than ten messages a second', { timeout: 600_000 }, () =>
    eachSeed({ count: 2, long: 50 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const { nodes } = await split(world);
        const before = world.stats.packets;
        await world.sleep(300_000);
        expect((world.stats.packets - before) / nodes.length / 300).toBeLessThan(10);
        expect(knowEachOther(nodes)).toBe(true);
      });
    }),
  );

  it('connect to each other again when they can', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { left, right, heal } = await split(world);
      heal();
      await world.sleep(90_000);
      const connected = left.flatMap(({ transport }) =>
        right.filter(({ discovery }) => transport.connections.value.has(discovery.me.peer)),
      );
      expect(connected.length).toBeGreaterThan(10);
    }));

  it('still remove the nodes of one set when all of them fail', { timeout: 600_000 }, () =>
    eachSeed({ count: 2, long: 50 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const { left, right } = await split(world);
        for (const { host } of right) host.crash({ mode: 'powerLoss' });
        const isClean = ({ discovery }: Node): boolean => discovery.catalog.size === left.length;
        // Most seeds need 15 s. A peer whose neighbours have all failed is only found by a random probe.
        await world.until(() => left.every(isClean), { withinMs: 150_000, everyMs: 1_000 });
      });
    }),
  );
});

describe('two small sets of nodes behind a firewall that rejects connections', { tags: 'slow' }, () => {
  async function start(world: World): Promise<Node[]> {
    const hosts = Array.from({ length: 16 }, (_, index) => world.host(`n${index}`));
    const [left, right] = [hosts.slice(1, 8), hosts.slice(8)];
    world.faults.refuse(left, right);
    world.faults.refuse(right, left);
    const nodes: Node[] = [];
    for (const host of hosts)
      nodes.push(await startNode(host, { bootstrap: host === hosts[0] ? [] : ['sim://n0'] }));
    await world.sleep(70_000);
    return nodes;
  }

  it('stop suspecting each other', { timeout: 600_000 }, () =>
    eachSeed({ count: 2, long: 50 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const nodes = await start(world);
        const before = world.stats.packets;
        expect(before / nodes.length / 70).toBeLessThan(50);
        await world.sleep(60_000);
        expect((world.stats.packets - before) / nodes.length / 60).toBeLessThan(15);
        expect(knowEachOther(nodes)).toBe(true);
      });
    }),
  );

  it('remove each other when the node that connects them leaves', { timeout: 600_000 }, () =>
    eachSeed({ count: 2, long: 50 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const [bridge, ...others] = (await start(world)) as [Node, ...Node[]];
        await bridge.discovery.close();
        await world.sleep(50);
        bridge.host.crash({ mode: 'kill' });
        const isSplit = (): boolean => knowEachOther(others.slice(0, 7)) && knowEachOther(others.slice(7));
        await world.until(isSplit, { withinMs: 15_000, everyMs: 100 });
      });
    }),
  );

  it('both remove the node that connects them when it loses power', { tags: 'slow', timeout: 600_000 }, () =>
    eachSeed({ count: 6, long: 50 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const [bridge, ...others] = (await start(world)) as [Node, ...Node[]];
        bridge.host.crash({ mode: 'powerLoss' });
        const isRemoved = ({ discovery }: Node): boolean => !discovery.catalog.has(bridge.discovery.me.peer);
        await world.until(() => others.every(isRemoved), { withinMs: 10_000, everyMs: 100 });
      });
    }),
  );
});

it.each([
  { size: 3, dials: 'are refused', verifyMs: 10, withinMs: 5_000 },
  { size: 3, dials: 'time out', verifyMs: 250, withinMs: 15_000 },
  { size: 16, dials: 'are refused', verifyMs: 30, withinMs: 5_000 },
])(
  'removes a killed node of $size whose announcements are verified afterwards, if dials $dials',
  { tags: 'slow' },
  ({ size, dials, verifyMs, withinMs }) =>
    eachSeed({ count: 10, long: 200 }, async (seed) => {
      await inWorld({ seed }, async (world) => {
        const [victim, ...others] = (await startCluster(world, size)) as [Node, ...Node[]];
        await world.sleep(10_000);
        for (const { transport } of others) {
          const verify = transport.verify.bind(transport);
          let last: Promise<unknown> = Promise.resolve();
          vi.spyOn(transport, 'verify').mockImplementation(async (...signed) => {
            last = last.then(() => world.sleep(verifyMs * (0.5 + world.runtime.random())));
            await last;
            return verify(...signed);
          });
        }
        for (let count = 0; count < 20; count++) {
          victim.discovery.addTags(`tag ${count}`);
          await world.sleep(Math.min(20, verifyMs / 2));
        }
        victim.host.crash({ mode: 'kill' });
        await world.sleep(5);
        if (dials === 'time out') world.faults.isolate(victim.host);
        const isRemoved = ({ discovery }: Node): boolean => !discovery.catalog.has(victim.discovery.me.peer);
        await world.until(() => others.every(isRemoved), { withinMs, everyMs: 100 });
      });
    }),
);
