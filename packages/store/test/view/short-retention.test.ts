import { stream } from '@mosaik/streams';
import { createWorld, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { LogDisk } from '../simulated-disk.ts';
import { inWorld, type Node, range, restart, startNodes, takeToMark, takeUntil } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (state: number, n: number) => state + n };
const retention = { maxAgeMs: 60_000 };
const EXPIRED_MS = 180_000;

async function startProducer({ store, streams }: Node) {
  await store.retain(Numbers, { storage: memory(), retention });
  return streams.producer(Numbers);
}

/** Starts a view whose gaps the test expects. */
function startView({ store }: Node, storage = memory()) {
  const view = store.view(Numbers, { ...sum, storage });
  view.events.subscribe();
  return view;
}

it('a view that is killed keeps data that is no longer retained', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producer, viewer } = await startNodes(world, 'producer', 'viewer');
    const disk = new LogDisk();
    const numbers = await startProducer(producer);
    await startView(viewer, disk.mount(viewer.host.runtime)).when().caughtUp();
    await numbers.send(7);
    await world.sleep(EXPIRED_MS);
    viewer.host.crash();
    const again = await restart(viewer, producer);
    const view = startView(again, disk.mount(again.host.runtime));
    await view.when().caughtUp();
    expect([view.state, view.stats.gaps]).toEqual([7, 0]);
  }));

it('a view whose apply has thrown does not save its half-changed state', async () => {
  const world = createWorld({ seed: 1 });
  await world.run(async () => {
    const { node } = await startNodes(world, 'node');
    const numbers = await startProducer(node);
    const apply = (state: { sum: number }, n: number) => {
      state.sum += n;
      if (n < 0) throw new Error('negative');
      return state;
    };
    const view = node.store.view(Numbers, { ...sum, initial: () => ({ sum: 0 }), apply, storage: memory() });
    await view.when().caughtUp();
    const { snapshots } = view.stats;
    await numbers.sendMany([1, -5]);
    await world.sleep(40_000);
    expect([view.why().text, view.stats.snapshots]).toEqual(['negative', snapshots]);
  });
});

describe('while another view lacks expired data', () => {
  /** Starts a complete view, which has applied 7, and later one without this datum. Both have applied 1 since. */
  async function startViews(world: World) {
    const nodes = await startNodes(world, 'producer', 'complete', 'lacking', 'late');
    const numbers = await startProducer(nodes.producer);
    const storage = memory();
    await numbers.send(7);
    const complete = startView(nodes.complete, storage);
    await complete.when().caughtUp();
    await world.sleep(EXPIRED_MS);
    await complete.close();
    await numbers.send(1);
    await world.sleep(5_000);
    const lacking = startView(nodes.lacking);
    await lacking.when().caughtUp();
    expect([lacking.state, lacking.stats.missing]).toEqual([1, 1]);
    await world.sleep(1_000);
    return { ...nodes, storage, numbers };
  }

  it('a view that restarts keeps its own state', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { complete, storage } = await startViews(world);
      const view = startView(complete, storage);
      await view.when().caughtUp();
      expect([view.state, view.stats.missing]).toEqual([8, 0]);
    }));

  it('a view that restarts after the retention takes that state, if it would lack more itself', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { complete, storage, numbers } = await startViews(world);
      await numbers.sendMany([10, 10, 10]);
      await world.sleep(EXPIRED_MS);
      const view = startView(complete, storage);
      await view.when().caughtUp();
      expect([view.state, view.stats.missing]).toEqual([31, 1]);
    }));

  it('a new view that has only this source reports what it lacks', () =>
    inWorld({ seed: 1 }, async (world) => {
      const view = startView((await startViews(world)).late);
      await view.when().caughtUp();
      expect([view.state, view.stats.missing]).toEqual([1, 1]);
      expect(view.why().text).toContain('the state lacks 1 datums');
    }));

  it.each([1, 2, 3, 4])('a new view prefers a complete state (seed %d)', async (seed) => {
    await inWorld({ seed }, async (world) => {
      const { complete, producer, late, storage } = await startViews(world);
      await startView(producer).when().caughtUp();
      await startView(complete, storage).when().caughtUp();
      await world.sleep(1_000);
      const view = startView(late);
      await view.when().caughtUp();
      expect(view.state).toBe(8);
    });
  });
});

describe('a mirror whose copies of a producer that has left are empty', () => {
  it('reports their data as a gap to a replay from a cursor', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { mirror, producer, reader } = await startNodes(world, 'mirror', 'producer', 'reader');
      await mirror.store.retain(Numbers, { storage: memory(), mirror: true, own: false, retention });
      const numbers = await startProducer(producer);
      await numbers.send(1);
      await world.sleep(1_000);
      const first = reader.store.replay(Numbers, { from: 'start' });
      await takeToMark(first);
      const { cursor } = first;
      await first.close();
      await numbers.sendMany([2, 3]);
      await world.sleep(1_000);
      producer.host.crash();
      await world.sleep(EXPIRED_MS);
      expect(await takeToMark(reader.store.replay(Numbers, { from: cursor }))).toMatchObject([
        { type: 'gap', from: 1, to: 3 },
        { type: 'caughtUp' },
      ]);
    }));

  it('does not make a later replay wait for them', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { mirror, producer, reader } = await startNodes(world, 'mirror', 'producer', 'reader');
      await mirror.store.retain(Numbers, { storage: memory(), mirror: true, own: false, retention });
      await (await startProducer(producer)).send(1);
      await world.sleep(1_000);
      producer.host.crash();
      await world.sleep(EXPIRED_MS);
      const first = reader.store.replay(Numbers, { from: 'start' });
      await takeToMark(first);
      expect(first.cursor.positions).toMatchObject([{ next: 1, isOver: true }]);
      expect(await takeToMark(reader.store.replay(Numbers, { from: first.cursor }))).toEqual([
        { type: 'caughtUp' },
      ]);
    }));

  it('keeps the newest 64 of them', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { mirror, producer } = await startNodes(world, 'mirror', 'producer');
      const storage = memory();
      const copy = await mirror.store.retain(Numbers, { storage, mirror: true, own: false, retention });
      for (const count of range(1, 71)) {
        await using _retained = await producer.store.retain(Numbers, { storage: memory() });
        await using numbers = producer.streams.producer(Numbers);
        await numbers.sendMany(range(0, count));
        await world.until(() => copy.logs.some(({ extent }) => extent.next === count));
      }
      await world.sleep(EXPIRED_MS);
      expect(copy.logs.map(({ extent }) => extent.next).sort((a, b) => a - b)).toEqual(range(7, 71));
      expect(await storage.list(Numbers.id)).toHaveLength(64);
    }));
});

it('a replay from the start reports the removed data of a log that begins later', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { first, second, reader } = await startNodes(world, 'first', 'second', 'reader');
    await startProducer(first);
    const replay = reader.store.replay(Numbers, { from: 'start' });
    await takeToMark(replay);
    const cut = world.faults.isolate(second.host);
    await (await startProducer(second)).send(7);
    await world.sleep(EXPIRED_MS);
    cut.heal();
    expect(await takeUntil(replay, () => true)).toMatchObject([{ type: 'gap', from: 0, to: 1 }]);
  }));
