import { setLogSink } from '@mosaik/primitives';
import { keyValue } from '@mosaik/state-machine';
import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { describe, expect, it, onTestFinished } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startCluster, type Values } from './cluster.ts';

const SEEDS = { count: 2, long: 50 };

/** Starts voters in memory that have stored a value. The first of the returned nodes is the leader for some seeds. */
async function startVoters(world: World, count: number, seed: number): Promise<[Node, Node, ...Node[]]> {
  const nodes = await startCluster(world, count);
  await world.until(() => isFormed(nodes, count), { withinMs: 20_000, everyMs: 50 });
  await nodes[0]?.group.execute({ put: 'x', value: 1 });
  await world.sleep(2_000 * world.runtime.random());
  return [...nodes.splice(seed % count, 1), ...nodes] as [Node, Node, ...Node[]];
}

function joinAgain({ groups }: Node): Promise<Values> {
  return groups.join({ key: 'sim', machine: keyValue<number>(), consensus: { compareStateEvery: 64 } });
}

async function storedValue(group: Values): Promise<number | undefined> {
  const { result } = await group.query({ get: 'x' }, 'strong');
  return result.entries[0]?.value;
}

describe('the last voters in memory hand the state to a node that has closed the group and joined it again', () => {
  it.for([2, 3].flatMap((count) => [1, 40].map((latencyMs) => ({ count, latencyMs }))))(
    'just before they close, with $count members and a latency of $latencyMs ms',
    ({ count, latencyMs }) =>
      eachSeed(SEEDS, (seed) =>
        inWorld({ seed, network: { latencyMs, jitterMs: latencyMs } }, async (world) => {
          const [returning, ...last] = await startVoters(world, count, seed);
          await returning.group.close();
          const reopened = await joinAgain(returning);
          await Promise.all(last.map(({ group }) => group.close()));
          expect(await storedValue(reopened)).toBe(1);
        }),
      ),
  );

  it.for([20, 60, 100, 140, 1_000])('after a pause of %i ms', (pauseMs) =>
    eachSeed(SEEDS, (seed) =>
      inWorld({ seed, network: { latencyMs: 40 } }, async (world) => {
        const [returning, last] = await startVoters(world, 2, seed);
        await returning.group.close();
        await world.sleep(pauseMs);
        const reopened = await joinAgain(returning);
        await last.group.close();
        expect(await storedValue(reopened)).toBe(1);
      }),
    ),
  );

  it.for([4, 12, 20, 28])('twice, with a pause of %i ms before it closes the second time', (pauseMs) =>
    eachSeed(SEEDS, (seed) =>
      inWorld({ seed, network: { latencyMs: 40 } }, async (world) => {
        const [returning, last] = await startVoters(world, 2, seed);
        await returning.group.close();
        const brief = await joinAgain(returning);
        await world.sleep(pauseMs);
        await brief.close();
        const reopened = await joinAgain(returning);
        await last.group.close();
        expect(await storedValue(reopened)).toBe(1);
      }),
    ),
  );

  it('much later, as soon as the catalog lists it', () =>
    eachSeed(SEEDS, (seed) =>
      inWorld({ seed, network: { latencyMs: 40 } }, async (world) => {
        const [returning, last] = await startVoters(world, 2, seed);
        await returning.group.close();
        await world.sleep(10_000);
        const reopened = await joinAgain(returning);
        await last.discovery.watch().until((catalog) => catalog.offering(reopened.id).length > 0);
        await last.group.close();
        expect(await storedValue(reopened)).toBe(1);
      }),
    ));
});

describe('two nodes that reopen a group in memory found it again at once if the question of its last voter arrives late', () => {
  async function firstCommandMs(world: World, group: Values): Promise<number> {
    const sinceMs = world.now;
    await group.execute({ put: 'x', value: 2 });
    return world.now - sinceMs;
  }

  it('because the last voter has aborted its close', () =>
    eachSeed({ count: 6, long: 50 }, (seed) =>
      inWorld({ seed, network: { latencyMs: 20 } }, async (world) => {
        const [returning, last] = await startVoters(world, 2, seed);
        await returning.group.close();
        await world.sleep(500);
        const hurry = new AbortController();
        void world.sleep(5).then(() => hurry.abort());
        await last.group.close({ signal: hurry.signal });
        await joinAgain(last);
        expect(await firstCommandMs(world, await joinAgain(returning))).toBeLessThan(1_000);
      }),
    ));

  it('because the other node stalls', () =>
    eachSeed({ count: 6, long: 50 }, (seed) =>
      inWorld({ seed, network: { latencyMs: 20 } }, async (world) => {
        const [returning, last] = await startVoters(world, 2, seed);
        await returning.group.close();
        returning.host.stall(800);
        await last.group.close();
        await joinAgain(last);
        expect(await firstCommandMs(world, await joinAgain(returning))).toBeLessThan(1_000);
      }),
    ));
});

describe('the last voter in memory closes without an alert', () => {
  /** Returns how long the last voter takes to close after the other one, with a latency of 40 ms. */
  async function closingMs(
    seed: number,
    end: (other: Node, world: World) => Promise<unknown>,
  ): Promise<number> {
    let tookMs = 0;
    await inWorld({ seed, network: { latencyMs: 40 } }, async (world) => {
      const [other, last] = await startVoters(world, 2, seed);
      const alerts: string[] = [];
      onTestFinished(setLogSink(({ message }) => void alerts.push(message)));
      await end(other, world);
      const sinceMs = world.now;
      await last.group.close();
      tookMs = world.now - sinceMs;
      expect(alerts).toEqual([]);
    });
    return tookMs;
  }

  it('within a round trip if the other node has closed', () =>
    eachSeed(SEEDS, async (seed) => {
      expect(await closingMs(seed, (other) => other.close())).toBeLessThan(80);
    }));

  it('within two round trips if the other node has only closed the group', () =>
    eachSeed(SEEDS, async (seed) => {
      expect(await closingMs(seed, ({ group }) => group.close())).toBeLessThan(160);
    }));

  it('after an election timeout if the other node has closed the group and lost its power', () =>
    eachSeed(SEEDS, async (seed) => {
      const tookMs = await closingMs(seed, async ({ group, host }) => {
        await group.close();
        host.crash({ mode: 'powerLoss' });
      });
      expect(tookMs).toBeLessThan(700);
    }));

  it('at once if the other node has left with its vote and joined again, because no quorum could promote it', () =>
    eachSeed(SEEDS, async (seed) => {
      const tookMs = await closingMs(seed, async (other, world) => {
        await other.group.close({ signal: AbortSignal.abort() });
        await world.sleep(100);
        await joinAgain(other);
      });
      expect(tookMs).toBeLessThan(10);
    }));
});
