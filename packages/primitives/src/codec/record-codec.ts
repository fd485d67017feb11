import { equalBytes } from '../collections.ts';
import { cborDecoder } from './decode.ts';
import { encodeCbor } from './encode.ts';
import { DecodeError } from './errors.ts';
import { RecordShape } from './record-shape.ts';
import { DEFINITIONS_MAX, KEYS_MAX, type KeyRecords, type RecordDefinitions } from './records.ts';

const NO_BYTES = new Uint8Array(0);
const decode = cborDecoder({ maxDepth: 2, maxItems: 1 + DEFINITIONS_MAX * (KEYS_MAX + 1) });

/** The definitions that were decoded last. Most blocks repeat them, and decoding them takes as long as several small datums. */
let last: { readonly bytes: Uint8Array; readonly records: KeyRecords } = { bytes: NO_BYTES, records: [] };

/** Encodes definitions. The result is empty if there are none. */
export function encodeRecords({ defined }: RecordDefinitions): Uint8Array {
  return defined.length === 0 ? NO_BYTES : encodeCbor(defined);
}

/**
 * Decodes the result of {@link encodeRecords}.
 *
 * @throws {DecodeError} when it is malformed.
 */
export function decodeRecords(bytes: Uint8Array): KeyRecords {
  if (bytes.length === 0) return [];
  if (equalBytes(bytes, last.bytes)) return last.records;
  const records = decode(bytes, 0, bytes.length);
  if (!(Array.isArray(records) && records.length <= DEFINITIONS_MAX && records.every(isKeys)))
    throw new DecodeError('malformed', 'the definition of a record is not a list of keys');
  last = { bytes: new Uint8Array(bytes), records: records.map(RecordShape.of) };
  return last.records;
}

function isKeys(value: unknown): value is string[] {
  return (
    Array.isArray(value) &&
    value.length <= KEYS_MAX &&
    value.every((key) => typeof key === 'string' && key !== '__proto__')
  );
}
