import { CommandRejectedError } from '@mosaik/groups';
import { encodeCbor } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { StateChange } from '../src/state/change.ts';
import type { Command, CommandOperation } from '../src/state/command.ts';
import { commandCodec } from '../src/state/command.ts';
import { GroupState } from '../src/state/group-state.ts';
import type { LeaseTerms } from '../src/state/lease.ts';
import { captureState, restoreState } from '../src/state/snapshot.ts';
import { compareKeys, type SortKey, sortKeyOf } from '../src/state/sort-key.ts';
import { Table } from '../src/state/table.ts';

const LIMITS = { version: 1, maxEntries: 5, maxBytes: 40, whenFull: 'reject' } as const;
const create: CommandOperation = {
  in: 'm',
  type: 'create',
  kind: 'map',
  limits: LIMITS,
  lineage: 'a',
  epoch: 0,
};

const SIMPLE_KEYS = ['a', 'b', 'c', 'd', -1, 0, 1];
const key = fc.oneof(fc.constantFrom(...SIMPLE_KEYS), fc.uint8Array({ maxLength: 2 }));
const value = fc.uint8Array({ maxLength: 8 });
const operation: fc.Arbitrary<CommandOperation> = fc.oneof(
  fc.record({ in: fc.constant('m'), type: fc.constant('put' as const), key, value }),
  fc.record({
    in: fc.constant('m'),
    type: fc.constant('put' as const),
    key,
    value,
    lease: fc.constantFrom<LeaseTerms>(
      { forMs: 5 },
      { process: [1, 7, 2] },
      { forMs: 5, process: [1, 7, 2] },
    ),
  }),
  fc.record({ in: fc.constant('m'), type: fc.constant('renew' as const), key }),
  fc.record({
    in: fc.constant('m'),
    type: fc.constant('endLease' as const),
    key,
    at: fc.integer({ min: 1, max: 20 }),
  }),
  fc.record({ in: fc.constant('m'), type: fc.constant('delete' as const), key }),
  fc.record({
    in: fc.constant('m'),
    type: fc.constant('putAll' as const),
    entries: fc.array(fc.tuple(key, value), { maxLength: 4 }),
  }),
  fc.record({
    in: fc.constant('m'),
    type: fc.constant('addAll' as const),
    keys: fc.array(key, { maxLength: 3 }),
  }),
  fc.record({ in: fc.constant('m'), type: fc.constant('clear' as const) }),
);
const commands = fc.array(
  fc.record({
    by: fc.constantFrom('n1', 'n2'),
    lineage: fc.constantFrom('a', 'b'),
    if: fc.constant([]),
    do: fc.array(operation, { maxLength: 3 }),
  }),
  { maxLength: 20 },
);

/** Applies commands as members do: from bytes. */
function applyAll(state: GroupState, all: readonly Command[], onRejected = (_: Command): void => {}): Replay {
  const replay = new Replay();
  const run = (command: Command): void => {
    state.apply(commandCodec.decode(commandCodec.encode(command)), state.at + 1, (change) => {
      for (const each of 'count' in change ? change.changes() : [change]) replay.take(each);
    });
  };
  for (const command of all) {
    try {
      run(command);
    } catch (thrown) {
      if (!(thrown instanceof CommandRejectedError)) throw thrown;
      onRejected(command);
    }
  }
  return replay;
}

/** Rebuilds the contents from changes alone. */
class Replay {
  readonly #entries: [SortKey, Uint8Array][] = [];

  take({ key, after }: StateChange): void {
    const index = this.#entries.findIndex(([known]) => compareKeys(known, key) === 0);
    if (index >= 0) this.#entries.splice(index, 1);
    if (after !== undefined) this.#entries.push([key, after.value]);
  }

  get entries(): [SortKey, Uint8Array][] {
    return this.#entries.toSorted(([a], [b]) => compareKeys(a, b));
  }
}

function contentsOf(state: GroupState): unknown[] {
  return [...(state.collections.get('m')?.store.rows() ?? [])];
}

async function bytesOf(state: GroupState): Promise<string> {
  return Buffer.concat([...captureState(state)]).toString('hex');
}

describe('the state of a group', () => {
  it('is restored from a snapshot so that its next snapshot has the same bytes', async () => {
    await fc.assert(
      fc.property(commands, async (all) => {
        const state = new GroupState();
        applyAll(state, [{ by: 'n1', if: [], do: [create] }, ...all]);
        const chunks = [...captureState(state)];
        const restored = await restoreState(
          (async function* () {
            yield* chunks;
          })(),
        );
        expect(await bytesOf(restored)).toBe(await bytesOf(state));
        applyAll(state, all);
        applyAll(restored, all);
        expect(await bytesOf(restored)).toBe(await bytesOf(state));
      }),
    );
  });

  it('is unchanged by a command that is rejected, and never exceeds its limits', async () => {
    await fc.assert(
      fc.property(commands, (all) => {
        const state = new GroupState();
        applyAll(state, [{ by: 'n1', if: [], do: [create] }]);
        for (const command of all) {
          const before = contentsOf(state);
          applyAll(state, [command], () => expect(contentsOf(state)).toEqual(before));
          const { store } = state.collections.get('m')!;
          expect(store.size).toBeLessThanOrEqual(LIMITS.maxEntries);
          expect(store.bytes).toBeLessThanOrEqual(LIMITS.maxBytes);
          expect(store.size).toBe(contentsOf(state).length);
          const keys = contentsOf(state).map((row) => (row as SortKey[])[0]!);
          for (const simple of SIMPLE_KEYS)
            expect(store.get(simple) !== undefined, `${simple} is found`).toBe(keys.includes(simple));
        }
      }),
    );
  });

  it('is the result of replaying its changes', async () => {
    await fc.assert(
      fc.property(commands, (all) => {
        const state = new GroupState();
        const replay = applyAll(state, [{ by: 'n1', if: [], do: [create] }, ...all]);
        expect(replay.entries).toEqual(contentsOf(state).map((row) => (row as unknown[]).slice(0, 2)));
      }),
    );
  });

  it('never takes a position of another log lineage for one of its own', () => {
    const state = new GroupState();
    const put: CommandOperation = {
      in: 'm',
      type: 'put',
      key: 'x',
      value: new Uint8Array(1),
      lease: { forMs: 5 },
    };
    applyAll(state, [
      { by: 'n1', if: [], do: [create] },
      { by: 'n1', if: [], do: [put] },
    ]);
    const { at } = state;
    const put2: Command = { by: 'n1', if: [{ in: 'm', key: 'x', at }], do: [put] };
    const end: Command = { by: 'n1', if: [], do: [{ in: 'm', type: 'endLease', key: 'x', at }] };
    applyAll(state, [
      { ...put2, lineage: 'b' },
      { ...end, lineage: 'b' },
    ]);
    expect(state.collections.get('m')!.store.get('x')).toMatchObject({ at });
    applyAll(state, [{ ...end, lineage: 'a' }]);
    expect(state.collections.get('m')!.store.get('x')).toBeUndefined();
  });

  it('does not show later commands in a clone', async () => {
    await fc.assert(
      fc.property(commands, commands, (earlier, later) => {
        const state = new GroupState();
        applyAll(state, [{ by: 'n1', if: [], do: [create] }, ...earlier]);
        const clone = state.clone();
        const before = contentsOf(clone);
        applyAll(state, later);
        expect(contentsOf(clone)).toEqual(before);
      }),
    );
  });
});

describe('a table', () => {
  it('returns each value with the bytes that were written, also if it stores a string instead', async () => {
    const encoded = fc.oneof(
      fc.uint8Array({ maxLength: 40 }),
      fc.string({ unit: 'grapheme', maxLength: 40 }).map((text) => encodeCbor(text)),
      fc.integer({ min: 0, max: 300 }).map((length) => encodeCbor('x'.repeat(length))),
      // A string with a longer header than necessary.
      fc.constant(new Uint8Array([0x78, 1, 0x61])),
    );
    await fc.assert(
      fc.property(encoded, (value) => {
        const table = Table.create();
        table.put('a', { value, at: 1, by: 'me' });
        expect(table.get('a')?.value).toEqual(value);
        expect(table.bytes).toBe(1 + value.length);
        table.delete('a');
        expect(table.bytes).toBe(0);
      }),
    );
  });
});

describe('sort keys', () => {
  const any = fc.oneof(
    { maxDepth: 3 },
    fc.double(),
    fc.bigInt({ min: -5n, max: 5n }),
    fc.string({ unit: 'grapheme' }),
    fc.boolean(),
    fc.uint8Array({ maxLength: 3 }),
    fc.array(fc.oneof(fc.integer({ min: -3, max: 3 }), fc.bigInt({ min: -3n, max: 3n }), fc.boolean()), {
      maxLength: 3,
    }),
    fc.dictionary(fc.constantFrom('x', 'y'), fc.integer()),
  );

  it('have a total order for all values', async () => {
    await fc.assert(
      fc.property(any, any, any, (a, b, c) => {
        const [x, y, z] = [a, b, c].map(sortKeyOf) as [SortKey, SortKey, SortKey];
        expect(Math.sign(compareKeys(x, y))).toBe(-Math.sign(compareKeys(y, x)) + 0);
        if (compareKeys(x, y) <= 0 && compareKeys(y, z) <= 0)
          expect(compareKeys(x, z)).toBeLessThanOrEqual(0);
      }),
    );
  });

  it('are equal for a number and the bigint of the same value, also in lists', () => {
    expect(compareKeys(sortKeyOf([1, 5n]), sortKeyOf([1n, 5]))).toBe(0);
    expect(compareKeys(sortKeyOf({ x: 1, y: 2 }), sortKeyOf({ y: 2, x: 1 }))).toBe(0);
  });
});
