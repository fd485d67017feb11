import { describe, expect, it } from 'vitest';
import type { CommandOperation } from '../src/state/command.ts';
import { GroupState, type StoredCollection } from '../src/state/group-state.ts';
import type { LeaseTerms } from '../src/state/lease.ts';
import { QueueStore } from '../src/state/queue-store.ts';
import { Table } from '../src/state/table.ts';
import { createTree } from '../src/state/tree.ts';

const limits = { version: 1, maxEntries: 1_000, maxBytes: 1_000_000, whenFull: 'reject' } as const;

/** A state with the priority queues `a` and `b`. Each key is its own priority. */
function scene() {
  const state = new GroupState();
  const apply = (operation: CommandOperation) =>
    state.apply({ by: 'me', if: [], do: [operation] }, state.at + 1);
  for (const name of ['a', 'b'])
    apply({ in: name, type: 'create', kind: 'priorityQueue', limits, lineage: 'first', epoch: 0 });
  const put = (name: string, key: number, terms: { readonly lease?: LeaseTerms } = {}) =>
    apply({ in: name, type: 'enqueue', key, priority: key, value: new Uint8Array(1), ...terms });
  return { state, apply, put };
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
    expect([...state.leases.keys()]).toEqual([...remaining.map((key) => ['a', key]), ['b', 2]]);
  });

  it('leaves nothing behind that accumulates, and keeps the other entries', () => {
    const { state, apply, put } = scene();
    const places = createTree<never>();
    const store = new QueueStore(Table.create(), places);
    (state.collections.get('a') as StoredCollection).store = store;
    for (let key = 0; key < 5_000; key++) {
      put('a', key);
      if (key % 100 === 99) apply({ in: 'a', type: 'deleteRange', from: 50, until: key });
    }
    expect(places.size).toBeLessThan(500);
    const kept = [...store.entries()].map(({ key }) => store.get(key)?.priority);
    expect(kept).toEqual([...Array(50).keys(), 4_999]);
  });
});
