import { describe, expect, it } from 'vitest';
import { ITEMS_PER_TURN, inTurns } from '../src/runtime/turns.ts';
import { manualRuntime, settle } from './manual-runtime.ts';

const items = Array.from({ length: 2 * ITEMS_PER_TURN + 1 }, (_, index) => index);

describe('inTurns', () => {
  it('handles the first items at once, and the others in later turns of the event loop', async () => {
    const runtime = manualRuntime();
    const handled: number[] = [];
    const done = inTurns(runtime, items, (item) => handled.push(item));
    expect(handled).toHaveLength(ITEMS_PER_TURN);
    await settle();
    expect(handled).toHaveLength(ITEMS_PER_TURN);
    await runtime.advance(0);
    await done;
    expect(handled).toEqual(items);
  });

  it('handles all items before it reports that the promise of one was rejected', async () => {
    const runtime = manualRuntime();
    const handled: number[] = [];
    const done = inTurns(runtime, items, async (item) => {
      handled.push(item);
      if (item === 0) throw new Error('failed');
    });
    await Promise.all([expect(done).rejects.toThrow('failed'), runtime.advance(0)]);
    expect(handled).toEqual(items);
  });
});
