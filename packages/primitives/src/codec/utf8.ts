/** Methods of Node's `Buffer` that accept any `Uint8Array`. They need no view of the range, and take half the time of TextEncoder and TextDecoder. */
interface NativeText {
  readonly utf8Slice?: (this: Uint8Array, start: number, end: number) => string;
  readonly utf8Write?: (this: Uint8Array, text: string, offset: number, length: number) => number;
}

const { utf8Slice, utf8Write }: NativeText =
  globalThis.process?.getBuiltinModule?.('node:buffer').Buffer.prototype ?? {};
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Decodes a range of bytes. Returns undefined if they are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array, start: number, end: number): string | undefined {
  const text = utf8Slice?.call(bytes, start, end);
  // Node replaces invalid bytes by this character, which valid text may also contain.
  if (text !== undefined && !text.includes('\ufffd')) return text;
  try {
    return decoder.decode(bytes.subarray(start, end));
  } catch {
    return undefined;
  }
}

/** Writes as many characters of a string as fit into `room` bytes at `offset`. Returns the number of bytes. */
export function encodeUtf8Into(text: string, bytes: Uint8Array, offset: number, room: number): number {
  if (utf8Write !== undefined) return utf8Write.call(bytes, text, offset, room);
  return encoder.encodeInto(text, bytes.subarray(offset, offset + room)).written;
}

/** Whether a UTF-16 code unit is one half of a character. */
export function isSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdfff;
}

/** Writes a code point beyond ASCII (RFC 3629 §3). Returns the offset after it. */
export function writeMultibyte(point: number, bytes: Uint8Array, offset: number): number {
  const following = 1 + Number(point >= 0x800) + Number(point > 0xffff);
  let at = offset;
  bytes[at++] = (0xf80 >> following) | (point >> (6 * following));
  for (let shift = 6 * (following - 1); shift >= 0; shift -= 6)
    bytes[at++] = 0x80 | ((point >> shift) & 0x3f);
  return at;
}
