/** @module-tag slow */

import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { type Producer, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { flood, type Item, KILOBYTE, numbersOf, range, readAll } from '../support/traffic.ts';

const MB = 1_000_000;
const slow = { seed: 1, network: { bytesPerSecond: 2 * MB } };

async function connect(world: World, count: number) {
  const { producing, consuming } = await startNodes(world, 'producing', 'consuming');
  const definitions = range(0, count).map((index) => stream<Item>(`items ${index}`));
  const producers = definitions.map((definition) => producing.streams.producer(definition));
  const consumers = definitions.map((definition) => consuming.streams.consumer(definition));
  await Promise.all(producers.map((producer) => producer.when().subscribed()));
  return { producing, consuming, definitions, producers, consumers };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

it('many busy producers queue a few blocks each, and all data arrives', () =>
  inWorld(slow, async (world) => {
    const { producers, consumers } = await connect(world, 200);
    const seen = consumers.map(readAll);
    const flows = producers.map((producer) => flood(producer));
    await world.sleep(2_000);
    const counts = await Promise.all(flows.map((flow) => flow.stop()));
    const received = (): number => sum(seen.map(({ length }) => length));
    // Full queues would have 270 MB.
    expect((sum(counts) - received()) * KILOBYTE.length).toBeLessThan(120 * MB);
    await world.until(() => received() === sum(counts), { withinMs: 60_000 });
    expect(seen.map(numbersOf)).toEqual(counts.map((count) => range(0, count)));
  }));

it('a congested node refuses no datum that fits into its queue', () =>
  inWorld(slow, async (world) => {
    const { producers, consumers } = await connect(world, 50);
    for (const consumer of consumers) readAll(consumer);
    for (const n of range(0, 1_000)) {
      for (const producer of producers) producer.trySend({ n, weight: KILOBYTE });
      if (n % 100 === 0) await world.sleep(5);
    }
    expect(producers.map(({ stats }) => stats.datums)).toEqual(producers.map(() => 1_000));
  }));

it('congested producers that close lose none of their data', () =>
  inWorld(slow, async (world) => {
    const { producers, consumers } = await connect(world, 100);
    const seen = consumers.map(readAll);
    await Promise.all(
      producers.map(async (producer) => {
        for (const n of range(0, 150)) await producer.send({ n, weight: KILOBYTE });
        await producer.close();
      }),
    );
    await world.sleep(10_000);
    expect(seen.map(({ length }) => length)).toEqual(producers.map(() => 150));
  }));

/** Congests a node, and returns a send of its last producer that waits for that. */
async function waitingSend(world: World, signal?: AbortSignal) {
  const nodes = await connect(world, 200);
  for (const producer of nodes.producers)
    for (const n of range(0, 500)) producer.trySend({ n, weight: KILOBYTE });
  await world.sleep(10);
  const producer = nodes.producers.at(-1) as Producer<Item>;
  producer.trySend({ n: 200, weight: new Uint8Array(70_000) });
  const send = { isResolved: false };
  void producer.send({ n: 201 }, { signal }).then(() => {
    send.isResolved = true;
  });
  await world.sleep(100);
  expect(send.isResolved).toBe(false);
  return { ...nodes, producer, send };
}

it('a loop over many streams does not wait for a frozen peer while the backlog is small', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { consuming, producers, consumers } = await connect(world, 50);
    for (const consumer of consumers) readAll(consumer);
    consuming.host.stall(2_000);
    const startMs = world.now;
    for (const n of range(0, 80))
      for (const producer of producers) await producer.send({ n, weight: new Uint8Array(10_000) });
    expect(world.now - startMs).toBeLessThan(500);
  }));

it('a congested sendMany accepts all of its data before it waits', () =>
  inWorld(slow, async (world) => {
    const { producer } = await waitingSend(world);
    const before = producer.stats.datums;
    const sent = producer.sendMany(range(0, 300).map((n) => ({ n, weight: KILOBYTE })));
    expect(await Promise.race([sent, world.sleep(100).then(() => 'waiting')])).toBe('waiting');
    producer.trySend({ n: 0 });
    expect(producer.stats.datums - before).toBe(301);
  }));

it('sendMany does not wait for a congestion that its own data causes', () =>
  inWorld(slow, async (world) => {
    const { producing, consuming } = await waitingSend(world);
    const Late = stream<Item>('late');
    const producer = producing.streams.producer(Late);
    readAll(consuming.streams.consumer(Late));
    await producer.when().subscribed();
    const items = range(0, 300).map((n) => ({ n, weight: KILOBYTE }));
    const send = () => Promise.race([producer.sendMany(items), world.sleep(100).then(() => 'waiting')]);
    expect([await send(), await send()]).toEqual([undefined, 'waiting']);
  }));

it('a congested sender continues although other senders keep the queue from becoming empty', () =>
  inWorld(slow, async (world) => {
    const { producing, consumers, producer, send } = await waitingSend(world);
    for (const consumer of consumers) readAll(consumer);
    const feed = (): void => {
      if (send.isResolved) return;
      // Faster than the connection, as long as there is room.
      if ((producer.consumers[0]?.stats.lagBytes ?? 0) < 0.5 * MB)
        void producer.send({ n: 0, weight: new Uint8Array(60_000) });
      producing.host.runtime.setTimer(20, feed);
    };
    feed();
    await world.until(() => send.isResolved, { withinMs: 90_000 });
  }));

it('an abort ends the wait of a congested sender, whose datum was accepted', () =>
  inWorld(slow, async (world) => {
    const controller = new AbortController();
    const { send } = await waitingSend(world, controller.signal);
    controller.abort();
    await world.sleep(0);
    expect(send.isResolved).toBe(true);
  }));

it('a congested sender continues for a new consumer', () =>
  inWorld(slow, async (world) => {
    const { producing, definitions, send } = await waitingSend(world);
    producing.streams.consumer(definitions.at(-1)!);
    await world.until(() => send.isResolved, { withinMs: 100 });
  }));

it('a congested sender does not wait for a consumer that stops reading, so that this one is disconnected', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 20 * MB } }, async (world) => {
    const { producers, consumers } = await connect(world, 40);
    for (const consumer of consumers.slice(0, -10)) readAll(consumer);
    const flows = producers.map((producer) => flood(producer));
    const dropped = (): number[] => producers.map(({ stats }) => Math.min(1, stats.droppedTooSlow));
    await world.until(() => sum(dropped()) === 10, { withinMs: 40_000 });
    expect(sum(dropped().slice(-10))).toBe(10);
    await Promise.all(flows.map((flow) => flow.stop()));
  }));
