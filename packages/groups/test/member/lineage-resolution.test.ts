import { systemRuntime } from '@mosaik/primitives';
import type { LogIndex, LogPosition, Term } from '@mosaik/raft';
import { expect, it } from 'vitest';
import type { MemberContext } from '../../src/member/context.ts';
import type { LogIncarnation } from '../../src/member/incarnation/log-incarnation.ts';
import { LineageResolution } from '../../src/member/integrity/lineage-resolution.ts';
import type { BondedPeer } from '../../src/member/peers.ts';
import { createLineage } from '../../src/wire/lineage.ts';

const lineage = createLineage(systemRuntime);

interface Log {
  readonly commit: number;
  readonly durable: number;
  /** Index of the last stored entry. The first ten are of term 1, the others of term 2. */
  readonly stored: number;
}

/** Whether a member in term 2 discards its log when it meets one whose log continues in term 3 after an index. */
function isDiscarded({ commit, durable, stored }: Log, othersEnd: number): boolean {
  let isDiscarded = false;
  const replacement = {
    isRunning: false,
    start: () => {
      isDiscarded = true;
    },
  };
  const resolution = new LineageResolution(
    { id: 'group', runtime: systemRuntime } as unknown as MemberContext,
    { replacement } as unknown as ConstructorParameters<typeof LineageResolution>[1],
  );
  const status = { term: 2, commit, durable, lastIndex: commit };
  const termAt = (index: number): number | undefined => (index > stored ? undefined : index <= 10 ? 1 : 2);
  const ends = [10, othersEnd, othersEnd + 1].map(
    (index, place): LogPosition => ({ index: index as LogIndex, term: (place + 1) as Term }),
  );
  resolution.requireKept(
    { works: { lineage, replica: { status } }, opened: { log: { termAt } } } as unknown as LogIncarnation,
    { bond: { isWriter: true }, status: { lineage, ends } } as unknown as BondedPeer,
  );
  return isDiscarded;
}

it('A member whose committed entries the group has lost discards its log', () => {
  const log = { commit: 100, durable: 100, stored: 100 };
  expect([99, 100, 101].map((end) => isDiscarded(log, end))).toEqual([true, false, false]);
});

it('A member that is still storing a snapshot of the group does not conclude that the group has lost entries', () => {
  expect(isDiscarded({ commit: 100, durable: 50, stored: 50 }, 100)).toBe(false);
});
