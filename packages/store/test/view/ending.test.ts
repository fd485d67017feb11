import { stream } from '@mosaik/streams';
import { expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, startNodes, takeErrors } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (state: number, n: number) => state + n };

it('closing the store waits for the last snapshot of a view that is already closing', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    const disk = new LogDisk();
    const view = node.store.view(Numbers, { ...sum, storage: disk.mount(node.host.runtime) });
    await view.when().caughtUp();
    await view.snapshot();
    const stored = new Map(disk.snapshots);
    await node.streams.producer(Numbers).sendMany([1, 2, 3]);
    await view.when().reaches(3);
    void view.close();
    await node.store.close();
    expect(disk.snapshots).not.toEqual(stored);
  }));

it('a snapshot of a closed view does not use its storage', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const disk = new LogDisk();
    const view = node.store.view(Numbers, { ...sum, storage: disk.mount(node.host.runtime) });
    await view.close();
    await view.snapshot();
    expect(disk.snapshots.size).toBe(0);
  }));

it('a view whose apply has thrown makes no snapshot of its partly changed state', async () => {
  const run = inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).sendMany([1, 2]);
    const disk = new LogDisk();
    const view = node.store.view(Numbers, {
      ...sum,
      storage: disk.mount(node.host.runtime),
      initial: () => ({ total: 0 }),
      apply(state, n) {
        state.total += n;
        if (n === 2) throw new Error('a bug in apply');
        return state;
      },
    });
    await expect(view.when().caughtUp().wait()).rejects.toThrow('a bug in apply');
    await expect(view.snapshot()).rejects.toThrow('a bug in apply');
    expect(disk.snapshots.size).toBe(0);
  });
  // The store also reports the failure to its `onError`.
  await expect(run).rejects.toThrow('node store/view sum/view: a bug in apply');
});

it('a view that is closed by its apply, which then throws, does not store its partly changed state', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).sendMany([1, 2]);
    const disk = new LogDisk();
    const view = node.store.view(Numbers, {
      ...sum,
      storage: disk.mount(node.host.runtime),
      initial: () => ({ total: 0 }),
      apply(state, n) {
        state.total += n;
        if (n === 1) return state;
        void view.close();
        throw new Error('a bug in apply');
      },
    });
    await world.sleep(5_000);
    expect([view.stats.applied, disk.snapshots.size]).toEqual([1, 0]);
  }));

it('the changes of a view that is closed during a backlog end with its last state', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    await node.streams.producer(Numbers).sendMany(Array(100).fill(1));
    const view = node.store.view(Numbers, {
      ...sum,
      apply(state, n) {
        if (state === 20) void view.close();
        return state + n;
      },
    });
    expect((await Array.fromAsync(view.changes())).at(-1)).toBe(21);
  }));

it('return() ends the changes of a view while next() waits for one', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const changes = node.store.view(Numbers, sum).changes();
    await changes.next();
    const waiting = changes.next();
    await changes.return();
    expect(await waiting).toEqual({ done: true, value: undefined });
  }));

it('the changes of a view reject when apply has thrown', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Numbers, { storage: memory() });
    const apply = (): number => {
      throw new Error('a bug');
    };
    const view = node.store.view(Numbers, { ...sum, apply });
    const ended = expect(Array.fromAsync(view.changes())).rejects.toThrow('a bug');
    await node.streams.producer(Numbers).send(1);
    await ended;
    await view.close();
    expect(takeErrors()).toHaveLength(1);
  });
});
