import { expect, it } from 'vitest';
import { BlockLimit } from '../../src/producer/block-limit.ts';

/** Counts the datums of 2 bytes that fill a block if each matches the different criteria of all consumers. */
function datumsPerBlock(limit: BlockLimit, consumers: number): number {
  const sets = Array.from({ length: consumers }, (_, index) => new Set([index]));
  limit.setConsumers({ all: consumers, withCriteria: consumers });
  limit.reset();
  let count = 0;
  for (; !limit.isReached(2 * count); count++) {
    limit.setDatum(2, false);
    for (const set of sets) limit.addMatch(set);
  }
  return count;
}

it('a block of small datums ends after a constant number of copies, however many consumers they match', () => {
  const limit = new BlockLimit({ copiedBytes: 1024 ** 3, hasJournal: false });
  for (let block = 0; block < 4; block++) datumsPerBlock(limit, 16);
  expect([16, 512, 16].map((consumers) => datumsPerBlock(limit, consumers))).toEqual([2_048, 64, 2_048]);
});

it('the number of copies in a block doubles with each full block, up to its maximum', () => {
  const limit = new BlockLimit({ copiedBytes: 1024 ** 3, hasJournal: false });
  const blocks = Array.from({ length: 6 }, () => datumsPerBlock(limit, 16));
  expect(blocks).toEqual([128, 256, 512, 1_024, 2_048, 2_048]);
});
