/**
 * The subset of DER (X.690) that certificates need. An element consists of a tag, a length and a content. Tags have one byte, and lengths
 * are up to 65,535.
 */
export interface DerElement {
  readonly tag: number;
  readonly content: Uint8Array;
  /** The encoded element, with tag and length. */
  readonly whole: Uint8Array;
}

export const Tag = {
  Boolean: 0x01,
  Integer: 0x02,
  BitString: 0x03,
  OctetString: 0x04,
  ObjectIdentifier: 0x06,
  UtcTime: 0x17,
  GeneralizedTime: 0x18,
  Sequence: 0x30,
} as const;

/** The tag of an explicitly tagged element, such as the version of a certificate. */
export function explicitTag(number: number): number {
  return 0xa0 | number;
}

/** Encodes an element whose content is the concatenation of `pieces`. */
export function element(tag: number, ...pieces: readonly Uint8Array[]): Uint8Array {
  const content = Buffer.concat(pieces);
  return Buffer.concat([Buffer.from([tag, ...lengthBytes(content.length)]), content]);
}

export function sequence(...elements: readonly Uint8Array[]): Uint8Array {
  return element(Tag.Sequence, ...elements);
}

function lengthBytes(length: number): readonly number[] {
  if (length < 0x80) return [length];
  return length < 0x100 ? [0x81, length] : [0x82, length >>> 8, length & 0xff];
}

/**
 * Decodes a sequence of elements that fill the whole content.
 *
 * @throws {RangeError} when the content is not a valid sequence of elements.
 */
export function elementsOf(content: Uint8Array): DerElement[] {
  const elements: DerElement[] = [];
  for (let at = 0; at < content.length;) {
    const next = readElement(content, at);
    elements.push(next);
    at += next.whole.length;
  }
  return elements;
}

/** @throws {RangeError} when the element is truncated, or longer than 65,535 bytes. */
function readElement(bytes: Uint8Array, at: number): DerElement {
  const tag = bytes[at];
  const first = bytes[at + 1];
  if (tag === undefined || first === undefined) throw new RangeError('an element is cut off');
  const sizeBytes = first < 0x80 ? 0 : first & 0x7f;
  if (first === 0x80 || sizeBytes > 2) throw new RangeError('the length of an element is not supported');
  const start = at + 2 + sizeBytes;
  let length = sizeBytes === 0 ? first : 0;
  for (const byte of bytes.subarray(at + 2, start)) length = length * 256 + byte;
  const end = start + length;
  if (end > bytes.length) throw new RangeError('an element is cut off');
  return { tag, content: bytes.subarray(start, end), whole: bytes.subarray(at, end) };
}
