import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { AbortedError } from '../src/errors.ts';
import { Queue } from '../src/queue.ts';

const bySize = (item: number): number => item;

describe('a queue', () => {
  it('returns the items in order, and accepts no more than its limits allow', async () => {
    const operations = fc.array(fc.oneof(fc.integer({ min: 1, max: 12 }), fc.constant('take' as const)));
    await fc.assert(
      fc.property(operations, fc.integer({ min: 1, max: 5 }), (steps, maxItems) => {
        const queue = new Queue<number>({ maxItems, maxBytes: 10, sizeOf: bySize });
        const model: number[] = [];
        for (const step of steps) {
          const bytes = model.reduce((sum, item) => sum + item, 0);
          if (step === 'take') expect(queue.tryTake()).toBe(model.shift());
          else {
            const hasRoom = model.length === 0 || (model.length < maxItems && bytes + step <= 10);
            expect(queue.tryPush(step)).toBe(hasRoom);
            if (hasRoom) model.push(step);
          }
          expect([queue.length, queue.bytes]).toEqual([model.length, model.reduce((a, b) => a + b, 0)]);
        }
      }),
    );
  });

  it('lets a caller wait until there is room', async () => {
    const queue = new Queue<number>({ maxBytes: 10, sizeOf: bySize });
    for (const item of [4, 4]) queue.tryPush(item);
    const pushed = queue.push(8);
    queue.tryTake();
    queue.tryTake();
    await pushed;
    expect(queue.tryTake()).toBe(8);
  });

  it('does not add the item of a caller that has stopped waiting', async () => {
    const queue = new Queue<number>({ maxItems: 1 });
    queue.tryPush(1);
    const abort = new AbortController();
    const pushed = queue.push(2, { signal: abort.signal });
    abort.abort();
    await expect(pushed).rejects.toBeInstanceOf(AbortedError);
    expect([queue.tryTake(), queue.tryTake()]).toEqual([1, undefined]);
  });

  it('is iterated until it is closed and empty', async () => {
    const queue = new Queue<number>();
    const read = Array.fromAsync(queue);
    for (const item of [1, 2]) queue.tryPush(item);
    await Promise.resolve();
    queue.tryPush(3);
    queue.close();
    expect(queue.tryPush(4)).toBe(false);
    expect(await read).toEqual([1, 2, 3]);
  });
});
