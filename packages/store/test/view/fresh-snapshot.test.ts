import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (state: number, n: number) => state + n };
/** The same stream with an outdated schema. */
const OnlyOnes = stream<number>('numbers', {
  schema: {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (value) => (value === 1 ? { value } : { issues: [{ message: 'not 1' }] }),
    },
  },
});
const retention = { maxAgeMs: 60_000 };

/** A view that has applied a datum since its last snapshot. */
async function startRunningView(world: World) {
  const nodes = await startNodes(world, 'mirror', 'producer', 'viewer', 'late', 'later');
  await nodes.mirror.store.retain(Numbers, { storage: memory(), mirror: true, retention });
  const running = nodes.viewer.store.view(Numbers, sum);
  await running.when().caughtUp();
  await nodes.producer.store.retain(Numbers, { storage: memory(), retention });
  const numbers = nodes.producer.streams.producer(Numbers);
  await numbers.send(7);
  await running.when().reaches(1);
  return { ...nodes, running, numbers };
}

describe('a new view', () => {
  it('prefers a complete snapshot to that of a node with an outdated schema, and otherwise reports the lack', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, outdated, early, late } = await startNodes(
        world,
        'producer',
        'outdated',
        'early',
        'late',
      );
      const lines: string[] = [];
      using _ = { [Symbol.dispose]: setLogSink(({ message }) => void lines.push(message)) };
      await producer.store.retain(Numbers, { storage: memory() });
      const complete = producer.store.view(Numbers, sum);
      const lacking = outdated.store.view(OnlyOnes, sum);
      await Promise.all([complete, lacking].map((view) => view.when().caughtUp()));
      await producer.streams.producer(Numbers).sendMany([1, 10, 100]);
      await Promise.all([complete, lacking].map((view) => view.when().reaches(3)));
      await world.sleep(60_000);
      const first = early.store.view(Numbers, sum);
      await first.when().caughtUp();
      expect([first.state, first.stats.missing]).toEqual([111, 0]);
      await Promise.all([first.close(), complete.close()]);
      await world.sleep(1_000);
      const second = late.store.view(Numbers, sum);
      await second.when().caughtUp();
      expect([second.state, second.stats.missing]).toEqual([1, 2]);
      expect(lines.at(-1)).toContain('has restored a snapshot of another node that lacks 2 datums');
    }));

  it.each(['runs', 'has crashed'])(
    'has data that is no longer retained, if its producer %s',
    async (state) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { producer, late } = await startRunningView(world);
        if (state === 'has crashed') producer.host.crash();
        await world.sleep(180_000);
        const view = late.store.view(Numbers, sum);
        await view.when().caughtUp();
        expect([view.state, view.stats.gaps]).toEqual([7, 0]);
      });
    },
  );

  it('avoids a gap with a snapshot whose node has skipped later data that is invalid for all', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, steady, returning } = await startNodes(world, 'producer', 'steady', 'returning');
      using _ = { [Symbol.dispose]: setLogSink(() => {}) };
      const validate = (value: unknown) =>
        (value as number) > 0 ? { value: value as number } : { issues: [{ message: 'negative' }] };
      const Positive = stream<number>('numbers', {
        schema: { '~standard': { version: 1, vendor: 'test', validate } },
      });
      await producer.store.retain(Numbers, { storage: memory(), retention });
      const numbers = producer.streams.producer(Numbers);
      const stored = { ...sum, storage: memory() };
      const running = steady.store.view(Positive, sum);
      const before = returning.store.view(Positive, stored);
      await numbers.send(2);
      await Promise.all([running, before].map((view) => view.when().reaches(1)));
      await before.close();
      await numbers.sendMany([100, 100]);
      await world.sleep(180_000);
      await numbers.sendMany([-1, -1, -1]);
      await running.when().reaches(6);
      const after = returning.store.view(Positive, stored);
      await after.when().caughtUp();
      expect([after.state, after.stats.missing]).toEqual([202, 3]);
    }));

  it('keeps its stored state if a node that is ahead has skipped a part of it as invalid', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, outdated, returning } = await startNodes(world, 'producer', 'outdated', 'returning');
      using _ = { [Symbol.dispose]: setLogSink(() => {}) };
      await producer.store.retain(Numbers, { storage: memory() });
      const numbers = producer.streams.producer(Numbers);
      const stored = { ...sum, storage: memory() };
      const [lacking, before] = [outdated.store.view(OnlyOnes, sum), returning.store.view(Numbers, stored)];
      await Promise.all([lacking, before].map((view) => view.when().caughtUp()));
      await numbers.sendMany([1, 1_000]);
      await before.when().reaches(2);
      await before.close();
      await numbers.sendMany([1, 1, 1]);
      await lacking.when().reaches(5);
      await lacking.snapshot();
      const after = returning.store.view(Numbers, stored);
      await after.when().caughtUp();
      expect(after.state).toBe(1_004);
    }));

  it('keeps its stored state with a gap if a node that is ahead has the same gap and more invalid data', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, outdated, returning } = await startNodes(world, 'producer', 'outdated', 'returning');
      using _ = { [Symbol.dispose]: setLogSink(() => {}) };
      await producer.store.retain(Numbers, { storage: memory(), retention: { maxItems: 3 } });
      const numbers = producer.streams.producer(Numbers);
      await numbers.sendMany([1, 1, 1, 1]);
      const stored = { ...sum, storage: memory() };
      const [lacking, before] = [outdated.store.view(OnlyOnes, sum), returning.store.view(Numbers, stored)];
      await Promise.all([lacking, before].map((view) => view.when().caughtUp()));
      await numbers.send(1_000);
      await before.when().reaches(5);
      await before.close();
      await numbers.sendMany([1, 1]);
      await lacking.when().reaches(7);
      await lacking.snapshot();
      const after = returning.store.view(Numbers, stored);
      await after.when().caughtUp();
      expect([after.state, after.stats.missing]).toEqual([1_005, 1]);
    }));

  it('finds the last state in its storage, although the first attempt to save it had failed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { producer, viewer } = await startNodes(world, 'producer', 'viewer');
      using _ = { [Symbol.dispose]: setLogSink(() => {}) };
      await producer.store.retain(Numbers, { storage: memory(), retention });
      const storage = memory();
      await viewer.store
        .view(Numbers, { ...sum, storage })
        .when()
        .caughtUp();
      await world.sleep(1_000);
      vi.spyOn(storage, 'saveSnapshot').mockRejectedValueOnce(new Error('the disk is full'));
      await producer.streams.producer(Numbers).send(7);
      await world.sleep(180_000);
      viewer.host.crash();
      await world.sleep(30_000);
      const view = producer.store.view(Numbers, { ...sum, storage });
      await view.when().caughtUp();
      expect(view.state).toBe(7);
    }));

  it('shares a recent snapshot with other new views', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { running, numbers, late, later } = await startRunningView(world);
      await world.sleep(20_000);
      const { snapshots } = running.stats;
      await late.store.view(Numbers, sum).when().caughtUp();
      await numbers.send(1);
      await running.when().reaches(2);
      const view = later.store.view(Numbers, sum);
      await view.when().caughtUp();
      expect([view.state, running.stats.snapshots]).toEqual([8, snapshots + 1]);
    }));
});

it('a view that restarts from its storage replays the data since then, instead of downloading the state', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { numbers, late } = await startRunningView(world);
    const storage = memory();
    const first = late.store.view(Numbers, { ...sum, storage });
    await first.when().caughtUp();
    await first.close();
    await numbers.send(1);
    await world.sleep(20_000);
    const view = late.store.view(Numbers, { ...sum, storage });
    await view.when().caughtUp();
    expect([view.state, view.stats.applied]).toEqual([8, 1]);
  }));
