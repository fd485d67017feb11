import {
  type Codec,
  cborCodec,
  type InPlaceCodec,
  isScalar,
  requireLossless,
  type Scalar,
  withInPlace,
} from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { NO_LIMITS } from './state-pieces.ts';

/** Creates a CBOR codec that rejects values which would be decoded differently, such as instances of classes. */
export function losslessCodec<T>(schema?: StandardSchemaV1<unknown, T>): Codec<T> {
  if (schema === undefined) return WITHOUT_SCHEMA as Codec<T>;
  return createCodec(schema);
}

function createCodec<T>(schema?: StandardSchemaV1<unknown, T>): Codec<T> {
  const { encode, decode, inPlace } = cborCodec({ ...NO_LIMITS, schema });
  const { encodeInto, decodeWithin } = inPlace as InPlaceCodec<T>;
  return withInPlace<T>(
    { name: 'cbor', encode: (value) => encode(checked(value)), decode },
    { encodeInto: (value, ...place) => encodeInto(checked(value), ...place), decodeWithin },
  );
}

function checked<T>(value: T): T {
  requireLossless(value);
  return value;
}

const WITHOUT_SCHEMA = createCodec<unknown>();

/** Encodes the result of a command, unless later commands cannot change it and the default codec would restore it exactly. */
export function encodeResult<Result>(result: Result, codec: Codec<Result>): Uint8Array | Scalar {
  return codec === WITHOUT_SCHEMA && isScalar(result) ? result : codec.encode(result);
}
