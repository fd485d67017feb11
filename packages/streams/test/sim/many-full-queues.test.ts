import { countPerTurn } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { stream } from '../../src/index.ts';
import { Backpressure } from '../../src/producer/subscribers/backpressure.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Letters = stream<{ to: number; text: string }>('letters');
const CONSUMERS = 300;

it('a producer does not visit all consumers for each one that reaches the common limit of their node', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { source, reader } = await startNodes(world, 'source', 'reader');
    const producer = source.streams.producer(Letters, { bufferBytes: 2 ** 19, maxEgressBytesPerSecond: 3e7 });
    const consumers = Array.from({ length: CONSUMERS }, (_, to) =>
      reader.streams.consumer(Letters, { criteria: { to } }),
    );
    await producer.when().subscribed().minimumOf(CONSUMERS);
    const assessments = countPerTurn(source.host.runtime);
    const { assess } = Backpressure.prototype;
    using _ = vi.spyOn(Backpressure.prototype, 'assess').mockImplementation(function (this: Backpressure) {
      assessments.count();
      assess.call(this);
    });
    const text = 'x'.repeat(1_000);
    for (let index = 0; index < 30 * CONSUMERS; index++) await producer.send({ to: index % CONSUMERS, text });
    await producer.flushed();
    expect(assessments.max).toBeLessThan(10);
    for (const consumer of consumers) for (let count = 0; count < 30; count++) await consumer.receive();
    expect(producer.stats.droppedTooSlow).toBe(0);
  }));
