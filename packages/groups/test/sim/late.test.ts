import type { World } from '@mosaik/testing';
import { eachSeed, isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import type { ConsensusOptions } from '../../src/options.ts';
import { inWorld } from '../support/world.ts';
import {
  describe as describeNodes,
  isFormed,
  type Node,
  slowToRestore,
  startCluster,
  startNode,
} from './cluster.ts';

/** A snapshot every 40 entries, and few entries kept before it. */
const PRUNING: ConsensusOptions = { retainBytes: 1_000, snapshotEvery: 40, retainEntries: 10 };
const KEYS = 15_000;

/** Three members with a state of about 1.5 MB in half a dozen chunks, and a slow connection to a fourth host. */
async function laden(
  world: World,
  { bytesPerSecond, consensus = {} }: { bytesPerSecond: number; consensus?: ConsensusOptions },
): Promise<{ nodes: Node[]; late: Node }> {
  const all = { ...PRUNING, ...consensus };
  const nodes = await startCluster(world, 3, { consensus: all });
  await world.until(() => isFormed(nodes, 3), { withinMs: 10_000 });
  for (let from = 0; from < KEYS; from += 1_000)
    await nodes[0]?.group.executeMany(
      Array.from({ length: 1_000 }, (_, place) => ({ put: `${'k'.repeat(90)}${from + place}`, value: 0 })),
    );
  // A snapshot with the whole state.
  for (let value = 0; value < 40; value++) await nodes[0]?.group.execute({ put: 'x', value });
  const hosts = nodes.map(({ host }) => host);
  world.faults.slow(world.host('late'), hosts, { bytesPerSecond });
  const late = await startNode(world, 'late', { bootstrap: ['sim://n0'], consensus: all });
  return { nodes, late };
}

/** Runs a function while commands are executed one by one, at this rate of entries per second. */
async function underLoad(world: World, { group }: Node, during: () => Promise<void>): Promise<void> {
  let isOver = false;
  const load = (async () => {
    for (let value = 0; !isOver; value++) {
      await group.execute({ put: 'x', value });
      await world.sleep(10);
    }
  })();
  await during();
  isOver = true;
  await load;
}

function hasCaughtUp(late: Node, [first]: readonly Node[]): boolean {
  return late.group.stats.log.applied + 20 >= (first as Node).group.stats.log.applied;
}

async function untilCaughtUp(world: World, late: Node, nodes: readonly Node[]): Promise<number> {
  const sinceMs = world.now;
  await world
    .until(() => hasCaughtUp(late, nodes), { withinMs: 20_000 })
    .catch((error) => {
      throw new Error(`${error.message}\n${describeNodes([...nodes, late])}`);
    });
  return world.now - sinceMs;
}

describe('a late member', () => {
  // Fetching the snapshot takes longer than later entries are kept. Without the lease, the next entries would be pruned everywhere each time.
  it('catches up although the log grows faster than it fetches the state', { tags: 'slow' }, async () => {
    const tookMs: number[] = [];
    await eachSeed({ count: 1, long: 50, share: 0.05 }, (seed) =>
      inWorld({ seed: `late ${seed}` }, async (world) => {
        const { nodes, late } = await laden(world, { bytesPerSecond: 400_000 });
        await underLoad(world, nodes[1] as Node, async () => {
          tookMs.push(await untilCaughtUp(world, late, nodes));
        });
        expect(late.group.stats.snapshotsFetched).toBe(1);
      }),
    );
    console.log(`caught up after ${tookMs.map((ms) => ms.toFixed(0))} ms`);
  });

  // Shows the purpose of the option, and that the test above would notice its absence.
  it('would not catch up without the entries that are kept for it', { tags: 'slow' }, () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, late } = await laden(world, {
        bytesPerSecond: 400_000,
        consensus: { retainFetchedEntries: 0 },
      });
      await underLoad(world, nodes[1] as Node, () => world.sleep(5_000));
      expect(late.group.stats.snapshotsFetched).toBeGreaterThan(1);
      expect(hasCaughtUp(late, nodes)).toBe(false);
    }),
  );

  it('catches up although each chunk takes longer than the timeout', { tags: 'slow' }, () =>
    inWorld({ seed: 1 }, async (world) => {
      const { nodes, late } = await laden(world, { bytesPerSecond: 100_000 });
      console.log(`caught up after ${(await untilCaughtUp(world, late, nodes)).toFixed(0)} ms`);
      expect(late.group.stats.snapshotsFetched).toBe(1);
    }),
  );

  it.runIf(isLongSimulation)(
    'keeps its leases during a long restore, and does not fetch entries for which it has no room',
    () =>
      inWorld({ seed: 1 }, async (world) => {
        const first = await startNode(world, 'n0', { consensus: { ...PRUNING, founders: 1, maxVoters: 1 } });
        const put = async (count: number, value: unknown): Promise<void> => {
          for (let done = 0; done < count; done++)
            await first.group.execute({ put: 'x', value: value as number });
        };
        await put(100, 0);
        const restored = Promise.withResolvers<void>();
        const late = await startNode(world, 'late', {
          bootstrap: ['sim://n0'],
          consensus: { ...PRUNING, founders: 1, maxVoters: 1 },
          join: { machine: slowToRestore(() => restored.promise) },
        });
        await world.until(() => late.group.stats.snapshotsFetched === 1, { withinMs: 10_000 });
        // More than a member keeps in memory without applying it.
        await put(2_000, new Uint8Array(40_000));
        await world.sleep(5_000);
        const bytesBefore = world.stats.bytes;
        await world.sleep(70_000);
        // One entry for each heartbeat would be 14 MB. With whole fetches, it was 1,500 MB.
        expect(world.stats.bytes - bytesBefore).toBeLessThan(1_500_000);
        await put(100, 0);
        restored.resolve();
        await untilCaughtUp(world, late, [first]);
        expect(late.group.stats.snapshotsFetched).toBe(1);
      }),
  );
});
