import type { World } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { inWorld, knowEachOther, type Node, startCluster, startNode } from './cluster.ts';

const COUNT = 24;
/** Tags that make the catalog larger than the buffers of a link. */
const TAGS = Array.from({ length: 300 }, (_, index) => `${index}`.padEnd(50, 'x'));
/** An entry contains the id and the name of each tag. */
const CATALOG_BYTES = COUNT * TAGS.length * 120;

async function joinSlowly(world: World, bytesPerSecond: number) {
  const nodes = await startCluster(world, COUNT, { tags: TAGS });
  await world.until(() => knowEachOther(nodes), { withinMs: 10_000, everyMs: 100 });
  await world.sleep(3_000);
  const host = world.host('newcomer');
  const hosts = nodes.map((node) => node.host);
  world.faults.slow(host, hosts, { bytesPerSecond, latencyMs: 50 });
  const bytesBefore = world.stats.bytes;
  return { nodes, bytesBefore, newcomer: await startNode(host, { bootstrap: ['sim://n0'] }) };
}

it.each(isLongSimulation ? [100_000, 20_000] : [20_000])(
  'a node that joins at %i bytes a second receives the catalog once',
  { tags: 'slow' },
  async (speed) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { nodes, newcomer, bytesBefore } = await joinSlowly(world, speed);
      const withinMs = 2_000 + (1_200 * CATALOG_BYTES) / speed;
      await world.until(() => knowEachOther([newcomer, ...nodes]), { withinMs, everyMs: 100 });
      await world.sleep(2_000);
      // This includes the probes and syncs of all other nodes.
      expect(world.stats.bytes - bytesBefore).toBeLessThan(2 * CATALOG_BYTES);
    });
  },
);

it('a node whose bootstrap node stalls during the first sync fetches the rest from other nodes', {
  tags: 'slow',
}, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { nodes, newcomer } = await joinSlowly(world, 100_000);
    const { discovery } = newcomer;
    await world.until(() => discovery.catalog.size > 0, { withinMs: 3_000 });
    world.faults.partition([newcomer.host], [(nodes[0] as Node).host]);
    await world.until(() => discovery.catalog.size >= COUNT - 1, { withinMs: 16_000, everyMs: 100 });
  });
});

it.each(isLongSimulation ? [14_000, 10_000] : [10_000])(
  'a node whose fetch at %i bytes a second exceeds the time limit continues it, and gossips none of it',
  { tags: 'slow' },
  async (speed) => {
    await inWorld({ seed: 2 }, async (world) => {
      const { nodes, newcomer, bytesBefore } = await joinSlowly(world, speed);
      const withinMs = (1_300 * CATALOG_BYTES) / speed;
      await world.until(() => knowEachOther([newcomer, ...nodes]), { withinMs, everyMs: 100 });
      await world.sleep(10_000);
      expect(world.stats.bytes - bytesBefore).toBeLessThan(2.5 * CATALOG_BYTES);
    });
  },
);

it('a node that is cut off during its first sync fetches the rest from one node', {
  tags: 'slow',
}, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { nodes, newcomer, bytesBefore } = await joinSlowly(world, 50_000);
    await world.until(() => newcomer.discovery.catalog.size > COUNT / 3, { withinMs: 10_000 });
    const cut = world.faults.isolate(newcomer.host);
    await world.sleep(20_000);
    cut.heal();
    await world.until(() => knowEachOther([newcomer, ...nodes]), { withinMs: 40_000, everyMs: 100 });
    await world.sleep(5_000);
    expect(world.stats.bytes - bytesBefore).toBeLessThan(3 * CATALOG_BYTES);
  });
});

it.runIf(isLongSimulation)(
  'a node that returns after a long outage receives the catalog once, without new announcements',
  async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { nodes, newcomer } = await joinSlowly(world, 100_000);
      await world.until(() => knowEachOther([newcomer, ...nodes]), { withinMs: 20_000, everyMs: 100 });
      const cut = world.faults.isolate(newcomer.host);
      await world.until(() => newcomer.discovery.catalog.size === 0, { withinMs: 120_000, everyMs: 100 });
      await world.sleep(20_000);
      const bytesBefore = world.stats.bytes;
      cut.heal();
      await world.until(() => knowEachOther([newcomer, ...nodes]), { withinMs: 40_000, everyMs: 100 });
      expect(world.stats.bytes - bytesBefore).toBeLessThan(3 * CATALOG_BYTES);
    });
  },
);

it.runIf(isLongSimulation)(
  'two nodes that return together after a long outage receive the catalog about once each',
  async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { nodes, newcomer } = await joinSlowly(world, 100_000);
      const site = [newcomer, await startNode(world.host('second'), { bootstrap: ['sim://n0'] })];
      await world.until(() => knowEachOther([...site, ...nodes]), { withinMs: 20_000, everyMs: 100 });
      const [inside, outside] = [site.map(({ host }) => host), nodes.map(({ host }) => host)];
      await newcomer.discovery.dial('sim://second');
      world.faults.slow(inside, outside, { bytesPerSecond: 100_000, latencyMs: 50 });
      const cut = world.faults.partition(inside, outside);
      await world.until(() => site.every(({ discovery }) => discovery.catalog.size === 1), {
        withinMs: 120_000,
        everyMs: 100,
      });
      const bytesBefore = world.stats.bytes;
      cut.heal();
      await world.until(() => knowEachOther([...site, ...nodes]), { withinMs: 40_000, everyMs: 100 });
      expect(world.stats.bytes - bytesBefore).toBeLessThan(6 * CATALOG_BYTES);
    });
  },
);

it('a node that returns at a round trip of 2.2 s connects again, although each dial exceeds its time limit', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const nodes = await startCluster(world, 2);
    const [{ host: near }, { host: far }] = nodes as [Node, Node];
    await world.until(() => knowEachOther(nodes), { withinMs: 5_000 });
    const cut = world.faults.isolate(far);
    await world.sleep(90_000);
    world.faults.slow(far, near, { latencyMs: 1_100 });
    cut.heal();
    await world.until(() => knowEachOther(nodes), { withinMs: 30_000, everyMs: 100 });
  });
});

it.each([2, 3, 8])(
  '%i nodes that were all cut off from each other reunite within a second',
  async (count) => {
    await inWorld({ seed: 1 }, async (world) => {
      const nodes = await startCluster(world, count);
      await world.until(() => knowEachOther(nodes), { withinMs: 5_000 });
      const cuts = nodes.map(({ host }) => world.faults.isolate(host));
      await world.sleep(60_000);
      for (const cut of cuts) cut.heal();
      await world.until(() => knowEachOther(nodes), { withinMs: 1_000, everyMs: 50 });
    });
  },
);

it('20 distant nodes that were all cut off from each other reunite within 5 s', {
  tags: 'slow',
}, async () => {
  await inWorld({ seed: 1, network: { latencyMs: 150, jitterMs: 30 } }, async (world) => {
    const nodes = await startCluster(world, 20);
    await world.until(() => knowEachOther(nodes), { withinMs: 30_000, everyMs: 100 });
    await world.sleep(15_000);
    const cuts = nodes.map(({ host }) => world.faults.isolate(host));
    await world.sleep(20_000);
    for (const cut of cuts) cut.heal();
    await world.until(() => knowEachOther(nodes), { withinMs: 5_000, everyMs: 100 });
  });
});
