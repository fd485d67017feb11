import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { type ConsumerOptions, type Producer, stream } from '../../src/index.ts';
import { Subscriber } from '../../src/producer/subscribers/subscriber.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { flood, gapsOf, type Item, KILOBYTE, numbersOf, range, readAll } from '../support/traffic.ts';

const MB = 1_000_000;
const slow = { seed: 1, network: { bytesPerSecond: 10 * MB } };

async function connect(world: World, count: number, options: ConsumerOptions<Item> = {}) {
  const { producing, consuming } = await startNodes(world, 'producing', 'consuming');
  const definitions = range(0, count).map((index) => stream<Item>(`items ${index}`));
  const producers = definitions.map((definition) => producing.streams.producer(definition));
  const consumers = definitions.map((definition) => consuming.streams.consumer(definition, options));
  await Promise.all(producers.map((producer) => producer.when().subscribed()));
  return { producers, consumers };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** Returns the number of datums that a producer accepts in one step. */
function burst(producer: Producer<Item>): number {
  let n = 0;
  expect(() => {
    for (; ; n++) producer.trySend({ n, weight: KILOBYTE });
  }).toThrow(expect.objectContaining({ name: 'FullError' }));
  return n;
}

it('many busy producers queue a few blocks each, and all data arrives', () =>
  inWorld(slow, async (world) => {
    const { producers, consumers } = await connect(world, 200);
    const seen = consumers.map(readAll);
    const flows = producers.map((producer) => flood(producer));
    await world.sleep(2_000);
    const counts = await Promise.all(flows.map((flow) => flow.stop()));
    const received = (): number => sum(seen.map(({ length }) => length));
    // Full queues would have 1.3 MB each.
    expect((sum(counts) - received()) * KILOBYTE.length).toBeLessThan(200 * 0.25 * MB);
    await world.until(() => received() === sum(counts));
    expect(seen.map(numbersOf)).toEqual(counts.map((count) => range(0, count)));
  }));

it('a loop over many congested streams collects its data in blocks, and the last ones arrive without a flush', () =>
  inWorld(slow, async (world) => {
    const { producers, consumers } = await connect(world, 200);
    const seen = consumers.map(readAll);
    using offer = vi.spyOn(Subscriber.prototype, 'offer');
    for (const n of range(0, 100)) {
      for (const producer of producers) await producer.send({ n, weight: KILOBYTE });
      await world.sleep(1);
    }
    await world.until(() => seen.every(({ length }) => length >= 100));
    expect(seen.flatMap(gapsOf)).toEqual([]);
    expect(offer.mock.calls.length).toBeLessThan((200 * 100) / 4);
  }));

it('a producer gets its whole queue back after the congestion', () =>
  inWorld(slow, async (world) => {
    const { producers, consumers } = await connect(world, 50);
    const [bursting, ...busy] = producers as [Producer<Item>, ...Producer<Item>[]];
    for (const consumer of consumers) readAll(consumer);
    const flows = busy.map((producer) => flood(producer));
    await world.sleep(1_000);
    expect(burst(bursting)).toBeLessThan(800);
    for (const flow of flows) await flow.stop();
    // Half of the subscriptions end while they wait.
    for (const consumer of consumers.slice(25)) await consumer.close();
    await Promise.all(producers.map((producer) => producer.flushed()));
    expect(burst(bursting)).toBeGreaterThan(1_200);
  }));

it('a share that lags takes little memory beside its queue', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producers } = await connect(world, 1, { share: 'workers' });
    const flow = flood(producers[0] as Producer<Item>);
    await world.sleep(1_000);
    expect((await flow.stop()) * KILOBYTE.length).toBeLessThan(1.8 * MB);
  }));
