import { expect, it } from 'vitest';
import { UNSENT_CONTROLS_MAX, UnsentControls } from '../../../src/libp2p/yamux/unsent-controls.ts';

const FRAME_BYTES = 12;

/** Adds frames, and returns the number of the first one that exceeds the limit, or -1. */
function firstExcess(hasData: boolean, unsentBytesAt: (count: number) => number): number {
  const controls = new UnsentControls();
  const counts = Array.from({ length: 10 * UNSENT_CONTROLS_MAX }, (_, index) => index + 1);
  return counts.findIndex((count) => controls.add(FRAME_BYTES, hasData, unsentBytesAt(count)));
}

it('accepts any number of unsent frames with data, which windows limit', () => {
  expect(firstExcess(true, (count) => count * FRAME_BYTES)).toBe(-1);
});

it('accepts a backlog of control frames that never ends, but does not grow', () => {
  expect(firstExcess(false, (count) => Math.min(count, 50_000) * FRAME_BYTES)).toBe(-1);
});

it('detects a peer that reads only every second answer', () => {
  const excess = firstExcess(false, (count) => Math.ceil(count / 2) * FRAME_BYTES);
  expect(excess).toBeGreaterThan(UNSENT_CONTROLS_MAX);
  expect(excess).toBeLessThan(4 * UNSENT_CONTROLS_MAX);
});
