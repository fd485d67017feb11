import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CommandOperation } from '../src/state/command.ts';
import { GroupState, type StoredCollection } from '../src/state/group-state.ts';
import type { EntryStore } from '../src/state/store.ts';

/** Enough for several pages, and for jobs that are stored in pages. */
const SIZE = 12_000;
const value = new Uint8Array(40);
const JOB = { value, priority: 0, attempts: 1, delayMs: 0, key: null };
const JOB_RULES = {
  ...{ keepCompleted: 10, keepCompletedMs: 1_000, keepFailed: 10, keepFailedMs: 1_000 },
  ...{ maxStalls: 1, keyConcurrency: 10, keyStarts: 3, keyPeriodMs: 1_000 },
};

type Write = (number: number, size: number) => object;

/** The first write of each kind adds an entry. */
const WRITES: Readonly<Record<'map' | 'list' | 'priorityQueue' | 'queue', readonly [Write, ...Write[]]>> = {
  map: [(key) => ({ type: 'put', key, value }), (key) => ({ type: 'delete', key })],
  list: [
    (number, size) => ({ type: 'insert', index: Math.min(number, size), value }),
    (number, size) => ({ type: 'replace', element: number % size, value }),
    (number, size) => ({ type: 'remove', element: number % size }),
    () => ({ type: 'shift' }),
  ],
  priorityQueue: [
    (key) => ({ type: 'enqueue', key, priority: key, value }),
    (key) => ({ type: 'setPriority', key, priority: SIZE - key }),
    (key) => ({ type: 'delete', key }),
    (from) => ({ type: 'deleteRange', from, until: from + 3 }),
  ],
  queue: [
    (id) => ({ type: 'addJobs', jobs: [{ ...JOB, id: `${id}` }] }),
    (id) => ({ type: 'cancelJob', id: `${id}` }),
  ],
};

function createCollection(kind: keyof typeof WRITES) {
  const state = new GroupState();
  const apply = (operation: object): unknown =>
    state.apply(
      { by: 'me', if: [], do: [{ in: 'c', ...operation } as CommandOperation] },
      state.at + 1,
      undefined,
      1,
    );
  const limits = { version: 1, maxEntries: 1e6, maxBytes: 1e9, whenFull: 'reject' };
  const own = kind === 'queue' ? { ...limits, jobs: JOB_RULES } : limits;
  apply({ type: 'create', kind, limits: own, lineage: 'a', epoch: 0 });
  const { store } = state.collections.get('c') as StoredCollection;
  const write = (choice: number, number: number): unknown =>
    apply((WRITES[kind][choice % WRITES[kind].length] as Write)(number, store.size));
  for (let number = 0; number < SIZE; number++) write(0, number);
  return { store, write };
}

/** Returns an equal store that shares no memory. */
function rebuilt(store: EntryStore): EntryStore {
  const copy = store.createEmpty();
  for (const row of store.rows()) copy.restore(row);
  return copy;
}

function changesOf(store: EntryStore, earlier: EntryStore): string[] {
  return [...store.differencesFrom(earlier)].flatMap((change) =>
    change === undefined
      ? []
      : JSON.stringify([change.key, change.index, change.before?.at, change.after?.at]),
  );
}

describe.for(['map', 'list', 'priorityQueue', 'queue'] as const)('the differences of a large %s', (kind) => {
  it('from its clone are those from an unrelated copy', { tags: 'slow' }, async () => {
    const { store, write } = createCollection(kind);
    const writes = fc.array(fc.tuple(fc.nat(3), fc.nat(SIZE + 500)), {
      minLength: 1,
      maxLength: 600,
      size: 'max',
    });
    await fc.assert(
      fc.property(writes, (all) => {
        const earlier = store.clone();
        for (const [choice, number] of all) write(choice, number);
        expect(changesOf(store, earlier)).toEqual(changesOf(store, rebuilt(earlier)));
      }),
      { numRuns: 4, endOnFailure: true },
    );
  });

  it('are found without reading the unchanged entries in its pages', () => {
    const { store, write } = createCollection(kind);
    const earlier = store.clone();
    for (let number = 9_000; number < SIZE; number += 500) write(1, number);
    const objects = kind === 'queue' ? 2 * 8_192 : 0;
    expect(changesOf(store, earlier)).toHaveLength(6);
    expect([...store.differencesFrom(earlier)].length - objects).toBeLessThan(SIZE / 5);
  });
});

it('the differences of a queue keep the order of its jobs, whether they are stored as objects or in pages', () => {
  const { store, write } = createCollection('queue');
  const earlier = store.clone();
  const added = [SIZE, SIZE + 1, SIZE + 2, SIZE + 3];
  for (const id of added) {
    // This makes room for one more object.
    if (id % 2 === 1) write(1, id - SIZE);
    write(0, id);
  }
  const keys = [...store.differencesFrom(earlier)].flatMap((change) =>
    change && !change.before ? `${change.key}` : [],
  );
  expect(keys).toEqual(added.map(String));
});
