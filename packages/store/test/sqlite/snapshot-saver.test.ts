import { expect, it } from 'vitest';
import { SnapshotSaver } from '../../src/sqlite/snapshot-saver.ts';
import type { StoreWorkers } from '../../src/sqlite/store-workers.ts';

const SMALL = new Uint8Array(1);
const LARGE = new Uint8Array(5 * 1024 * 1024);

/** Starts all saves at once, and returns their positions in the order in which they are completed. */
async function orderOf(...saves: readonly (readonly [string, Uint8Array])[]): Promise<number[]> {
  const saver = new SnapshotSaver({ write: async () => 1 } as unknown as StoreWorkers);
  const order: number[] = [];
  await Promise.all(saves.map((save, index) => saver.save(...save).then(() => order.push(index))));
  return order;
}

it('saves a small snapshot before the large one of another view has ended', async () => {
  expect(await orderOf(['a', LARGE], ['b', SMALL])).toEqual([1, 0]);
});

it('keeps the order of the snapshots of one view, whatever their sizes are', async () => {
  expect(await orderOf(['a', LARGE], ['a', SMALL], ['a', LARGE], ['a', SMALL])).toEqual([0, 1, 2, 3]);
});
