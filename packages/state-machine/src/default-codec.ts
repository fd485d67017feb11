import {
  type Codec,
  cborCodec,
  isScalar,
  requireLossless,
  type Scalar,
  scalarBytes,
} from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { EncodedResult } from './machine.ts';
import { NO_LIMITS } from './state-pieces.ts';

/** Creates a CBOR codec that rejects values which would be decoded differently, such as instances of classes. */
export function losslessCodec<T>(schema?: StandardSchemaV1<unknown, T>): Codec<T> {
  if (schema === undefined) return WITHOUT_SCHEMA as Codec<T>;
  return createCodec(schema);
}

function createCodec<T>(schema?: StandardSchemaV1<unknown, T>): Codec<T> {
  const { encode, decode } = cborCodec({ ...NO_LIMITS, schema });
  return {
    name: 'cbor',
    encode(value) {
      requireLossless(value);
      return encode(value);
    },
    decode,
  };
}

const WITHOUT_SCHEMA = createCodec<unknown>();

/** Encodes the result of a command, unless later commands cannot change it and the default codec would restore it exactly. */
export function encodeResult<Result>(
  result: Result,
  codec: Codec<Result>,
): Uint8Array | EncodedResult<Result> {
  return codec === WITHOUT_SCHEMA && isScalar(result) ? new ScalarResult(result) : codec.encode(result);
}

/** The most common kind of result. Only a snapshot needs its bytes. */
class ScalarResult<Result extends Scalar> implements EncodedResult<Result> {
  readonly #value: Result;

  constructor(value: Result) {
    this.#value = value;
  }

  get byteLength(): number {
    return scalarBytes(this.#value);
  }

  encode(): Uint8Array {
    return WITHOUT_SCHEMA.encode(this.#value);
  }

  value(): Result {
    return this.#value;
  }
}
