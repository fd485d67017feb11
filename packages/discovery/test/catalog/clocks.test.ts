import { systemRuntime } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Clocks } from '../../src/catalog/clocks.ts';
import { peerId } from '../support/entries.ts';

const runtime = { ...systemRuntime, now: () => 0, wallNow: () => 0 };

it('the corrected time is the median of all clocks after each reading, however many peers there are', {
  tags: 'slow',
}, async () => {
  const readings = fc.array(fc.tuple(fc.nat(30), fc.integer({ min: 1, max: 1_000 })), { size: 'large' });
  await fc.assert(
    fc.property(readings, fc.constantFrom(-1, 1), (all, sign) => {
      const clocks = new Clocks(runtime, 0);
      const latest = new Map<number, number>();
      for (const [peer, distanceMs] of all) {
        clocks.read(peerId(String(peer)), sign * distanceMs);
        latest.set(peer, distanceMs);
        // Of two medians, the one that is closer to the own clock counts.
        const sorted = [0, ...latest.values()].sort((a, b) => a - b);
        expect(Math.abs(clocks.nowMs)).toBe(sorted[(sorted.length - 1) >> 1]);
      }
    }),
  );
});
