import { expect, it } from 'vitest';
import { FailedReads } from '../../src/serve/failed-reads.ts';
import { blockOf } from '../compliance/kit.ts';

function start() {
  let nowMs = 0;
  const reads = new FailedReads({ now: () => nowMs });
  const fail = (atMs: number, first: number): boolean => {
    nowMs = atMs;
    return reads.add({ first, next: first + 1 });
  };
  return { reads, fail };
}

it('data counts as damaged after five seconds, also if the position of the reader moves', () => {
  const { fail } = start();
  expect([fail(0, 10), fail(4_000, 11), fail(5_000, 12)]).toEqual([false, false, true]);
});

it('further damage of a log is skipped at once, although sound blocks lie in between', () => {
  const { reads, fail } = start();
  expect([fail(0, 10), fail(5_000, 10)]).toEqual([false, true]);
  reads.succeeded(blockOf(11, 20));
  expect(fail(5_001, 20)).toBe(true);
});

it('a failed read no longer counts after its data was read, or after a long time', () => {
  const { reads, fail } = start();
  fail(0, 10);
  reads.succeeded(blockOf(5, 15));
  expect([fail(6_000, 10), fail(30_000, 10)]).toEqual([false, false]);
});
