import { runAtOnce } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ListOperation } from '../src/state/command.ts';
import { type Element, Elements, sizeOfElement } from '../src/state/elements.ts';
import { ListStore } from '../src/state/list-store.ts';
import { idOf, placeBetween } from '../src/state/place.ts';
import type { StoredEntry } from '../src/state/records.ts';

const steps = fc.array(
  fc.record({
    type: fc.constantFrom(
      'insert',
      'insert',
      'insert',
      'insert',
      'replace',
      'delete',
      'delete',
      'truncate',
      'clone',
    ),
    /** Position in the list, from 0 to 1. */
    share: fc.oneof(
      fc.constantFrom(0, 1),
      fc.nat(100).map((percent) => percent / 100),
    ),
    bytes: fc.constantFrom(1, 5_000, 30_000, 30_000, 200_000),
  }),
  { maxLength: 120, size: 'max' },
);

function summaryOf({ place, born, at, by, value }: Element): unknown {
  return [place, born, at, by, value.length, value[0], value.at(-1)];
}

function expectSame(elements: Elements, array: readonly Element[]): void {
  expect([...elements.items()].map(summaryOf)).toEqual(array.map(summaryOf));
  expect([...elements.items(3)].map(summaryOf)).toEqual(array.slice(3).map(summaryOf));
  expect(array.map((_, index) => summaryOf(elements.get(index)!))).toEqual(array.map(summaryOf));
  expect(array.map(({ place }) => elements.countBefore(place))).toEqual([...array.keys()]);
  expect(elements.size).toBe(array.length);
  expect(elements.bytes).toBe(array.reduce((sum, element) => sum + sizeOfElement(element), 0));
}

/** Makes the same change to a list and to an array. */
function change(
  elements: Elements,
  array: Element[],
  { type, share, bytes, at }: { type: string; share: number; bytes: number; at: number },
): void {
  const index = Math.round(share * (array.length - (type === 'insert' ? 0 : 1)));
  const written = { value: new Uint8Array(bytes).fill(at), at, by: `node ${at % 3}` };
  if (type === 'insert') {
    const place = placeBetween(array[index - 1]?.place, array[index]?.place);
    array.splice(index, 0, { ...written, place, born: at });
    elements.insert(index, array[index]!);
  } else if (array.length === 0) return;
  else if (type === 'replace') {
    array[index] = { ...array[index]!, ...written };
    elements.replace(index, array[index]);
  } else if (type === 'delete') {
    array.splice(index, 1);
    elements.delete(index);
  } else {
    array.splice(index);
    elements.truncate(index);
  }
}

describe('the elements of a list', () => {
  it('behave like an array while pages are divided and joined, also after they were cloned', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(steps, (all) => {
        const [elements, array] = [new Elements(), [] as Element[]];
        const pairs = [[elements, array] as const];
        for (const [at, step] of all.entries()) {
          if (step.type === 'clone') pairs.push([elements.clone(), array.slice()]);
          else change(elements, array, { ...step, at });
        }
        for (const [tested, model] of pairs) expectSame(tested, model);
      }),
      { numRuns: 60 },
    );
  });

  it('are the same if they are inserted together or one by one, and leave clones unchanged', async () => {
    const runs = fc.array(
      fc.tuple(fc.nat(100), fc.array(fc.constantFrom(1, 1, 5_000, 30_000, 200_000), { maxLength: 12 })),
      { maxLength: 6 },
    );
    await fc.assert(
      fc.property(runs, (all) => {
        const [elements, array] = [new Elements(), [] as Element[]];
        const pairs = [[elements, array] as const];
        for (const [at, [percent, sizes]] of all.entries()) {
          if (at % 2 === 0) pairs.push([elements.clone(), array.slice()]);
          const from = Math.round((percent / 100) * array.length);
          for (const [offset, bytes] of sizes.entries()) {
            const place = placeBetween(array[from + offset - 1]?.place, array[from + offset]?.place);
            const value = new Uint8Array(bytes).fill(offset);
            array.splice(from + offset, 0, { value, at, by: 'node', place, born: at });
          }
          const added = array.slice(from, from + sizes.length);
          expect(elements.insertAll(from, added).map(summaryOf)).toEqual(added.map(summaryOf));
        }
        for (const [tested, model] of pairs) expectSame(tested, model);
      }),
    );
  });

  it('have ids with their numbers in base 36', async () => {
    const nearCarry = fc.tuple(fc.nat(1e8), fc.nat(2)).map(([high, low]) => (high + 1) * 36 ** 5 + low - 1);
    const number = fc.oneof(fc.nat(), fc.maxSafeNat(), nearCarry);
    await fc.assert(
      fc.property(number, fc.array(number, { minLength: 1 }), (born, place) => {
        expect(idOf({ born, place })).toBe([born, ...place].map((each) => each.toString(36)).join('-'));
      }),
    );
  });

  it('share pages when small ones are inserted between large ones', () => {
    const elements = new Elements();
    const element = (bytes: number): Element => ({
      value: new Uint8Array(bytes),
      at: 1,
      by: '',
      place: [1],
      born: 1,
    });
    for (const index of [0, 1]) elements.insert(index, element(200_000));
    for (let index = 1; index <= 100; index++) elements.insert(index, element(1));
    expect(new Set(elements.items().map((item) => (item as unknown as StoredEntry).memory)).size).toBe(3);
  });
});

describe('a list that drops its first elements', () => {
  const limits = { version: 1, maxEntries: 10, maxBytes: 50, whenFull: 'dropFirst' } as const;
  const [small, large] = [new Uint8Array(1), new Uint8Array(43)];

  it.each<[string, ListOperation, boolean, number]>([
    ['rejects a last element that exceeds maxBytes alone', { type: 'push', values: [small, large] }, true, 3],
    ['rejects such a value for its last element', { type: 'replace', element: 2, value: large }, true, 3],
    ['drops such an element if another one follows', { type: 'push', values: [large, small] }, false, 1],
    [
      'drops an earlier element that gets such a value',
      { type: 'replace', element: 0, value: large },
      false,
      2,
    ],
  ])('%s', (_, operation, isRejected, size) => {
    const store = new ListStore();
    const context = {
      endsSlice: () => true,
      at: 1,
      by: 'node',
      now: 0,
      token: 1,
      limits,
      changed() {},
      removed() {},
    };
    runAtOnce(store.apply({ type: 'push', values: [small, small, small] }, context));
    if (isRejected) expect(() => runAtOnce(store.apply(operation, context))).toThrow('no room');
    else runAtOnce(store.apply(operation, context));
    expect([store.size, store.bytes]).toEqual([size, size * 9]);
  });
});
