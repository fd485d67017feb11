import { encodeCbor } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { EncodedEntry } from '../src/state/change.ts';
import type { SnapshotRecords, StoredEntry } from '../src/state/records.ts';
import { compareKeys, type SortKey } from '../src/state/sort-key.ts';
import { Table } from '../src/state/table.ts';
import type { Range } from '../src/state/table-range.ts';

/** Keys whose order is easy to get wrong, and enough others to fill many pages. */
const key: fc.Arbitrary<SortKey> = fc.oneof(
  { weight: 6, arbitrary: fc.integer({ min: 0, max: 400 }).map((number) => `key ${number}`) },
  fc.integer({ min: -9, max: 9 }),
  fc.constantFrom(
    '',
    'z',
    'ÿ',
    '\uffff',
    '😀',
    'ke',
    'key 1é',
    'k'.repeat(30),
    'k'.repeat(300),
    2 ** 40,
    -0.5,
  ),
  fc.uint8Array({ maxLength: 1 }),
  fc.tuple(fc.constantFrom('a', 'b'), fc.integer({ min: 0, max: 3 })),
);
const size = fc.oneof(fc.integer({ min: 0, max: 40 }), fc.constantFrom(300, 5_000, 40_000, 140_000));
const bound = fc.option(key, { nil: undefined });
const step = fc.oneof(
  { weight: 8, arbitrary: fc.record({ type: fc.constant('put' as const), key, size }) },
  { weight: 4, arbitrary: fc.record({ type: fc.constant('delete' as const), key }) },
  // Adds keys in their order, as most programs do.
  fc.record({ type: fc.constant('fill' as const), from: fc.nat({ max: 300 }), count: fc.nat({ max: 200 }) }),
  fc.record({ type: fc.constant('deleteFrom' as const), key }),
  fc.record({ type: fc.constant('deleteRange' as const), from: bound, until: bound }),
  fc.record({ type: fc.constant('clone' as const) }),
  { weight: 8, arbitrary: fc.record({ type: fc.constant('get' as const), key }) },
  fc.record({ type: fc.constant('readAll' as const) }),
);
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** A table, and the entries that it should have, in order. */
class Pair {
  readonly table: Table;
  entries: (readonly [SortKey, EncodedEntry])[];

  constructor(table = Table.create(), entries: (readonly [SortKey, EncodedEntry])[] = []) {
    this.table = table;
    this.entries = entries;
  }

  put(key: SortKey, entry: EncodedEntry): void {
    const before = this.#remove(key);
    const written = this.table.put(key, entry);
    expect(plain(written.before)).toEqual(plain(before));
    expect(plain(written.after)).toEqual(plain(entry));
    const index = this.entries.findIndex(([other]) => compareKeys(other, key) > 0);
    this.entries.splice(index < 0 ? this.entries.length : index, 0, [key, entry]);
  }

  get(key: SortKey): void {
    const entry = this.entries.find(([other]) => compareKeys(other, key) === 0)?.[1];
    expect(plain(this.table.get(key))).toEqual(plain(entry));
  }

  delete(key: SortKey): void {
    expect(plain(this.table.delete(key))).toEqual(plain(this.#remove(key)));
  }

  deleteRange(range: Range): void {
    this.table.deleteRange(range);
    this.entries = this.entries.filter(([key]) => !isIn(range, key));
  }

  check(range: Range): void {
    const expected = this.entries
      .filter(([key]) => isIn(range, key))
      .map(([key, entry]) => [key, plain(entry)]);
    const found = [...this.table.entries(range)].map(([key, entry]) => [key, plain(entry)]);
    expect(found).toEqual(range.reverse ? expected.toReversed() : expected);
  }

  #remove(key: SortKey): EncodedEntry | undefined {
    const index = this.entries.findIndex(([other]) => compareKeys(other, key) === 0);
    return index < 0 ? undefined : this.entries.splice(index, 1)[0]?.[1];
  }
}

function isIn({ from, until }: Range, key: SortKey): boolean {
  return (
    (from === undefined || compareKeys(key, from) >= 0) &&
    (until === undefined || compareKeys(key, until) < 0)
  );
}

function plain(entry: EncodedEntry | undefined): unknown {
  return entry && [Buffer.from(entry.value).toString('latin1'), entry.at, entry.by];
}

function run(pair: Pair, step: Step, at: number): void {
  const entryOf = (size: number): EncodedEntry => ({
    value: encodeCbor('x'.repeat(size)),
    at,
    by: `node ${at % 3}`,
  });
  if (step.type === 'put') pair.put(step.key, entryOf(step.size));
  else if (step.type === 'delete') pair.delete(step.key);
  else if (step.type === 'deleteRange') pair.deleteRange(step);
  else if (step.type === 'get') pair.get(step.key);
  else if (step.type === 'readAll') for (const [key] of pair.entries) pair.get(key);
  else if (step.type === 'fill')
    for (let key = step.from; key < step.from + step.count; key++) pair.put(`key ${key}`, entryOf(300));
  else if (step.type === 'deleteFrom')
    for (const [key] of pair.entries.filter(([key]) => compareKeys(key, step.key) >= 0)) pair.delete(key);
}

/** Runs all steps on a table, and on clones of it. Both change after that. */
function runAll(steps: readonly Step[]): readonly Pair[] {
  const pairs = [new Pair()];
  for (const [at, step] of steps.entries()) {
    const [first] = pairs as [Pair];
    if (step.type === 'clone') pairs.unshift(new Pair(first.table.clone(), [...first.entries]));
    else for (const pair of new Set([first, pairs[at % pairs.length] as Pair])) run(pair, step, at);
  }
  return pairs;
}

it('has the same entries as a sorted array, and so do its clones', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), key, key, (steps, from, until) => {
      for (const pair of runAll(steps)) {
        for (const range of [{}, { from }, { until }, { from, until }])
          for (const reverse of [false, true]) pair.check({ ...range, reverse });
        expect(pair.table.size).toBe(pair.entries.length);
        for (const [key, entry] of pair.entries) expect(plain(pair.table.get(key))).toEqual(plain(entry));
        const restored = new Pair(Table.create(), pair.entries);
        for (const records of pair.table.records()) restored.table.restore(records);
        restored.check({});
        expect(restored.table.bytes).toBe(pair.table.bytes);
        expect([...restored.table.records()]).toEqual([...pair.table.records()]);
      }
    }),
    { numRuns: 60 },
  );
});

it('rejects records that are incomplete, not in order or without a writer', () => {
  const table = Table.create();
  for (const key of ['a', 'b']) table.put(key, { value: encodeCbor(key), at: 1, by: 'me' });
  const [{ writers, bytes }] = [...table.records()] as [SnapshotRecords];
  const restored = Table.create();
  restored.restore({ writers, bytes });
  expect(() => restored.restore({ writers, bytes })).toThrow('not in order');
  expect(() => Table.create().restore({ writers: [], bytes })).toThrow('incomplete');
  for (let length = 1; length < bytes.length; length++)
    if (length !== bytes.length / 2)
      expect(() => Table.create().restore({ writers, bytes: bytes.subarray(0, length) })).toThrow(
        'incomplete',
      );
});

it('finds current entries only, also in a table that is too large to cache all of them', () => {
  const table = Table.create();
  const size = 70_000;
  const expected = new Map<string, number | undefined>();
  const put = (number: number, at: number): void => {
    table.put(`key ${number}`, { value: encodeCbor(at), at, by: 'me' });
    expected.set(`key ${number}`, at);
  };
  const check = (): void => {
    for (const [key, at] of expected) if (table.get(key)?.at !== at) expect.fail(`${key} is not from ${at}`);
  };
  for (let number = 0; number < size; number++) put(number, 0);
  // The first reads fill the caches.
  check();
  const clone = table.clone();
  for (let number = 0; number < size; number += 3) put(number, 1);
  for (let number = 0; number < size; number += 7) {
    table.delete(`key ${number}`);
    expected.set(`key ${number}`, undefined);
  }
  for (let number = 0; number < size; number += 5)
    clone.put(`key ${number}`, { value: encodeCbor(2), at: 2, by: 'me' });
  check();
});

it('has room for each write among entries that are about as large as a page', { tags: 'slow' }, async () => {
  const write = fc.tuple(fc.nat(13), fc.constantFrom(1, 30_000, 70_000, 140_000), fc.nat(1_000));
  await fc.assert(
    fc.property(fc.array(write, { minLength: 40, maxLength: 40 }), (writes) => {
      const table = Table.create();
      for (const [key, size, at] of writes) table.put(key, { value: new Uint8Array(size), at, by: 'me' });
      const sizes = new Map([...table.entries()].map(([key, { value }]) => [key, value.length]));
      expect(sizes).toEqual(new Map(writes.map(([key, size]) => [key, size])));
    }),
    { numRuns: 200 },
  );
});

it.for(['imported', 'restored'])('changes most pages of a table in place after it was %s', (how) => {
  const entryAt = (at: number): EncodedEntry => ({ value: new Uint8Array(100), at, by: 'me' });
  const imported = Table.create();
  for (let key = 0; key < 50_000; key++) imported.put(key, entryAt(key));
  const table = how === 'imported' ? imported : Table.create();
  if (how === 'restored') for (const records of imported.records()) table.restore(records);
  let moved = 0;
  for (let key = 0; key < 50_000; key += 1_000) {
    const { before, after } = table.put(key, entryAt(50_000));
    if ((before as StoredEntry).memory !== (after as StoredEntry).memory) moved++;
  }
  expect(moved).toBeLessThan(5);
});

it('keeps descending keys that follow a full page in one page', () => {
  const entryOf = (size: number): EncodedEntry => ({ value: new Uint8Array(size), at: 1, by: 'me' });
  const table = Table.create();
  table.put(0, entryOf(140_000));
  const keys = Array.from({ length: 200 }, (_, place) => 1_000 - place);
  for (const key of keys) table.put(key, entryOf(100));
  expect(new Set(keys.map((key) => (table.get(key) as StoredEntry).memory)).size).toBe(1);
  expect([...table.entries({ from: 1 })].map(([key]) => key)).toEqual(keys.toReversed());
});

it.for([24, 64, 1_000])('stores a key that is a list with a string of %d characters', (length) => {
  const table = Table.create();
  const key = [1, 'k'.repeat(length)];
  table.put(key, { value: new Uint8Array(0), at: 1, by: 'me' });
  expect([...table.entries()].map(([stored]) => stored)).toEqual([key]);
});

/** Writes values of one size to the keys below `count`, in a scattered order. */
function writeAll(table: Table, count: number, size: number): void {
  const keys = Array.from({ length: count }, (_, place) => (place * 7_919) % count);
  for (const key of keys) table.put(key, { value: new Uint8Array(size), at: 1, by: 'me' });
}

it('allocates only the size of a large value that is overwritten again', () => {
  const table = Table.create();
  for (let round = 0; round < 4; round++) writeAll(table, 100, 40_000);
  const neighbour = table.find(51) as StoredEntry;
  const { after } = table.put(50, { value: new Uint8Array(40_000), at: 2, by: 'me' });
  expect((after as StoredEntry).memory.bytes.length).toBeLessThan(40_100);
  expect(table.find(51)?.memory).toBe(neighbour.memory);
});

it('moves large values that become small into shared pages', () => {
  const table = Table.create();
  const keys = Array.from({ length: 300 }, (_, key) => key);
  for (const key of keys)
    for (const size of [40_000, 40_000, 40_000, 50])
      table.put(key, { value: new Uint8Array(size), at: 1, by: 'me' });
  expect(new Set(keys.map((key) => table.find(key)?.memory)).size).toBeLessThan(10);
});
