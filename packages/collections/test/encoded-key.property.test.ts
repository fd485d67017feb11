import { encodeCbor } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { it } from 'vitest';
import { compareEncoded } from '../src/state/encoded-key.ts';
import { type CollectionKey, compareKeys, type SortKey } from '../src/state/sort-key.ts';

/** Values at which the size of the encoding changes. */
const boundary = fc.constantFrom<CollectionKey>(
  ...[0, 23, 24, 255, 256, 65_535, 65_536, 2 ** 32 - 1, 2 ** 32],
  ...[-1, -24, -25, -256, -257, -65_537, -(2 ** 32)],
  ...[0, 23, 24, 255, 256].flatMap((length) => ['a'.repeat(length), new Uint8Array(length)]),
);
/** Characters at which the size in UTF-8 changes, and those around the surrogates of UTF-16. */
const EDGES = [0, 0x7f, 0x80, 0x7ff, 0x800, 0xd7ff, 0xe000, 0xfeff, 0xffff].map((code) =>
  String.fromCharCode(code),
);
const common = fc.oneof(
  boundary,
  fc.integer(),
  fc.double({ min: 0, noNaN: true, noDefaultInfinity: true }),
  fc.string(),
  fc.string({ unit: fc.constantFrom(...EDGES), maxLength: 3 }),
  fc.uint8Array({ max: 2, maxLength: 3 }),
);
const rare = fc.oneof(
  fc.double({ noNaN: true }),
  fc.string({ unit: fc.constantFrom(...EDGES, '😀'), maxLength: 3 }),
  fc.string({ unit: 'binary' }),
  fc.constantFrom('a'.repeat(600), `${'a'.repeat(600)}b`, 'a'.repeat(70_000)),
  fc.uint8Array(),
  fc.array(common, { maxLength: 30, size: 'max' }),
);
const opaque = fc.uint8Array({ max: 2, maxLength: 30 }).map((encoded) => ({ encoded }));
/** The indexes of a collection have lists that contain other keys. */
const nested = fc.oneof(
  opaque,
  fc.array(fc.oneof(common, fc.array(common, { maxLength: 2 })), { maxLength: 2 }),
);
const item = fc.oneof({ arbitrary: common, weight: 4 }, rare, nested) as fc.Arbitrary<CollectionKey>;

function compare(stored: SortKey, key: SortKey): number | undefined {
  const bytes = new Uint8Array(Buffer.concat([Uint8Array.of(0xff), encodeCbor(stored)]));
  return compareEncoded({ bytes, view: new DataView(bytes.buffer) }, 1, key);
}

it('encoded keys have the same order as decoded ones', async () => {
  const items = fc.array(item, { maxLength: 3 });
  const withPrefix = fc.tuple(items, items, items).map(
    ([prefix, a, b]) =>
      [
        [...prefix, ...a],
        [...prefix, ...b],
      ] as const,
  );
  await fc.assert(
    fc.property(fc.oneof(fc.tuple(item, item), withPrefix), ([stored, key]) => {
      const order = compare(stored, key);
      return order === undefined || Math.sign(order) === Math.sign(compareKeys(stored, key));
    }),
    { numRuns: 5_000 },
  );
});

it('lists of common numbers, byte arrays and strings are compared without decoding them', async () => {
  await fc.assert(fc.property(fc.array(common), (key) => compare(key, key) === 0));
});

it('objects and nested lists are compared without decoding them', async () => {
  const keys = fc.oneof(opaque, fc.array(fc.oneof(nested, common))) as fc.Arbitrary<SortKey>;
  await fc.assert(fc.property(keys, (key) => compare(key, key) === 0));
});
