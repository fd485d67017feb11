import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { RecordShape } from '../../src/codec/record-shape.ts';

/** Creates objects whose values are the positions of their keys. Returns the first and the last one. */
function createMany(keys: readonly string[], count: number): object[] {
  const objects = Array.from({ length: count }, () => {
    let position = 0;
    return RecordShape.of(keys).create(() => position++);
  });
  return [objects[0] as object, objects.at(-1) as object];
}

afterEach(() => void vi.restoreAllMocks());

describe('the shape of a record', () => {
  it('creates the same objects before and after its code is generated, whatever the keys', () => {
    const asCode = ['"', '\\', '":1};throw 1;({"', '\u2028', '\n', '*/', '', '1', '0', 'constructor', 'read'];
    const key = fc.oneof(fc.constantFrom(...asCode), fc.string({ unit: 'binary', maxLength: 4 }));
    fc.assert(
      fc.property(fc.array(key, { maxLength: 6 }), (keys) => {
        const expected = Object.entries(Object.fromEntries(keys.map((name, position) => [name, position])));
        expect(createMany(keys, 1_001).map(Object.entries)).toEqual([expected, expected]);
      }),
      { numRuns: 50 },
    );
  });

  it('generates its code once, after 1,000 objects in any number of blocks', () => {
    const compile = vi.spyOn(globalThis, 'Function');
    createMany(['frequent'], 999);
    expect(compile).not.toHaveBeenCalled();
    createMany(['frequent'], 2_000);
    expect(compile).toHaveBeenCalledOnce();
  });

  it('is forgotten after 256 other shapes, and not remembered if its keys are long', () => {
    const first = RecordShape.of(['first']);
    expect(RecordShape.of(['first'])).toBe(first);
    for (let other = 0; other < 256; other++) RecordShape.of([`other ${other}`]);
    expect(RecordShape.of(['first'])).not.toBe(first);
    expect(RecordShape.of(['x'.repeat(3_000)])).not.toBe(RecordShape.of(['x'.repeat(3_000)]));
  });

  it('creates objects in a process that forbids generated code', () => {
    const program = `
      import { RecordShape } from '${new URL('../../src/codec/record-shape.ts', import.meta.url)}';
      const objects = Array.from({ length: 1_001 }, (_, n) => RecordShape.of(['n']).create(() => n));
      process.stdout.write(JSON.stringify(objects.at(-1)));`;
    const flags = ['--disallow-code-generation-from-strings', '--input-type=module', '--eval', program];
    expect(execFileSync(process.execPath, flags, { encoding: 'utf8' })).toBe('{"n":1000}');
  });
});
