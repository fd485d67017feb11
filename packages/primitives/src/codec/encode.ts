import { itemsIn } from './arrays.ts';
import { CborWriter, NO_ROOM } from './cbor-writer.ts';
import { requireDistinctHashes } from './colliding-keys.ts';
import { EncodeError, stepOfKey } from './errors.ts';
import { ARRAY, BYTES, FALSE, MAP, NEGATIVE, NULL, TAG, TRUE, UNDEFINED, UNSIGNED } from './head.ts';
import { type CheckedLimits, type CodecLimits, checkedLimits } from './limits.ts';
import type { FieldEncoder } from './record-code.ts';
import type { RecordDefinition, RecordDefinitions } from './records.ts';
import { BIGNUM_BYTES_MAX, bytesOfBigint, Tag, typedArrayTag } from './tags.ts';
import { encodeWtf8 } from './wtf8.ts';

const isOwn = Object.prototype.hasOwnProperty;
const INT64_END = 2n ** 64n;
/** Maximum length of a path in an error. The path to a cycle would otherwise fill the screen. */
const STEPS_MAX = 16;

/** Options of `cborEncoder`. */
export interface EncodeOptions extends CodecLimits {
  /**
   * Whether to reject values that would change their type: class instances, `ArrayBuffer`s and empty array slots. Default false.
   */
  readonly isLossless?: boolean | undefined;
}

/** The functions of {@link cborEncoder}. */
export interface CborEncoder {
  encode(value: unknown): Uint8Array;
  /**
   * Writes the encoding into `into` at `offset`. Bytes after its end may be overwritten. With `records`, objects may refer to definitions
   * that the decoder needs.
   *
   * @returns the end offset, or undefined when there is not enough room. Up to 12 bytes more than the encoding may be required.
   */
  encodeInto(
    value: unknown,
    into: Uint8Array,
    offset: number,
    records?: RecordDefinitions,
  ): number | undefined;
}

/**
 * Encodes a value as CBOR (RFC 8949).
 *
 * `decodeCbor` restores numbers, bigints, strings, booleans, null, undefined, arrays, plain objects, `Uint8Array`, `Map` (tag 259), `Set`
 * (tag 258), `Date` (tag 1) and typed arrays (tags 64–86). Two types change: an `ArrayBuffer` becomes a `Uint8Array`, and an instance of
 * another class becomes a plain object with its own fields. `requireLossless` detects these. Numbers are encoded as integers of up to 32
 * bits, or as 64-bit floats. The order of keys is preserved, so equal objects may have different encodings; see `encodeCanonical`.
 *
 * The result is never written again. If it has less than 1 KiB, it may share its underlying buffer with other results.
 *
 * @throws {EncodeError} with the path to the value, for functions, symbols, errors, regular expressions, platform objects (such as a Blob
 * or a Promise), strings with a lone surrogate, the key `__proto__`, bigints of more than 2,048 bits, and values that exceed the default
 * limits of `decodeCbor` (such as a cycle).
 */
export function encodeCbor(value: unknown): Uint8Array {
  return encodeWith(DEFAULT_RULES, value);
}

/** Creates {@link encodeCbor} with other limits, and a variant that writes into existing memory. Use the limits of the receivers. */
export function cborEncoder(options: EncodeOptions = {}): CborEncoder {
  const rules = rulesOf(options);
  return {
    encode: (value) => encodeWith(rules, value),
    encodeInto(value, into, offset, records) {
      const encoder = fixed ?? new Encoder();
      fixed = undefined;
      encoder.out.use(into, offset);
      try {
        encoder.write(value, rules, records);
        return encoder.out.end;
      } catch (error) {
        if (error === NO_ROOM) return undefined;
        throw error;
      } finally {
        fixed = encoder;
      }
    },
  };
}

/** {@link EncodeOptions} with their defaults. */
interface EncodeRules extends CheckedLimits {
  readonly isLossless: boolean;
}

function rulesOf(options: EncodeOptions): EncodeRules {
  return { ...checkedLimits(options), isLossless: options.isLossless === true };
}

const DEFAULT_RULES = rulesOf({});

function encodeWith(rules: EncodeRules, value: unknown): Uint8Array {
  const encoder = growing ?? new Encoder();
  growing = undefined;
  try {
    encoder.write(value, rules);
    return encoder.out.take();
  } catch (error) {
    // Releases the memory if it is large.
    encoder.out.take();
    throw error;
  } finally {
    growing = encoder;
  }
}

class Encoder implements FieldEncoder {
  readonly out = new CborWriter();
  #rules: EncodeRules = DEFAULT_RULES;
  #start = 0;
  #records: RecordDefinitions | undefined;
  /** Number of further items that decoders accept. */
  #itemsLeft = 0;
  /** Path to the value that cannot be encoded, from the inside out. */
  #path: (string | number)[] = [];

  /** Writes a value after what was written before. */
  write(value: unknown, rules: EncodeRules, records?: RecordDefinitions): void {
    this.#rules = rules;
    this.#start = this.out.end;
    this.#records = records;
    this.#itemsLeft = rules.maxItems;
    records?.begin();
    try {
      this.#value(value, 0);
      this.#checkBytes();
    } catch (thrown) {
      const path = this.#path.reverse().slice(0, STEPS_MAX);
      this.#path = [];
      throw thrown instanceof EncodeError && path.length > 0
        ? new EncodeError(thrown.message, path, { cause: thrown.cause })
        : thrown;
    }
  }

  #value(value: unknown, depth: number): void {
    this.#count(1);
    switch (typeof value) {
      case 'string':
        this.#text(value);
        break;
      case 'number':
        this.out.number(value);
        break;
      case 'boolean':
        this.out.byte(value ? TRUE : FALSE);
        break;
      case 'object':
        if (value === null) this.out.byte(NULL);
        else this.#object(value, depth);
        break;
      case 'undefined':
        this.out.byte(UNDEFINED);
        break;
      case 'bigint':
        this.#bigint(value);
        break;
      default:
        throw unsupported(`a ${typeof value}`);
    }
  }

  #object(value: object, depth: number): void {
    if (Array.isArray(value)) {
      this.#array(value, this.#enter(depth));
      return;
    }
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null) this.#fields(value, this.#enter(depth));
    else if (value instanceof Uint8Array) this.#bytes(value);
    else if (ArrayBuffer.isView(value)) this.#typedArray(value);
    else if (value instanceof ArrayBuffer && !this.#rules.isLossless) this.#bytes(new Uint8Array(value));
    else if (value instanceof Date) this.#date(value);
    else this.#instance(value, this.#enter(depth));
  }

  #instance(value: object, depth: number): void {
    if (this.#rules.isLossless && isOfSubclass(value)) requirePlain(value);
    if (value instanceof Map) {
      this.#map(value, depth);
    } else if (value instanceof Set) {
      if (!this.#rules.allowsAnyKey) requireDistinctHashes(value, value.size);
      this.#tag(Tag.Set);
      const { size } = value;
      this.out.head(ARRAY, size);
      let index = 0;
      for (const item of value) this.#part(item, depth, index++);
      requireUnchanged(size, value.size);
    } else if (value instanceof Error || value instanceof RegExp || Symbol.toStringTag in value) {
      throw unsupported(value.constructor?.name ?? 'an object of the platform');
    } else {
      if (this.#rules.isLossless) requirePlain(value);
      this.#fields(value, depth);
    }
  }

  #map(map: ReadonlyMap<unknown, unknown>, depth: number): void {
    const { size } = map;
    if (!this.#rules.allowsAnyKey) requireDistinctHashes(map.keys(), size);
    this.#tag(Tag.Map);
    this.out.head(MAP, size);
    for (const [key, item] of map) {
      if (key === '__proto__' && !this.#rules.allowsAnyKey) throw protoError();
      this.#part(key, depth, '(a key)');
      this.#part(item, depth, key, stepOfKey);
    }
    requireUnchanged(size, map.size);
  }

  #array(items: readonly unknown[], depth: number): void {
    const { length } = items;
    this.out.head(ARRAY, length);
    let index = -1;
    for (const item of itemsIn(items)) {
      // A getter may have added items.
      if (++index === length) return;
      if (typeof item === 'number' && this.#itemsLeft > 0) {
        this.out.number(item);
        this.#itemsLeft--;
        continue;
      }
      if (item === undefined && this.#rules.isLossless && !(index in items)) {
        this.#path.push(index);
        throw new EncodeError('cannot be encoded: an empty array slot; use undefined or null');
      }
      this.#part(item, depth, index);
    }
    requireUnchanged(length, index + 1);
  }

  /** Writes the own enumerable fields of an object. */
  #fields(value: object, depth: number): void {
    const definition = this.#records?.definitionOf(value);
    if (definition !== undefined) {
      this.#record(value, definition, depth);
      return;
    }
    const keys = Object.keys(value);
    this.out.head(MAP, keys.length);
    let written = 0;
    // Such a loop reads the values faster than one over the keys.
    for (const key in value) {
      if (!isOwn.call(value, key)) continue;
      this.#key(key);
      const item = (value as Record<string, unknown>)[key];
      written++;
      // Most values are numbers and strings. Their number is checked at the end.
      if (typeof item === 'number') {
        this.out.number(item);
        this.#itemsLeft--;
      } else if (typeof item === 'string' && this.out.text(item)) {
        this.#itemsLeft--;
      } else {
        this.#part(item, depth, key);
      }
    }
    this.#count(0);
    requireUnchanged(keys.length, written);
  }

  #record(value: object, definition: RecordDefinition, depth: number): void {
    const { length } = definition.keys;
    this.#count(2 + length);
    this.out.record(definition.index, length);
    requireUnchanged(length, definition.writer()?.(this, value, depth) ?? this.#values(value, depth));
  }

  /** Writes the values of a record. Returns their number. */
  #values(value: object, depth: number): number {
    let written = 0;
    for (const key in value) {
      if (!isOwn.call(value, key)) continue;
      const item = (value as Record<string, unknown>)[key];
      if (typeof item === 'number') this.out.number(item);
      else this.field(item, depth, key);
      written++;
    }
    return written;
  }

  /** Writes a field of a record, which is counted already. */
  field(value: unknown, depth: number, key: string): void {
    if (typeof value === 'string' && this.out.text(value)) return;
    this.#itemsLeft++;
    this.#part(value, depth, key);
  }

  #key(key: string): void {
    this.#count(1);
    if (key === '__proto__') throw protoError();
    this.#text(key);
  }

  /** Writes a part of a container, and adds `step` to the path of an error. */
  #part(value: unknown, depth: number, step: unknown, describe?: typeof stepOfKey): void {
    try {
      this.#value(value, depth);
    } catch (error) {
      this.#path.push(describe?.(step) ?? (step as string | number));
      throw error;
    }
  }

  #text(text: string): void {
    if (this.out.text(text)) return;
    if (!this.#rules.allowsAnyKey) throw new EncodeError('cannot be encoded: text with a lone surrogate');
    this.#tag(Tag.Wtf8);
    this.#bytes(encodeWtf8(text));
  }

  /** Writes a bigint with 64 bits, which decoders recognise as a bigint, or as a bignum. */
  #bigint(value: bigint): void {
    const argument = value < 0n ? -1n - value : value;
    if (argument < INT64_END) {
      this.out.longHead(value < 0n ? NEGATIVE : UNSIGNED, argument);
      return;
    }
    const bytes = bytesOfBigint(argument);
    if (bytes.length > BIGNUM_BYTES_MAX) {
      throw new EncodeError(`cannot be encoded: a bigint of more than ${8 * BIGNUM_BYTES_MAX} bits`);
    }
    this.#tag(value < 0n ? Tag.NegativeBignum : Tag.Bignum);
    this.#bytes(bytes);
  }

  #typedArray(value: ArrayBufferView): void {
    const tag = typedArrayTag(value);
    if (tag === undefined) throw unsupported(value.constructor.name);
    this.#tag(tag);
    this.#bytes(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  }

  #date(value: Date): void {
    this.#tag(Tag.Date);
    this.out.number(value.getTime() / 1000);
  }

  #bytes(bytes: Uint8Array): void {
    this.#checkBytes(bytes.length);
    this.out.head(BYTES, bytes.length);
    this.out.raw(bytes);
  }

  #tag(tag: number): void {
    this.#count(1);
    this.out.head(TAG, tag);
  }

  /** Counts items as decoders do. */
  #count(items: number): void {
    this.#itemsLeft -= items;
    if (this.#itemsLeft < 0) {
      throw new EncodeError(
        `cannot be encoded: it has more than ${this.#rules.maxItems} items, which are its values and keys; send several smaller ones`,
      );
    }
  }

  /** Enters a container. Returns the depth of its parts. */
  #enter(depth: number): number {
    const { maxDepth } = this.#rules;
    if (depth >= maxDepth) {
      throw new EncodeError(
        `cannot be encoded: arrays and objects are nested deeper than ${maxDepth} levels, or contain themselves`,
      );
    }
    this.#checkBytes();
    return depth + 1;
  }

  /** Stops before a value that refers to the same object many times fills the memory. */
  #checkBytes(more = 0): void {
    const { maxBytes } = this.#rules;
    const bytes = this.out.end - this.#start + more;
    if (bytes > maxBytes) {
      throw new EncodeError(
        `cannot be encoded: it takes ${bytes} bytes or more, and at most ${maxBytes} are allowed`,
      );
    }
  }
}

/** Encoders for both kinds of memory, unless they are in use. Getters of a value may encode other values. */
let growing: Encoder | undefined;
let fixed: Encoder | undefined;

/** @param what a description of the value, such as its type. */
function unsupported(what: string): EncodeError {
  return new EncodeError(`cannot be encoded: ${what}; use plain data`);
}

function protoError(): EncodeError {
  return new EncodeError('the key __proto__ is refused by decoders');
}

/** Detects that a getter has changed the collection that contains it. The size of the collection is then already written. */
function requireUnchanged(before: number, after: number): void {
  if (before !== after)
    throw new EncodeError('cannot be encoded: an array, Map, Set or object that changes meanwhile');
}

/** Whether the class of an object extends `Map` or `Set`. */
function isOfSubclass(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype instanceof Map || prototype instanceof Set;
}

/** @throws {EncodeError} when the object is an instance of a class. */
function requirePlain(value: object): void {
  // Plain objects of another realm, such as a `vm` context, have a different prototype.
  if (Object.getPrototypeOf(Object.getPrototypeOf(value)) === null) return;
  const name = value.constructor?.name || 'a class without a name';
  throw new EncodeError(
    `cannot be encoded: an instance of ${name}, which would arrive without its class; send plain data, such as { ...value }`,
  );
}
