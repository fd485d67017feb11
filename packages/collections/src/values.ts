import {
  type Codec,
  cborCodec,
  checkedSchema,
  copyingCodec,
  DecodeError,
  equalBytes,
  inPlaceOf,
  PACED,
  type Runtime,
  requireLossless,
  toError,
  validateSync,
  yieldNow,
} from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { ValueRefusedError } from './errors.ts';
import type { EncodedEntry } from './state/change.ts';
import { StoredEntry } from './state/records.ts';
import { sameValueAs } from './state/same-value.ts';
import { type CollectionKey, requireKey } from './state/sort-key.ts';

/** Encodes the values of a collection, and checks them in both directions. */
export interface Values<Value> {
  /** @throws {ValueRefusedError} when the schema or the codec rejects the value. */
  encode(value: Value): Uint8Array;
  /**
   * Decodes a copy of the value.
   *
   * @throws {ValueRefusedError} when the schema of this node rejects the value.
   */
  decode(bytes: Uint8Array): Value;
  /** Decodes a small primitive value without calling code of the program. Returns undefined for other values, and instead of throwing. */
  decodeIfCheap?(bytes: Uint8Array): Value | undefined;
  /** Decodes a copy of an entry's value. Throws like `decode`. */
  read(entry: EncodedEntry): Value;
  /** Returns values that keep one version of the stored data, by default the current one. Only with a migration. */
  fixed?(dataVersion?: number): Values<Value>;
  /** Returns a function that checks whether encoded bytes contain the same value as `wanted`. Ignores the schema. */
  sameAs(wanted: Uint8Array): (encoded: Uint8Array) => boolean;
  /** Whether a read may return another value than the one that was written, because of a schema or a migration. */
  readonly mayConvert: boolean;
}

/** Returns values for bytes that are decoded later, possibly after the stored data was migrated. */
export function fixedValues<Value>(values: Values<Value>, dataVersion?: number): Values<Value> {
  return values.fixed?.(dataVersion) ?? values;
}

/** Returns a function that checks whether a read of stored bytes returns the value with this encoding. */
export function readAs<Value>(wanted: Uint8Array, values: Values<Value>): (stored: Uint8Array) => boolean {
  const isWanted = values.sameAs(wanted);
  return (stored) => {
    try {
      return isWanted(values.encode(values.decode(stored)));
    } catch {
      // The schema of this node refuses the stored value, so no read has returned it.
      return false;
    }
  };
}

/** Values of this size take up to a millisecond to decode. */
const LARGE_VALUE_BYTES = 16 * 1024;

/** Returns a pause after which a large value is decoded in a task of its own, because hundreds of callers may continue together. */
export function pauseBeforeDecoding(runtime: Runtime | undefined, bytes: number): Promise<void> | undefined {
  return runtime === undefined || bytes < LARGE_VALUE_BYTES ? undefined : yieldNow(runtime, PACED);
}

/** Checks the keys of a collection. */
export type Keys<Key> = (key: Key) => CollectionKey;

const cbor = cborCodec<unknown>({ maxItems: Number.MAX_SAFE_INTEGER });

/** Encodes with the default limits, so that other codecs can decode the values. */
const limited = cborCodec<unknown>();

const lossless: Codec<unknown> = {
  ...cbor,
  encode(value) {
    if (value === undefined) throw new TypeError('undefined means that there is no value');
    requireLossless(value);
    return limited.encode(value);
  },
};

export function valuesOf<Value>({
  schema,
  codec: own,
}: {
  readonly schema?: StandardSchemaV1<unknown, Value> | undefined;
  readonly codec?: Codec<Value> | undefined;
}): Values<Value> {
  const codec = own === undefined ? (lossless as Codec<Value>) : copyingCodec(own);
  const decode = (bytes: Uint8Array): Value => {
    const value = codec.decode(bytes);
    return schema === undefined ? value : validateSync(schema, value);
  };
  // `lossless` differs from `cbor` only in encoding.
  const inPlace = inPlaceOf(codec === lossless ? (cbor as Codec<Value>) : codec);
  const isCbor = codec === lossless;
  const stored = (entry: EncodedEntry): Value => {
    if (inPlace === undefined || !(entry instanceof StoredEntry)) return codec.decode(entry.value);
    if (isCbor && entry.decoded !== undefined) return entry.decoded as Value;
    const value = entry.within(inPlace.decodeWithin);
    // Programs may change objects.
    if (isCbor && typeof value !== 'object') entry.decoded = value;
    return value;
  };
  const read = (entry: EncodedEntry): Value => {
    const value = stored(entry);
    return schema === undefined ? value : validateSync(schema, value);
  };
  const decodeStored = (bytes: Uint8Array): Value => readable(bytes, () => decode(bytes));
  return {
    encode(value) {
      return refusing('the value cannot be written', value, () => {
        const bytes = codec.encode(value);
        // The schema must accept the value as readers decode it.
        if (schema !== undefined) decode(bytes);
        return bytes;
      });
    },
    sameAs: own === undefined ? sameValueAs : (wanted) => sameDecodedAs(wanted, codec),
    mayConvert: schema !== undefined,
    decode: decodeStored,
    ...(isCbor && schema === undefined ? { decodeIfCheap: decodeIfCheap<Value> } : {}),
    read(entry) {
      try {
        return read(entry);
      } catch {
        // Throws an error that describes the problem.
        return decodeStored(entry.value);
      }
    },
  };
}

/** Maximum size of a string that is decoded about as fast as a lazy field is created. */
const CHEAP_BYTES = 1_024;
/** Major types of CBOR whose values are immutable: integers, strings, and floats and simple values (RFC 8949 §3.1). */
const PRIMITIVE_TYPES: readonly number[] = [0, 1, 3, 7];

function decodeIfCheap<Value>(bytes: Uint8Array): Value | undefined {
  if (bytes.length > CHEAP_BYTES || !PRIMITIVE_TYPES.includes((bytes[0] as number) >> 5)) return undefined;
  try {
    return cbor.decode(bytes) as Value;
  } catch {
    // A node with another codec has written the value.
    return undefined;
  }
}

/** Like {@link sameValueAs}, for another codec than CBOR. */
function sameDecodedAs(
  wanted: Uint8Array,
  codec: Pick<Codec<unknown>, 'decode' | 'encode'>,
): (encoded: Uint8Array) => boolean {
  let isWanted: ((asCbor: Uint8Array) => boolean) | undefined;
  return (encoded) => {
    if (equalBytes(encoded, wanted)) return true;
    try {
      if (equalBytes(codec.encode(codec.decode(encoded)), wanted)) return true;
      isWanted ??= sameValueAs(lossless.encode(codec.decode(wanted)));
      return isWanted(lossless.encode(codec.decode(encoded)));
    } catch {
      // CBOR cannot represent one of the values, so only equal bytes count.
      return false;
    }
  };
}

export function keysOf<Key extends CollectionKey>(
  schema?: StandardSchemaV1<unknown, Key>,
  argument: 'key' | 'priority' = 'key',
): Keys<Key> {
  checkedSchema(argument, schema);
  return (key) => requireKey(argument, checkWith(schema, key));
}

/** @throws {ValueRefusedError} when the schema rejects the value. */
export function checkWith<Value>(schema: StandardSchemaV1<unknown, Value> | undefined, value: Value): Value {
  if (schema !== undefined) refusing('the schema refuses it', value, () => validateSync(schema, value));
  return value;
}

/** Runs a function that reads a stored value. @throws {ValueRefusedError} when the function throws. */
export function readable<T>(stored: unknown, read: () => T): T {
  return refusing('a stored value cannot be read', stored, read);
}

function refusing<T>(what: string, value: unknown, work: () => T): T {
  try {
    return work();
  } catch (thrown) {
    const cause = toError(thrown);
    const issues = cause instanceof DecodeError ? cause.issues : [];
    throw new ValueRefusedError(`${what}: ${cause.message}`, { value, issues, cause });
  }
}
