import { countPerTurn } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const Words = stream<string>('words');

it('a new producer notifies the open consumers of its stream on its node, and visits no others', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams } = (await startNodes(world, 'node')).node;
    const closed = streams.consumer(Numbers);
    const open = streams.consumer(Numbers);
    const readOtherId = vi.spyOn(streams.consumer(Words), 'id', 'get');
    await closed.close();
    await world.sleep(1_000);
    readOtherId.mockClear();
    streams.producer(Numbers);
    expect(readOtherId).not.toHaveBeenCalled();
    await open.when().subscribed();
  }));

it('data for many consumers on the node of its producer arrives over several turns, in order', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams, host } = (await startNodes(world, 'node')).node;
    const consumers = Array.from({ length: 1_200 }, () => streams.consumer(Numbers));
    const producer = streams.producer(Numbers, { maxConsumers: 10_000 });
    await producer.when().subscribed().minimumOf(consumers.length);
    await world.sleep(1_000);
    const firstDatums = countPerTurn(host.runtime);
    const received = consumers.map(async (consumer) => {
      const first = await consumer.receive();
      firstDatums.count();
      return [first, await consumer.receive()];
    });
    await producer.send(1);
    await producer.send(2);
    expect(await Promise.all(received)).toEqual(consumers.map(() => [1, 2]));
    expect(firstDatums.max).toBeLessThanOrEqual(512);
  }));
