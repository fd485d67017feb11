import fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';

afterEach(() => void vi.unstubAllGlobals());

describe.each([
  ['Node', Buffer],
  ['a browser', undefined],
])('UTF-8 in %s', (_, platformBuffer) => {
  async function load() {
    vi.resetModules();
    // The test runner needs Buffer itself, so only its methods are hidden.
    if (platformBuffer === undefined)
      vi.stubGlobal('Buffer', Object.create(Buffer, { prototype: { value: {} } }));
    return await import('../../src/codec/utf8.ts');
  }

  it('restores any text at any offset, including a byte order mark and the replacement character', async () => {
    const { decodeUtf8, encodeUtf8Into } = await load();
    const unit = fc.constantFrom('a', '\0', 'é', '界', '😀', '\ufeff', '\ufffd');
    fc.assert(
      fc.property(fc.string({ unit, maxLength: 80 }), fc.nat(9), (text, offset) => {
        const bytes = new Uint8Array(1_000).subarray(3);
        const end = offset + encodeUtf8Into(text, bytes, offset);
        expect(bytes.subarray(offset, end)).toEqual(new TextEncoder().encode(text));
        expect(decodeUtf8(bytes, offset, end)).toBe(text);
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
