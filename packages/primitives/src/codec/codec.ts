import type { StandardSchemaV1 } from '@standard-schema/spec';
import { onRejection, requireSynchronous } from '../thenable.ts';
import { cborDecoder } from './decode.ts';
import { cborEncoder } from './encode.ts';
import { DecodeError, EncodeError } from './errors.ts';
import type { DecodeOptions } from './limits.ts';
import type { KeyRecords, RecordDefinitions } from './records.ts';
import { validateSync } from './validate.ts';

/** Converts values of one type to bytes and back. */
export interface Codec<T> {
  /** Name for logs and handshakes. Codecs with incompatible formats must have different names. */
  readonly name: string;
  /** @throws {EncodeError} when the value cannot be encoded. */
  encode(value: T): Uint8Array;
  /** @throws {DecodeError} for all invalid input, and no other error. */
  decode(bytes: Uint8Array): T;
  /** Faster variants of both functions for many small values. Read them with {@link inPlaceOf}. */
  readonly inPlace?: InPlaceCodec<T> | undefined;
}

/** Variants of a codec's functions that write to and read from existing memory. */
export interface InPlaceCodec<T> {
  /** The functions that these are variants of. */
  readonly of: Pick<Codec<T>, 'encode' | 'decode'>;
  /** Whether decoded values may contain views of the input. */
  readonly hasViews?: boolean | undefined;
  /**
   * Encodes `value` into `target` at `offset`. Returns the end offset, or undefined when there is not enough room. Bytes after the end may
   * be overwritten. With `records`, the encoding may refer to definitions that {@link InPlaceCodec.decodeWithin} needs.
   */
  encodeInto(value: T, target: Uint8Array, offset: number, records?: RecordDefinitions): number | undefined;
  /** Decodes the bytes from `start` to `end`, without creating a view of them. */
  decodeWithin(bytes: Uint8Array, start: number, end: number, records?: KeyRecords): T;
}

/** Returns the faster variants of a codec, or undefined if the codec was modified after its creation, as by `{ ...codec, decode }`. */
export function inPlaceOf<T>({ encode, decode, inPlace }: Codec<T>): InPlaceCodec<T> | undefined {
  return inPlace?.of.encode === encode && inPlace.of.decode === decode ? inPlace : undefined;
}

/** Adds faster variants to a codec. */
export function withInPlace<T>(codec: Codec<T>, fast: Omit<InPlaceCodec<T>, 'of'>): Codec<T> {
  return { ...codec, inPlace: { ...fast, of: codec } };
}

/**
 * Returns a codec that shares no memory with the users of `codec`. The codec of a program may return bytes that belong to the value or that
 * it uses again, and may decode to views of its input. Codecs with in-place variants and without views, such as those for CBOR, are returned unchanged.
 */
export function copyingCodec<T>(codec: Codec<T>): Codec<T> {
  const inPlace = inPlaceOf(codec);
  if (inPlace !== undefined && !inPlace.hasViews) return codec;
  return {
    name: codec.name,
    // Not `slice`, which does not copy the bytes of a `Buffer`.
    encode: inPlace?.of.encode ?? ((value) => new Uint8Array(requireEncoded(codec.encode(value)))),
    decode: (bytes) => requireSynchronous('decode', codec.decode(new Uint8Array(bytes))),
  };
}

/** Options of {@link cborCodec}. */
export interface CborCodecOptions<T> extends DecodeOptions {
  /** Validates decoded values, and may transform them. Any Standard Schema that validates synchronously. */
  readonly schema?: StandardSchemaV1<unknown, T> | undefined;
}

/**
 * Creates a codec for CBOR. `encodeCbor` and `decodeCbor` describe which values it preserves.
 *
 * With a schema, decoded values are validated. Without one, they are returned as the peer sent them, and `T` is not checked. Encoding does
 * not validate, but rejects values that exceed the limits of the decoder.
 */
export function cborCodec<T>(options: CborCodecOptions<T> = {}): Codec<T> {
  const { schema } = options;
  const { encode, encodeInto } = cborEncoder(options);
  const decodeUnchecked = cborDecoder(options) as InPlaceCodec<T>['decodeWithin'];
  const decodeWithin: typeof decodeUnchecked =
    schema === undefined
      ? decodeUnchecked
      : (bytes, start, end, records) => validateSync(schema, decodeUnchecked(bytes, start, end, records));
  const codec: Codec<T> = {
    name: 'cbor',
    encode,
    decode: (bytes) => decodeWithin(bytes, 0, bytes.length),
  };
  return withInPlace<T>(codec, { encodeInto, decodeWithin, hasViews: (options.copyBytes ?? true) !== true });
}

/** Returns the result of a codec's `encode`. @throws {EncodeError} when it is not a `Uint8Array`. */
export function requireEncoded(encoded: Uint8Array): Uint8Array {
  if (encoded instanceof Uint8Array) return encoded;
  onRejection(encoded);
  throw new EncodeError(
    `the encode function of a codec must return a Uint8Array, got ${typeNameOf(encoded)}`,
  );
}

/** Names the type of a value, such as `String` or `ArrayBuffer`. The value itself may be secret. */
function typeNameOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** Codec for bytes. Neither direction copies. Rejects values that are not a `Uint8Array`. */
export const bytesCodec: Codec<Uint8Array> = {
  name: 'bytes',
  encode: (value) => {
    if (value instanceof Uint8Array) return value;
    throw new EncodeError(`a value of bytesCodec must be a Uint8Array, got ${typeNameOf(value)}`);
  },
  decode: (bytes) => bytes,
};

const textEncoder = new TextEncoder();
const textDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Codec for strings as UTF-8. Rejects other values, strings with a lone surrogate, and bytes that are not valid UTF-8. */
export const textCodec: Codec<string> = {
  name: 'text',
  encode: (value) => {
    if (typeof value !== 'string')
      throw new EncodeError(`a value of textCodec must be a string, got ${typeNameOf(value)}`);
    if (!value.isWellFormed()) throw new EncodeError('text with a lone surrogate has no UTF-8');
    return textEncoder.encode(value);
  },
  decode: (bytes) => {
    try {
      return textDecoder.decode(bytes);
    } catch (cause) {
      throw new DecodeError('malformed', 'not UTF-8', { cause });
    }
  },
};
