import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  cborDecoder,
  cborEncoder,
  decodeRecords,
  encodeCbor,
  RecordDefinitions,
} from '../../src/codec/index.ts';
import { compileLiteral, compileReader, compileWriter } from '../../src/codec/record-code.ts';
import { RecordShape } from '../../src/codec/record-shape.ts';
import { RecordDefinition } from '../../src/codec/records.ts';

afterEach(() => void vi.restoreAllMocks());

/** Runs `work` with the general code and with generated code. Returns both results or errors. */
function inBothWays(work: () => unknown, readerOf = compileReader): unknown[] {
  return [false, true].map((isGenerated) => {
    vi.spyOn(RecordShape.prototype, 'reader').mockImplementation(function (this: RecordShape) {
      return isGenerated ? (readerOf(this.keys) ?? expect.unreachable()) : undefined;
    });
    vi.spyOn(RecordDefinition.prototype, 'writer').mockImplementation(function (this: RecordDefinition) {
      return isGenerated ? (compileWriter(this.keys) ?? expect.unreachable()) : undefined;
    });
    try {
      return work();
    } catch (error) {
      return String(error);
    }
  });
}

/** Returns definitions in which these keys have the index 0. */
function defining(keys: readonly string[]): RecordDefinitions {
  const records = new RecordDefinitions();
  const object = Object.fromEntries(keys.map((key) => [key, 0]));
  for (const _ of [1, 2]) records.definitionOf(object);
  return records;
}

const asCode = ['"', '\\', '":1};throw 1;({"', '\u2028', '\n', '*/', '`', '', '1', '0', 'constructor', 'at'];
const key = fc.oneof(fc.constantFrom(...asCode), fc.string({ unit: 'binary', maxLength: 4 }));
const limits = [24, 2 ** 8, 2 ** 16, 2 ** 31, 2 ** 32, 2 ** 53].flatMap((limit) => [limit - 1, limit]);
const scalar = fc.oneof(
  fc.constantFrom(0, -0, 0.5, Infinity, -Infinity, Number.NaN, ...limits, ...limits.map((limit) => -limit)),
  fc.constantFrom(null, undefined, true, false, 1n, '\x7f', '\x80', '\u0100', 'x'.repeat(23), 'x'.repeat(24)),
  fc.double(),
  fc.nat(300),
  fc.string({ maxLength: 26 }),
  fc.string({ unit: 'binary', maxLength: 9 }),
);
const objectOf = (value: fc.Arbitrary<unknown>) =>
  fc.dictionary(key, value, { minKeys: 1, maxKeys: 6, noNullPrototype: true });
const valid = objectOf(fc.oneof({ arbitrary: scalar, weight: 5 }, fc.array(scalar, { maxLength: 2 })));

function encodeRecord(object: object): Uint8Array {
  const target = new Uint8Array(1_000);
  return target.slice(0, cborEncoder().encodeInto(object, target, 0, defining(Object.keys(object))));
}

describe('generated code for records', () => {
  it.each([
    { code: 'a literal', readerOf: compileLiteral },
    { code: 'code for the values', readerOf: compileReader },
  ])('restores objects with any keys and values with $code', async ({ readerOf }) => {
    await fc.assert(
      fc.property(valid, (object) => {
        const records = decodeRecords(encodeCbor([Object.keys(object)]));
        const results = inBothWays(() => {
          const bytes = encodeRecord(object);
          expect(bytes[0]).toBe(0xc7);
          return Object.entries(cborDecoder()(bytes, 0, bytes.length, records) as object);
        }, readerOf);
        expect(results).toEqual([Object.entries(object), Object.entries(object)]);
      }),
      { numRuns: 500 },
    );
  });

  it('writes the same bytes and reports the same errors as the general code, with any room and limits', async () => {
    const invalid = fc.constantFrom('\ud800', Symbol('invalid'));
    const object = fc.oneof(valid, objectOf(fc.oneof({ arbitrary: scalar, weight: 5 }, invalid)));
    const bounds = fc.record({ room: fc.nat(100), maxItems: fc.nat(30), maxBytes: fc.nat(200) });
    await fc.assert(
      fc.property(object, bounds, (value, { room, ...options }) => {
        const [general, generated] = inBothWays(() => {
          const target = new Uint8Array(room);
          const end = cborEncoder(options).encodeInto(value, target, 0, defining(Object.keys(value)));
          return end === undefined ? 'no room' : [end, target.slice(0, end)];
        });
        expect(generated).toEqual(general);
      }),
      { numRuns: 1_000 },
    );
  });

  it('reads the same values and reports the same errors as the general code, if bytes change or are missing', {
    tags: 'slow',
  }, async () => {
    const changes = fc.array(fc.record({ at: fc.nat(), byte: fc.nat(255) }), { maxLength: 2 });
    const bounds = fc.record({ missing: fc.nat(9), maxItems: fc.nat(30) });
    await fc.assert(
      fc.property(valid, changes, bounds, (object, changed, { missing, maxItems }) => {
        const records = decodeRecords(encodeCbor([Object.keys(object)]));
        const bytes = encodeRecord(object);
        for (const { at, byte } of changed) bytes[at % bytes.length] = byte;
        const end = Math.max(0, bytes.length - missing);
        const [general, generated] = inBothWays(() => cborDecoder({ maxItems })(bytes, 0, end, records));
        expect(generated).toEqual(general);
      }),
      { numRuns: 1_000 },
    );
  });

  it('rejects an object whose getter deletes a later field', () => {
    const results = inBothWays(() =>
      encodeRecord({
        get a() {
          return Reflect.deleteProperty(this, 'b');
        },
        b: 2,
      }),
    );
    const error = expect.stringContaining('changes meanwhile');
    expect(results).toEqual([error, error]);
  });

  it('never writes an inherited field', () => {
    const object = Object.assign(Object.create({ b: 2 }), { a: 1 });
    const encoded = inBothWays(() => {
      const target = new Uint8Array(100);
      return target.slice(0, cborEncoder().encodeInto(object, target, 0, defining(['a', 'b'])));
    });
    expect(encoded).toEqual([encodeCbor({ a: 1 }), encodeCbor({ a: 1 })]);
  });
});
