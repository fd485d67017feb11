import { concatInSlices, runAtOnce, type Sliced } from '../slices.ts';
import { itemsIn } from './arrays.ts';
import { CborWriter } from './cbor-writer.ts';
import { requireDistinctHashes } from './colliding-keys.ts';
import { EncodeError } from './errors.ts';
import { ARRAY, BYTES, MAP, NEGATIVE, SIMPLE, TAG, UNSIGNED } from './head.ts';
import { DEFAULT_MAX_DEPTH } from './limits.ts';
import { BIGNUM_BYTES_MAX, bytesOfBigint, Tag } from './tags.ts';
import { encodeWtf8 } from './wtf8.ts';

const FALSE = 20;
const TRUE = 21;
const NULL = 22;
const UINT64_END = 1n << 64n;
/** Number of values in a slice. Strings and byte arrays count as one more value for each 64 characters or bytes. */
const SLICE_VALUES = 4_096;
/** Maximum number of keys that are sorted without a pause. */
const SORTED_AT_ONCE = 1_024;
/** Maximum number of keys of an object that are remembered for the next one. */
const KNOWN_KEYS_MAX = 256;

/** Options of {@link encodeCanonical}. */
export interface CanonicalOptions {
  /**
   * Which `Map`s are accepted. `decodeCbor` returns plain objects for them, so refuse those that have to be restored. With `outermost`, only the
   * value itself may be one, and the caller must decode its keys, which may then include `__proto__`. Default `all`.
   */
  readonly maps?: 'all' | 'outermost' | 'none' | undefined;
  /** How bigints are encoded. With `tagged`, all of them are bignums, so that `decodeCbor` can tell them from numbers. Default `shortest`. */
  readonly bigints?: 'shortest' | 'tagged' | undefined;
  /** Whether lone surrogates and the key `__proto__` are accepted. Decoders need the option with the same name. Default false. */
  readonly allowsAnyString?: boolean | undefined;
  /** Maximum nesting depth. Decoders need the option with the same name. Default 64. */
  readonly maxDepth?: number | undefined;
}

/**
 * Encodes a value deterministically. Use it for data that is signed, hashed or compared.
 *
 * The format is the core deterministic encoding of RFC 8949 §4.2.1: shortest heads, definite lengths, map keys sorted by their encoded
 * bytes, and no duplicate keys. Supported are null, booleans, numbers, bigints, strings, `Uint8Array`, arrays, plain objects and `Map`s.
 * Object fields that are `undefined` are omitted. Safe integers and bigints are encoded as integers, so 5 and 5n have the same encoding
 * (RFC 8949 §4.2.2). All other numbers, including -0, become the shortest float with the same value. An object and a `Map` with the same
 * string keys have the same encoding. To decode 64-bit integers, such as times in ms, as numbers, use
 * `decodeCbor(bytes, { int64: 'number' })`.
 *
 * @throws {EncodeError} with the path to the value, for unsupported types, strings with a lone surrogate, the key `__proto__`, duplicate
 * keys, and values nested deeper than `maxDepth` (such as a cycle).
 */
export function encodeCanonical(value: unknown, options?: CanonicalOptions): Uint8Array {
  const encoder = new CanonicalEncoder(options);
  if (isContainer(value)) runAtOnce(encoder.writeContainer(value));
  else encoder.writeScalar(value);
  return encoder.writer.take();
}

/** Returns the same bytes as {@link encodeCanonical}, in slices. The value must not change before the last slice. */
export function* encodeCanonicalInSlices(value: unknown, options?: CanonicalOptions): Sliced<Uint8Array> {
  if (!isContainer(value)) return encodeCanonical(value, options);
  const encoder = new CanonicalEncoder(options);
  const parts: Uint8Array[] = [];
  for (const _ of encoder.writeContainer(value)) {
    // A writer that grows copies all its bytes at once.
    if (encoder.unsortedMaps === 0) parts.push(encoder.writer.take());
    yield;
  }
  return yield* concatInSlices([...parts, encoder.writer.take()]);
}

/** The keys of a map, in their original order. */
interface EncodedKeys {
  readonly keys: readonly unknown[];
  /** The encoded keys. The key with index `i` lies between `bounds[i]` and `bounds[i + 1]`. */
  readonly keyBytes: Uint8Array;
  readonly bounds: readonly number[];
}

interface SortedKeys extends EncodedKeys {
  /** The indexes of the keys, in the order of their encodings. */
  readonly order: readonly number[];
}

class CanonicalEncoder {
  readonly writer = new CborWriter();
  /** Number of maps whose keys are in the writer only until they are sorted. */
  unsortedMaps = 0;
  readonly #path: (string | number)[] = [];
  /** The keys of the latest small object at each depth. Most objects of a large value have the same keys as the one before. */
  readonly #lastKeys: (SortedKeys | undefined)[] = [];
  /** Number of values in the current slice. */
  #values = 0;
  readonly #maps: CanonicalOptions['maps'];
  readonly #tagsBigints: boolean;
  readonly #allowsAnyString: boolean;
  readonly #maxDepth: number;

  constructor(options: CanonicalOptions | undefined) {
    this.#maps = options?.maps ?? 'all';
    this.#tagsBigints = options?.bigints === 'tagged';
    this.#allowsAnyString = options?.allowsAnyString === true;
    this.#maxDepth = options?.maxDepth ?? DEFAULT_MAX_DEPTH;
  }

  writeScalar(value: unknown): void {
    if (typeof value === 'string') this.#writeText(value);
    else if (typeof value === 'number') this.#writeNumber(value);
    else if (typeof value === 'bigint') this.#writeBigint(value);
    else if (typeof value === 'boolean') this.writer.head(SIMPLE, value ? TRUE : FALSE);
    else if (value === null) this.writer.head(SIMPLE, NULL);
    else if (value instanceof Uint8Array) this.#writeBytes(value);
    else throw this.#error(`${typeof value} has no canonical encoding`);
  }

  writeContainer(value: object): Sliced<void> {
    if (this.#path.length >= this.#maxDepth) throw this.#error(`nested deeper than ${this.#maxDepth}`);
    if (Array.isArray(value)) return this.#writeArray(value);
    if (value instanceof Map) this.#requireAccepted(value);
    else if (!isPlain(value))
      throw this.#error(`${value.constructor?.name ?? 'this object'} has no canonical encoding`);
    return this.#writeMap(value);
  }

  #requireAccepted(map: ReadonlyMap<unknown, unknown>): void {
    if (this.#maps !== 'all' && !this.#isOutermostMap)
      throw this.#error('a Map would be restored as a plain object; use a plain object');
    requireDistinctHashes(map.keys(), map.size);
  }

  get #isOutermostMap(): boolean {
    return this.#maps === 'outermost' && this.#path.length === 0;
  }

  #writeText(text: string): void {
    this.#values += text.length >>> 6;
    if (this.writer.text(text)) return;
    if (!this.#allowsAnyString) throw this.#error('text with a lone surrogate has no UTF-8');
    this.writer.head(TAG, Tag.Wtf8);
    this.#writeBytes(encodeWtf8(text));
  }

  #writeNumber(value: number): void {
    if (!Number.isSafeInteger(value) || Object.is(value, -0)) this.writer.shortestFloat(value);
    else if (value >= 0) this.writer.head(UNSIGNED, value);
    else this.writer.head(NEGATIVE, -1 - value);
  }

  #writeBigint(value: bigint): void {
    const argument = value < 0n ? -1n - value : value;
    if (this.#tagsBigints || argument >= UINT64_END) {
      const bytes = bytesOfBigint(argument);
      if (this.#tagsBigints && bytes.length > BIGNUM_BYTES_MAX)
        throw this.#error(`a bigint of more than ${8 * BIGNUM_BYTES_MAX} bits is refused by decoders`);
      this.writer.head(TAG, value < 0n ? Tag.NegativeBignum : Tag.Bignum);
      this.#writeBytes(bytes);
    } else if (argument <= Number.MAX_SAFE_INTEGER) {
      this.writer.head(value < 0n ? NEGATIVE : UNSIGNED, Number(argument));
    } else {
      this.writer.longHead(value < 0n ? NEGATIVE : UNSIGNED, argument);
    }
  }

  #writeBytes(bytes: Uint8Array): void {
    this.#values += bytes.length >>> 6;
    this.writer.head(BYTES, bytes.length);
    this.writer.raw(bytes);
  }

  *#writeArray(items: readonly unknown[]): Sliced<void> {
    this.writer.head(ARRAY, items.length);
    let index = 0;
    for (const item of itemsIn(items)) {
      this.#path.push(index++);
      if (isContainer(item)) yield* this.writeContainer(item);
      else this.writeScalar(item);
      this.#path.pop();
      if (this.#endsSlice()) yield;
    }
  }

  *#writeMap(map: object): Sliced<void> {
    const names = map instanceof Map ? undefined : Object.keys(map);
    const known = this.#lastKeys[this.#path.length];
    const values: unknown[] = [];
    const isKnown = names !== undefined && known !== undefined && readFields(map, names, known, values);
    const sorted = isKnown ? known : yield* this.#sortKeys(map, names, values);
    const { keys, keyBytes, bounds, order } = sorted;
    this.writer.head(MAP, keys.length);
    let previous: number | undefined;
    for (const index of order) {
      const value = values[index];
      this.#path.push(String(keys[index]));
      if (previous !== undefined && compareKeys(sorted, previous, index) === 0)
        throw this.#error('a key twice');
      this.writer.span({ bytes: keyBytes, start: bounds[index] as number, end: bounds[index + 1] as number });
      if (isContainer(value)) yield* this.writeContainer(value);
      else this.writeScalar(value);
      this.#path.pop();
      previous = index;
      if (this.#endsSlice()) yield;
    }
  }

  /** Puts the values of a map into `values`, in their original order. `names` are the keys of an object. */
  *#sortKeys(map: object, names: readonly string[] | undefined, values: unknown[]): Sliced<SortedKeys> {
    const encoded = yield* this.#encodeKeys(map, names, values);
    const { keys, keyBytes, bounds } = encoded;
    const order = yield* this.#sorted(0, keys.length, (a, b) => compareKeys(encoded, a, b));
    const sorted = { keys, keyBytes, bounds, order };
    if (names !== undefined && keys.length <= KNOWN_KEYS_MAX) this.#lastKeys[this.#path.length] = sorted;
    return sorted;
  }

  /** Encodes all keys into one array, because an array for each key would cause long garbage collections. */
  *#encodeKeys(map: object, names: readonly string[] | undefined, values: unknown[]): Sliced<EncodedKeys> {
    const start = this.writer.end;
    const keys: unknown[] = [];
    const bounds = [0];
    const isMap = map instanceof Map;
    values.length = 0;
    this.unsortedMaps++;
    for (const key of names ?? (map as Map<unknown, unknown>).keys()) {
      if (this.#endsSlice()) yield;
      const value: unknown = isMap ? map.get(key) : (map as Record<string, unknown>)[key as string];
      if (value === undefined && !isMap) continue;
      this.#writeKey(key);
      keys.push(key);
      values.push(value);
      bounds.push(this.writer.end - start);
    }
    const keyBytes = this.writer.slice(start);
    this.writer.seek(start);
    this.unsortedMaps--;
    return { keys, keyBytes, bounds };
  }

  #writeKey(key: unknown): void {
    const isRefused = key === '__proto__' && !this.#isOutermostMap && !this.#allowsAnyString;
    this.#path.push(String(key));
    if (isRefused) throw this.#error('the key __proto__ is refused by decoders');
    if (isContainer(key)) runAtOnce(this.writeContainer(key));
    else this.writeScalar(key);
    this.#path.pop();
  }

  /** Sorts the indexes from `from` up to, but not including, `to`, with a merge sort. */
  *#sorted(from: number, to: number, compare: (a: number, b: number) => number): Sliced<number[]> {
    const order: number[] = [];
    if (to - from <= SORTED_AT_ONCE) {
      for (let index = from; index < to; index++) order.push(index);
      this.#values += order.length;
      return order.sort(compare);
    }
    const middle = (from + to) >>> 1;
    const left = yield* this.#sorted(from, middle, compare);
    const right = yield* this.#sorted(middle, to, compare);
    for (let inLeft = 0, inRight = 0; order.length < to - from;) {
      const a = left[inLeft];
      const b = right[inRight];
      const isLeft = b === undefined || (a !== undefined && compare(a, b) <= 0);
      order.push((isLeft ? left[inLeft++] : right[inRight++]) as number);
      if (this.#endsSlice()) yield;
    }
    return order;
  }

  /** Counts a value, and returns whether it is the last one of its slice. */
  #endsSlice(): boolean {
    if (++this.#values < SLICE_VALUES) return false;
    this.#values = 0;
    return true;
  }

  #error(message: string): EncodeError {
    return new EncodeError(message, [...this.#path]);
  }
}

/** Puts the fields of an object into `values`. Returns false unless it has exactly the known keys. */
function readFields(
  object: object,
  names: readonly string[],
  { keys }: EncodedKeys,
  values: unknown[],
): boolean {
  if (names.length !== keys.length) return false;
  for (let index = 0; index < names.length; index++) {
    const name = names[index] as string;
    const value = name === keys[index] ? (object as Record<string, unknown>)[name] : undefined;
    if (value === undefined) return false;
    values.push(value);
  }
  return true;
}

function isContainer(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array);
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** Compares the encoded keys with two indexes bytewise. No CBOR item is a prefix of another one. */
function compareKeys({ keyBytes, bounds }: EncodedKeys, a: number, b: number): number {
  const end = bounds[a + 1] as number;
  for (let inA = bounds[a] as number, inB = bounds[b] as number; inA < end; inA++, inB++) {
    const difference = (keyBytes[inA] as number) - (keyBytes[inB] as number);
    if (difference !== 0) return difference;
  }
  return 0;
}
