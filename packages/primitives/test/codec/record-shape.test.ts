import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { RecordShape } from '../../src/codec/record-shape.ts';

describe('the shape of a record', () => {
  it.each([
    { code: 'reader', compiledAt: [1_000, 100_000] },
    { code: 'writer', compiledAt: [100_000] },
  ] as const)(
    'generates its $code after $compiledAt objects in any number of blocks',
    ({ code, compiledAt }) => {
      const codes = Array.from({ length: 110_000 }, () => RecordShape.of([code])[code]());
      const changedAt = codes.flatMap((each, index) => (each === codes[index - 1] ? [] : [index + 1]));
      expect(changedAt).toEqual(compiledAt);
    },
  );

  it('generates only a literal for more than 64 keys', () => {
    const shape = RecordShape.of(Array.from({ length: 65 }, (_, index) => `column ${index}`));
    const codes = new Set(Array.from({ length: 110_000 }, () => [shape.reader(), shape.writer()]).flat());
    expect([...codes]).toEqual([undefined, expect.any(Function)]);
  });

  it('is remembered beside any number of rare shapes if it is frequent', () => {
    const frequent = RecordShape.of(['frequent']);
    for (let object = 0; object < 1_000; object++) frequent.writer();
    for (let other = 0; other < 1_000; other++) RecordShape.of([`rare ${other}`]);
    expect(RecordShape.of(['frequent'])).toBe(frequent);
  });

  it('is forgotten after 256 other shapes, and not remembered if its keys are long', () => {
    const first = RecordShape.of(['first']);
    expect(RecordShape.of(['first'])).toBe(first);
    for (let other = 0; other < 256; other++) RecordShape.of([`other ${other}`]);
    expect(RecordShape.of(['first'])).not.toBe(first);
    expect(RecordShape.of(['x'.repeat(5_000)])).not.toBe(RecordShape.of(['x'.repeat(5_000)]));
  });

  it('encodes and decodes objects in a process that forbids generated code', () => {
    const program = `
      import * as cbor from '${new URL('../../src/codec/index.ts', import.meta.url)}';
      const [records, bytes] = [new cbor.RecordDefinitions(), new Uint8Array(100)];
      const [{ encodeInto }, decode] = [cbor.cborEncoder(), cbor.cborDecoder()];
      const shapes = cbor.decodeRecords(cbor.encodeCbor([['n']]));
      const objects = Array.from({ length: 101_000 }, (_, n) => {
        const end = encodeInto({ n }, bytes, 0, records);
        return decode(bytes, 0, end, shapes);
      });
      process.stdout.write(JSON.stringify(objects.at(-1)));`;
    const flags = ['--disallow-code-generation-from-strings', '--input-type=module', '--eval', program];
    expect(execFileSync(process.execPath, flags, { encoding: 'utf8' })).toBe('{"n":100999}');
  });
});
