import {
  type Codec,
  cborCodec,
  cborEncoder,
  type InPlaceCodec,
  isScalar,
  requireLossless,
  type Scalar,
  withInPlace,
} from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { NO_LIMITS } from './state-pieces.ts';

/**
 * Maximum nesting depth of a new command. A state contains the values of commands inside its own containers, and a state that is nested too
 * deeply for a snapshot stops all members. Commands in a log are decoded up to the depth of a state.
 */
const COMMAND_DEPTH_MAX = 256;

/** Creates a CBOR codec that rejects values which would be decoded differently, such as instances of classes. */
export function losslessCodec<T>(): Codec<T> {
  return WITHOUT_SCHEMA as Codec<T>;
}

/** Like {@link losslessCodec}, for commands. */
export function commandCodec<T>(schema: StandardSchemaV1<unknown, T> | undefined): Codec<T> {
  return createCodec(COMMAND_DEPTH_MAX, schema);
}

function createCodec<T>(maxDepth: number | undefined, schema?: StandardSchemaV1<unknown, T>): Codec<T> {
  const { encode, encodeInto } = cborEncoder({ ...NO_LIMITS, maxDepth });
  const { decode, inPlace } = cborCodec({ ...NO_LIMITS, schema });
  const { decodeWithin } = inPlace as InPlaceCodec<T>;
  return withInPlace<T>(
    { name: 'cbor', encode: (value) => encode(checked(value)), decode },
    { encodeInto: (value, ...place) => encodeInto(checked(value), ...place), decodeWithin },
  );
}

function checked<T>(value: T): T {
  requireLossless(value);
  return value;
}

const WITHOUT_SCHEMA = createCodec<unknown>(NO_LIMITS.maxDepth);

/** Encodes the result of a command, unless later commands cannot change it and the default codec would restore it exactly. */
export function encodeResult<Result>(result: Result, codec: Codec<Result>): Uint8Array | Scalar {
  return codec === WITHOUT_SCHEMA && isScalar(result) ? result : codec.encode(result);
}
