import { DecodeError } from '@mosaik/primitives';
import { isLongSimulation } from '@mosaik/testing/seeds';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeError, encodeError } from '../src/applier/error-codec.ts';
import { SESSION_LIMITS, SessionTable } from '../src/applier/session-table.ts';
import {
  type CommandRecord,
  type DecodedRecord,
  decodeEntry,
  decodeRecords,
  encodeEntry,
  encodeRecord,
} from '../src/commands.ts';
import { CommandRejectedError } from '../src/errors.ts';

const RUNS = isLongSimulation ? 20_000 : 1_000;
const bytes = fc.uint8Array({ maxLength: 60 });
const safe = fc.maxSafeNat();

const record: fc.Arbitrary<CommandRecord> = fc.oneof(
  fc.record({ kind: fc.constant('open' as const), nonce: fc.uint8Array({ minLength: 16, maxLength: 16 }) }),
  fc.record({ kind: fc.constant('close' as const), session: safe }),
  fc
    .tuple(safe, fc.integer({ min: 1, max: 2 ** 50 }), fc.nat(), fc.array(bytes, { maxLength: 5 }))
    .map(([session, sequence, settled, commands]) => ({
      kind: 'run' as const,
      session,
      sequence,
      settled: settled % sequence,
      commands,
    })),
);

/** Valid encodings, some of which are changed. */
const samples: Record<string, { decode: (bytes: Uint8Array) => unknown; sample: Uint8Array }> = {
  'entries of commands': {
    decode: decodeEntry,
    sample: encodeEntry(1_700_000_000_000, [
      encodeRecord({ kind: 'open', nonce: new Uint8Array(16) }),
      encodeRecord({
        kind: 'run',
        session: 7,
        sequence: 300,
        settled: 20,
        commands: [Uint8Array.of(1, 2, 3)],
      }),
    ]),
  },
  records: { decode: decodeRecords, sample: encodeRecord({ kind: 'close', session: 300 }) },
  'session tables': { decode: (raw) => SessionTable.decode(raw, SESSION_LIMITS), sample: someTable() },
  'what was thrown': {
    decode: decodeError,
    sample: encodeError(new CommandRejectedError('no', 'not now')),
  },
};

function someTable(): Uint8Array {
  const table = new SessionTable(SESSION_LIMITS);
  table.open({ index: 5 as never, nowMs: 1_000 });
  table.get(1)?.settle({ index: 5 as never, sequence: 7, results: [Uint8Array.of(1, 2)] }, SESSION_LIMITS);
  return table.encode();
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

describe('the decoder of entries of commands', () => {
  const plain = (one: DecodedRecord) => (one.kind === 'run' ? { ...one, commands: [...one.commands] } : one);

  it('decodes its own output', async () => {
    await fc.assert(
      fc.property(safe, fc.array(record, { maxLength: 8 }), (nowMs, records) => {
        const decoded = decodeEntry(encodeEntry(nowMs, records.map(encodeRecord)));
        expect(decoded.nowMs).toBe(nowMs);
        expect(decoded.records.map(plain)).toEqual(records);
        expect(decodeRecords(Uint8Array.from(Buffer.concat(records.map(encodeRecord)))).map(plain)).toEqual(
          records,
        );
      }),
      { numRuns: RUNS },
    );
  });
});
