import { isUtf8 } from 'node:buffer';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { cborDecoder, cborEncoder, DecodeError, decodeCbor, encodeCbor } from '../../src/codec/index.ts';
import { bytesOfBigint } from '../../src/codec/tags.ts';
import { toHex } from './hex.ts';
import { other } from './other.ts';

const number = fc.oneof(
  fc.integer({ min: -300, max: 300 }),
  fc.integer({ min: -(2 ** 33), max: 2 ** 33 }),
  fc.constantFrom(-0, 65_535, 65_536, 2 ** 31, -(2 ** 31) - 1),
  fc.double(),
);

describe('an array that begins with numbers', () => {
  it('is restored exactly, whatever follows them', async () => {
    const arrays = fc.tuple(fc.array(number), fc.subarray([1n, 'a', null, 7])).map((parts) => parts.flat());
    await fc.assert(
      fc.property(fc.array(arrays), (value) => {
        expect(decodeCbor(encodeCbor(value))).toStrictEqual(value);
      }),
    );
  });

  it('is rejected if its last number exceeds the decoded range of bytes', async () => {
    await fc.assert(
      fc.property(fc.array(number, { minLength: 1 }), (value) => {
        const bytes = encodeCbor(value);
        expect(() => cborDecoder()(bytes, 0, bytes.length - 1)).toThrow(DecodeError);
      }),
    );
  });

  it('is restored after a long one, and from the middle of a buffer', () => {
    const value = [0, 0.5].flatMap((first) =>
      [10_000, 3].map((length) => Array.from({ length }, (_, n) => first + n)),
    );
    expect(decodeCbor(Buffer.concat([Buffer.of(0), encodeCbor(value)]).subarray(1))).toEqual(value);
  });

  it('keeps the nested arrays of a long one, and counts their items', () => {
    const value = [1, [[2], 3], ...Array.from({ length: 10_000 }, (_, n) => n)];
    expect(decodeCbor(encodeCbor(value), { maxItems: 10_006 })).toEqual(value);
    expect(() => decodeCbor(encodeCbor(value), { maxItems: 10_005 })).toThrow('more than 10005 items');
  });

  it('counts each number towards the limit of items', () => {
    const value = [[1, 2], [3.5]];
    const bytes = cborEncoder({ maxItems: 6 }).encode(value);
    expect(decodeCbor(bytes, { maxItems: 6 })).toEqual(value);
    expect(() => decodeCbor(bytes, { maxItems: 5 })).toThrow('more than 5 items');
    expect(() => cborEncoder({ maxItems: 5 }).encode(value)).toThrow('more than 5 items');
  });
});

describe('a short string', () => {
  it('is decoded if and only if the platform accepts its UTF-8', () => {
    const edges = [0x41, 0x7f, 0x80, 0x9f, 0xa0, 0xbf, 0xc1, 0xc2, 0xdf, 0xe0, 0xed, 0xef, 0xf0];
    const extend = (starts: number[][]) => starts.flatMap((start) => edges.map((byte) => [...start, byte]));
    for (const content of extend(extend(extend([[]])))) {
      // The bytes after the string would complete a truncated character.
      const decode = () => cborDecoder()(Uint8Array.of(0x63, ...content, 0xa0, 0xa0), 0, 4);
      if (isUtf8(Buffer.from(content))) expect(decode()).toBe(Buffer.from(content).toString());
      else expect(decode).toThrow('not UTF-8');
    }
  });

  it('has the same encoding as in another implementation', async () => {
    const unit = fc.constantFrom(...'a\x7f\x80\u07ff\u0800\ud7ff\ue000\uffff😀');
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 26, size: 'max' }), (text) => {
        expect(toHex(encodeCbor(text))).toBe(toHex(other.encode(text)));
        expect(decodeCbor(encodeCbor(text))).toBe(text);
      }),
    );
  });
});

describe('a bigint', () => {
  it('is restored at each size up to the limit', () => {
    const values = Array.from({ length: 2_049 }, (_, bits) => BigInt.asUintN(bits, 3n ** 2_000n)).reverse();
    for (const each of [values, values.map((value) => ~value)])
      expect(decodeCbor(encodeCbor(each))).toEqual(each);
  });

  it('is converted to the fewest bytes, and to at least one', () => {
    const converted = [0n, 256n, 1n << 2_048n].map((value) => toHex(bytesOfBigint(value)));
    expect(converted).toEqual(['00', '0100', `01${'00'.repeat(256)}`]);
  });
});
