/** WTF-8 (https://simonsapin.github.io/wtf-8/): UTF-8 in which a lone surrogate is encoded like any other code point. */
import { readText } from './text.ts';
import { encodeUtf8Into } from './utf8.ts';

/** First byte of the code points from U+D000 to U+DFFF. Those of surrogates have a second byte from {@link SURROGATE_SECOND} on. */
const SURROGATE_FIRST = 0xed;
const SURROGATE_SECOND = 0xa0;

/** Encodes any string. */
export function encodeWtf8(text: string): Uint8Array {
  const bytes = new Uint8Array(3 * text.length);
  let end = 0;
  for (const [index, part] of text.split(/(\p{Surrogate})/u).entries()) {
    if (index % 2 === 1) {
      const unit = part.charCodeAt(0);
      bytes.set([SURROGATE_FIRST, 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f)], end);
      end += 3;
    } else if (part !== '') {
      end += encodeUtf8Into(part, bytes, end, bytes.length - end);
    }
  }
  return bytes.subarray(0, end);
}

/** @throws {DecodeError} when the bytes between the surrogates are not valid UTF-8. */
export function decodeWtf8(bytes: Uint8Array): string {
  let text = '';
  let from = 0;
  for (let at = 0; at + 2 < bytes.length; at++) {
    if (bytes[at] !== SURROGATE_FIRST) continue;
    const [second, third] = [bytes[at + 1] as number, bytes[at + 2] as number];
    if ((second & 0xe0) !== SURROGATE_SECOND || (third & 0xc0) !== 0x80) continue;
    const unit = 0xd000 | ((second & 0x3f) << 6) | (third & 0x3f);
    text += readText(bytes, from, at - from) + String.fromCharCode(unit);
    from = at + 3;
  }
  return text + readText(bytes, from, bytes.length - from);
}
