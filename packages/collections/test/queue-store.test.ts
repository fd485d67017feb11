import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CommandOperation } from '../src/state/command.ts';
import { GroupState, type StoredCollection } from '../src/state/group-state.ts';
import { LEASES_AT_ONCE, type LeaseTerms } from '../src/state/lease.ts';
import { QueueStore } from '../src/state/queue-store.ts';
import { captureState } from '../src/state/snapshot.ts';
import { Table } from '../src/state/table.ts';

const limits = { version: 1, maxEntries: 2_000, maxBytes: 1_000_000, whenFull: 'reject' } as const;

/** A state with the priority queues `a` and `b`. Each key is its own priority. */
function scene() {
  const state = new GroupState();
  const apply = (operation: CommandOperation, nowMs = 0) =>
    state.apply({ by: 'me', lineage: 'first', if: [], do: [operation] }, state.at + 1, undefined, nowMs);
  for (const name of ['a', 'b'])
    apply({ in: name, type: 'create', kind: 'priorityQueue', limits, lineage: 'first', epoch: 0 });
  const put = (name: string, key: number, terms: { readonly lease?: LeaseTerms } = {}) =>
    apply({ in: name, type: 'enqueue', key, priority: key, value: new Uint8Array(1), ...terms });
  return { state, apply, put };
}

/** A scene that exposes the store of the queue `a`, and its index by key. */
function sceneWithPlaces() {
  const { state, apply, put } = scene();
  const places = Table.create();
  const store = new QueueStore(Table.create(), places);
  (state.collections.get('a') as StoredCollection).store = store;
  return { apply, put, places, store };
}

describe('deleting a range of a priority queue', () => {
  it.for([
    { until: 3, remaining: [0, 4] },
    { until: 50, remaining: [0] },
  ])('ends the leases of its entries below $until, and no others', ({ until, remaining }) => {
    const { state, apply, put } = scene();
    for (let key = 0; key < 50; key++) put('a', key, [0, 2, 4].includes(key) ? { lease: { forMs: 1 } } : {});
    put('b', 2, { lease: { forMs: 1 } });
    apply({ in: 'a', type: 'deleteRange', from: 1, until });
    expect(Array.from(state.leases.entries(), ([place]) => place)).toEqual([
      ...remaining.map((key) => ['a', key]),
      ['b', 2],
    ]);
  });

  it('leaves nothing behind that accumulates, and keeps the other entries', () => {
    const { apply, put, places, store } = sceneWithPlaces();
    for (let key = 0; key < 5_000; key++) {
      put('a', key);
      if (key % 100 === 99) apply({ in: 'a', type: 'deleteRange', from: 50, until: key });
    }
    expect(places.size).toBeLessThan(500);
    const kept = [...store.entries()].map(({ key }) => store.get(key)?.priority);
    expect(kept).toEqual([...Array(50).keys(), 4_999]);
  });
});

it('a large take from a priority queue leaves nothing behind that can be read, or that accumulates', () => {
  const { apply, put, places, store } = sceneWithPlaces();
  for (let key = 0; key < 10_000; key++) {
    put('a', key);
    if (key % 1_000 === 999) apply({ in: 'a', type: 'takeMin', count: 1_000 });
  }
  expect([store.size, store.get(9_999)]).toEqual([0, undefined]);
  expect(places.size).toBeLessThan(2_500);
  put('a', 9_999);
  expect([...store.entries()]).toEqual([store.get(9_999)]);
});

describe('the leases that remain after a large range was deleted', () => {
  /** Returns the scene after the deletion. The state of earlier releases had none of these leases. */
  function afterDeletion(hasLeases: boolean) {
    const { state, apply, put } = scene();
    for (let key = 0; key <= LEASES_AT_ONCE; key++) put('a', key, { lease: { forMs: 1 } });
    apply({ in: 'a', type: 'deleteRange' });
    if (!hasLeases) state.leases.deleteAllOf('a');
    return { state, apply };
  }

  it('do not change the tokens of later commands when they end', () => {
    const [withLeases, without] = [true, false].map((hasLeases) => {
      const { state, apply } = afterDeletion(hasLeases);
      apply({ in: 'a', type: 'endLease', key: 0, at: 3 }, 1_000);
      apply({ in: 'b', type: 'enqueue', key: 0, priority: 0, value: new Uint8Array(1) }, 1_000);
      return state.collections.get('b')?.store.get(0);
    });
    expect(withLeases).toEqual(without);
  });

  it('cannot be renewed', () => {
    expect(afterDeletion(true).apply({ in: 'a', type: 'renew', key: 0 }).results).toEqual([{ changed: 0 }]);
  });

  it('are not part of a snapshot', () => {
    const sizesOf = (hasLeases: boolean) =>
      Array.from(captureState(afterDeletion(hasLeases).state), ({ length }) => length);
    expect(sizesOf(true)).toEqual(sizesOf(false));
  });
});

it('a priority queue yields the oldest entry of the highest priority first, for any number of equal priorities', async () => {
  const priority = fc.nat(6);
  await fc.assert(
    fc.property(
      fc.array(priority, { maxLength: 60, size: 'max' }),
      priority,
      fc.nat(7),
      (priorities, from, until) => {
        const { state, apply } = scene();
        const entries = priorities.map((priority, index) => ({ key: 100 - index, priority }));
        for (const entry of entries) apply({ in: 'a', type: 'enqueue', ...entry, value: new Uint8Array(1) });
        const store = (state.collections.get('a') as StoredCollection).store as QueueStore;
        const inRange = entries.filter((entry) => entry.priority >= from && entry.priority < until);
        expect([...store.entriesFromMax({ from, until })]).toMatchObject(
          inRange.sort((a, b) => b.priority - a.priority),
        );
      },
    ),
  );
});
