import { isDeepStrictEqual } from 'node:util';
import { type Codec, cborCodec, DecodeError, EncodeError, TRACE_BYTES } from '@mosaik/primitives';
import { releaseBuffer } from '@mosaik/transport/link';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { datumCodec, datumDecoder } from '../../src/definition.ts';
import { BLOCK_BYTES, type Block } from '../../src/wire/block.ts';
import { BlockCursor, scanBlock } from '../../src/wire/block-reader.ts';
import { BlockWriter } from '../../src/wire/block-writer.ts';

type Place = readonly [sequence: number, datum: number[]];

/** Data with gaps between their positions. */
const places: fc.Arbitrary<Place[]> = fc
  .tuple(
    fc.nat({ max: 2 ** 40 }),
    fc.array(fc.tuple(fc.nat({ max: 300 }), fc.uint8Array({ maxLength: 300 })), {
      minLength: 1,
      maxLength: 40,
    }),
  )
  .map(([first, steps]) => {
    let next = first;
    return steps.map(([skipped, datum]) => {
      const sequence = next + skipped;
      next = sequence + 1;
      return [sequence, [...datum]] as const;
    });
  });

function write(writer: BlockWriter, data: readonly Place[]): Block {
  for (const [sequence, datum] of data) writer.append(sequence, Uint8Array.from(datum));
  return writer.seal();
}

function read(block: Block): Place[] {
  const cursor = new BlockCursor(block);
  const data: Place[] = [];
  while (!cursor.isDone) {
    const datum = [...cursor.take()];
    data.push([cursor.sequence, datum]);
  }
  return data;
}

/** Three trace contexts. */
const TRACES = [1, 2, 3].map((byte) => new Uint8Array(TRACE_BYTES).fill(byte)) as [
  Uint8Array,
  Uint8Array,
  Uint8Array,
];

/** Reads the trace contexts of all data. */
function readTraces(block: Block): void {
  const cursor = new BlockCursor(block);
  while (!cursor.isDone) {
    cursor.advance();
    expect([undefined, TRACE_BYTES]).toContain(cursor.trace?.length);
  }
}

/** Values with encodings of very different lengths, up to more than a slab. */
const values: fc.Arbitrary<unknown[]> = fc.array(
  fc.oneof(
    fc.record({ n: fc.nat(), s: fc.string({ maxLength: 200 }) }, { noNullPrototype: true }),
    fc.nat({ max: 400_000 }).map((size) => ({ body: new Uint8Array(size) })),
    fc.nat({ max: 500 }).map((count) => Array.from({ length: count }, (_, index) => `item ${index}`)),
  ),
  { minLength: 1, maxLength: 40 },
);

describe('encoding data in a block', () => {
  const inPlace = cborCodec<unknown>();
  const elsewhere: Codec<unknown> = { name: 'cbor', encode: inPlace.encode, decode: inPlace.decode };

  it.each([
    ['in place', inPlace],
    ['elsewhere', elsewhere],
  ])('%s restores the data of each block', async (_, codec) => {
    const decode = datumDecoder<unknown>({ codec, schema: undefined });
    await fc.assert(
      fc.property(values, fc.array(fc.boolean(), { minLength: 40, maxLength: 40 }), (data, seals) => {
        const writer = new BlockWriter();
        const blocks: Uint8Array[] = [];
        for (const [sequence, datum] of data.entries()) {
          writer.encode(sequence, datum, codec);
          if (seals[sequence] === true) blocks.push(writer.seal().bytes);
        }
        blocks.push(writer.seal().bytes);
        // Decoded at the end: later data must not overwrite a sealed block.
        const decoded = blocks.flatMap((bytes) => {
          const cursor = new BlockCursor(scanBlock(bytes));
          const all: unknown[] = [];
          while (!cursor.isDone) {
            cursor.advance();
            all.push(decode(cursor));
          }
          return all;
        });
        return isDeepStrictEqual(decoded, data);
      }),
      { numRuns: 60 },
    );
  });

  it('copies data to another block with its definitions', () => {
    const trades = Array.from({ length: 9 }, (_, price) => ({ symbol: 'BTC', price }));
    const [writer, copies] = [new BlockWriter(), new BlockWriter()];
    for (const [sequence, trade] of trades.entries()) writer.encode(sequence, trade, inPlace);
    const cursor = new BlockCursor(writer.seal());
    for (let sequence = 0; sequence < 9; sequence++) {
      cursor.advance();
      if (sequence % 3 === 2) copies.copy(sequence, cursor);
    }
    writer.encode(9, { other: 1 }, inPlace);
    writer.encode(10, { other: 2 }, inPlace);
    const other = new BlockCursor(writer.seal());
    other.advance();
    expect([copies.canCopy(cursor), copies.canCopy(other)]).toEqual([true, false]);
    const copied = new BlockCursor(scanBlock(copies.seal().bytes));
    const decode = datumDecoder<unknown>({ codec: inPlace, schema: undefined });
    for (const price of [2, 5, 8]) {
      copied.advance();
      expect(decode(copied)).toEqual({ symbol: 'BTC', price });
    }
    expect(copies.canCopy(other)).toBe(true);
  });

  it('gets the memory of its blocks back when all have been returned, but not earlier', () => {
    const writer = new BlockWriter({ isLending: true });
    const blocks: Block[] = [];
    for (let sequence = 0; sequence < 40; sequence++) {
      writer.encode(sequence, { body: new Uint8Array(30_000).fill(sequence) }, inPlace);
      if (!writer.isFull) continue;
      const block = writer.seal();
      block.lease?.give(block.bytes.length);
      blocks.push(block);
    }
    const lent = blocks.filter(({ lease: loan }) => loan !== undefined);
    expect(lent.length).toBeGreaterThan(blocks.length / 2);
    const isGone = ({ bytes }: Block): boolean => (bytes.buffer as ArrayBuffer).detached;
    // The last slab is still in use.
    const slabs = [...new Set(lent.map(({ bytes }) => bytes.buffer))].slice(0, -1);
    expect(slabs.length).toBeGreaterThan(2);
    for (const slab of slabs) {
      const shared = lent.filter(({ bytes }) => bytes.buffer === slab);
      for (const block of shared) {
        expect(shared.some(isGone)).toBe(false);
        releaseBuffer(block.bytes);
      }
      expect(shared.every(isGone)).toBe(true);
    }
    expect(lent.filter(isGone).every(({ bytes }) => slabs.includes(bytes.buffer))).toBe(true);
  });

  it('gives compact blocks memory of their own, which is freed when they were returned', async () => {
    const writer = new BlockWriter({ isLending: true });
    const blocks = [1, 2, 3].map((sequence) => {
      writer.encode(sequence, new Uint8Array(62_000).fill(sequence), inPlace);
      const block = writer.sealCompact();
      block.lease?.give(block.bytes.length);
      return block.bytes;
    });
    await Promise.resolve();
    expect(blocks.map((bytes) => [bytes[100], bytes.buffer.byteLength])).toEqual(
      blocks.map(({ length }, index) => [index + 1, length]),
    );
    for (const bytes of blocks) releaseBuffer(bytes);
    expect(blocks.map(({ length }) => length)).toEqual([0, 0, 0]);
  });

  it('adds nothing if the codec throws, and continues', () => {
    const writer = new BlockWriter();
    expect(() => writer.encode(0, { no: (): void => {} }, inPlace)).toThrow(EncodeError);
    expect(writer.isEmpty).toBe(true);
    writer.encode(0, 'first', inPlace);
    expect(() => writer.encode(1, Symbol('no'), inPlace)).toThrow(EncodeError);
    writer.encode(1, 'second', inPlace);
    const cursor = new BlockCursor(scanBlock(writer.seal().bytes));
    expect([inPlace.decode(cursor.take()), inPlace.decode(cursor.take()), cursor.isDone]).toEqual([
      'first',
      'second',
      true,
    ]);
  });

  it('refuses a datum that no message can contain', () => {
    const writer = new BlockWriter();
    const huge = { body: new Uint8Array(16 * 1024 * 1024) };
    for (const codec of [inPlace, elsewhere]) {
      expect(() => writer.encode(0, huge, codec)).toThrow(EncodeError);
    }
    expect(writer.isEmpty).toBe(true);
  });
});

describe('a block', () => {
  it('is decoded as it was encoded, with all positions', async () => {
    await fc.assert(
      fc.property(places, (data) => {
        const written = write(new BlockWriter(), data);
        const scanned = scanBlock(written.bytes);
        expect(read(scanned)).toEqual(data);
        const [first] = data[0] as Place;
        const [last] = data.at(-1) as Place;
        expect(scanned).toMatchObject({ first, next: last + 1, count: data.length });
        expect(written).toMatchObject({ first, next: last + 1, count: data.length });
      }),
    );
  });

  it('is not changed while its writer continues, through many slabs', async () => {
    await fc.assert(
      fc.property(fc.array(places, { maxLength: 30 }), (runs) => {
        const writer = new BlockWriter();
        const blocks = runs.map((data) => write(writer, data));
        expect(blocks.map(read)).toEqual(runs);
      }),
      { numRuns: 30 },
    );
  });

  it('can contain a datum that is larger than a slab', () => {
    const writer = new BlockWriter();
    writer.append(7, new Uint8Array(10));
    const large = new Uint8Array(3 * 1024 * 1024).fill(9);
    writer.append(8, large);
    const block = scanBlock(writer.seal().bytes);
    const cursor = new BlockCursor(block);
    cursor.take();
    expect(cursor.take()).toEqual(large);
    expect(cursor.sequence).toBe(8);
  });

  it('has the bytes that docs/wire.md documents', () => {
    const block = write(new BlockWriter(), [
      [300, [1, 2]],
      [303, [3]],
    ]);
    expect([...block.bytes]).toEqual([3, 0xac, 0x02, 0, 2, 1, 2, 2, 1, 3, 0, 0]);
    const contiguous = new BlockWriter({ from: 300 });
    contiguous.append(302, Uint8Array.of(9));
    expect([...contiguous.seal(305).bytes]).toEqual([3, 0xac, 0x02, 2, 1, 9, 2, 0, 0]);
    expect([...contiguous.seal(309).bytes]).toEqual([3, 0xb1, 0x02, 4, 0, 0]);
    const traced = new BlockWriter();
    for (const sequence of [0, 1, 2]) {
      traced.append(sequence, Uint8Array.of(9));
      if (sequence > 0) traced.trace(TRACES[0]);
    }
    const data = [0, 1, 9, 0, 1, 9, 0, 1, 9];
    expect([...traced.seal().bytes]).toEqual([3, 0, ...data, 1, 2, ...TRACES[0], 0, 0, 0, 27, 0x80, 0]);
  });

  it('keeps the trace context of each datum, also in copies and with definitions', async () => {
    const decode = datumDecoder<unknown>({ codec: datumCodec, schema: undefined });
    const indexes = fc.array(fc.integer({ min: -1, max: 2 }), { minLength: 1, maxLength: 60 });
    await fc.assert(
      fc.property(indexes, fc.nat({ max: 4 }), (traces, every) => {
        const [writer, copies] = [new BlockWriter(), new BlockWriter()];
        for (const [sequence, index] of traces.entries()) {
          writer.encode(sequence, { sequence }, datumCodec);
          if (index >= 0) writer.trace(TRACES[index] as Uint8Array);
        }
        const expected = traces.map((index, sequence) => ({ datum: { sequence }, trace: TRACES[index] }));
        const copy = (cursor: BlockCursor): void => {
          if (cursor.sequence % (every + 1) === 0) copies.copy(cursor.sequence, cursor);
        };
        const read = (block: Block, each?: (cursor: BlockCursor) => void): unknown[] => {
          const cursor = new BlockCursor(scanBlock(block.bytes));
          return Array.from({ length: block.count }, () => {
            cursor.advance();
            each?.(cursor);
            return { datum: decode(cursor), trace: cursor.trace };
          });
        };
        expect(read(writer.seal(), copy)).toEqual(expected);
        expect(read(copies.seal())).toEqual(expected.filter((_, sequence) => sequence % (every + 1) === 0));
      }),
    );
  });

  it('has one trace context for consecutive data of a span, and is full earlier with many', () => {
    const writer = new BlockWriter();
    for (let sequence = 0; sequence < 1_000; sequence++) {
      writer.append(sequence, Uint8Array.of(1));
      writer.trace(TRACES[0]);
    }
    expect(writer.seal().bytes.length).toBeLessThan(3_050);
    let count = 0;
    for (; !writer.isFull; count++) {
      writer.append(count, Uint8Array.of(1));
      writer.trace(TRACES[count % 2] as Uint8Array);
    }
    expect(count).toBeLessThan(BLOCK_BYTES / TRACE_BYTES);
    expect(writer.seal().bytes.length).toBeLessThan(BLOCK_BYTES + 100);
  });

  it.each([
    ['belong to more data than it has', [0, 2, ...Array(25).fill(1), 0, 0, 0, 27]],
    ['are cut off', [0, 1, ...Array(24).fill(1), 0, 0, 0, 26]],
    ['are shorter than their length', [0, 0, 0, 27]],
    ['have no length', []],
  ])('is refused if its trace contexts %s', (_, contexts) => {
    expect(() => scanBlock(Uint8Array.of(3, 0, 0, 1, 9, ...contexts, 0x80, 0))).toThrow(DecodeError);
  });

  it('is full at the size of a frame, and can cover more than its last datum', () => {
    const writer = new BlockWriter();
    let sequence = 0;
    while (!writer.isFull) writer.append(sequence++, new Uint8Array(1_000));
    expect(writer.bytes).toBeGreaterThanOrEqual(BLOCK_BYTES);
    expect(writer.bytes).toBeLessThan(BLOCK_BYTES + 1_010);
    const { bytes } = writer.seal(sequence + 50);
    expect(scanBlock(bytes)).toMatchObject({ next: sequence + 50, count: sequence });
    expect(writer.isEmpty).toBe(true);
  });

  it('can begin where the previous one ended', async () => {
    await fc.assert(
      fc.property(fc.array(places, { minLength: 1, maxLength: 5 }), fc.nat({ max: 9 }), (runs, beyond) => {
        const writer = new BlockWriter({ from: 0 });
        let next = 0;
        for (const run of runs) {
          const data = run.map(([sequence, datum]) => [sequence + next, datum] as const);
          for (const [sequence, datum] of data) writer.append(sequence, Uint8Array.from(datum));
          const [last] = data.at(-1) as Place;
          const block = scanBlock(writer.seal(last + 1 + beyond).bytes);
          expect(block).toMatchObject({ first: next, next: last + 1 + beyond, count: data.length });
          expect(read(block)).toEqual(data);
          next = block.next;
        }
        const empty = scanBlock(writer.seal(next + 5).bytes);
        expect(empty).toMatchObject({ first: next, next: next + 5, count: 0 });
      }),
    );
  });

  it('whose datum is cut off, or whose positions exceed 2^53, is refused', () => {
    expect(() => scanBlock(Uint8Array.of(3, 0, 0, 5, 1, 2))).toThrow('cut off');
    const writer = new BlockWriter();
    writer.append(Number.MAX_SAFE_INTEGER, new Uint8Array(1));
    expect(() => scanBlock(writer.seal().bytes)).toThrow('2^53');
  });

  it('of any bytes can be read, or is refused as undecodable', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        let block: Block;
        try {
          block = scanBlock(Uint8Array.of(3, ...bytes));
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
          return;
        }
        const data = read(block);
        expect(data).toHaveLength(block.count);
        readTraces(block);
        expect(
          data.reduce((last, [sequence]) => (sequence > last ? sequence : Number.NaN), -1),
        ).not.toBeNaN();
      }),
      { numRuns: 2_000 },
    );
  });

  it('with any byte changed can be read, or is refused as undecodable', async () => {
    await fc.assert(
      fc.property(places, fc.nat(), fc.nat({ max: 255 }), (data, where, byte) => {
        const writer = new BlockWriter();
        for (const [sequence, datum] of data) {
          writer.append(sequence, Uint8Array.from(datum));
          if (sequence % 3 > 0) writer.trace(TRACES[sequence % 3] as Uint8Array);
        }
        const bytes = writer.seal().bytes.slice();
        bytes[1 + (where % (bytes.length - 1))] = byte;
        try {
          const block = scanBlock(bytes);
          expect(read(block)).toHaveLength(block.count);
          readTraces(block);
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
        }
      }),
      { numRuns: 1_000 },
    );
  });
});

it('a small byte array of a large datum does not keep its message in memory', () => {
  const datum = {
    hash: new Uint8Array(32).fill(1),
    point: Float64Array.of(1),
    body: new Uint8Array(100_000),
  };
  const message = datumCodec.encode(datum).slice();
  const decoded = datumCodec.decode(message) as typeof datum;
  expect(decoded).toEqual(datum);
  expect([decoded.hash.buffer.byteLength, decoded.point.buffer.byteLength]).toEqual([32, 8]);
  expect(decoded.body.buffer).toBe(message.buffer);
});

it('only the first 16 small byte arrays of each large datum are copied', () => {
  const message = datumCodec.encode(Array.from({ length: 1_000 }, () => new Uint8Array(200))).slice();
  const copies = () =>
    (datumCodec.decode(message) as Uint8Array[]).filter(({ buffer }) => buffer !== message.buffer);
  expect([copies().length, copies().length]).toEqual([16, 16]);
});
