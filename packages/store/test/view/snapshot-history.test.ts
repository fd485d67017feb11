import type { PeerId } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { SnapshotHistory } from '../../src/view/snapshot-history.ts';
import type { ViewSnapshot } from '../../src/wire/snapshots.ts';

/** A view whose snapshots have 1 MB, and are recent for a minute. `ask` returns the number of the snapshot that a peer is offered. */
function viewWithSnapshot() {
  const clock = { ms: 0 };
  const history = new SnapshotHistory({ now: () => clock.ms });
  let made = 0;
  const make = (): void =>
    history.add({ head: { hash: Uint8Array.of(++made) }, data: { length: 1e6 } } as unknown as ViewSnapshot);
  make();
  return {
    clock,
    history,
    ask(peer: string): number {
      if (history.requestFresh(peer as PeerId)) make();
      return made;
    },
    serves: (number: number) => history.served(Uint8Array.of(number))?.head.hash[0] === number,
  };
}

it('a peer that asks again gets a new snapshot of a view, but only once while the first one is recent', () => {
  const { ask, clock } = viewWithSnapshot();
  expect([ask('late'), ask('late'), ask('late'), ask('late')]).toEqual([1, 2, 2, 2]);
  clock.ms = 59_000;
  expect(ask('late')).toBe(2);
  clock.ms = 60_000;
  expect(ask('late')).toBe(3);
});

it('an early snapshot of a view does not drop one that a slow peer may still download', () => {
  const { ask, serves, clock } = viewWithSnapshot();
  clock.ms = 59_000;
  expect(ask('slow')).toBe(1);
  for (clock.ms = 61_000; clock.ms < 110_000; clock.ms += 1_000) ask('other');
  expect([ask('other'), serves(1)]).toEqual([3, true]);
});

it('a quiet view frees its older snapshots when no peer may still download them', () => {
  const { ask, serves, clock, history } = viewWithSnapshot();
  const servedAt = (ms: number): boolean[] => {
    clock.ms = ms;
    history.countInterval(1);
    return [serves(1), serves(2)];
  };
  clock.ms = 60_000;
  ask('new');
  expect(servedAt(119_000)).toEqual([true, true]);
  // Each of these requests allows for a download of a minute.
  expect(servedAt(178_000)).toEqual([true, true]);
  expect(servedAt(238_000)).toEqual([false, true]);
});
