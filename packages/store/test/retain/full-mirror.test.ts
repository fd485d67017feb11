import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { describe, expect, it, onTestFinished } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, startNodes, takeData } from '../support/cluster.ts';

const Blobs = stream<Uint8Array>('blobs');
const Numbers = stream<number>('numbers');

describe('after the disk of a mirror was full', () => {
  it('the mirror confirms a datum that is larger than its buffer', () =>
    inWorld({ seed: 1 }, async (world) => {
      onTestFinished(setLogSink(() => {}));
      const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
      const disk = new LogDisk();
      await producing.store.retain(Blobs, {
        storage: new LogDisk().mount(producing.host.runtime),
        replicas: 2,
      });
      const copy = await mirroring.store.retain(Blobs, {
        storage: disk.mount(mirroring.host.runtime),
        mirror: true,
      });
      const producer = producing.streams.producer(Blobs);
      await producer.send(new Uint8Array(1));
      disk.isFull = true;
      const sent = producer.send(new Uint8Array(9 * 1024 * 1024));
      await world.sleep(3_000);
      disk.isFull = false;
      await world.until(() => copy.logs[0]?.extent.next === 2, { withinMs: 30_000 });
      await sent;
    }));

  it('a replay that follows the mirror continues', () =>
    inWorld({ seed: 1 }, async (world) => {
      onTestFinished(setLogSink(() => {}));
      const { producing, mirroring, reading } = await startNodes(world, 'producing', 'mirroring', 'reading');
      const disk = new LogDisk();
      const mirror = mirroring.transport.local.peerId;
      await producing.store.retain(Numbers, { storage: memory(), acceptIf: ({ peer }) => peer === mirror });
      await mirroring.store.retain(Numbers, { storage: disk.mount(mirroring.host.runtime), mirror: true });
      const producer = producing.streams.producer(Numbers);
      await producer.send(1);
      const replay = reading.store.replay(Numbers);
      await takeData(replay, 1);
      disk.isFull = true;
      await producer.send(2);
      await world.sleep(3_000);
      disk.isFull = false;
      expect(await Promise.race([takeData(replay, 1), world.sleep(30_000)])).toEqual([2]);
    }));
});
