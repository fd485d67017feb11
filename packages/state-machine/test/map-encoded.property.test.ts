import { type ByteSpan, DecodeError, decodeCbor, encodeCbor, textCodec, viewOf } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { keyValue, type MapCommand } from '../src/builtin/map.ts';
import { type EncodedPut, readPut } from '../src/builtin/put-bytes.ts';
import { CommandRejectedError } from '../src/errors.ts';
import type { ApplyContext } from '../src/machine.ts';
import { commandEntry, open, run } from './support.ts';

function contextAt(index: number): ApplyContext {
  return { index: index as never, sequence: index, term: 1 as never, now: 0, random: () => 0 };
}

const key = fc.oneof(
  fc.constantFrom('', 'a', 'b', 'é', 'é'.repeat(20), ...[23, 24, 255, 256, 5_000].map((n) => 'x'.repeat(n))),
  fc.string({ maxLength: 30 }),
);
const value = fc.oneof(
  fc.anything({ maxDepth: 2, withDate: true, withBigInt: true, withTypedArray: true, withMap: true }),
  fc.uint8Array({ maxLength: 300 }),
  fc.string({ unit: 'grapheme', maxLength: 300, size: 'max' }),
  fc.string({ maxLength: 300, size: 'max' }),
  fc.constantFrom<unknown>(undefined, null, true, 0, -1, 2 ** 40, 1.5, 'text', new Uint8Array(70_000)),
);
const command: fc.Arbitrary<MapCommand<unknown>> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ put: key, value }) },
  fc.record({ delete: key }),
  fc.record({ compareAndSet: key, expected: value, value }, { requiredKeys: ['compareAndSet'] }),
);

/** A command between other bytes, as in an entry. The bytes after it would complete a command that was cut off. */
function within(command: Uint8Array): ByteSpan {
  const bytes = new Uint8Array(command.length + 20);
  bytes.set(command, 3);
  return { bytes, start: 3, end: 3 + command.length, view: new DataView(bytes.buffer) };
}

/** The result of a call, or its error. */
function outcomeOf(call: () => unknown): unknown {
  try {
    return call();
  } catch (thrown) {
    return thrown instanceof CommandRejectedError ? `rejected: ${thrown.reason}` : String(thrown);
  }
}

function encodable(one: MapCommand<unknown>): Uint8Array | undefined {
  try {
    const bytes = encodeCbor(one);
    decodeCbor(bytes);
    return bytes;
  } catch {
    return undefined;
  }
}

describe('the replicated map, applied to encoded commands', () => {
  it('does the same as with decoded commands, and encodes the same results', async () => {
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 20 }), async (commands) => {
        const machine = keyValue();
        const [plain, encoded] = [machine.create(), machine.create()];
        for (const [at, one] of commands.entries()) {
          const bytes = encodable(one);
          if (bytes === undefined) continue;
          const context = contextAt(at + 1);
          const expected = outcomeOf(() => plain.apply(decodeCbor(bytes) as MapCommand<unknown>, context));
          expect(outcomeOf(() => encoded.applyEncoded?.(within(bytes), context).value())).toEqual(expected);
        }
        const entriesOf = (one: typeof plain) => one.query({ from: '' }, { index: 0 as never });
        expect(entriesOf(encoded)).toEqual(entriesOf(plain));
      }),
      { numRuns: 300 },
    );
  });

  it('encodes results whose lengths are correct and which can be decoded', () => {
    const { codecs, create } = keyValue<unknown>();
    const map = create();
    for (const [at, one] of [
      { put: 'a', value: 1 },
      { put: 'a', value: new Uint8Array(100).fill(1) },
      { compareAndSet: 'a', expected: 2, value: 3 },
      { delete: 'a' },
      { delete: 'a' },
    ].entries()) {
      const result = map.applyEncoded?.(within(codecs.command.encode(one as never)), contextAt(at + 1));
      const bytes = result?.encode() ?? new Uint8Array(0);
      expect(bytes.length).toBe(result?.byteLength);
      expect(codecs.result.decode(bytes)).toEqual(result?.value());
      expect(bytes).toEqual(encodeCbor(result?.value()));
    }
  });

  it('recognizes an encoded put, and keeps no memory of the command', () => {
    const bytes = encodeCbor({ put: 'key-1', value: new Uint8Array(64).fill(7) });
    const put = readPut(within(bytes)) as EncodedPut;
    expect(viewOf(put.key)).toEqual(textCodec.encode('key-1'));
    expect(decodeCbor(viewOf(put.value))).toEqual(new Uint8Array(64).fill(7));
    const map = keyValue<Uint8Array>().create();
    const span = within(bytes);
    map.applyEncoded?.(span, contextAt(1));
    span.bytes.fill(0);
    expect(map.query({ get: 'key-1' }, { index: 1 as never }).entries[0]?.value).toEqual(
      new Uint8Array(64).fill(7),
    );
  });

  it('recognizes an encoded put whose key is a UUID', () => {
    const uuid = '123e4567-e89b-12d3-a456-426614174000';
    const put = readPut(within(encodeCbor({ put: uuid, value: 'text' }))) as EncodedPut;
    expect(textCodec.decode(viewOf(put.key))).toBe(uuid);
    expect(decodeCbor(viewOf(put.value))).toBe('text');
  });

  it('never treats a command that cannot be decoded as a put', async () => {
    const samples = [
      { put: 'a', value: new Uint8Array(300) },
      { put: 'b', value: 300 },
      { put: 'c', value: { d: [1.5, 'é'] } },
      { put: 'd', value: 'text' },
      { put: 'e'.repeat(24), value: 'x'.repeat(24) },
    ];
    const changed = fc
      .tuple(
        fc.constantFrom(...samples),
        fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 3 }),
        fc.nat(40),
      )
      .map(([sample, changes, cut]) => {
        const bytes = encodeCbor(sample).slice();
        for (const [at, byte] of changes) bytes[at % Math.min(bytes.length, 48)] = byte;
        return cut > 30 ? bytes.subarray(0, bytes.length - (cut - 30)) : bytes;
      });
    await fc.assert(
      fc.property(changed, (bytes) => {
        try {
          const put = readPut(within(bytes));
          if (put !== undefined) expect(() => decodeCbor(bytes)).not.toThrow();
        } catch (thrown) {
          expect(thrown).toBeInstanceOf(DecodeError);
        }
      }),
      { numRuns: 20_000 },
    );
  });

  it('fails a malformed command, and continues', () => {
    const applier = new MachineApplier({ machine: keyValue(), guard: true });
    const broken = encodeCbor({ put: 'a', value: new Uint8Array(20) }).slice(0, 20);
    const entry = commandEntry(1, [
      open(),
      { ...run(1, 1, []), commands: [broken, encodeCbor({ put: 'a', value: 1 })] } as never,
    ]);
    applier.apply([entry]);
    expect(applier.outcomeOf(1, 1)).toMatchObject({ error: { code: 'ERR_COMMAND_MALFORMED' } });
    expect(applier.outcomeOf(1, 2)).toMatchObject({ kind: 'applied', result: { done: true } });
  });
});
