import { createWatch, type PeerId, randomInt, sample, uniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { issuePass } from '@mosaik/transport';
import { describe, expect, it, vi } from 'vitest';
import { createDiscovery } from '../../src/index.ts';
import { revocationProtocol } from '../../src/membership/messages.ts';
import { inWorld, knowEachOther, type Node } from './cluster.ts';
import { isExpelled, type Mutant, PassNetwork } from './pass-network.ts';

/** Expired and revoked nodes are disconnected everywhere within this time. */
const WITHIN_MS = 5_000;

/** Checks for 10 s that a former member is known to no member. */
async function expectExpelled(world: World, former: Node, members: readonly Node[]): Promise<void> {
  for (let n = 0; n < 50; n++) {
    expect(isExpelled(former, members), `${former.host.name} is expelled`).toBe(true);
    await world.sleep(200);
  }
}

describe('a network with an authority', () => {
  it('certifies roles, also of nodes that are not connected', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const network = new PassNetwork(world, 8);
      await network.startAll();
      for (const { discovery } of network.nodes)
        for (const peer of discovery.catalog) {
          const { host } = network.nodes.find(
            ({ transport }) => transport.local.peerId === peer.peer,
          ) as Node;
          expect([peer.hasRole(host.name), peer.hasRole('node')]).toEqual([true, false]);
        }
    });
  });

  it('has no peer in its catalog whose entry shows a pass that the authority has not signed', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const network = new PassNetwork(world, 4);
      await network.startAll();
      const [liar, ...members] = network.nodes as [Node, ...Node[]];
      const { peerId: peer, network: id } = liar.transport.local;
      const claims = {
        peer,
        network: id,
        roles: ['operator'],
        serial: 99,
        expiresAtMs: Number.MAX_SAFE_INTEGER,
      };
      const forged = await issuePass(claims, { peerId: network.authority, sign: () => new Uint8Array(64) });
      const { membership } = liar.transport;
      await liar.discovery.close();
      for (const own of [membership.own, createWatch(forged)]) {
        const transport = change(liar.transport, { membership: change(membership, { own }) });
        const bootstrap = members.map(({ host }) => `sim://${host.name}`);
        await using _ = await createDiscovery({ transport, bootstrap });
        await world.sleep(20_000);
        for (const { discovery } of members) expect(discovery.catalog.has(peer)).toBe(own === membership.own);
      }
    });
  });

  it('is not flooded with dials by a revoked node, which returns with a new pass', { tags: 'slow' }, () =>
    inWorld({ seed: 1 }, async (world) => {
      const network = new PassNetwork(world, 40);
      await network.startAll();
      await world.sleep(10_000);
      const [former, first] = network.nodes as [Node, Node];
      using open = vi.spyOn(former.transport, 'open');
      await first.discovery.revoke(await network.revocation(former));
      await world.sleep(15_000);
      expect(open.mock.calls.length).toBeLessThan(15 * network.nodes.length);
      expect(former.discovery.catalog.size).toBe(0);
      await former.transport.membership.renew(await network.pass(former.transport, []));
      await network.untilKnown(network.nodes);
    }),
  );

  it('expels a revoked node within 5 s', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const network = new PassNetwork(world, 8);
      await network.startAll();
      const [former, first, ...others] = network.nodes as [Node, Node, ...Node[]];
      const members = [first, ...others];
      const events = first.discovery.events().subscribe();
      expect(await first.discovery.revoke(await network.revocation(former))).toBeGreaterThan(1);
      const peer = expect.objectContaining({ peer: former.transport.local.peerId });
      for await (const event of events) {
        if (event.type !== 'departed') continue;
        expect(event).toMatchObject({ reason: 'expelled', peer });
        break;
      }
      await world.sleep(WITHIN_MS);
      await expectExpelled(world, former, members);
      await network.untilKnown(members);
    });
  });

  it('expels a node whose pass has expired, and not one whose pass was renewed', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const network = new PassNetwork(world, 6);
      await network.startAll();
      const [late, renewed, ...others] = network.nodes as [Node, Node, ...Node[]];
      for (const { transport } of [late, renewed])
        await transport.membership.renew(await network.pass(transport, [], 20_000));
      const ended: PeerId[] = [];
      for (const { transport } of others) transport.membership.onEnded((peer) => ended.push(peer));
      await world.sleep(10_000);
      await renewed.transport.membership.renew(await network.pass(renewed.transport, ['matcher']));
      await world.sleep(10_000 + WITHIN_MS);
      await expectExpelled(world, late, [renewed, ...others]);
      expect(new Set(ended)).toEqual(new Set([late.transport.local.peerId]));
      const { peerId } = renewed.transport.local;
      expect(others.every(({ discovery }) => discovery.catalog.get(peerId)?.hasRole('matcher'))).toBe(true);
    });
  });

  it('rarely dials a node whose pass expired long ago, which returns at once with a new pass', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const network = new PassNetwork(world, 2);
      await network.startAll();
      const member = await network.add();
      const { transport } = await network.add();
      await transport.membership.renew(await network.pass(transport, [], 5_000));
      await world.sleep(300_000);
      using open = vi.spyOn(member.transport, 'open');
      await world.sleep(60_000);
      const dials = open.mock.calls.filter(([peer]) => peer === transport.local.peerId);
      expect(dials.length).toBeGreaterThan(0);
      expect(dials.length).toBeLessThan(8);
      await transport.membership.renew(await network.pass(transport, []));
      await world.sleep(WITHIN_MS);
      expect(knowEachOther(network.nodes)).toBe(true);
    });
  });

  it('confirms each of many concurrent revocations only when the members have it', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const network = new PassNetwork(world, 3);
      await network.startAll();
      const [first] = network.nodes as [Node, ...Node[]];
      const revoke = async (_: unknown, index: number): Promise<unknown> => {
        const peer = uniqueId<PeerId>(`former ${index}`);
        const revocation = await network.revocation(first, peer);
        await world.sleep(index / 4);
        const confirmed = await first.discovery.revoke(revocation);
        const lists = network.nodes.map(({ transport }) => transport.membership.revocations.value);
        return [confirmed, lists.every((list) => list.some((known) => known.peer === peer))];
      };
      expect(await Promise.all(Array.from({ length: 40 }, revoke))).toEqual(Array(40).fill([2, true]));
    });
  });
});

const faults = {
  /** Cuts off some nodes, and revokes the pass of the former member meanwhile. */
  partition: async (world: World, network: PassNetwork, revoke: () => Promise<unknown>): Promise<void> => {
    const hosts = network.nodes.map(({ host }) => host);
    const cut = world.faults.isolate(...sample(world.runtime, hosts.slice(2), 2));
    await world.sleep(randomInt(world.runtime, 8_000));
    await revoke();
    // The connections have been closed by then, and the gossip on them is lost.
    await world.sleep(12_000 + randomInt(world.runtime, 8_000));
    cut.heal();
  },
  restart: async (world: World, network: PassNetwork, revoke: () => Promise<unknown>): Promise<void> => {
    const index = 2 + randomInt(world.runtime, network.nodes.length - 2);
    const restarted = network.restart(index, 'powerLoss');
    await revoke();
    await restarted;
  },
  blackout: async (world: World, network: PassNetwork, revoke: () => Promise<unknown>): Promise<void> => {
    await revoke();
    await world.sleep(1_000 + randomInt(world.runtime, 5_000));
    await Promise.all(network.nodes.map((_, index) => network.restart(index, 'powerLoss')));
  },
} as const;

/** Revokes the pass of the first node while faults happen, and clocks differ by up to two seconds. */
async function runSwarm(seed: number, fault?: keyof typeof faults, mutant?: Mutant): Promise<void> {
  await inWorld({ seed }, async (world) => {
    const network = new PassNetwork(world, 6, mutant);
    await network.startAll(() => randomInt(world.runtime, 4_000) - 2_000);
    const revocation = await network.revocation(network.nodes[0] as Node);
    // Node 1 is never cut off.
    const revoke = async (): Promise<unknown> => network.nodes[1]?.discovery.revoke(revocation);
    const kinds = fault === undefined ? (Object.keys(faults) as (keyof typeof faults)[]) : [fault];
    for (const kind of sample(world.runtime, kinds, kinds.length)) await faults[kind](world, network, revoke);
    const [former, ...members] = network.nodes as [Node, ...Node[]];
    await network.untilKnown(members).catch(() => {});
    await world.sleep(WITHIN_MS);
    await expectExpelled(world, former, members);
    await network.untilKnown(members);
  });
}

/** Replaces some members of an object. */
function change<T extends object>(target: T, changed: Partial<T>): T {
  return new Proxy(target, {
    get(_, name) {
      const value: unknown = Reflect.get(name in changed ? changed : target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

const YEAR_MS = 31_536_000_000;

/**
 * Sets the clock of one node wrong, and cuts it off for a while. Meanwhile the pass of another node expires. All others must stay members, also
 * for the node with the wrong clock, and the expired one must not.
 */
async function runWrongClock(skewMs: number, mutant?: Mutant): Promise<void> {
  await inWorld({ seed: 1 }, async (world) => {
    const network = new PassNetwork(world, 4, mutant);
    await network.startAll();
    const [late, wrong, ...others] = network.nodes as [Node, Node, ...Node[]];
    await late.transport.membership.renew(await network.pass(late.transport, [], 15_000));
    const ended = new Set<PeerId>();
    for (const { transport } of network.nodes) transport.membership.onEnded((peer) => ended.add(peer));
    // The nodes compare their clocks when they probe each other.
    await world.sleep(3_000);
    wrong.host.setClock(skewMs);
    await world.sleep(3_000);
    expect([...ended], 'peers whose pass has ended').toEqual([]);
    const cut = world.faults.isolate(wrong.host);
    await world.sleep(8_000);
    cut.heal();
    await world.sleep(10_000);
    const members = [wrong, ...others];
    expect(isExpelled(late, members), 'the node with the expired pass is expelled').toBe(true);
    await network.untilKnown(members);
    expect([...ended]).toEqual([late.transport.local.peerId]);
  });
}

describe('a node of a network with an authority whose clock is set wrong', () => {
  const ownClock: Mutant = {
    transport: (transport) =>
      change(transport, { membership: change(transport.membership, { useClock: () => {} }) }),
  };

  it.each([
    ['a year ahead', YEAR_MS],
    ['a year behind', -YEAR_MS],
  ])('still knows who is a member when it is %s', (_, skewMs) => runWrongClock(skewMs));

  it.each([
    ['refuse all members a year ahead', YEAR_MS, /peers whose pass has ended/],
    ['accept expired passes a year behind', -YEAR_MS, /expired pass is expelled/],
  ])('would %s if it trusted its own clock', async (_, skewMs, message) => {
    await expect(runWrongClock(skewMs, ownClock)).rejects.toThrow(message);
  });
});

const mutants: Readonly<Record<string, Mutant & { readonly fault: keyof typeof faults }>> = {
  'revocations are not saved': { fault: 'blackout', isForgetful: true },
  'nodes do not compare revocations': {
    fault: 'partition',
    transport: (transport) =>
      change(transport, {
        open: (peer, protocol, options) =>
          (protocol as unknown) === revocationProtocol
            ? Promise.reject(new Error('not compared'))
            : transport.open(peer, protocol, options),
      }),
  },
};

describe('a revoked node', () => {
  it('cannot return, even if the other nodes restart', { timeout: 120_000 }, () =>
    eachSeed({ count: 2, long: 100 }, (seed) => runSwarm(seed)),
  );

  it.each(Object.entries(mutants))('would get in if %s', { timeout: 120_000 }, async (_, mutant) => {
    // A single run does not reveal each bug.
    const runSeeds = async (): Promise<void> => {
      for (let seed = 1; seed <= 20; seed++) await runSwarm(seed, mutant.fault, mutant);
    };
    await expect(runSeeds()).rejects.toThrow(/node-0 is expelled/);
  });
});

it('members whose passes have expired together find each other after the renewal, without their bootstrap node', () =>
  inWorld({ seed: 1 }, async (world) => {
    const network = new PassNetwork(world, 0);
    const start = async (name: string): Promise<Node> => {
      const host = world.host(name);
      const transport = host.transport({ authorities: [network.authority] });
      await transport.membership.renew(await network.pass(transport, [], 60_000));
      return {
        host,
        transport,
        discovery: await createDiscovery({ transport, bootstrap: name === 'seed' ? [] : ['sim://seed'] }),
      };
    };
    const [seed, ...members] = await Promise.all([start('seed'), start('a'), start('b')]);
    await network.untilKnown([seed, ...members]);
    seed.host.crash();
    await world.sleep(180_000);
    for (const { transport } of members) await transport.membership.renew(await network.pass(transport, []));
    await world.until(() => knowEachOther(members), { withinMs: 120_000, everyMs: 50 });
  }));

it(
  'a node that has adopted the wrong clocks of two neighbours joins again when they are corrected',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const network = new PassNetwork(world, 7);
      await network.startAll();
      const hosts = network.nodes.map(({ host }) => host);
      const wrong = hosts.slice(1, 3);
      for (const host of wrong) {
        host.setClock(86_400_000);
        await world.sleep(60_000);
      }
      const cut = world.faults.partition(hosts.slice(0, 1), hosts.slice(3));
      await world.sleep(180_000);
      cut.heal();
      for (const host of wrong) host.setClock(0);
      await world.sleep(120_000);
      await network.untilKnown(network.nodes);
    }),
);

it('many revocations that only one node knows spread to all others together', () =>
  inWorld({ seed: 1 }, async (world) => {
    const network = new PassNetwork(world, 16);
    await network.startAll();
    await world.sleep(5_000);
    const [first, ...others] = network.nodes as [Node, ...Node[]];
    const lists = others.map(({ transport }) => transport.membership.revocations);
    for (let index = 0; index < 100; index++) {
      const revocation = await network.revocation(first, uniqueId(`former ${index}`) as PeerId);
      await first.transport.membership.revoke(revocation);
    }
    await world.until(() => lists.some(({ value }) => value.length > 0), { withinMs: 120_000 });
    await world.until(() => lists.every(({ value }) => value.length === 100), { withinMs: 1_000 });
  }));
