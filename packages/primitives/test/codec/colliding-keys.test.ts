import { describe, expect, it } from 'vitest';
import { areColliding } from '../../src/codec/colliding-keys.ts';
import { DecodeError, decodeCbor, EncodeError, encodeCbor } from '../../src/index.ts';

const COUNT = 4_096;

/** Numbers that V8 puts into one bucket of a table of `COUNT` entries, by its own definition of the hash. */
function collidingIntegers(): number[] {
  const found: number[] = [];
  for (let key = 0; found.length < COUNT; key++) if ((wang32(key) & (COUNT / 2 - 1)) === 0) found.push(key);
  return found;
}

function collidingFloats(): number[] {
  const found: number[] = [];
  const view = new DataView(new ArrayBuffer(8));
  for (let key = 0.5; found.length < COUNT; key++) {
    view.setFloat64(0, key);
    if ((wang64(view.getBigUint64(0)) & (BigInt(COUNT) / 2n - 1n)) === 0n) found.push(key);
  }
  return found;
}

function wang32(key: number): number {
  let hash = key;
  hash = (~hash + (hash << 15)) >>> 0;
  hash = (hash ^ (hash >>> 12)) >>> 0;
  hash = (hash + (hash << 2)) >>> 0;
  hash = (hash ^ (hash >>> 4)) >>> 0;
  hash = Math.imul(hash, 2057) >>> 0;
  return (hash ^ (hash >>> 16)) >>> 0;
}

function wang64(key: bigint): bigint {
  const cut = (value: bigint): bigint => BigInt.asUintN(64, value);
  let hash = cut(~key + (key << 18n));
  hash ^= hash >> 31n;
  hash = cut(hash * 21n);
  hash ^= hash >> 11n;
  hash = cut(hash + (hash << 6n));
  return hash ^ (hash >> 22n);
}

/** As `encodeCbor` would write it, were it not refused. */
function setOf(keys: readonly (number | bigint)[]): Uint8Array {
  const items = encodeCbor([...keys]);
  return Uint8Array.of(0xd9, 0x01, 0x02, ...items);
}

function mapOf(keys: readonly (number | bigint)[]): Uint8Array {
  const entries = keys.flatMap((key) => [...encodeCbor(key), 0xf6]);
  return Uint8Array.of(0xd9, 0x01, 0x03, 0xb9, keys.length >> 8, keys.length & 0xff, ...entries);
}

describe.each([
  ['integers', collidingIntegers()],
  ['floats', collidingFloats()],
  ['bigints that share their lowest 64 bits', Array.from({ length: COUNT }, (_, n) => BigInt(n) << 64n)],
] as [string, readonly (number | bigint)[]][])('%s that collide in the hash tables of V8', (_, keys) => {
  it('are rejected in sets and maps before these are created', () => {
    expect(() => decodeCbor(setOf(keys))).toThrow(expect.objectContaining({ reason: 'limit' }));
    expect(() => decodeCbor(mapOf(keys))).toThrow(DecodeError);
  });

  it('are rejected by the encoder, because receivers would reject them', { tags: 'slow' }, () => {
    expect(() => encodeCbor(new Set(keys))).toThrow(EncodeError);
    expect(() => encodeCbor({ nested: [new Map(keys.map((key) => [key, 1]))] })).toThrow(EncodeError);
  });

  it('are accepted in arrays and in small sets', () => {
    expect(decodeCbor(encodeCbor([...keys]))).toHaveLength(COUNT);
    const few = new Set(keys.slice(0, 64));
    expect(decodeCbor(encodeCbor(few))).toEqual(few);
  });
});

describe('keys of real data', () => {
  it.each([
    ['integers in a row', (n: number) => n],
    ['multiples of a power of two', (n: number) => n * 65_536],
    ['times in milliseconds', (n: number) => 1_790_000_000_000 + 1_000 * n],
    ['times in days', (n: number) => 86_400_000 * n],
    ['fractions', (n: number) => n / 8],
    ['negative numbers', (n: number) => -n],
    ['ids of 64 bits', (n: number) => 2n ** 40n * BigInt(n)],
    ['texts', (n: number) => `key ${n}`],
  ])('do not collide: %s', (_, keyOf) => {
    const keys = Array.from({ length: 100_000 }, (_, n) => keyOf(n));
    expect(areColliding(keys, keys.length)).toBe(false);
    const set = new Set(keys);
    expect(decodeCbor(encodeCbor(set))).toEqual(set);
  });
});
