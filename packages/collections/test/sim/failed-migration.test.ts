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
