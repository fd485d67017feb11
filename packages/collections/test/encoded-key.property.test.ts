import { encodeCbor } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { it } from 'vitest';
import { compareEncoded } from '../src/state/encoded-key.ts';
import { type CollectionKey, compareKeys } from '../src/state/sort-key.ts';

/** Values at which the size of the encoding changes. */
const boundary = fc.constantFrom<CollectionKey>(
  ...[0, 23, 24, 255, 256, 65_535, 65_536, 2 ** 32 - 1, 2 ** 32],
  ...[0, 23, 24, 255].map((length) => 'a'.repeat(length)),
);
const common = fc.oneof(
  boundary,
  fc.nat(),
  fc.double({ min: 0, noNaN: true, noDefaultInfinity: true }),
  fc.string(),
);
const rare = fc.oneof(
  fc.integer(),
  fc.double({ noNaN: true }),
  fc.string({ unit: 'binary' }),
  fc.constant('a'.repeat(256)),
  fc.uint8Array(),
  fc.array(common, { maxLength: 30, size: 'max' }),
);
const item = fc.oneof({ arbitrary: common, weight: 4 }, rare);

function compare(stored: CollectionKey, key: CollectionKey): number | undefined {
  const bytes = Uint8Array.of(0xff, ...encodeCbor(stored));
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

it('lists of positive numbers and short ASCII strings are compared without decoding them', async () => {
  await fc.assert(fc.property(fc.array(common), (key) => compare(key, key) === 0));
});
