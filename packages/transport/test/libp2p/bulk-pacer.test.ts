import { describe, expect, it } from 'vitest';
import { BulkPacer } from '../../src/libp2p/channels/bulk-pacer.ts';

const KIB = 1024;

function pacerAt(): { pacer: BulkPacer; at: (ms: number) => BulkPacer } {
  let nowMs = 0;
  const pacer = new BulkPacer({ now: () => nowMs });
  return {
    pacer,
    at: (ms) => {
      nowMs = ms;
      return pacer;
    },
  };
}

function talk(pacer: BulkPacer): void {
  for (let frame = 0; frame < 4; frame++) pacer.small();
}

describe('the pace of bulk data', () => {
  it('is unlimited while no small messages are exchanged', () => {
    const { pacer } = pacerAt();
    pacer.spend(1024 * KIB);
    expect(pacer.restMs).toBe(0);
    // Occasional heartbeats do not count.
    for (let frame = 0; frame < 3; frame++) pacer.small();
    expect(pacer.restMs).toBe(0);
  });

  it('is 128 KiB per ms while small messages are exchanged', () => {
    const { pacer, at } = pacerAt();
    talk(pacer);
    pacer.spend(127 * KIB);
    expect(pacer.restMs).toBe(0);
    pacer.spend(KIB);
    expect(pacer.restMs).toBe(1);
    expect(at(0.5).restMs).toBe(0.5);
    expect(at(1).restMs).toBe(0);
    pacer.spend(127 * KIB);
    expect(pacer.restMs).toBe(0);
  });

  it('does not make up for data that was sent before the small messages began', () => {
    const { pacer, at } = pacerAt();
    for (let ms = 0; ms < 1_000; ms++) at(ms).spend(512 * KIB);
    talk(pacer);
    expect(pacer.restMs).toBe(0);
  });

  it('counts a large frame as many small ones', () => {
    const { pacer } = pacerAt();
    talk(pacer);
    pacer.spend(1024 * KIB);
    expect(pacer.restMs).toBe(8);
  });

  it('is unlimited again after 50 ms without small messages', () => {
    const { pacer, at } = pacerAt();
    talk(pacer);
    at(49.5).spend(128 * KIB);
    expect(pacer.restMs).toBe(1);
    expect(at(50).restMs).toBe(0);
  });

  it('is not limited by frames that arrive one by one', () => {
    const { pacer, at } = pacerAt();
    for (let ms = 0; ms < 1_000; ms += 20) {
      at(ms).small();
      pacer.spend(1024 * KIB);
      expect(pacer.restMs).toBe(0);
    }
  });
});
