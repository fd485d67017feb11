import { systemRuntime } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { ChangeFeed } from '../src/replica/changes/change-feed.ts';
import { differencesOf } from '../src/replica/changes/differences.ts';
import type { CommandOperation } from '../src/state/command.ts';
import { GroupState } from '../src/state/group-state.ts';
import type { Row } from '../src/state/store.ts';
import { TableStore } from '../src/state/table-store.ts';

const keysUpTo = (length: number): number[] => Array.from({ length }, (_, key) => key);

/** Returns a state whose map has the keys below `size`. It shares no memory with other states. */
function stateOf(size: number): GroupState {
  const limits = { version: 1, maxEntries: 1e6, maxBytes: 1e9, whenFull: 'reject' };
  const operations = [
    { in: 'map', type: 'create', kind: 'map', limits, lineage: 'a', epoch: 0 },
    { in: 'map', type: 'putAll', entries: keysUpTo(size).map((key) => [key, Uint8Array.of(1)]) },
  ] as unknown as CommandOperation[];
  const state = new GroupState();
  state.apply({ by: 'node', lineage: 'a', if: [], do: operations }, 1);
  return state;
}

/** Reads the differences with three readers that take turns at different speeds. Returns the keys that each has found. */
function readTogether(before: GroupState, after: GroupState): unknown[][] {
  const states = { before, after };
  const readers = [1, 3, 7].map((speed) => ({
    speed,
    rest: differencesOf('map', states),
    keys: [] as unknown[],
  }));
  const active = new Set(readers);
  while (active.size > 0)
    for (const reader of active)
      for (let step = 0; step < reader.speed; step++) {
        const { done, value } = reader.rest.next();
        if (done === true) active.delete(reader);
        else if (value !== undefined) reader.keys.push(value.key);
      }
  return readers.map(({ keys }) => keys);
}

it('subscribers that compare the same two states share one comparison', () => {
  using compared = vi.spyOn(TableStore.prototype, 'differencesFrom');
  const added = [1_000, 1_001];
  expect(readTogether(stateOf(1_000), stateOf(1_002))).toEqual([added, added, added]);
  expect(compared).toHaveBeenCalledTimes(1);
});

it.each([32_767, 32_768, 32_769, 40_000])('each subscriber receives each of %i differences once', (count) => {
  const added = keysUpTo(count + 10).slice(10);
  expect(readTogether(stateOf(10), stateOf(count + 10))).toEqual([added, added, added]);
});

it('a stalled subscriber keeps the states of only two snapshots, and then receives the differences', async () => {
  let state = stateOf(1);
  const feed = new ChangeFeed(systemRuntime, () => state);
  const subscription = feed.subscribe('map', { signals: [] });
  for (let size = 2; size <= 10; size++) {
    const before = state;
    state = stateOf(size);
    feed.push({ type: 'replaced', before, after: state.clone() });
    feed.flush();
  }
  feed.close();
  const items: unknown[] = [];
  for (let item = await subscription.next(); item !== undefined; item = await subscription.next())
    items.push(item.type === 'change' ? item.change.key : item.type);
  expect(items).toEqual(['reset', 1, 'reset', 2, 'reset', 3, 4, 5, 6, 7, 8, 9]);
});

it('a subscriber receives `reverted` before all entries if the surviving state has another data version', async () => {
  const [before, after] = [stateOf(1), Object.assign(stateOf(2), { lineage: 'b', dataVersion: 2 })];
  const feed = new ChangeFeed(systemRuntime, () => after);
  const subscription = feed.subscribe('map', { signals: [] });
  feed.push({ type: 'replaced', before, after });
  feed.close();
  const items: unknown[] = [];
  for (let item = await subscription.next(); item !== undefined; item = await subscription.next())
    items.push(item.type === 'change' ? item.change.key : item);
  expect(items).toEqual([{ type: 'reverted' }, { type: 'reset', includesAll: true }, 0, 1]);
});

it('a migration divides many small collections into slices', () => {
  const [small, state] = [stateOf(1).collections.get('map')!, new GroupState()];
  for (const index of keysUpTo(1_000)) state.collections.set(`map ${index}`, { ...small });
  const convert = vi.fn((row: Row) => row);
  const conversions = new Map(state.collections.keys().map((name) => [name, convert]));
  for (const _ of state.migrate(conversions, 2)) {
    expect(convert.mock.calls.length).toBeLessThan(40);
    convert.mockClear();
  }
  expect(convert.mock.calls.length).toBeLessThan(40);
  expect(state.dataVersion).toBe(2);
});
