import { describe, expect, it } from 'vitest';
import type { DiscoveryEvent } from '../../src/index.ts';
import { inWorld, knowEachOther, type Node, startCluster, startNode } from './cluster.ts';

/** Tombstones are removed soon, so that a test can wait for that. */
const OPTIONS = { tombstoneMs: 30_000 };
const FORGOTTEN_MS = 45_000;

const HOUR_MS = 3_600_000;
/** 1970 and 2106, relative to the start time of a simulation. */
const EPOCH_MS = -1_767_225_600_000;
const YEAR_2106_MS = 2_524_608_000_000;

/** Records the catalog events of a node. */
function follow({ discovery }: Node): readonly DiscoveryEvent[] {
  const seen: DiscoveryEvent[] = [];
  const events = discovery.events().subscribe({ backlog: 10_000 });
  void (async () => {
    for await (const event of events) if (event.type !== 'lagged') seen.push(event);
  })();
  return seen;
}

describe('a wall clock that is set while the node runs', () => {
  it.each([
    ['an hour ahead', HOUR_MS],
    ['two hours behind', -2 * HOUR_MS],
    ['to 1970', EPOCH_MS],
    ['to 2106', YEAR_2106_MS],
  ])('removes the node from no catalog when it is set %s and back', (_, skewMs) =>
    inWorld({ seed: 31 }, async (world) => {
      const nodes = await startCluster(world, 3, OPTIONS);
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
      const seen = nodes.map(follow);
      const [stepped] = nodes as [Node];
      for (const skew of [skewMs, 0]) {
        stepped.host.setClock(skew);
        await world.sleep(FORGOTTEN_MS);
        expect(knowEachOther(nodes)).toBe(true);
      }
      expect(seen.flat()).toEqual([]);
    }).then(() => {}),
  );

  it('is named by the node itself and by its peers, for as long as it differs', () =>
    inWorld({ seed: 32 }, async (world) => {
      const nodes = await startCluster(world, 4);
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
      const [wrong, ...right] = nodes as [Node, ...Node[]];
      await world.sleep(5_000);
      for (const { discovery } of nodes) expect(discovery.stats.wrongClocks).toEqual([]);
      wrong.host.setClock(HOUR_MS);
      await world.sleep(5_000);
      expect(wrong.discovery.stats.wrongClocks).toHaveLength(3);
      expect(Math.abs(wrong.discovery.stats.clockAheadMs - HOUR_MS)).toBeLessThan(1_000);
      for (const { discovery } of right) {
        expect(discovery.stats.wrongClocks).toMatchObject([{ peer: wrong.discovery.me.peer }]);
        expect(Math.abs(discovery.stats.clockAheadMs)).toBeLessThan(1_000);
      }
      wrong.host.setClock(0);
      await world.sleep(5_000);
      for (const { discovery } of nodes) expect(discovery.stats.wrongClocks).toEqual([]);
    }).then(() => {}));
});

it('a node that was suspended does not correct its clock by the probes that have waited for it', () =>
  inWorld({ seed: 33 }, async (world) => {
    const nodes = await startCluster(world, 3);
    await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
    await world.sleep(5_000);
    const [{ host, discovery }] = nodes as [Node];
    host.stall(600_000);
    await world.sleep(600_000);
    for (let step = 0; step < 100; step++) {
      expect(discovery.stats.clockAheadMs).toBe(0);
      await world.sleep(0.1);
    }
  }).then(() => {}));

it('a node notices that the clock of a distant peer was set back', () =>
  inWorld({ seed: 34 }, async (world) => {
    const nodes = await startCluster(world, 2);
    await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
    const [near, far] = nodes as [Node, Node];
    world.faults.slow(near.host, far.host, { latencyMs: 1_100 });
    await world.sleep(10_000);
    far.host.setClock(-HOUR_MS);
    await world.until(() => near.discovery.stats.wrongClocks.length === 1, { withinMs: 20_000 });
  }).then(() => {}));

describe('a node that starts with a wrong clock', () => {
  const ends = ['goodbye', 'crash', 'silent crash'] as const;
  const clocks = [
    ['30 s behind', 0, -30_000],
    ['in 1970', 0, EPOCH_MS],
    ['right after a life in 2106', YEAR_2106_MS, 0],
  ] as const;
  const cases = ends.flatMap((end) => clocks.map(([what, before, after]) => ({ end, what, before, after })));

  it.each(cases)(
    'is known to all within seconds after a $end, when its clock is $what',
    ({ end, before, after }) =>
      inWorld({ seed: 33 }, async (world) => {
        const nodes = await startCluster(world, 3, OPTIONS);
        const host = world.host('restarted', { skewMs: before });
        const bootstrap = ['sim://n0'];
        const first = await startNode(host, { ...OPTIONS, bootstrap });
        await world.until(() => knowEachOther([...nodes, first]), { withinMs: 10_000 });
        await world.sleep(10_000);
        if (end === 'goodbye') {
          await first.discovery.close();
          await first.transport.close();
        }
        host.crash({ mode: end === 'silent crash' ? 'powerLoss' : 'kill' });
        await world.until(() => knowEachOther(nodes), { withinMs: 20_000 });
        host.setClock(after);
        host.restart();
        const second = await startNode(host, { ...OPTIONS, bootstrap });
        const seen = follow(second);
        await world.until(() => knowEachOther([...nodes, second]), { withinMs: 5_000 });
        await world.sleep(FORGOTTEN_MS);
        expect(knowEachOther([...nodes, second])).toBe(true);
        expect(seen.filter(({ type }) => type === 'identityConflict')).toEqual([]);
      }).then(() => {}),
  );

  it('is known to all when it is restarted at once, while its former entry still exists', () =>
    inWorld({ seed: 34 }, async (world) => {
      const nodes = await startCluster(world, 3, OPTIONS);
      const host = world.host('restarted');
      await startNode(host, { ...OPTIONS, bootstrap: ['sim://n0'] });
      await world.sleep(10_000);
      host.crash();
      host.setClock(-HOUR_MS);
      host.restart();
      const second = await startNode(host, { ...OPTIONS, bootstrap: ['sim://n0'], tags: ['second'] });
      const { peer } = second.discovery.me;
      const isKnown = ({ discovery }: Node): boolean =>
        discovery.catalog.get(peer)?.hasTag('second') ?? false;
      await world.until(() => nodes.every(isKnown), { withinMs: 5_000 });
    }).then(() => {}));
});

describe('the entry of a failed peer', () => {
  it('disappears again when a node brings it back after all tombstones have been removed', () =>
    inWorld({ seed: 35 }, async (world) => {
      const nodes = await startCluster(world, 12, OPTIONS);
      await world.until(() => knowEachOther(nodes), { withinMs: 10_000 });
      const [suspended, failed, ...others] = nodes as [Node, Node, ...Node[]];
      suspended.host.stall(90_000);
      failed.host.crash({ mode: 'powerLoss' });
      await world.until(() => knowEachOther(others), { withinMs: 10_000 });
      await world.sleep(100_000);
      await world.until(() => knowEachOther([suspended, ...others]), { withinMs: 120_000 });
      await world.sleep(FORGOTTEN_MS);
      expect(knowEachOther([suspended, ...others])).toBe(true);
    }).then(() => {}));
});
