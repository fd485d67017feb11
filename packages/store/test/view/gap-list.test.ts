import { DecodeError, idToBytes, type PeerId, runAtOnce } from '@mosaik/primitives';
import type { Epoch } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import { gapsExcept, withGap } from '../../src/view/gap-list.ts';
import { ViewPositions } from '../../src/view/positions.ts';
import { isSamePlace, offerOf } from '../../src/view/snapshot.ts';
import {
  decodeSnapshotHead,
  encodeSnapshotHead,
  type Lack,
  readPositions,
  type ViewGap,
} from '../../src/wire/snapshots.ts';
import { range } from '../support/cluster.ts';

const LOG = { producer: 'ab'.repeat(32) as PeerId, log: 'cd'.repeat(8) as Epoch };
const gap = (from: number, to: number, isInvalid = false): ViewGap => ({ from, to, isInvalid });
const lackOf = (...gaps: ViewGap[]): Lack => gaps.reduce<Lack>(withGap, {});

it('a view merges adjacent gaps of the same kind, and does not list empty ones', () => {
  expect(lackOf(gap(0, 2), gap(2, 5), gap(5, 6, true), gap(7, 7))).toEqual({
    missing: 5,
    invalid: 1,
    gaps: [gap(0, 5), gap(5, 6, true)],
  });
});

it('a view lists the newest 128 gaps of each kind in a log, and counts all', () => {
  const gaps = range(0, 300).map((index) => gap(2 * index, 2 * index + 1, index > 0));
  expect(lackOf(...gaps)).toEqual({ missing: 1, invalid: 299, gaps: [gaps[0], ...gaps.slice(-128)] });
});

it('the known gaps of a view divide and shorten those of a snapshot', () => {
  const known = [gap(0, 2), gap(4, 6, true), gap(9, 12), gap(20, 30)];
  expect(gapsExcept([gap(1, 10), gap(11, 14, true), gap(21, 22)], known)).toEqual([
    gap(2, 4),
    gap(6, 9),
    gap(12, 14, true),
  ]);
});

it.each([
  ['equal numbers of different datums', [gap(2, 4), gap(4, 5, true)]],
  ['the same datums for different reasons', [gap(1, 2, true), gap(2, 4)]],
])('states that lack %s are not compared for divergence', (_, gaps) => {
  const own = [gap(1, 3), gap(3, 4, true)];
  const at = (lacked: ViewGap[]) => [{ ...LOG, next: 9, isOver: false, ...lackOf(...lacked) }];
  expect([isSamePlace(at(own), at(own)), isSamePlace(at(own), at(gaps))]).toEqual([true, false]);
});

it('a snapshot lists equally many gaps of each log if all are too many, and is still compared for divergence', () => {
  const positions = new ViewPositions();
  for (const log of range(0, 100).map((index) => String(index).padStart(16, '0') as Epoch))
    for (const from of range(0, 100).map((index) => 2 * index))
      positions.skip({ type: 'gap', ...LOG, log, from, to: from + 1 });
  const { head } = runAtOnce(offerOf({ positions: positions.forSnapshot(), state: Uint8Array.of(0) }));
  const received = decodeSnapshotHead(encodeSnapshotHead(head))?.positions ?? [];
  expect(received.map(({ gaps, missing }) => [gaps?.length, missing])).toEqual(Array(100).fill([40, 100]));
  expect(isSamePlace(head.positions, received)).toBe(true);
});

describe('a view that compares itself with a snapshot', () => {
  const at = (next: number, lack: Lack) => new ViewPositions([{ ...LOG, next, isOver: false, ...lack }]);

  it.each([
    ['the same number', { missing: 5, gaps: [gap(0, 5)] }, false],
    ['a larger gap of its own', { missing: 50, gaps: [gap(0, 50)] }, true],
    ['no gap of its own', {}, true],
  ])('notices whether its unlisted gaps differ, if the view has %s', (_, own, differs) => {
    const snapshot = at(200, { missing: 5 });
    expect(at(100, own).hasUnlistedGapsIn(snapshot)).toBe(differs);
    expect(at(100, own).hasDataMissingIn(snapshot.forSnapshot())).toBe(differs);
  });

  it('does not assume another schema because of an invalid datum that it only counts', () => {
    const own = at(100, { invalid: 1, missing: 10, gaps: [gap(90, 100)] });
    const snapshot = at(300, lackOf(gap(5, 6, true), gap(150, 190, true)));
    expect(own.isBehind(snapshot.forSnapshot())).toBe(true);
  });
});

it.each([
  ['overlap', [0, 3, false, 2, 4, false]],
  ['are empty', [3, 3, false]],
  ['end after the position', [3, 1_001, false]],
  ['are incomplete', [3]],
  ['are too many', range(0, 257).flatMap((index) => [index, index + 1, false])],
])('refuses the head of a snapshot whose gaps %s', (_, gaps) => {
  const position = [idToBytes(LOG.producer), LOG.log, 1_000, false, 5, 0, gaps];
  expect(() => readPositions([position])).toThrow(DecodeError);
});
