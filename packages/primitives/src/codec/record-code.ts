// Generates the functions that read and write the records of one definition.
//
// V8 specializes them for the type of each field, and keeps the offset in a register. They need half the time of the general code, to which
// they leave all values except numbers, booleans and short strings, and all errors.

import type { CborWriter } from './cbor-writer.ts';
import { ARGUMENT_FOLLOWS, FALSE, FLOAT64, floatAt, TEXT, TRUE, wordAt } from './head.ts';
import { readText } from './text.ts';

/** The decoder, as generated code uses it. */
export interface FieldDecoder {
  /** Returns the offset of the next byte. */
  offset(): number;
  seek(offset: number): void;
  /** Reads the value of a field. */
  read(): unknown;
}

/** The encoder, as generated code uses it. */
export interface FieldEncoder {
  readonly out: CborWriter;
  /** Writes the value of a field. */
  field(value: unknown, depth: number, key: string): void;
}

/** Reads the values of a record, which end at `end` or before. */
export type ReadRecord = (decoder: FieldDecoder, bytes: Uint8Array, end: number) => Record<string, unknown>;
/** Writes the values of an object that has the keys of the definition, into memory that cannot grow. Returns how many of them existed. */
export type WriteRecord = (encoder: FieldEncoder, object: object, depth: number) => number;

/** First bytes of unsigned integers. */
const [UINT8, UINT16, UINT32] = [ARGUMENT_FOLLOWS, ARGUMENT_FOLLOWS + 1, ARGUMENT_FOLLOWS + 2];
const SHORT_TEXT = TEXT << 5;

/** False in browsers, where an attempt could violate the Content-Security-Policy of the page. */
let mayCompile = globalThis.process?.versions?.node !== undefined;

/**
 * Generates little code, which only creates the object: a literal takes 27 ns, and assigning computed keys about 140 ns. `keys` must not
 * contain `__proto__`, which would set the prototype. Returns undefined if the process does not allow generated code.
 */
export function compileLiteral(keys: readonly string[]): ReadRecord | undefined {
  return compile(`(decoder) => ({ ${keys.map((key) => `${literalOf(key)}: decoder.read()`).join()} })`);
}

/** Like {@link compileLiteral}, with code that also reads the values. */
export function compileReader(keys: readonly string[]): ReadRecord | undefined {
  return compile(`(decoder, bytes, end) => {
    let at = decoder.offset(), head;
    ${keys.map((_, index) => readingOf(`value${index}`)).join('')}
    decoder.seek(at);
    return { ${keys.map((key, index) => `${literalOf(key)}: value${index}`).join()} };
  }`);
}

/** Returns undefined if the process does not allow generated code. */
export function compileWriter(keys: readonly string[]): WriteRecord | undefined {
  return compile(`(encoder, object, depth) => {
    const { out } = encoder, { bytes, view } = out, last = bytes.length - ${ARGUMENT_FOLLOWS};
    let at = out.end, count = ${keys.length}, value;
    ${keys.map((key) => writingOf(literalOf(key))).join('')}
    out.seek(at);
    return count;
  }`);
}

function readingOf(value: string): string {
  return `
    let ${value};
    head = at < end ? bytes[at] : 0xff;
    if (head < ${UINT8}) { ${value} = head; at += 1; }
    else if (head >= ${SHORT_TEXT} && head < ${SHORT_TEXT + ARGUMENT_FOLLOWS} && head - ${SHORT_TEXT} < end - at) {
      ${value} = readText(bytes, at + 1, head - ${SHORT_TEXT});
      at += 1 + head - ${SHORT_TEXT};
    }
    else if (head === ${FLOAT64} && at + 9 <= end) { ${value} = floatAt(bytes, at + 1); at += 9; }
    else if (head === ${UINT8} && at + 2 <= end) { ${value} = bytes[at + 1]; at += 2; }
    else if (head === ${UINT16} && at + 3 <= end) { ${value} = bytes[at + 1] << 8 | bytes[at + 2]; at += 3; }
    else if (head === ${UINT32} && at + 5 <= end) { ${value} = wordAt(bytes, at + 1) >>> 0; at += 5; }
    else if (head === ${TRUE} || head === ${FALSE}) { ${value} = head === ${TRUE}; at += 1; }
    else { decoder.seek(at); ${value} = decoder.read(); at = decoder.offset(); }`;
}

/** Up to the offset `last`, each of these values has room. */
function writingOf(key: string): string {
  return `
    value = object[${key}];
    field: {
      if (at <= last) {
        if (typeof value === 'number') {
          if (value >>> 0 === value && !Object.is(value, -0)) {
            if (value < ${UINT8}) { bytes[at] = value; at += 1; }
            else if (value < 0x100) { bytes[at] = ${UINT8}; bytes[at + 1] = value; at += 2; }
            else if (value < 0x10000) { bytes[at] = ${UINT16}; view.setUint16(at + 1, value); at += 3; }
            else { bytes[at] = ${UINT32}; view.setUint32(at + 1, value); at += 5; }
            break field;
          }
          if (value > 0) { bytes[at] = ${FLOAT64}; view.setFloat64(at + 1, value); at += 9; break field; }
        } else if (typeof value === 'string' && value.length < ${ARGUMENT_FOLLOWS}) {
          let units = 0;
          for (let index = 0; index < value.length; index++) units |= bytes[at + 1 + index] = value.charCodeAt(index);
          if (units < 0x80) { bytes[at] = ${SHORT_TEXT} | value.length; at += 1 + value.length; break field; }
        } else if (typeof value === 'boolean') { bytes[at++] = value ? ${TRUE} : ${FALSE}; break field; }
      }
      if (value === undefined && !(${key} in object)) count--;
      out.seek(at);
      encoder.field(value, depth, ${key});
      at = out.end;
    }`;
}

/** A string in JSON is a string literal in JavaScript, so a key cannot become code. Nothing else in the code comes from the data. */
function literalOf(key: string): string {
  return JSON.stringify(key);
}

function compile<F>(source: string): F | undefined {
  if (!mayCompile) return undefined;
  try {
    return new Function('readText', 'floatAt', 'wordAt', `return ${source};`)(readText, floatAt, wordAt) as F;
  } catch (error) {
    // Node's `--disallow-code-generation-from-strings` causes this error.
    if (error instanceof EvalError) mayCompile = false;
    return undefined;
  }
}
