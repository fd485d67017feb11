import { ITEMS_PER_TURN, systemRuntime, TurnBudget, yieldNow } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { type Reading, serveReading } from '../../src/serve/reading.ts';

const BLOCKS = 15_000;

it('lets other events run while it sends thousands of small blocks of one read', async () => {
  const bytes = new Uint8Array(16);
  const blocks = Array.from({ length: BLOCKS }, (_, first) => ({ first, next: first + 1, timeMs: 0, bytes }));
  const ending = new AbortController();
  let sent = 0;
  const reading = {
    log: {
      extent: { first: 0, next: BLOCKS },
      read: async () => blocks,
      reaches: async () => {},
      failedReads: { succeeded() {} },
    },
    link: { sendEncoded: async () => {}, trySendEncoded: () => true },
    from: 0 as Sequence,
    account: { links: 1 },
    budget: new TurnBudget(systemRuntime, ITEMS_PER_TURN),
    onStart: () => {},
    onSent: () => ++sent === BLOCKS && ending.abort(),
  };
  const served = serveReading(reading as unknown as Reading, ending.signal);
  await yieldNow(systemRuntime);
  expect(sent).toBeLessThan(2_500);
  await served;
  expect(sent).toBe(BLOCKS);
});

it('sends the blocks of a read if retention removes them while it is running', async () => {
  const extent = { first: 0, next: 1_000 };
  const ending = new AbortController();
  const sent: number[] = [];
  const read = async () => {
    const { first } = extent;
    extent.first += 10;
    if (extent.first === 30) ending.abort();
    return [{ first, next: first + 1, timeMs: 0, bytes: new Uint8Array(16) }];
  };
  const reading = {
    log: { extent, read, failedReads: { succeeded() {} } },
    link: { sendEncoded: async () => {}, trySendEncoded: () => true },
    from: 0 as Sequence,
    account: { links: 1 },
    budget: new TurnBudget(systemRuntime, ITEMS_PER_TURN),
    onStart: () => {},
    onSent: ({ first }: { first: number }) => sent.push(first),
  };
  await serveReading(reading as unknown as Reading, ending.signal);
  expect(sent).toEqual([0, 10, 20]);
});
