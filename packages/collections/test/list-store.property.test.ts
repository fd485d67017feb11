import { CommandRejectedError } from '@mosaik/groups';
import { runAtOnce } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Limits, ListOperation } from '../src/state/command.ts';
import { ListStore } from '../src/state/list-store.ts';
import { comparePlaces, idOf, type Place, placeBetween } from '../src/state/place.ts';
import type { EntryChange } from '../src/state/store.ts';

const LIMITS: Limits = { version: 1, maxEntries: 8, maxBytes: 1_000, whenFull: 'reject' };

const value = fc.uint8Array({ minLength: 1, maxLength: 1 });
const index = fc.integer({ min: -3, max: 9 });
const operation: fc.Arbitrary<ListOperation> = fc.oneof(
  fc.record({
    type: fc.constantFrom('push' as const, 'unshift' as const),
    values: fc.array(value, { maxLength: 3 }),
  }),
  fc.record({ type: fc.constant('insert' as const), index, value }),
  fc.record({ type: fc.constant('replace' as const), element: index, value }),
  fc.record({ type: fc.constant('remove' as const), element: index }),
  fc.record({ type: fc.constant('swap' as const), a: index, b: index }),
  fc.record({ type: fc.constantFrom('pop' as const, 'shift' as const) }),
  fc.record({ type: fc.constant('truncate' as const), length: fc.nat(9) }),
);
const operations = fc.array(operation, { maxLength: 40 });

/** What an operation does to an array; undefined when there is no such index, or no room. */
function applyToArray(array: readonly number[], operation: ListOperation): number[] | undefined {
  const result = spliced(array, operation);
  return result === undefined || result.length > LIMITS.maxEntries ? undefined : result;
}

function spliced(array: readonly number[], operation: ListOperation): number[] | undefined {
  const indexOf = (given: unknown, end = array.length): number => {
    const found = (given as number) < 0 ? array.length + (given as number) : (given as number);
    return found >= 0 && found < end ? found : -1;
  };
  const splice = (at: number, removed: number, ...added: Uint8Array[]): number[] | undefined =>
    at < 0 ? undefined : array.toSpliced(at, removed, ...added.map(([byte]) => byte!));
  switch (operation.type) {
    case 'push':
      return splice(array.length, 0, ...operation.values);
    case 'unshift':
      return splice(0, 0, ...operation.values);
    case 'pop':
      return array.slice(0, -1);
    case 'shift':
      return array.slice(1);
    case 'truncate':
      return array.slice(0, operation.length);
    case 'insert':
      return splice(indexOf(operation.index, array.length + 1), 0, operation.value);
    case 'replace':
      return splice(indexOf(operation.element), 1, operation.value);
    case 'remove':
      return splice(indexOf(operation.element), 1);
    default:
      return swapped(array, indexOf((operation as { a: number }).a), indexOf((operation as { b: number }).b));
  }
}

function swapped(array: readonly number[], a: number, b: number): number[] | undefined {
  return a < 0 || b < 0 ? undefined : array.with(a, array[b]!).with(b, array[a]!);
}

function valuesOf(store: ListStore): number[] {
  return [...store.elements()].map((element) => element.value[0]!);
}

function replay(contents: readonly number[], changes: Iterable<EntryChange>): readonly number[] {
  let result = contents;
  for (const { index: at, before, after } of changes) {
    const added = after === undefined ? [] : [after.value[0]!];
    result = result.toSpliced(at!, before === undefined ? 0 : 1, ...added);
  }
  return result;
}

/** Applies operations; returns their changes. Those that are rejected change nothing. */
function applyAll(
  store: ListStore,
  all: readonly ListOperation[],
  limits = LIMITS,
  first = 1,
): EntryChange[] {
  const changes: EntryChange[] = [];
  for (const [number, next] of all.entries()) {
    const own: EntryChange[] = [];
    try {
      runAtOnce(
        store.apply(next, {
          endsSlice: () => true,
          at: first + number,
          by: 'n',
          now: 0,
          token: first + number,
          limits,
          changed: (change) => own.push(change),
          removed: (_, changes) => own.push(...[...changes()].filter((change) => change !== undefined)),
        }),
      );
      changes.push(...own);
    } catch (thrown) {
      if (!(thrown instanceof CommandRejectedError)) throw thrown;
    }
  }
  return changes;
}

describe('a stored list', () => {
  it('behaves like an array, and rejects invalid positions and elements beyond its limit', async () => {
    await fc.assert(
      fc.property(operations, (all) => {
        const store = new ListStore();
        let array: number[] = [];
        for (const next of all) {
          applyAll(store, [next]);
          array = applyToArray(array, next) ?? array;
          expect(valuesOf(store)).toEqual(array);
          expect(store.size).toBe(array.length);
          const sizes = store.elements().map(({ value, place }) => value.length + 8 * place.length);
          expect(store.bytes).toBe(sizes.reduce((sum, size) => sum + size, 0));
        }
        expect(array.map((_, at) => store.at(at)?.value[0])).toEqual(array);
      }),
    );
  });

  it('is the result of replaying its changes, or the differences to an earlier state', async () => {
    await fc.assert(
      fc.property(operations, operations, (earlier, later) => {
        const store = new ListStore();
        const limits = { ...LIMITS, whenFull: 'dropFirst' } as const;
        const changes = applyAll(store, earlier, limits);
        expect(replay([], changes)).toEqual(valuesOf(store));
        const before = store.clone();
        const contents = valuesOf(before);
        applyAll(store, later, limits, 1_000);
        expect(valuesOf(before)).toEqual(contents);
        expect(
          replay(
            contents,
            store.differencesFrom(before).filter((change) => change !== undefined),
          ),
        ).toEqual(valuesOf(store));
        expect(store.size).toBeLessThanOrEqual(LIMITS.maxEntries);
      }),
    );
  });

  it('finds each element by its id, and never another one in its place', async () => {
    await fc.assert(
      fc.property(operations, operations, (earlier, later) => {
        const store = new ListStore();
        applyAll(store, earlier);
        const known = new Map([...store.elements()].map((element) => [idOf(element), element]));
        applyAll(store, later, LIMITS, 1_000);
        const ids = [...store.elements()].map(idOf);
        for (const [id, element] of known) {
          expect(store.indexOf(id)).toBe(ids.indexOf(id));
          const found = store.get(id);
          if (found !== undefined) expect(found.born).toBe(element.born);
        }
      }),
    );
  });
});

describe('a position in a list', () => {
  /** Inserts `count` elements where `next` says; returns the length of the longest place. */
  function longestOf(count: number, next: (places: readonly Place[], last: number) => number): number {
    const places = [
      placeBetween(undefined, undefined),
      placeBetween(placeBetween(undefined, undefined), undefined),
    ];
    let last = 0;
    for (let inserted = 0; inserted < count; inserted++) {
      last = next(places, last);
      const place = placeBetween(places[last - 1], places[last]);
      if (last > 0) expect(comparePlaces(places[last - 1]!, place)).toBeLessThan(0);
      if (last < places.length) expect(comparePlaces(place, places[last]!)).toBeLessThan(0);
      places.splice(last, 0, place);
    }
    return Math.max(...places.map(({ length }) => length));
  }

  it('stays short when elements are added one beside the other', () => {
    expect(longestOf(2_000, ({ length }) => length)).toBe(1);
    expect(longestOf(2_000, () => 0)).toBe(1);
    expect(longestOf(2_000, () => 1)).toBeLessThan(4);
    expect(longestOf(2_000, (_, last) => last + 1)).toBeLessThan(4);
  });

  it('is found between any two others', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(1_000), { maxLength: 300 }), (draws) => {
        longestOf(draws.length, ({ length }, last) => {
          const draw = draws.pop() ?? 0;
          return draw % 2 === 0 ? Math.min(last + (draw % 3), length) : draw % (length + 1);
        });
      }),
    );
  });
});
