import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, restart, startNodes } from '../support/cluster.ts';

const Tasks = stream<number>('tasks');

it.each([
  ['a gap for the data that it has missed', [2, 3], [{ type: 'gap', from: 1, to: 3 }]],
  ['no gap if it has missed nothing', [], []],
])('after a restart of the producer, the share of a retained stream gets %s', async (_, missed, gaps) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producing, working } = await startNodes(world, 'producing', 'working');
    const disk = new LogDisk();
    await producing.store.retain(Tasks, { storage: disk.mount(producing.host.runtime) });
    const worker = working.streams.consumer(Tasks, { share: 'workers' });
    const records: unknown[] = [];
    const reading = (async () => {
      for await (const record of worker.records()) records.push(record);
    })();
    const first = producing.streams.producer(Tasks);
    await first.when().subscribed();
    await first.send(1);
    await world.until(() => records.length === 1);

    const again = await restart(producing);
    await again.store.retain(Tasks, { storage: disk.mount(again.host.runtime) });
    const producer = again.streams.producer(Tasks);
    await producer.sendMany(missed);
    await producer.when().subscribed();
    await producer.send(4);
    await world.sleep(1_000);
    expect(records).toMatchObject([{ datum: 1 }, ...gaps, { datum: 4 }]);
    await worker.close();
    await reading;
  });
});
