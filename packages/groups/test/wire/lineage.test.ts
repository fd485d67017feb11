import { systemRuntime } from '@mosaik/primitives';
import type { LogIndex, Term } from '@mosaik/raft';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  commonEnd,
  continuedIn,
  createLineage,
  endsOfTerms,
  recoveredLineage,
} from '../../src/wire/lineage.ts';

/** The terms of the entries of a log, from index 1 on. */
type Terms = readonly number[];

/** Returns the term of an entry. Entries before `base` were pruned. */
const termsOf =
  (terms: Terms, base = 0) =>
  (index: LogIndex): Term | undefined =>
    index < base ? undefined : ((index === 0 ? 0 : terms[index - 1]) as Term | undefined);

/** Logs that end in different leaders' terms: odd ones for one log, even ones for the other. */
const after = (common: Terms, steps: readonly number[], isOdd: boolean): Terms => {
  let term = 2 * Math.ceil((common.at(-1) ?? 0) / 2) + (isOdd ? 1 : 2);
  return [...common, ...steps.map((step) => (term += 2 * step))];
};

it('Members find the last entry that their log has in common with the one that is kept', async () => {
  const steps = fc.array(fc.integer({ min: 0, max: 1 }), { maxLength: 7 });
  const logs = fc.record({
    shared: steps,
    own: steps,
    others: steps,
    pruned: fc.nat(14),
    missing: fc.nat(7),
  });
  const lineage = createLineage(systemRuntime);
  await fc.assert(
    fc.property(logs, ({ shared, own, others, pruned, missing }) => {
      const leaders = after([], shared, true);
      const kept = after(leaders, others, false);
      // The member may also lack the latest entries that both leaders had.
      const common = leaders.slice(0, Math.max(0, leaders.length - missing));
      const lost = missing > 0 ? common : after(common, own, true);
      const base = Math.min(pruned, kept.length);
      const ends = endsOfTerms(kept.length as LogIndex, termsOf(kept, base));
      const log = { lastIndex: lost.length as LogIndex, termAt: termsOf(lost) };
      const isKnown = common.length >= base;
      expect(commonEnd({ lost: lineage, kept: continuedIn(lineage, ends) }, log)).toBe(
        isKnown ? common.length : 0,
      );
    }),
  );
});

it('A member finds the last common entry if the group was recovered again from a pruned log', () => {
  const position = (index: number, term: number) => ({ index: index as LogIndex, term: term as Term });
  const founded = createLineage(systemRuntime);
  const first = recoveredLineage(founded, [position(0, 0), position(5, 1), position(9, 2)], systemRuntime);
  const second = recoveredLineage(first, [position(10, 0), position(11, 3)], systemRuntime);
  const log = { lastIndex: 7 as LogIndex, termAt: termsOf([1, 1, 1, 1, 1, 2, 2]) };
  expect(commonEnd({ lost: founded, kept: second }, log)).toBe(7);
});
