import { describe, expect, it } from 'vitest';
import type { Limits, StoreOperation } from '../src/state/command.ts';
import { ListStore } from '../src/state/list-store.ts';
import { QueueStore } from '../src/state/queue-store.ts';
import type { EntryStore, OperationContext } from '../src/state/store.ts';

const LIMITS: Limits = { version: 1, maxEntries: 10, maxBytes: 10_000, whenFull: 'reject' };

function apply(store: EntryStore, operation: StoreOperation, limits: Partial<Limits> = {}): void {
  const context = { at: 1, token: 1, by: 'me', changed() {}, removed() {}, limits: { ...LIMITS, ...limits } };
  store.apply(operation, context as unknown as OperationContext);
}

function listOf(...sizes: readonly number[]): ListStore {
  const list = new ListStore();
  apply(list, { type: 'push', values: sizes.map((size) => new Uint8Array(size)) });
  return list;
}

const sizesIn = (list: ListStore): number[] => Array.from(list.elements(), ({ value }) => value.length);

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
  const buffers = new Set(Array.from({ length: list.size }, (_, index) => list.at(index)?.value.buffer));
  expect([...buffers].reduce((sum, buffer) => sum + (buffer?.byteLength ?? 0), 0)).toBeLessThan(256 * 1024);
});
