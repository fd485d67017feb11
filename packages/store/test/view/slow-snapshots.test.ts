import type { Codec, Runtime } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, restart, startNodes } from '../support/cluster.ts';

const Amounts = stream<number>('amounts');
const sum = {
  name: 'sum',
  version: 1,
  initial: () => 0,
  apply: (total: number, amount: number) => total + amount,
  snapshotEvery: 100,
};
const BURST = new Array<number>(1_050).fill(1);

/** Returns a codec whose encoding advances the clock of a node. */
function slowCodec(runtime: Runtime, encodingMs: number, bytes = 8): Codec<number> {
  const now = runtime.now.bind(runtime);
  let spentMs = 0;
  runtime.now = () => now() + spentMs;
  return {
    name: 'slow',
    encode(total) {
      spentMs += encodingMs;
      const encoded = new Uint8Array(bytes);
      new DataView(encoded.buffer).setFloat64(0, total);
      return encoded;
    },
    decode: ({ buffer, byteOffset }) => new DataView(buffer, byteOffset).getFloat64(0),
  };
}

describe('a view that has skipped slow snapshots during a burst', () => {
  it('saves its state soon afterwards, so that it survives a crash', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, viewer } = await startNodes(world, 'producerNode', 'viewer');
      await producerNode.store.retain(Amounts, { storage: memory() });
      const disk = new LogDisk();
      // A state of this size is due by time only every 100 s.
      const open = ({ store, host: { runtime } }: typeof viewer) =>
        store.view(Amounts, { ...sum, storage: disk.mount(runtime), codec: slowCodec(runtime, 500, 1e7) });
      const view = open(viewer);
      await view.when().caughtUp();
      await producerNode.streams.producer(Amounts).sendMany(BURST);
      await view.when().reaches(BURST.length);
      expect(view.stats.snapshots).toBe(1);
      await world.sleep(40_000);
      viewer.host.crash();
      const restarted = open(await restart(viewer, producerNode));
      await restarted.when().caughtUp();
      expect(restarted.stats.restored).toBe(BURST.length);
    }));

  it('finds a divergence from a node of another speed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producerNode, fast, slow } = await startNodes(world, 'producerNode', 'fast', 'slow');
      await producerNode.store.retain(Amounts, { storage: memory() });
      const views = [
        fast.store.view(Amounts, { ...sum, codec: slowCodec(fast.host.runtime, 150) }),
        slow.store.view(Amounts, { ...sum, apply: () => 7, codec: slowCodec(slow.host.runtime, 400) }),
      ];
      await Promise.all(views.map((view) => view.when().caughtUp()));
      await producerNode.streams.producer(Amounts).sendMany(BURST);
      await world.sleep(120_000);
      expect(views.some((view) => view.stats.divergences > 0)).toBe(true);
    }));
});
