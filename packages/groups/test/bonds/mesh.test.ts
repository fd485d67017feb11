import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it, vi } from 'vitest';
import { GroupCode } from '../../src/codes.ts';
import { inWorld, startBase } from '../support/world.ts';
import { isFullMesh, type Member, type Node, startNode, startNodes } from './members.ts';

/** In full length they take minutes. */
const LONG_MS = 600_000;

const joinAll = (nodes: readonly Node[], text = 'g'): Member[] => nodes.map((node) => node.join(text));

describe('members that find each other through the catalog', () => {
  it(
    'are bonded within 2 s, with one bond per pair',
    () =>
      eachSeed({ count: 10, long: 200 }, async (seed) => {
        await inWorld({ seed }, async (world) => {
          const nodes = await startNodes(world, 5);
          const members = joinAll(nodes);
          await world.until(() => isFullMesh(nodes, members), { withinMs: 2_000 });
          const made = members.map((member) => member.made);
          await world.sleep(10_000);
          expect(isFullMesh(nodes, members)).toBe(true);
          expect(members.map((member) => member.made)).toEqual(made);
          // If both sides dialled at once, there can be two links, one of which was closed.
          for (const count of made) expect(count).toBeLessThanOrEqual(8);
        });
      }),
    LONG_MS,
  );

  it('open no further link while the hello of a distant member is on its way', () =>
    inWorld({ seed: 1, network: { latencyMs: 200 } }, async (world) => {
      const nodes = await startNodes(world, 2);
      const opens = nodes.map(({ transport }) => vi.spyOn(transport, 'open'));
      const members = joinAll(nodes);
      await world.until(() => isFullMesh(nodes, members));
      for (const { mock } of opens)
        expect(
          mock.calls.filter(([, protocol]) => protocol.name === 'groups/bond').length,
        ).toBeLessThanOrEqual(1);
    }));

  it('exchange messages in order in both directions, and the records about themselves', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const nodes = await startNodes(world, 2);
      const [a, b] = joinAll(nodes) as [Member, Member];
      b.setStatus('first');
      await world.until(() => isFullMesh(nodes, [a, b]));
      const { peer } = nodes[1] as Node;
      await world.until(() => a.statuses.get(peer) === 'first');
      b.setStatus('second');
      await world.until(() => a.statuses.get(peer) === 'second');
      for (let index = 0; index < 100; index++) {
        expect(a.send(peer, `${index}`)).toBe(true);
        expect(a.send(peer, `bulk ${index}`, { bulk: true })).toBe(true);
      }
      await world.until(() => b.received.length === 200);
      const texts = b.received.map(({ text }) => text);
      const numbers = Array.from({ length: 100 }, (_, index) => `${index}`);
      expect(texts.filter((text) => !text.startsWith('bulk'))).toEqual(numbers);
      expect(texts.filter((text) => text.startsWith('bulk'))).toEqual(numbers.map((text) => `bulk ${text}`));
    });
  });

  it('share one link and one heartbeat for all groups', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const nodes = await startNodes(world, 2);
      const groups = Array.from({ length: 50 }, (_, index) => joinAll(nodes, `g${index}`));
      await world.until(() => groups.every((members) => isFullMesh(nodes, members)));
      const links = world.hosts.length;
      expect(links).toBe(2);
      const packets = world.stats.packets;
      await world.sleep(10_000);
      // Two heartbeats per node and 250 ms, and probes of discovery and transport. 50 separate heartbeats would be 4,000.
      expect(world.stats.packets - packets).toBeLessThan(400);
    });
  });

  it(
    'get one bond when both dial at the same moment',
    async () => {
      await eachSeed({ count: 15, long: 300 }, async (seed) => {
        await inWorld({ seed: `both ${seed}`, network: { latencyMs: 40, jitterMs: 30 } }, async (world) => {
          const nodes = await startNodes(world, 2);
          const [first, second] = nodes as [Node, Node];
          await world.until(() => first.discovery.catalog.size === 1 && second.discovery.catalog.size === 1);
          const cut = world.faults.partition([first.host], [second.host]);
          const members = joinAll(nodes);
          await world.sleep(world.runtime.random() * 3_000);
          cut.heal();
          await world.until(() => isFullMesh(nodes, members), { withinMs: 20_000 });
          await world.sleep(5_000);
          expect(isFullMesh(nodes, members)).toBe(true);
        });
      });
    },
    LONG_MS,
  );
});

describe('an idle node', () => {
  /** Two nodes, which cause more than a thousand events a minute by themselves. */
  const eventsOfAMinute = async (world: World): Promise<number> => {
    const { events } = world.stats;
    await world.sleep(60_000);
    return world.stats.events - events;
  };

  it('causes no work for bonds before it joins a group, as a member, and after it has left', async () => {
    let without = 0;
    await inWorld({ seed: 3 }, async (world) => {
      const first = await startBase(world.host('a'), []);
      await startBase(world.host('b'), first.transport.local.addresses.value);
      await world.sleep(5_000);
      without = await eventsOfAMinute(world);
    });
    await inWorld({ seed: 3 }, async (world) => {
      const nodes = await startNodes(world, 2);
      await world.sleep(5_000);
      expect(Math.abs((await eventsOfAMinute(world)) - without)).toBeLessThan(100);
      const members = joinAll(nodes);
      await world.until(() => isFullMesh(nodes, members));
      expect(Math.abs((await eventsOfAMinute(world)) - without)).toBeLessThan(100);
      for (const member of members) member.leave();
      await world.sleep(30_000);
      expect(Math.abs((await eventsOfAMinute(world)) - without)).toBeLessThan(100);
    });
  });
});

describe('a bond that is lost', () => {
  it(
    'because of a partition is restored after the partition',
    () =>
      eachSeed({ count: 10, long: 100 }, async (seed) => {
        await inWorld({ seed: `partition ${seed}` }, async (world) => {
          const nodes = await startNodes(world, 4);
          const members = joinAll(nodes);
          await world.until(() => isFullMesh(nodes, members));
          for (let round = 0; round < 3; round++) {
            const side = nodes.filter(() => world.runtime.random() < 0.5).map(({ host }) => host);
            const rest = nodes.map(({ host }) => host).filter((host) => !side.includes(host));
            const [from, to] = world.runtime.random() < 0.5 ? [side, rest] : [rest, side];
            const cut =
              world.runtime.random() < 0.5 ? world.faults.partition(from, to) : world.faults.oneWay(from, to);
            await world.sleep(world.runtime.random() * 20_000);
            cut.heal();
            await world.until(() => isFullMesh(nodes, members), { withinMs: 30_000 });
          }
        });
      }),
    LONG_MS,
  );

  it('to a silent peer is suspected first, and then ends on both sides', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const nodes = await startNodes(world, 2);
      const members = joinAll(nodes);
      await world.until(() => isFullMesh(nodes, members));
      await world.sleep(5_000);
      world.faults.partition(...nodes.map(({ host }) => [host]));
      await world.until(() => members.every(({ suspicions }) => suspicions.length > 0), { withinMs: 3_100 });
      expect(isFullMesh(nodes, members)).toBe(true);
      await world.sleep(4_500);
      for (const { handle, ends } of members) {
        expect(handle.bonds.size).toBe(0);
        expect(ends).toMatchObject([{ kind: 'lost' }]);
      }
    });
  });

  it('is not reported by a process that was suspended itself', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const nodes = await startNodes(world, 3);
      const members = joinAll(nodes);
      await world.until(() => isFullMesh(nodes, members));
      const made = members.map((member) => member.made);
      nodes[0]?.host.stall(4_000);
      await world.sleep(10_000);
      expect(members.map((member) => member.made)).toEqual(made);
      expect(members.map(({ suspicions }) => suspicions.length > 0)).toEqual([false, true, true]);
      for (const { handle } of members)
        for (const bond of handle.bonds.values()) expect(bond.suspectedAtMs).toBeUndefined();
    });
  });

  it.each(['kill', 'powerLoss'] as const)(
    'because of %s is restored when the node has restarted',
    async (mode) => {
      await eachSeed({ count: 10, long: 100 }, async (seed) => {
        await inWorld({ seed: `${mode} ${seed}` }, async (world) => {
          const nodes = await startNodes(world, 3);
          const members = joinAll(nodes);
          await world.until(() => isFullMesh(nodes, members));
          const victim = 1 + (seed % 2);
          const { host } = nodes[victim] as Node;
          host.crash({ mode });
          await world.sleep(world.runtime.random() * 4_000);
          host.restart();
          nodes[victim] = await startNode(world, host.name, ['sim://n0']);
          members[victim] = (nodes[victim] as Node).join('g');
          await world.until(() => isFullMesh(nodes, members), { withinMs: 12_000 });
        });
      });
    },
    LONG_MS,
  );
});

describe('a member that leaves', () => {
  it('notifies the others, which remove the bond', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const nodes = await startNodes(world, 3);
      const members = joinAll(nodes);
      await world.until(() => isFullMesh(nodes, members));
      members[2]?.leave();
      const left = (): boolean => isFullMesh(nodes.slice(0, 2), members.slice(0, 2));
      await world.until(left, { withinMs: 100 });
      expect(members[0]?.ends).toMatchObject([{ kind: 'left' }]);
      await world.sleep(10_000);
      expect(left()).toBe(true);
      members[2] = (nodes[2] as Node).join('g');
      await world.until(() => isFullMesh(nodes, members), { withinMs: 5_000 });
    });
  });

  it('by closing ends the bonds of all its groups at once', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const nodes = await startNodes(world, 3);
      const groups = [joinAll(nodes, 'a'), joinAll(nodes, 'b')];
      await world.until(() => groups.every((members) => isFullMesh(nodes, members)));
      await nodes[2]?.close();
      await world.until(() => groups.every((members) => isFullMesh(nodes.slice(0, 2), members.slice(0, 2))), {
        withinMs: 100,
      });
    });
  });
});

describe('acceptIf', () => {
  it('refuses members, also when its answer changes later', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const nodes = await startNodes(world, 3);
      nodes[1]?.discovery.addTags('good');
      const [a, b, c] = [
        (nodes[0] as Node).join('g', { acceptIf: (peer) => peer.hasTag('good') }),
        (nodes[1] as Node).join('g'),
        (nodes[2] as Node).join('g'),
      ];
      const [pa, pb, pc] = nodes.map(({ peer }) => peer) as [Node['peer'], Node['peer'], Node['peer']];
      await world.until(() => a.handle.bonds.has(pb) && b.handle.bonds.has(pc) && c.handle.bonds.has(pb));
      await world.sleep(5_000);
      expect(a.handle.bonds.has(pc)).toBe(false);
      expect(c.refusals.map(({ peer, code }) => `${peer} ${code}`)).toContain(
        `${pa} ${GroupCode.NotAllowed}`,
      );
      nodes[2]?.discovery.addTags('good');
      await world.until(() => a.handle.bonds.has(pc) && c.handle.bonds.has(pa), { withinMs: 10_000 });
      nodes[1]?.discovery.removeTags('good');
      await world.until(() => !a.handle.bonds.has(pb) && !b.handle.bonds.has(pa), { withinMs: 10_000 });
    });
  });
});
