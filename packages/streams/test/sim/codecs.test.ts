import { bytesCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

it.for([
  ['bytesCodec', bytesCodec],
  ['a codec that returns its input', { ...bytesCodec, encode: (value: Uint8Array) => value }],
] as const)(
  'a stream with %s rejects data that are not bytes, and delivers the others',
  async ([, codec]) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const Files = stream<Uint8Array>('files', { codec });
      const producer = producerNode.streams.producer(Files);
      const received = consumerNode.streams.consumer(Files)[Symbol.asyncIterator]();
      await producer.when().online();
      for (const [index, invalid] of ['text', [1], new ArrayBuffer(4), new Uint16Array(2), null].entries()) {
        const outcomes = await Promise.allSettled([
          producer.send(Uint8Array.of(index)),
          producer.send(invalid as never),
        ]);
        expect(outcomes[1]).toMatchObject({ reason: { message: expect.stringContaining('Uint8Array') } });
        expect([...(await received.next()).value]).toEqual([index]);
      }
    });
  },
);
