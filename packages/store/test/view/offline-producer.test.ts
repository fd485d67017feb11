import { stream } from '@mosaik/streams';
import { it } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, restart, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (total: number, one: number) => total + one };

it('a view saves the snapshot of a peer, although its producer is offline', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second, producing } = await startNodes(world, 'first', 'second', 'producing');
    await producing.store.retain(Numbers, { storage: memory() });
    await producing.streams.producer(Numbers).sendMany([1, 2, 3]);
    await first.store.view(Numbers, sum).when().caughtUp();
    producing.host.crash();
    await world.sleep(10_000);
    const disk = new LogDisk();
    const view = second.store.view(Numbers, { ...sum, storage: disk.mount(second.host.runtime) });
    await view.when().reaches(3);
    await view.close();
    first.host.crash();
    const { store, host } = await restart(second);
    const again = store.view(Numbers, { ...sum, storage: disk.mount(host.runtime) });
    await world.until(() => again.state === 6, { withinMs: 10_000 });
  }));
