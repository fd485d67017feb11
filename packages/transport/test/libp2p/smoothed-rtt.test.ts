import { expect, it } from 'vitest';
import { smoothedRtt } from '../../src/libp2p/connections/smoothed-rtt.ts';

function smooth(...samplesMs: readonly number[]): number | undefined {
  return samplesMs.reduce<number | undefined>(smoothedRtt, undefined);
}

it('forgets the long round trip of a starting process with the next sample', () => {
  expect(smooth(900, 5)).toBe(10);
});

it('changes the round-trip time slowly when samples vary', () => {
  expect(smooth(100, 180)).toBe(110);
  expect(smooth(100, 60)).toBe(95);
});
