import { DecodeError, idToBytes, type PeerId } from '@mosaik/primitives';
import type { Epoch } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { gapsExcept, withGap } from '../../src/view/gap-list.ts';
import { isSamePlace } from '../../src/view/snapshot.ts';
import { type Lack, readPositions, type ViewGap } from '../../src/wire/snapshots.ts';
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

it('a view lists the newest 256 gaps of a log, and counts all', () => {
  const gaps = range(0, 300).map((index) => gap(2 * index, 2 * index + 1));
  expect(lackOf(...gaps)).toEqual({ missing: 300, invalid: 0, gaps: gaps.slice(44) });
});

it('the known gaps of a view divide and shorten those of a snapshot', () => {
  const known = [gap(0, 2), gap(4, 6, true), gap(9, 12), gap(20, 30)];
  expect(gapsExcept([gap(1, 10), gap(11, 14, true), gap(21, 22)], known)).toEqual([
    gap(2, 4),
    gap(6, 9),
    gap(12, 14, true),
  ]);
});

it('states that lack equal numbers of different datums are not compared for divergence', () => {
  const at = (from: number) => [{ ...LOG, next: 9, isOver: false, ...lackOf(gap(from, from + 2)) }];
  expect([isSamePlace(at(1), at(1)), isSamePlace(at(1), at(2))]).toEqual([true, false]);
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
