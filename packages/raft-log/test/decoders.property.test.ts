import { DecodeError } from '@mosaik/primitives';
import { isLongSimulation } from '@mosaik/testing/seeds';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hashChunk, manifestOf } from '../src/manifest.ts';
import { decodeSnapshot, encodeSnapshot } from '../src/snapshot-codec.ts';
import {
  checked,
  decodeEntries,
  decodeHead,
  encodeEntries,
  encodeHead,
  withChecksum,
} from '../src/sqlite/layout.ts';
import { entries, metaAt } from './compliance/kit.ts';
import { decodeMark, encodeMark, frameRecord, readRecords } from './simulated/records.ts';

const RUNS = isLongSimulation ? 20_000 : 1_000;
const bytes = fc.uint8Array({ maxLength: 60 });

/** Valid encodings, some of which are changed. */
const samples: Record<string, { decode: (bytes: Uint8Array) => unknown; sample: Uint8Array }> = {
  heads: { decode: decodeHead, sample: someHead() },
  'runs of entries': { decode: (raw) => [...decodeEntries(raw)], sample: encodeEntries(entries(1, 5)) },
  snapshots: {
    decode: decodeSnapshot,
    sample: encodeSnapshot({ meta: metaAt(9), manifest: manifestOf(3, [hashChunk(Uint8Array.of(1, 2, 3))]) }),
  },
  checksums: { decode: checked, sample: withChecksum(Uint8Array.of(1, 2, 3)) },
  'records on a disk': {
    decode: readRecords,
    sample: frameRecord(1, { kind: 'batch', batch: { entries: entries(1, 3) } }),
  },
  'marks on a disk': { decode: decodeMark, sample: encodeMark(12_345) },
};

function someHead(): Uint8Array {
  return encodeHead({
    group: 'ab'.repeat(32) as never,
    incarnation: 'cd'.repeat(16) as never,
    sequence: 77,
    hardState: { term: 5 as never, vote: 'first' as never },
    base: { index: 3 as never, term: 2 as never },
    lastIndex: 9 as never,
    commit: 8 as never,
    snapshot: 4,
  });
}

describe.each(Object.entries(samples))('the decoder of %s', (_name, { decode, sample }) => {
  const survives = (raw: Uint8Array) => {
    try {
      decode(raw);
    } catch (thrown) {
      expect(thrown).toBeInstanceOf(DecodeError);
    }
  };

  it('decodes its sample', () => {
    expect(() => decode(sample)).not.toThrow();
  });

  it('throws only a DecodeError for any bytes', async () => {
    await fc.assert(fc.property(bytes, survives), { numRuns: RUNS });
    await fc.assert(
      fc.property(fc.nat(sample.length), fc.uint8Array({ maxLength: 9 }), (at, noise) => {
        survives(
          Uint8Array.from([...sample.subarray(0, at), ...noise, ...sample.subarray(at + noise.length)]),
        );
        survives(sample.subarray(0, at));
      }),
      { numRuns: RUNS },
    );
  });
});

describe('the decoder of runs of entries', () => {
  it('detects every flipped bit', () => {
    const whole = encodeEntries(entries(120, 130, 7));
    for (let bit = 0; bit < whole.length * 8; bit++) {
      const flipped = Uint8Array.from(whole);
      flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      expect(() => [...decodeEntries(flipped)]).toThrow(DecodeError);
    }
  });
});
