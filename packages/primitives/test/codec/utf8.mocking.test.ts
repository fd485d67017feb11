import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { encodeCbor } from '../../src/codec/encode.ts';

afterEach(() => void vi.restoreAllMocks());

describe.each(['Node', 'a browser'])('UTF-8 in %s', (platform) => {
  async function load() {
    vi.resetModules();
    if (platform !== 'Node')
      vi.spyOn(process, 'getBuiltinModule').mockReturnValue({ Buffer: { prototype: {} } });
    return await import('../../src/codec/utf8.ts');
  }

  it('restores any text at any offset, including a byte order mark and the replacement character', async () => {
    const { decodeUtf8, encodeUtf8Into } = await load();
    const unit = fc.constantFrom('a', '\0', 'é', '界', '😀', '\ufeff', '\ufffd');
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 80 }), fc.nat(9), (text, offset) => {
        const bytes = new Uint8Array(1_000).subarray(3);
        const end = offset + encodeUtf8Into(text, bytes, offset, 3 * text.length);
        expect(bytes.subarray(offset, end)).toEqual(new TextEncoder().encode(text));
        expect(decodeUtf8(bytes, offset, end)).toBe(text);
      }),
    );
  });

  it('fits into 12 bytes more than its encoding, and is never cut off in fewer', async () => {
    await load();
    const { encodeInto } = (await import('../../src/codec/encode.ts')).cborEncoder();
    const unit = fc.constantFrom('a', 'a', 'é', '界', '😀');
    const texts = fc.oneof(
      ...[unit, fc.constant('a'), fc.constant('é')].map((unit) =>
        fc.string({ unit, maxLength: 300, size: 'max' }),
      ),
    );
    await fc.assert(
      fc.property(texts, (text) => {
        const expected = encodeCbor([text, 1]).join();
        const length = encodeCbor([text, 1]).length;
        for (let size = Math.max(0, length - 8); size <= length + 12; size++) {
          const bytes = new Uint8Array(size);
          const end = encodeInto([text, 1], bytes, 0);
          if (end !== undefined || size === length + 12)
            expect(bytes.subarray(0, end ?? 0).join()).toBe(expected);
        }
      }),
    );
  });

  it.each([
    ['a lone continuation byte', [0x80]],
    ['an overlong encoding', [0xc0, 0x80]],
    ['a surrogate', [0xed, 0xa0, 0x80]],
    ['a code point above U+10FFFF', [0xf4, 0x90, 0x80, 0x80]],
    ['a truncated character', [0xe7, 0x95]],
  ])('rejects %s', async (_what, invalid) => {
    const { decodeUtf8 } = await load();
    const bytes = Uint8Array.from([...new Array<number>(40).fill(0x61), ...invalid, 0x8c]);
    expect(decodeUtf8(bytes, 0, bytes.length - 1)).toBeUndefined();
  });
});
