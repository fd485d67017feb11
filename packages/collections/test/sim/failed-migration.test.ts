import { memory } from '@mosaik/groups';
import { setLogSink } from '@mosaik/primitives';
import { workPerTurn } from '@mosaik/testing';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { map, set } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

beforeEach(() => void setLogSink(() => {}));
afterEach(() => void setLogSink(undefined));

const LAST = 99;
const numbers = Array.from({ length: LAST + 1 }, (_, index) => index);

/** Returns a migration that fails for the last value, and calls `onValue` for each. */
function migrationWith(onValue: () => void) {
  return (value: unknown) => {
    onValue();
    if (value === LAST) throw new Error('the last value');
    return { n: value };
  };
}

/** Opens the map with a migration that takes 400 ms. */
function reopen({ collections, host }: Node) {
  const migrate = migrationWith(workPerTurn(host.runtime, 4).count);
  return collections.open(map<{ n: number }, number>('numbers', { version: 2, migrate }));
}

describe('a migration that fails for one value', () => {
  it('is tried again if the value is deleted long before the next trial is due', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = [await startNode(world, 'a'), await startNode(world, 'b')];
      const Old = map<number, number>('numbers');
      const olds = await Promise.all(nodes.map(({ collections }) => collections.open(Old)));
      await olds[0]?.setAll(numbers.map((n) => [n, n] as const));
      const opened: Awaited<ReturnType<typeof reopen>>[] = [];
      for (const [index, node] of nodes.entries()) {
        await olds[index]?.close();
        opened.push(await reopen(node));
      }
      const [now] = opened as [(typeof opened)[number]];
      await world.until(() => now.why().code === 'migration');
      const deleted = await now.delete(1);
      await now.delete(LAST);
      const written = now.set(1, { n: -1 });
      await world.until(() => now.has(1), { withinMs: 15_000 });
      await written;
      // The value is decoded after the switch, but was stored before it.
      expect(deleted.before).toEqual({ n: 1 });
    }));

  it('converts a set only once for several reads', () =>
    inWorld({ seed: 1 }, async (world) => {
      const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
      await (await a.collections.open(set<number>('numbers'))).addAll(numbers);
      let calls = 0;
      const now = await b.collections.open(
        set('numbers', { version: 2, migrate: migrationWith(() => calls++) }),
      );
      await world.sleep(5_000);
      calls = 0;
      for (const _ of numbers) expect(() => now.size).toThrow('the last value');
      expect(calls).toBeLessThanOrEqual(numbers.length);
    }));
});

it('a value that a tool writes during the last trial of a migration does not stop the members', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections, host } = await startNode(world, 'program');
    const [Old, storage] = [map<unknown, number>('numbers'), memory()];
    const old = await collections.open(Old, { storage });
    // Each value takes a slice of the migration.
    for (const key of [1, 2, 3]) await old.set(key, new Uint8Array(64 * 1024));
    const tool = await (await startNode(world, 'tool')).collections.open(Old, { mustExist: true });
    await old.close();
    // A slice takes longer than a round trip.
    host.runtime.yieldTo = (callback) => void host.runtime.setTimer(20, callback);
    let calls = 0;
    const migrate = migrationWith(() => calls++);
    const now = await collections.open(map('numbers', { version: 2, migrate }), { storage });
    // The first trial converts each value once.
    await world.until(() => calls > now.size);
    await tool.set(LAST, LAST).catch(() => {});
    await world.sleep(5_000);
    await now.fresh();
    expect([now.stats.group.version.active, now.size]).toEqual([2, 3]);
  }));
