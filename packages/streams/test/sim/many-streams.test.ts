import { ITEMS_PER_TURN } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { ProducerClosedError, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';
import { gapsOf, type Item, numbersOf, range, readAll } from '../support/traffic.ts';

const definitions = range(0, ITEMS_PER_TURN + 8).map((index) => stream<Item>(`customer.${index}`));

it('a node closes many streams over several turns, rejects new data at once, and delivers accepted data', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
    const producers = definitions.map((definition) => producerNode.streams.producer(definition));
    const seen = definitions.map((definition) => readAll(consumerNode.streams.consumer(definition)));
    await Promise.all(producers.map((producer) => producer.when().online().wait()));
    const waiting = producerNode.streams.producer(stream<Item>('offline')).send({ n: 0 });
    for (const producer of producers) producer.trySend({ n: 0 });

    const closed = producerNode.streams.close();
    for (const producer of producers) expect(() => producer.trySend({ n: 1 })).toThrow(ProducerClosedError);
    await expect(waiting).rejects.toThrow(ProducerClosedError);
    expect(producerNode.streams.producers).toHaveLength(producers.length + 1 - ITEMS_PER_TURN);
    await closed;
    await world.until(() => seen.every(({ length }) => length > 0));
    expect(seen.map(numbersOf)).toEqual(definitions.map(() => [0]));
    expect(seen.flatMap(gapsOf)).toEqual([]);
  }));
