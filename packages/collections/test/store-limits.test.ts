import { runAtOnce } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import type { EncodedEntry } from '../src/state/change.ts';
import type { Limits, StoreOperation } from '../src/state/command.ts';
import { ListStore } from '../src/state/list-store.ts';
import { QueueStore } from '../src/state/queue-store.ts';
import type { EntryStore, OperationContext } from '../src/state/store.ts';
import { Table } from '../src/state/table.ts';

const LIMITS: Limits = { version: 1, maxEntries: 10, maxBytes: 10_000, whenFull: 'reject' };

function apply(store: EntryStore, operation: StoreOperation, limits: Partial<Limits> = {}): void {
  const context = {
    endsSlice: () => true,
    at: 1,
    token: 1,
    by: 'me',
    changed() {},
    removed() {},
    limits: { ...LIMITS, ...limits },
  };
  runAtOnce(store.apply(operation, context as unknown as OperationContext));
}

function listOf(...sizes: readonly number[]): ListStore {
  const list = new ListStore();
  apply(list, { type: 'push', values: sizes.map((size) => new Uint8Array(size)) });
  return list;
}

const sizesIn = (list: ListStore): number[] => Array.from(list.elements(), ({ value }) => value.length);

/** Returns the size of the pages of a list. Unlike an iteration, it does not clone the list. */
function memoryOf(list: ListStore): number {
  return memoryOfEntries(Array.from({ length: list.size }, (_, index) => list.at(index)));
}

function memoryOfEntries(entries: readonly (EncodedEntry | undefined)[]): number {
  const buffers = new Set(entries.map((entry) => entry?.value.buffer));
  return [...buffers].reduce((sum, buffer) => sum + (buffer?.byteLength ?? 0), 0);
}

describe.each([{ maxEntries: 2 }, { maxBytes: 50 }])('after its limit was lowered to %o', (lowered) => {
  const value = new Uint8Array(100);

  it('a priority queue accepts changes that do not enlarge it, and keeps its entries', () => {
    const queue = new QueueStore();
    for (const key of [1, 2, 3]) apply(queue, { type: 'enqueue', key, priority: key, value });
    apply(queue, { type: 'setValue', key: 2, value: new Uint8Array(99) }, lowered);
    apply(queue, { type: 'setPriority', key: 3, priority: 0 }, lowered);
    expect(() => apply(queue, { type: 'enqueue', key: 4, priority: 4, value }, lowered)).toThrow('no room');
    expect(Array.from(queue.entries(), (entry) => [entry.key, entry.value.length])).toEqual([
      [3, 100],
      [1, 100],
      [2, 99],
    ]);
  });

  it('a list accepts changes that do not enlarge it', () => {
    const list = listOf(100, 100, 100);
    apply(list, { type: 'replace', element: 0, value: new Uint8Array(99) }, lowered);
    apply(list, { type: 'swap', a: 0, b: 2 }, lowered);
    expect(() => apply(list, { type: 'push', values: [value] }, lowered)).toThrow('no room');
    expect(sizesIn(list)).toEqual([100, 100, 99]);
  });
});

it.each(['reject', 'dropFirst'] as const)(
  'a full list with %s swaps elements of different sizes',
  (whenFull) => {
    const list = listOf(30, 1, 20, 3);
    apply(list, { type: 'swap', a: 1, b: 2 }, { maxBytes: list.bytes, whenFull });
    expect(sizesIn(list)).toEqual([30, 20, 1, 3]);
  },
);

it('a list and its clone do not overwrite each other', () => {
  const list = listOf(1);
  const clone = list.clone();
  apply(clone, { type: 'push', values: [Uint8Array.of(1)] });
  apply(list, { type: 'push', values: [Uint8Array.of(2)] });
  const values = [list.at(0), clone.at(1), list.at(1)].map((element) => element?.value);
  expect(values).toEqual([Uint8Array.of(0), Uint8Array.of(1), Uint8Array.of(2)]);
});

it('a list that its clone replaces after each write keeps little memory', () => {
  let list = listOf(1);
  for (let count = 0; count < 1_000; count++) {
    list = list.clone();
    apply(list, { type: 'push', values: [Uint8Array.of(1)] }, { maxEntries: 2_000, maxBytes: 100_000 });
  }
  expect(memoryOf(list)).toBeLessThan(256 * 1024);
});

it('a list frees the memory of large values that were replaced', () => {
  const list = new ListStore();
  const limits = { maxEntries: 10_000, maxBytes: 10_000_000 };
  apply(list, { type: 'push', values: Array.from({ length: 10_000 }, () => new Uint8Array(100)) }, limits);
  const before = memoryOf(list);
  for (let count = 0; count < 100; count++)
    for (const size of [1_000_000, 100])
      apply(
        list,
        { type: 'replace', element: (count * 3_571) % 10_000, value: new Uint8Array(size) },
        limits,
      );
  expect(memoryOf(list)).toBeLessThan(2 * before);
});

it.each([100_000, 1_000_000])(
  'a table frees the memory of values of %i bytes that were overwritten',
  { tags: 'slow' },
  (large) => {
    const table = Table.create();
    const put = (key: number, size: number) =>
      table.put(key, { value: new Uint8Array(size), at: 1, by: 'me' });
    const memory = (): number => memoryOfEntries(Array.from(table.entries(), ([, entry]) => entry));
    for (let key = 0; key < 10_000; key++) put(key, 100);
    const before = memory();
    for (let count = 0; count < 100; count++)
      for (const size of [large, 100]) put((count * 3_571) % 10_000, size);
    expect(memory()).toBeLessThan(2 * before);
  },
);

it('a list allocates little memory for an element that is pushed and popped after a full page', () => {
  const list = new ListStore();
  const limits = { maxEntries: 10_000, maxBytes: 10_000_000 };
  const push = (): void => apply(list, { type: 'push', values: [new Uint8Array(100)] }, limits);
  do push();
  while (list.size < 500 || list.at(list.size - 1)?.value.buffer === list.at(0)?.value.buffer);
  // Changes that wait for a subscriber refer to these elements.
  const pushed = Array.from({ length: 100 }, () => {
    apply(list, { type: 'pop' }, limits);
    push();
    return list.at(list.size - 1);
  });
  expect(memoryOfEntries(pushed)).toBeLessThan(256 * 1024);
});
