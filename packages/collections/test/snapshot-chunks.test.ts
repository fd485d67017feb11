import { expect, it } from 'vitest';
import { createStore } from '../src/state/create-store.ts';
import { GroupState, type StoredCollection } from '../src/state/group-state.ts';
import type { Lease } from '../src/state/lease.ts';
import { captureState, restoreState } from '../src/state/snapshot.ts';
import type { Row } from '../src/state/store.ts';
import type { TableStore } from '../src/state/table-store.ts';

const LIMITS = { maxEntries: 1_000_000, maxBytes: 2 ** 30, whenFull: 'reject', version: 1 } as const;
const LONG = 'x'.repeat(20_000);
const VALUE = Uint8Array.of(0);

function stateWith(kind: StoredCollection['kind'], rows: readonly Row[]): GroupState {
  const state = new GroupState();
  const store = createStore(kind);
  for (const row of rows) store.restore(row);
  state.collections.set('large', { kind, limits: LIMITS, changedAt: 1, changedBy: 'writer', store });
  return state;
}

/** Returns the state that a member restores, after checking that no chunk is close to the limit of 16 MiB. */
async function restored(state: GroupState): Promise<GroupState> {
  const chunks = [...captureState(state)];
  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(128 * 1024);
  return await restoreState(ReadableStream.from(chunks));
}

const times = <T>(length: number, create: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => create(index));

it('a snapshot of a small table allocates only the memory for its entries', () => {
  const { table } = stateWith('map', [['key', VALUE, 1, 'writer']]).collections.get('large')!
    .store as TableStore;
  expect([...table.records()].map(({ bytes }) => bytes.buffer.byteLength - bytes.length)).toEqual([0]);
});

it('a snapshot divides a list whose places are long', async () => {
  const rows = times(1_100, (index): Row => [[index + 1, ...times(1_000, () => 1)], 1, VALUE, 1, 'writer']);
  expect((await restored(stateWith('list', rows))).collections.get('large')?.store.size).toBe(1_100);
});

it('a snapshot divides a priority queue whose keys are lists with long strings', async () => {
  const rows = times(900, (index): Row => [[index, LONG], 1, index, VALUE, 1, 'writer']);
  expect((await restored(stateWith('priorityQueue', rows))).collections.get('large')?.store.size).toBe(900);
});

it('a snapshot divides leases with long keys', async () => {
  const state = new GroupState();
  for (let index = 0; index < 1_000; index++) state.leases.set(['large', `${index}${LONG}`], {} as Lease);
  expect((await restored(state)).leases.size).toBe(1_000);
});

it('a snapshot divides an entry that is larger than a chunk may be', async () => {
  const value = new Uint8Array(17 * 2 ** 20).fill(7, -3);
  const chunks = [...captureState(stateWith('priorityQueue', [['key', 1, 1, value, 1, 'writer']]))];
  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(16 * 2 ** 20);
  const { collections } = await restoreState(ReadableStream.from(chunks));
  const stored = collections.get('large')?.store.get('key')?.value;
  expect([stored?.length, stored?.at(-1)]).toEqual([value.length, 7]);
});
