import { uniqueId, yieldNow } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, range, restart, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (state: number, n: number) => state + n };

it.each([0, 500])(
  'a snapshot of a view that opens after %d others does not replace its stored state',
  async (count) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { node } = await startNodes(world, 'node');
      await node.store.retain(Numbers, { storage: memory() });
      await node.streams.producer(Numbers).sendMany([1, 2, 3]);
      const disk = new LogDisk();
      const earlier = node.store.view(Numbers, { ...sum, storage: disk.mount(node.host.runtime) });
      await earlier.when().caughtUp();
      await earlier.close();
      const stored = new Map(disk.snapshots);
      // Only the snapshot is left, because the log was in memory.
      const { store, host } = await restart(node);
      for (const other of range(0, count)) store.view(Numbers, { ...sum, name: `other ${other}` });
      const view = store.view(Numbers, { ...sum, storage: disk.mount(host.runtime) });
      await view.snapshot();
      await world.sleep(1_000);
      expect(disk.snapshots).toEqual(stored);
      expect(view.state).toBe(6);
    });
  },
);

it('views that have not begun when their store closes do not fail', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    const views = range(0, 200).map((index) => node.store.view(Numbers, { ...sum, name: `sum ${index}` }));
    const waits = Promise.allSettled(views.map((view) => view.when().reaches(1)));
    for (const _ of range(0, 10)) await yieldNow(node.host.runtime);
    await node.store.close();
    for (const wait of await waits)
      expect(wait).toMatchObject({
        reason: { message: expect.stringMatching(/the view sum \d+ is closed/) },
      });
  }));

it('a view begins when its own node starts to retain the stream', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const view = node.store.view(Numbers, sum);
    await world.sleep(15_000);
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).sendMany([1, 2]);
    await world.until(() => view.state === 3, { withinMs: 100 });
  });
});

it('a new view waits for the slow ticket check of the only node that has a snapshot', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { producing, viewing, late } = await startNodes(world, 'producing', 'viewing', 'late');
    const ticket = { class: uniqueId('role'), data: new Uint8Array() };
    const isValid = (): Promise<boolean> => world.sleep(500).then(() => true);
    const Guarded = stream<number>('guarded', {
      producersNeed: { class: ticket.class, signature: 'any', isValid },
    });
    for (const { discovery } of [producing, viewing]) discovery.addTicket(ticket);
    await producing.store.retain(Guarded, { storage: memory() });
    await producing.streams.producer(Guarded).sendMany([1, 2]);
    await viewing.store.view(Guarded, sum).when().reaches(2);
    await producing.store.close();
    await world.sleep(1_000);
    const view = late.store.view(Guarded, sum);
    await world.until(() => view.state === 3, { withinMs: 5_000 });
  });
});

it('a view has not caught up while the ticket of another producer is being checked', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { reading, other } = await startNodes(world, 'reading', 'other');
    const ticket = { class: uniqueId('role'), data: new Uint8Array() };
    const isValid = (): Promise<boolean> => world.sleep(3_000).then(() => true);
    const Guarded = stream<number>('guarded', {
      producersNeed: { class: ticket.class, signature: 'any', isValid },
    });
    for (const { discovery, store, streams } of [reading, other]) {
      discovery.addTicket(ticket);
      await store.retain(Guarded, { storage: memory() });
      await streams.producer(Guarded).send(1);
    }
    await world.sleep(1_000);
    const view = reading.store.view(Guarded, sum);
    await view.when().caughtUp();
    expect(view.state).toBe(2);
  });
});

it('a view catches up while new nodes without valid tickets keep offering the stream', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const ticket = { class: uniqueId('role'), data: new Uint8Array() };
    const strangers = Array.from({ length: 8 }, (_, index) => `stranger${index}`);
    const nodes = await startNodes(world, 'reading', ...strangers);
    const reading = nodes['reading']!;
    const isValid = (): Promise<boolean> => world.sleep(4_000).then(() => false);
    const producersNeed = { class: ticket.class, signature: 'any', isValid };
    await reading.store.retain(stream<number>('guarded'), { storage: memory() });
    await reading.streams.producer(stream<number>('guarded')).send(1);
    const offered = (async () => {
      for (const name of strangers) {
        nodes[name]?.discovery.addTicket(ticket);
        await nodes[name]?.store.retain(stream<number>('guarded'), { storage: memory() });
        await world.sleep(3_000);
      }
    })();
    await world.sleep(1_000);
    const view = reading.store.view(stream<number>('guarded', { producersNeed }), sum);
    await world.until(() => view.when().caughtUp().isMet, { withinMs: 15_000 });
    await offered;
  });
});

it('a view can take a snapshot of a state that contains the deepest legal datum', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const Documents = stream<unknown>('documents');
    const nested = (depth: number): unknown => (depth === 0 ? 0 : [nested(depth - 1)]);
    await node.store.retain(Documents, { storage: memory() });
    await node.streams.producer(Documents).send(nested(64));
    const options = {
      name: 'all',
      version: 1,
      storage: memory(),
      initial: () => ({ all: [] as unknown[] }),
      apply: ({ all }: { all: unknown[] }, one: unknown) => ({ all: [...all, one] }),
    };
    const view = node.store.view(Documents, options);
    await view.when().caughtUp();
    await view.snapshot();
    expect(view.state.all).toEqual([nested(64)]);
  });
});
