import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (total: number, one: number) => total + one };

/** Lets a view make ten snapshots while its storage waits for `disk`. */
async function snapshotTenTimes(world: World, disk: Promise<void>) {
  const { node } = await startNodes(world, 'node');
  await node.store.retain(Numbers, { storage: memory() });
  const storage = memory();
  const save = vi.spyOn(storage, 'saveSnapshot').mockReturnValue(disk);
  node.store.view(Numbers, { ...sum, storage, snapshotEvery: 1 });
  const producer = node.streams.producer(Numbers);
  for (let count = 0; count < 10; count++) await producer.send(1).then(() => world.sleep(5_000));
  return { store: node.store, save };
}

it('a view writes only the newest of the snapshots that it has made while its disk hung', () =>
  inWorld({ seed: 1 }, async (world) => {
    const disk = Promise.withResolvers<void>();
    const { store, save } = await snapshotTenTimes(world, disk.promise);
    disk.resolve();
    await store.close();
    expect(save).toHaveBeenCalledTimes(2);
  }));

it('a store reports that closing waits for its disk, and closes when the disk responds', () =>
  inWorld({ seed: 1 }, async (world) => {
    const lines: string[] = [];
    using _sink = { [Symbol.dispose]: setLogSink(({ message }) => lines.push(message)) };
    const disk = Promise.withResolvers<void>();
    const { store, save } = await snapshotTenTimes(world, disk.promise);
    const closed = store.close();
    await world.sleep(60_000);
    expect(lines).toEqual([expect.stringContaining('still waits for its disk')]);
    disk.resolve();
    await closed;
    expect(save).toHaveBeenCalledTimes(2);
  }));
