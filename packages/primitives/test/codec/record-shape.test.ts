import { execFileSync } from 'node:child_process';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { RecordShape } from '../../src/codec/record-shape.ts';

afterEach(() => void vi.restoreAllMocks());

describe('the shape of a record', () => {
  it.each(['reader', 'writer'] as const)(
    'generates its %s once, after 1,000 objects in any number of blocks',
    (code) => {
      const compile = vi.spyOn(globalThis, 'Function');
      const use = (count: number) => Array.from({ length: count }, () => RecordShape.of([code])[code]());
      expect(use(999).at(-1)).toBeUndefined();
      expect(compile).not.toHaveBeenCalled();
      expect(use(2_000).at(-1)).toBeTypeOf('function');
      expect(compile).toHaveBeenCalledOnce();
    },
  );

  it('is forgotten after 256 other shapes, and not remembered if its keys are long', () => {
    const first = RecordShape.of(['first']);
    expect(RecordShape.of(['first'])).toBe(first);
    for (let other = 0; other < 256; other++) RecordShape.of([`other ${other}`]);
    expect(RecordShape.of(['first'])).not.toBe(first);
    expect(RecordShape.of(['x'.repeat(3_000)])).not.toBe(RecordShape.of(['x'.repeat(3_000)]));
  });

  it('encodes and decodes objects in a process that forbids generated code', () => {
    const program = `
      import * as cbor from '${new URL('../../src/codec/index.ts', import.meta.url)}';
      const [records, bytes] = [new cbor.RecordDefinitions(), new Uint8Array(100)];
      const objects = Array.from({ length: 1_100 }, (_, n) => {
        const end = cbor.cborEncoder().encodeInto({ n }, bytes, 0, records);
        return cbor.cborDecoder()(bytes, 0, end, cbor.decodeRecords(cbor.encodeRecords(records)));
      });
      process.stdout.write(JSON.stringify(objects.at(-1)));`;
    const flags = ['--disallow-code-generation-from-strings', '--input-type=module', '--eval', program];
    expect(execFileSync(process.execPath, flags, { encoding: 'utf8' })).toBe('{"n":1099}');
  });
});
