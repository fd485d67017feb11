import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Appender, type AppendOrigin } from '../../src/sqlite/appender.ts';
import { HEAD_NUMBERS } from '../../src/sqlite/messages.ts';

/** An appender whose disk writes a batch only on request. */
function setup() {
  const batches: (() => void)[] = [];
  /** The offsets of the written blocks, by log. */
  const written = new Map<number, number[]>();
  const appender = new Appender(async ({ heads }) => {
    await new Promise<void>((resolve) => batches.push(resolve));
    for (let at = 0; at < heads.length; at += HEAD_NUMBERS)
      written.get(heads[at] as number)?.push(heads[at + 1] as number);
  });
  const append = (log: number, count: number, bytes: Uint8Array): Promise<unknown> => {
    written.set(log, []);
    const origin: AppendOrigin = { log, failure: undefined, settle() {}, fail() {} };
    const blocks = offsets(count).map((first) => ({ first, next: first + 1, count: 1, timeMs: 0, bytes }));
    return Promise.all(blocks.map((block) => appender.append(origin, { block, position: 0 })));
  };
  /** Returns the number of batches that were written until `isDone` held. */
  const writeUntil = async (isDone: () => boolean): Promise<number> => {
    let count = 0;
    for (await turn(); !isDone(); await turn(), count++) (batches.shift() as () => void)();
    return count;
  };
  return { written, append, writeUntil, isIdle: () => batches.length === 0 };
}

const offsets = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

it.each([
  { blocks: 128, bytes: 64 * 1024 },
  { blocks: 8_000, bytes: 100 },
])('writes a quiet log before the backlogs of ten others, with blocks of $bytes bytes', async (load) => {
  const { written, append, writeUntil, isIdle } = setup();
  const bytes = new Uint8Array(load.bytes);
  const backlogs = offsets(10).map((log) => append(log, load.blocks, bytes));
  await turn();
  const quiet = append(10, 1, bytes);
  // Four batches are already in flight.
  expect(await writeUntil(() => written.get(10)?.length === 1)).toBe(5);
  expect(await writeUntil(isIdle)).toBeGreaterThan(10);
  await Promise.all([quiet, ...backlogs]);
  for (const log of offsets(10)) expect(written.get(log)).toEqual(offsets(load.blocks));
});
