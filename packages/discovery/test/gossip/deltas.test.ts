import * as fc from 'fast-check';
import { createDelta } from 'fossil-delta';
import { expect, it } from 'vitest';
import { MAX_ENTRY_BYTES } from '../../src/entry/signed-entry.ts';
import { deltaOf, restore } from '../../src/gossip/deltas.ts';

const entries = fc.uint8Array({ minLength: 2_000, maxLength: 4_000 });

it('a delta restores an entry into which bytes were inserted, and is much smaller', async () => {
  await fc.assert(
    fc.property(entries, fc.nat({ max: 2_000 }), fc.uint8Array({ maxLength: 50 }), (previous, at, added) => {
      const next = Uint8Array.of(...previous.subarray(0, at), ...added, ...previous.subarray(at));
      const delta = deltaOf(previous, next) ?? expect.unreachable();
      expect(delta.length).toBeLessThan(200);
      expect(restore(previous, delta)).toEqual(next);
      expect(restore(previous.subarray(0, 1_000), delta)).toBeUndefined();
    }),
    { seed: 1 },
  );
});

it('an entry that has more than doubled gets no delta', () => {
  const previous = new Uint8Array(1_000);
  expect(deltaOf(previous, new Uint8Array(2_000))).toBeDefined();
  expect(deltaOf(previous, new Uint8Array(2_001))).toBeUndefined();
});

it('a delta cannot restore more bytes than an entry may have', () => {
  const previous = new Uint8Array(1_000);
  expect(restore(previous, createDelta(previous, new Uint8Array(MAX_ENTRY_BYTES)))).toBeDefined();
  expect(restore(previous, createDelta(previous, new Uint8Array(MAX_ENTRY_BYTES + 1)))).toBeUndefined();
});

it('text that resembles a delta causes no error, and no result above the size of an entry', async () => {
  const previous = new Uint8Array(1_000);
  const texts = fc.string({ unit: fc.constantFrom(...'019z~@,:;\n'), maxLength: 40 });
  await fc.assert(
    fc.property(texts, (text) => {
      const restored = restore(previous, new TextEncoder().encode(`z\n${text}`));
      expect(restored?.length ?? 0).toBeLessThanOrEqual(MAX_ENTRY_BYTES);
    }),
    { numRuns: 2_000 },
  );
});
