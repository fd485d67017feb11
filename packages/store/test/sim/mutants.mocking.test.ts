import { sleep } from '@mosaik/primitives';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Cursor } from '../../src/index.ts';
import type { Acknowledging } from '../../src/retain/acknowledge.ts';
import { encodeStored } from '../../src/wire/messages.ts';
import type { SwarmPlan } from './swarm.ts';

/** If a planted bug survives this number of seeds, the swarm does not detect it. */
const SEEDS_MAX = 80;

/** A planted bug: the replaced module, and its replacement. */
interface Mutant {
  readonly name: string;
  readonly module: string;
  readonly mutate: (actual: Record<string, unknown>) => Record<string, unknown>;
  /** Whether the swarm needs many seconds to detect it. `npm test` then skips it. Default false. */
  readonly isSlow?: boolean;
  /** Whether to run the simulation of a producer that waits for mirrors, instead of the swarm. Default false. */
  readonly isReplicated?: boolean;
  /** The seed at which the search begins, because it has found the bug before. Default 1. */
  readonly firstSeed?: number;
}

type Method = (...args: unknown[]) => unknown;

/** Returns a class with one method replaced. The replacement gets the original one. */
function overridden(
  actual: Record<string, unknown>,
  name: string,
  method: string,
  make: (old: Method) => Method,
): Record<string, unknown> {
  const Actual = actual[name] as new (...args: unknown[]) => Record<string, Method>;
  class Changed extends Actual {}
  Changed.prototype[method] = make(Actual.prototype[method] as Method);
  return { ...actual, [name]: Changed };
}

const mutants: readonly Mutant[] = [
  {
    name: 'a send is acknowledged before it is durable',
    firstSeed: 17,
    module: '../../src/retain/own-journal.ts',
    mutate: (actual) =>
      overridden(
        actual,
        'OwnJournal',
        'append',
        (append) =>
          function (this: unknown, ...args) {
            Promise.resolve(append.apply(this, args)).catch(() => {});
            return undefined;
          },
      ),
  },
  {
    name: 'a mirror acknowledges data before it is on disk',
    isReplicated: true,
    module: '../../src/retain/acknowledge.ts',
    mutate: (actual) => ({
      ...actual,
      acknowledge: async ({ log, link, from, runtime }: Acknowledging) => {
        for (let next = from; link.end === undefined; await sleep(runtime, 1)) {
          if (log.takenNext <= next) continue;
          next = log.takenNext;
          await link.sendEncoded(encodeStored({ from, next })).catch(() => {});
        }
      },
    }),
  },
  {
    name: 'a log that was lost is begun anew under its old name',
    module: '../../src/memory/memory.ts',
    mutate: (actual) => {
      const memory = actual['memory'] as () => { openOwn: Method };
      const changed = (): unknown => {
        const store = memory();
        const openOwn = store.openOwn.bind(store);
        store.openOwn = (stream, producer) =>
          openOwn(stream, producer, () => (producer as string).slice(0, 16));
        return store;
      };
      return { ...actual, memory: changed };
    },
  },
  {
    name: 'a replay begins at the end of what it should begin with',
    module: '../../src/fetch/offsets.ts',
    mutate: (actual) => ({ ...actual, firstOf: actual['endOf'] }),
  },
  {
    name: 'what retention has removed is left out without a word',
    isSlow: true,
    module: '../../src/fetch/block-validator.ts',
    mutate: (actual) =>
      overridden(
        actual,
        'BlockValidator',
        'take',
        (take) =>
          function (this: unknown, ...args) {
            const piece = take.apply(this, args) as { type?: string } | undefined;
            return piece?.type === 'skipped' ? undefined : piece;
          },
      ),
  },
  {
    name: 'a producer that does not answer is taken for one that is gone',
    isSlow: true,
    module: '../../src/fetch/source-selection.ts',
    mutate: (actual) => ({
      ...actual,
      planNext: (situation: { candidates: readonly { offer: { next: number } }[]; position: number }) =>
        situation.candidates.length === 0
          ? { kind: 'gap', to: situation.position + 1 }
          : (actual['planNext'] as Method)(situation),
    }),
  },
  {
    name: 'a cursor says more than was read',
    module: '../../src/replay/replay-node.ts',
    mutate: (actual) => {
      const Actual = actual['ReplayNode'] as { readonly prototype: object };
      const cursorOf = Object.getOwnPropertyDescriptor(Actual.prototype, 'cursor')?.get as () => Cursor;
      Object.defineProperty(Actual.prototype, 'cursor', {
        get(this: unknown) {
          const cursor = cursorOf.call(this);
          return { ...cursor, positions: cursor.positions.map((at) => ({ ...at, next: at.next + 1 })) };
        },
      });
      return actual;
    },
  },
];

/** Half of the seeds remove old data, which tests the rules for that as well. */
function planOf(seed: number): Partial<SwarmPlan> {
  return seed % 2 === 0 ? { maxItems: 100 } : {};
}

/** The first seed with which the simulation fails, if any. */
async function failingSeed({ isReplicated = false, firstSeed = 1 }: Mutant): Promise<number | undefined> {
  const { inWorld } = await import('../support/cluster.ts');
  const { Swarm } = await import('./swarm.ts');
  const { ReplicatedLog } = await import('./replicated.ts');
  for (let seed = firstSeed; seed < firstSeed + SEEDS_MAX; seed++) {
    try {
      await inWorld({ seed }, (world) =>
        (isReplicated ? new ReplicatedLog(world) : new Swarm(world, planOf(seed))).run(),
      );
    } catch {
      return seed;
    }
  }
  return undefined;
}

describe('the swarm detects that', () => {
  afterEach(() => {
    vi.doUnmock('../../src/memory/memory.ts');
    vi.resetModules();
  });

  it.each(mutants.filter(({ isSlow }) => isLongSimulation || !isSlow))(
    '$name',
    { timeout: 300_000 },
    async (mutant) => {
      const { name, module, mutate } = mutant;
      vi.resetModules();
      vi.doMock(module, async (importOriginal) => mutate(await importOriginal<Record<string, unknown>>()));
      const seed = await failingSeed(mutant);
      vi.doUnmock(module);
      expect(seed).toBeDefined();
      console.log(`${name}: noticed with seed ${seed}`);
    },
  );
});
