import type { LogIndex } from '@mosaik/raft';
import { expect, it } from 'vitest';
import { ApplyBacklog } from '../../src/driver/backlog.ts';

/** Returns the sizes, in MiB, at which the backlog begins or ends. */
function changesAt(sizes: readonly number[], commit: number): number[] {
  const status = { applied: 1 as LogIndex, commit: commit as LogIndex, unappliedBytes: 0 };
  const backlog = new ApplyBacklog({ status, isBusyWithSnapshot: false });
  return sizes.filter((size) => {
    status.unappliedBytes = size * 1024 * 1024;
    return backlog.review();
  });
}

it('a backlog that varies around its limit is reported once, until it is nearly applied', () => {
  expect(changesAt([2, 9, 7, 10, 3, 0.5, 4], 2)).toEqual([9, 0.5]);
});

it('entries that wait for their commit are no backlog', () => {
  expect(changesAt([20], 1)).toEqual([]);
});
