import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { dataIn, inWorld, range, startNodes, takeToMark } from '../support/cluster.ts';

const Lines = stream<string>('lines');

it.each([10_000_000, 2_000_000])(
  'a closing node lets a mirror read the rest of its log in memory at %d bytes/s',
  async (bytesPerSecond) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { origin, mirror } = await startNodes(world, 'origin', 'mirror');
      await origin.store.retain(Lines, { storage: memory() });
      await mirror.store.retain(Lines, { storage: memory(), mirror: true });
      const producer = origin.streams.producer(Lines);
      await producer.send('first');
      await world.sleep(5_000);
      world.faults.slow(origin.host, mirror.host, { bytesPerSecond });
      await producer.sendMany(range(0, 2_000).map((line) => `${line} `.repeat(2_000)));
      await origin.streams.close();
      await origin.store.close();
      await world.sleep(10_000);
      expect(dataIn(await takeToMark(mirror.store.replay(Lines)))).toHaveLength(2_001);
    });
  },
);

it('sends that wait for room fail when the stream is no longer retained', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { origin, reader } = await startNodes(world, 'origin', 'reader');
    const storage = new LogDisk().mount(origin.host.runtime);
    const retained = await origin.store.retain(Lines, { storage, replicas: 2 });
    const producer = origin.streams.producer(Lines);
    void Array.fromAsync(reader.streams.consumer(Lines)).catch(() => {});
    const sends = Promise.allSettled(range(0, 200).map(() => producer.send('x'.repeat(100_000))));
    await world.sleep(1_000);
    await retained.close();
    expect((await sends).filter(({ status }) => status === 'fulfilled')).toEqual([]);
  }));

it('sends resolve without an alert after a mirror has skipped the end of the log during a partition', () =>
  inWorld({ seed: 1 }, async (world) => {
    const alerts: string[] = [];
    using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
    const { mirroring, caching, producing } = await startNodes(world, 'mirroring', 'caching', 'producing');
    await producing.store.retain(Lines, {
      storage: new LogDisk().mount(producing.host.runtime),
      replicas: 2,
    });
    const producer = producing.streams.producer(Lines);
    const disk = new LogDisk();
    const mirror = () =>
      mirroring.store.retain(Lines, { storage: disk.mount(mirroring.host.runtime), mirror: true });
    const earlier = await mirror();
    await producer.send('first');
    await earlier.close();
    await caching.store.retain(Lines, { storage: memory(), mirror: true, retention: { maxAgeMs: 10_000 } });
    let isSent = false;
    void producer.sendMany(['second', 'third']).then(() => {
      isSent = true;
    });
    await world.sleep(60_000);
    const cut = world.faults.partition([producing.host], [mirroring.host, caching.host]);
    await mirror();
    await world.sleep(600_000);
    cut.heal();
    await world.until(() => isSent, { withinMs: 120_000 });
    expect(alerts).not.toContainEqual(expect.stringContaining('cannot store the log'));
  }));
