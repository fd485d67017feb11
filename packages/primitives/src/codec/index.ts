export { emptyArray, itemsIn } from './arrays.ts';
export { type CanonicalOptions, encodeCanonical, encodeCanonicalInSlices } from './canonical.ts';
export {
  bytesCodec,
  type CborCodecOptions,
  type Codec,
  cborCodec,
  copyingCodec,
  type InPlaceCodec,
  inPlaceOf,
  textCodec,
  withInPlace,
} from './codec.ts';
export { cborDecoder, decodeCbor } from './decode.ts';
export { decodeCborInSlices } from './decode-slices.ts';
export { type CborEncoder, cborEncoder, type EncodeOptions, encodeCbor } from './encode.ts';
export { DecodeError, type DecodeErrorDetails, type DecodeFailure, EncodeError } from './errors.ts';
export { readId, readInteger } from './fields.ts';
export type { CodecLimits, DecodeLimits, DecodeOptions } from './limits.ts';
export { requireLossless, requireRestorable } from './lossless.ts';
export { decodeRecords, encodeRecords } from './record-codec.ts';
export type { RecordShape } from './record-shape.ts';
export { type KeyRecords, RecordDefinitions } from './records.ts';
export { isScalar, type Scalar, scalarBytes } from './scalar.ts';
export { type StateCounter, StateWriter } from './state-writer.ts';
export { validate, validateSync } from './validate.ts';
