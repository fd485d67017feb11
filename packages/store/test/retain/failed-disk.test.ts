import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it, onTestFinished, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';

const STREAMS = range(0, 20).map((index) => stream<number>(`numbers ${index}`));

it.each(['mirrors', 'own logs'])(
  'the %s on a full disk share one probe a second, and all continue',
  async (kind) => {
    await inWorld({ seed: 1 }, async (world) => {
      onTestFinished(setLogSink(() => {}));
      const { producing, mirroring } = await startNodes(world, 'producing', 'mirroring');
      const disk = new LogDisk();
      const mirror = kind === 'mirrors';
      const node = mirror ? mirroring : producing;
      const storage = disk.mount(node.host.runtime);
      if (mirror) for (const each of STREAMS) await producing.store.retain(each, { storage: memory() });
      const logs = await Promise.all(STREAMS.map((each) => node.store.retain(each, { storage, mirror })));
      const producers = STREAMS.map((each) => producing.streams.producer(each));
      await world.sleep(3_000);
      disk.isFull = true;
      for (const producer of producers)
        await Promise.all([producer.send(1).catch(() => {}), world.sleep(50)]);
      await world.sleep(5_000);
      const saves = vi.spyOn(storage, 'saveSnapshot');
      await world.sleep(10_000);
      expect(saves.mock.calls.length).toBeLessThanOrEqual(10);
      disk.isFull = false;
      await world.sleep(1_500);
      await Promise.all(producers.map((producer) => producer.send(2)));
      const count = mirror ? 2 : 1;
      await world.until(() => logs.every(({ logs }) => logs[0]?.extent.next === count), { withinMs: 2_000 });
    });
  },
);

it('closing a log on a full disk waits for the running probe, and starts no further one', () =>
  inWorld({ seed: 1 }, async (world) => {
    onTestFinished(setLogSink(() => {}));
    const { producing } = await startNodes(world, 'producing');
    const disk = new LogDisk();
    const storage = disk.mount(producing.host.runtime);
    const Numbers = stream<number>('numbers');
    const retained = await producing.store.retain(Numbers, { storage });
    let running = 0;
    const saves = vi.spyOn(storage, 'saveSnapshot').mockImplementation(async () => {
      running++;
      await world.sleep(500);
      running--;
      throw new Error('no space is left');
    });
    disk.isFull = true;
    await expect(producing.streams.producer(Numbers).send(1)).rejects.toThrow();
    await world.until(() => running === 1, { withinMs: 2_000 });
    await retained.close();
    expect(running).toBe(0);
    await world.sleep(5_000);
    expect(saves).toHaveBeenCalledTimes(1);
  }));
