import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { memory } from '../../src/index.ts';
import { inWorld, type Node, startNodes } from '../support/cluster.ts';
import { gapsOf } from '../support/view-gaps.ts';

const Numbers = stream<number>('numbers');
const sum = { name: 'sum', version: 1, initial: () => 0, apply: (total: number, one: number) => total + one };

/** Starts a log in memory. It is lost when the result is disposed. */
async function produce({ store, streams }: Node, maxItems = 1_000) {
  const retained = await store.retain(Numbers, { storage: memory(), retention: { maxItems } });
  const producer = streams.producer(Numbers);
  return { producer, [Symbol.asyncDispose]: () => producer.close().then(() => retained.close()) };
}

it('a view reports a gap if it restores the state of a node that has never seen one of its lost logs', () =>
  inWorld({ seed: 1 }, async (world) => {
    const alerts: string[] = [];
    using _sink = { [Symbol.dispose]: setLogSink(({ message }) => alerts.push(message)) };
    const { producing, restarting, other } = await startNodes(world, 'producing', 'restarting', 'other');
    const saved = { ...sum, storage: memory() };
    {
      await using first = await produce(producing);
      await first.producer.sendMany([1_000, 1_000, 1_000]);
      await using view = restarting.store.view(Numbers, saved);
      await view.when().reaches(3);
    }
    await world.sleep(5_000);
    const { producer } = await produce(producing, 5);
    await other.store.view(Numbers, sum).when().caughtUp();
    for (let count = 0; count < 20; count++) await producer.send(1).then(() => world.sleep(200));
    await world.sleep(20_000);
    const view = restarting.store.view(Numbers, saved);
    await world.sleep(60_000);
    expect([view.state, view.stats.gaps]).toEqual([20, 1]);
    expect(alerts).toContainEqual(expect.stringContaining('"sum"'));
  }));

/** Saves a view with the sum 3,000, whose log is then no longer offered. After a restart, only a state without that log can fill a gap. */
async function saveBeforeAbsence(world: World) {
  const nodes = await startNodes(world, 'absent', 'producing', 'restarting', 'twin', 'other');
  const { absent, producing, restarting, twin, other } = nodes;
  const [saved, savedByTwin] = [memory(), memory()].map((storage) => ({ ...sum, storage }));
  const storage = memory();
  {
    await using _ = await absent.store.retain(Numbers, { storage });
    await using producer = absent.streams.producer(Numbers);
    await producer.sendMany([1_000, 1_000, 1_000]);
    await using view = restarting.store.view(Numbers, saved!);
    await using twinView = twin.store.view(Numbers, savedByTwin!);
    for (const each of [view, twinView]) await each.when().reaches(3);
  }
  await world.sleep(5_000);
  const { producer } = await produce(producing, 5);
  await other.store.view(Numbers, sum).when().caughtUp();
  for (let count = 0; count < 20; count++) await producer.send(1).then(() => world.sleep(200));
  await world.sleep(20_000);
  return {
    restart: () => restarting.store.view(Numbers, saved!),
    restartTwin: () => twin.store.view(Numbers, savedByTwin!),
    stopOther: () => other.store.close(),
    offerAgain: () => absent.store.retain(Numbers, { storage }),
  };
}

describe('a view that restores a state without one of its logs', () => {
  it('waits for that log, and reads it again', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { restart, offerAgain } = await saveBeforeAbsence(world);
      const view = restart();
      const offered = world.sleep(10_000).then(offerAgain);
      await view.when().caughtUp();
      expect([view.state, view.stats.gaps]).toEqual([3_020, 0]);
      await offered;
    }));

  it('reports its own gap if the other node has given up that log', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { restart, restartTwin, stopOther } = await saveBeforeAbsence(world);
      const first = restart();
      first.events.subscribe();
      await first.when().caughtUp();
      await stopOther();
      await world.sleep(1_000);
      const view = restartTwin();
      view.events.subscribe();
      await view.when().caughtUp();
      expect([view.state, view.stats.gaps]).toEqual([20, 1]);
    }));

  it('reports a gap if the log stays away, and still reads it when it returns', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { restart, offerAgain } = await saveBeforeAbsence(world);
      const view = restart();
      view.events.subscribe();
      await view.when().caughtUp();
      expect([view.state, view.stats.gaps]).toEqual([20, 1]);
      await offerAgain();
      await world.until(() => view.state === 3_020, { withinMs: 10_000 });
    }));
});

it('a restarted view takes the end of a lost log from the state of another node', () =>
  inWorld({ seed: 1 }, async (world) => {
    using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
    const { producing, restarting, other } = await startNodes(world, 'producing', 'restarting', 'other');
    const saved = { ...sum, storage: memory() };
    {
      await using first = await produce(producing);
      const running = other.store.view(Numbers, sum);
      await running.when().caughtUp();
      await first.producer.send(1);
      const view = restarting.store.view(Numbers, saved);
      await view.when().reaches(1);
      await view.close();
      await first.producer.sendMany([100, 100, 100]);
      await running.when().reaches(4);
    }
    await world.sleep(5_000);
    await produce(producing);
    await world.sleep(120_000);
    const view = restarting.store.view(Numbers, saved);
    await world.sleep(60_000);
    expect(view.state).toBe(301);
  }));

it('two versions of a view cannot be open in one storage', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { store } = (await startNodes(world, 'node')).node;
    const storage = memory();
    const first = store.view(Numbers, { ...sum, storage });
    store.view(stream<number>('others'), { ...sum, version: 2, storage });
    expect(() => store.view(Numbers, { ...sum, version: 2, storage })).toThrow('only one open version');
    await first.close();
    store.view(Numbers, { ...sum, version: 2, storage });
  }));

it('a view reports a gap if it restores the state of a node that had received less of a lost log', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producing, restarting, other } = await startNodes(world, 'producing', 'restarting', 'other');
    const saved = { ...sum, storage: memory() };
    const [before, otherView] = [restarting.store.view(Numbers, saved), other.store.view(Numbers, sum)];
    for (const each of [before, otherView]) each.events.subscribe();
    {
      await using first = await produce(producing);
      await first.producer.send(1_000);
      await otherView.when().reaches(1);
      world.faults.isolate(other.host);
      await world.sleep(15_000);
      await first.producer.sendMany([1_000, 1_000]);
      await before.when().reaches(3);
    }
    const { producer } = await produce(producing, 5);
    await producer.send(1);
    world.faults.clear();
    await world.until(() => before.stats.gaps + otherView.stats.gaps === 2, { withinMs: 120_000 });
    await before.close();
    for (let count = 0; count < 20; count++) await producer.send(1).then(() => world.sleep(200));
    await world.sleep(20_000);
    const view = restarting.store.view(Numbers, saved);
    const gaps = gapsOf(view);
    await view.when().caughtUp();
    expect([view.state, gaps]).toMatchObject([1_021, [{ from: 1, to: undefined }]]);
  }));
