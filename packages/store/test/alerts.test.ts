import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it, onTestFinished } from 'vitest';
import { memory } from '../src/index.ts';
import { LogDisk } from './simulated-disk.ts';
import { inWorld, startNodes } from './support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (state: number, n: number) => state + n };

function collectAlerts(): readonly string[] {
  const alerts: string[] = [];
  onTestFinished(setLogSink(({ message }) => void alerts.push(message)));
  return alerts;
}

it('a view reports once that its disk has no room for its snapshots', () => {
  const alerts = collectAlerts();
  return inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).sendMany([1, 2, 3]);
    const disk = Object.assign(new LogDisk(), { isFull: true });
    const storage = disk.mount(node.host.runtime);
    const view = node.store.view(Numbers, { ...sum, storage, snapshotEvery: 1 });
    await view.when().caughtUp();
    await view.close();
    expect(alerts).toEqual([expect.stringMatching(/view "sum" cannot be saved: .*no space/)]);
  });
});

it('a view reports that its state cannot be encoded when it is closed', () => {
  const alerts = collectAlerts();
  return inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    const dated = { initial: (): Date | null => null, apply: (_: unknown, n: number) => new Date(n) };
    const view = node.store.view(Numbers, { ...sum, ...dated, storage: memory() });
    await view.when().caughtUp();
    await node.streams.producer(Numbers).send(1);
    await view.when().reaches(1);
    await view.close();
    expect(alerts).toEqual([expect.stringMatching(/view "sum" cannot be saved: Date/)]);
  });
});

it.each(['full', 'unable to open logs'])('a mirror reports once that its disk is %s', async (problem) => {
  const alerts = collectAlerts();
  await inWorld({ seed: 1 }, async (world) => {
    const { producer, mirror } = await startNodes(world, 'producer', 'mirror');
    await producer.store.retain(Numbers, { storage: memory() });
    await producer.streams.producer(Numbers).send(1);
    const storage = Object.assign(new LogDisk(), { isFull: problem === 'full' }).mount(mirror.host.runtime);
    if (problem !== 'full') storage.openMirror = () => Promise.reject(new Error('the log is damaged'));
    await mirror.store.retain(Numbers, { storage, mirror: true });
    await world.sleep(10_000);
    expect(alerts).toEqual([expect.stringContaining('the mirror of "numbers" cannot store')]);
  });
});
