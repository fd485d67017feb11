import { bytesCodec, EncodeError } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { type Consumer, DatumRefusedError, stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Anything = stream<unknown>('anything');

class Money {
  cents = 5;
}

function nested(levels: number): unknown {
  let value: unknown = 'leaf';
  for (let level = 0; level < levels; level++) value = { child: value };
  return value;
}

function sizeOfList(value: unknown): number {
  return (value as { readonly list: readonly unknown[] }).list.length;
}

function cyclic(): object {
  const value: Record<string, unknown> = {};
  value['self'] = value;
  return value;
}

/** Data of users, with and without a representation. */
const awkward: readonly (readonly [string, unknown])[] = [
  ['undefined', undefined],
  ['undefined in an object', { a: undefined, b: [undefined] }],
  ['-0', [-0, { z: -0 }]],
  ['NaN and infinities', [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]],
  ['an integer beyond 2^53', 2 ** 60],
  ['a bigint of 2,048 bits', 2n ** 2048n - 1n],
  ['a bigint of more', { n: -(2n ** 2048n) - 1n }],
  ['a lone surrogate', { text: ['\udc00'] }],
  ['a lone surrogate as a key', { '\udc00': 1 }],
  ['the key __proto__', JSON.parse('{"__proto__": 1}')],
  ['keys like numbers', { 2: 'b', 1: 'a', '01': 'c', '': 'd' }],
  [
    'a getter',
    {
      get now() {
        return 7;
      },
    },
  ],
  ['an empty slot', new Array(3)],
  ['an invalid date', [new Date(Number.NaN)]],
  ['dates', [new Date(-1), new Date(8.64e15), new Date(1_700_000_000_123)]],
  ['an instance of a class', { price: new Money() }],
  ['a cycle', cyclic()],
  ['64 levels', nested(64)],
  ['65 levels', nested(65)],
  [
    'typed arrays',
    [Int8Array.of(-1), Uint8ClampedArray.of(255), Float64Array.of(Number.NaN), BigInt64Array.of(-1n)],
  ],
  ['a DataView', new DataView(new ArrayBuffer(4))],
  ['an ArrayBuffer', new ArrayBuffer(4)],
  ['a part of a larger buffer', new Uint16Array(new Uint16Array([1, 2, 3, 4]).buffer, 2, 2)],
  ['a Map with objects as keys', new Map<unknown, unknown>([[{ a: 1 }, new Set([1n, 'x'])]])],
  [
    'a Map with NaN and -0',
    new Map([
      [Number.NaN, 1],
      [0, 2],
    ]),
  ],
  ['a regular expression', /x/],
  ['a promise', Promise.resolve(1)],
  ['a URL', new URL('http://localhost')],
  ['a boxed string', Object('text')],
  ['a function', { run: () => 1 }],
  ['a symbol', Symbol('x')],
  ['a WeakMap', new WeakMap()],
  ['a proxy of an object', new Proxy({ a: 1 }, {})],
  ['a million items', new Array(1_000_000).fill(0)],
  ['almost a million items', { list: new Array(999_997).fill(0) }],
  ['more bytes than a message holds', new Uint8Array(16 * 1024 * 1024)],
];

describe('send', () => {
  it('accepts everything that all consumers can decode, and refuses everything else with the path to it', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const consumer: Consumer<unknown> = consumerNode.streams.consumer(Anything);
      const producer = producerNode.streams.producer(Anything);
      const refused: string[] = [];
      for (const [name, datum] of awkward) {
        const error = await producer.send(datum).catch((thrown: unknown) => thrown);
        if (error === undefined) {
          const received = await consumer.receive();
          // Comparing a million items takes longer than the rest of this test.
          if (name.includes('million')) expect(sizeOfList(received)).toBe(sizeOfList(datum));
          else expect(received, name).toStrictEqual(datum);
          continue;
        }
        expect(error, name).toBeInstanceOf(DatumRefusedError);
        expect((error as DatumRefusedError).datum).toBe(datum);
        expect((error as DatumRefusedError).cause).toBeInstanceOf(EncodeError);
        expect(() => producer.trySend(datum)).toThrow((error as Error).message);
        refused.push(name);
      }
      expect(refused).toEqual([
        'a bigint of more',
        'a lone surrogate',
        'a lone surrogate as a key',
        'the key __proto__',
        'an empty slot',
        'an instance of a class',
        'a cycle',
        '65 levels',
        'a DataView',
        'an ArrayBuffer',
        'a regular expression',
        'a promise',
        'a URL',
        'a boxed string',
        'a function',
        'a symbol',
        'a WeakMap',
        'a million items',
        'more bytes than a message holds',
      ]);
      expect(consumer.stats).toMatchObject({ gaps: 0, invalid: 0 });
      const error = await producer
        .send({ order: { lines: [{ price: new Money() }] } })
        .catch((thrown) => thrown);
      expect(error.message).toContain('an instance of Money');
      expect(error.message).toContain('(at order.lines.0.price)');
    });
  }, 60_000);

  it('refuses a datum that would be decoded to something else', async () => {
    const { encode, decode } = Anything.codec;
    const anything = fc.anything({
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withTypedArray: true,
      withSparseArray: true,
      withBoxedValues: true,
      withNullPrototype: false,
      stringUnit: 'binary',
      maxDepth: 4,
    });
    let taken = 0;
    await fc.assert(
      fc.property(anything, (value) => {
        let encoded: Uint8Array;
        try {
          encoded = encode(value);
        } catch (error) {
          expect(error).toBeInstanceOf(EncodeError);
          return;
        }
        taken++;
        expect(decode(encoded)).toStrictEqual(value);
      }),
      { numRuns: 500 },
    );
    expect(taken).toBeGreaterThan(100);
  });

  it('has copied the datum when it returns, with any codec', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const Bytes = stream<Uint8Array>('bytes', { codec: bytesCodec });
      const producer = producerNode.streams.producer(Bytes);
      const buffer = new Uint8Array(4);
      const sent = [1, 2, 3].map((value) => producer.send(buffer.fill(value)));
      buffer.fill(9);
      const consumer = consumerNode.streams.consumer(Bytes);
      for (const value of [1, 2, 3]) expect(await consumer.receive()).toEqual(new Uint8Array(4).fill(value));
      await Promise.all(sent);
    });
  });

  it('counts the same bytes as the consumer: those of the data', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      const Dates = stream('dates', z.object({ at: z.iso.datetime().transform((text) => new Date(text)) }));
      const consumer = consumerNode.streams.consumer(Dates);
      const producer = producerNode.streams.producer(Dates);
      const datum = { at: '2026-01-01T12:00:00Z' };
      for (let count = 0; count < 3; count++) await producer.send(datum);
      expect(await consumer.receive()).toEqual({ at: new Date(datum.at) });
      await world.until(() => consumer.stats.datums === 3);
      const { bytes } = producer.stats;
      // Further data of a block may refer to the keys of the first.
      const whole = Dates.codec.encode(datum).length;
      expect(bytes).toBeGreaterThan(whole);
      expect(bytes).toBeLessThanOrEqual(3 * whole);
      expect(consumer.stats.bytes).toBe(bytes);
      expect(consumer.stats.unread).toBe(2);
      expect(producer.consumers[0]?.stats.bytes).toBe(bytes);
      expect(consumer.producers[0]?.stats.bytes).toBe(bytes);
      const { 'mosaik.streams.sent.bytes': out } = producerNode.transport.metrics.snapshot();
      const { 'mosaik.streams.received.bytes': into } = consumerNode.transport.metrics.snapshot();
      expect([out?.[0], into?.[0]]).toMatchObject([{ value: bytes }, { value: bytes }]);
      expect(consumerNode.transport.metrics.snapshot()).not.toHaveProperty(['mosaik.streams.sent.bytes']);
      expect(producerNode.transport.metrics.snapshot()).not.toHaveProperty(['mosaik.streams.received.bytes']);
    });
  });
});
