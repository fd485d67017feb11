import { sleep } from '@mosaik/primitives';
import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { Removals } from '../src/sqlite/removals.ts';

const STEPS = 100;
const STEP_MS = 2;

/** Removes a snapshot while the log grows by this much in each step. Returns the time in ms until the last step has ended. */
async function removalMs(addedBytes: number): Promise<number> {
  const world = createWorld({ seed: 1 });
  const { runtime } = world;
  await world.run(async () => {
    const ended = Promise.withResolvers<void>();
    let left = STEPS;
    const step = async (): Promise<'more' | undefined> => {
      removals.added(addedBytes);
      await sleep(runtime, STEP_MS);
      if (--left > 0) return 'more';
      ended.resolve();
      return undefined;
    };
    const removals = new Removals({ runtime, step, isClosing: () => false });
    removals.start({ kind: 'drop', snapshot: 1 });
    await ended.promise;
  });
  return world.now;
}

it('a removal from a log in SQLite takes a fifth of the time while the log is written', async () => {
  expect((await removalMs(1_000)) / (STEPS * STEP_MS)).toBeCloseTo(5, 1);
});

it('a removal from an idle log in SQLite does not rest', async () => {
  expect(await removalMs(0)).toBe(STEPS * STEP_MS);
});

it('a removal from a log in SQLite does not rest if the file would grow', async () => {
  expect(await removalMs(1024 ** 2)).toBe(STEPS * STEP_MS);
});
