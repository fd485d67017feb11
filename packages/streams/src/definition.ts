import { type AllTicketRules, listTicketRules, type TicketRules } from '@mosaik/discovery';
import {
  type Codec,
  cborDecoder,
  cborEncoder,
  checkedSchema,
  InvalidArgumentError,
  inPlaceOf,
  isUniqueId,
  type KeyRecords,
  requireKnownOptions,
  type StreamId,
  streamId,
  typeText,
  validateSync,
  withInPlace,
} from '@mosaik/primitives';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { BlockDatum } from './wire/block.ts';
import { DATUM_BYTES_MAX } from './wire/protocol.ts';

/**
 * Identifies a stream and the type of its data. Producers and consumers share it.
 *
 * `In` is the type that producers send, `Out` the type that consumers receive. They differ only if the schema transforms data or fills
 * in defaults. The producer validates a datum and sends it untransformed; the consumer validates and transforms it.
 */
export interface StreamDefinition<In, Out = In> {
  readonly id: StreamId;
  /** Human-readable name. The stream is identified by its `id`. */
  readonly name: string;
  readonly codec: Codec<In>;
  readonly schema: StandardSchemaV1<In, Out> | undefined;
  /** Rules for the tickets of consumers, and of nodes that replay the stream. Producers and stores enforce them. */
  readonly consumersNeed: readonly TicketRules[];
  /** Rules for the tickets of nodes that send the data: producers, and nodes that retain the stream. Consumers and replays enforce them. */
  readonly producersNeed: readonly TicketRules[];
}

const { encode, encodeInto } = cborEncoder({ maxBytes: DATUM_BYTES_MAX, isLossless: true });
const decodeWithViews = cborDecoder({ copyBytes: 'small' });
const decodeWithCopies = cborDecoder({ copyBytes: true });

/**
 * The default codec: CBOR. A datum that it encodes decodes to an equal value. It rejects everything else, with the path to the invalid
 * part.
 *
 * If a datum fills most of its block, its large byte arrays are views of that block: nothing else writes to the block, and keeping the datum
 * retains little else. Its first 16 small ones are copied, as are all of smaller data.
 * Otherwise a single byte would keep a whole block in memory.
 */
export const datumCodec: Codec<unknown> = withInPlace<unknown>(
  {
    name: 'cbor',
    encode,
    decode: (bytes) => decodeDefault(bytes, 0, bytes.length),
  },
  { encodeInto, decodeWithin: decodeDefault, hasViews: true },
);

function decodeDefault(bytes: Uint8Array, start: number, end: number, records?: KeyRecords): unknown {
  return isMost(end - start, bytes)
    ? decodeWithViews(bytes, start, end, records)
    : decodeWithCopies(bytes, start, end, records);
}

/** Maximum size of an array that V8 stores without a buffer. */
const TINY_BYTES = 64;

function isMost(length: number, bytes: Uint8Array): boolean {
  // Asking for the buffer takes a tenth of the time of decoding a small datum. For a tiny array, it also makes V8 allocate one.
  return length > TINY_BYTES && 2 * length >= bytes.length && 2 * length >= bytes.buffer.byteLength;
}

/** Options of a stream definition. */
export interface StreamDefinitionOptions<In, Out = In> {
  /** Validates each datum at the producer and at the consumer. Any Standard Schema that validates synchronously. */
  readonly schema?: StandardSchemaV1<In, Out> | undefined;
  /** Encodes data as bytes. Producers and consumers must use the same codec. Default: CBOR. */
  readonly codec?: Codec<In> | undefined;
  /** Id of the stream. Default: the BLAKE3 hash of the name, so that equal names identify the same stream. */
  readonly id?: StreamId | undefined;
  /** Tickets that consumers need, and nodes that replay the stream. With a list of rules, they need one for each. Default none. */
  readonly consumersNeed?: AllTicketRules | undefined;
  /** Tickets that producers need, and nodes that retain the stream. Consumers and replays read from no others. Default none. */
  readonly producersNeed?: AllTicketRules | undefined;
}

/** The type of data that producers of a stream send. */
export type StreamInput<S> = S extends StreamDefinition<infer In, infer _> ? In : never;
/** The type of data that consumers of a stream receive. */
export type StreamOutput<S> = S extends StreamDefinition<infer _, infer Out> ? Out : never;

/**
 * Defines a stream of `T`. The type is checked at compile time only.
 *
 * @throws {InvalidArgumentError} when the name is empty, an option does not exist or has an invalid value.
 */
export function stream<T>(name: string, options?: StreamDefinitionOptions<T>): StreamDefinition<T>;
/** Defines a stream whose data is typed and validated by a schema. */
export function stream<Schema extends StandardSchemaV1>(
  name: string,
  schema: Schema,
  options?: Omit<StreamDefinitionOptions<StandardSchemaV1.InferInput<Schema>>, 'schema'>,
): StreamDefinition<StandardSchemaV1.InferInput<Schema>, StandardSchemaV1.InferOutput<Schema>>;
/** Defines a stream with a schema and further options. */
export function stream<Schema extends StandardSchemaV1>(
  name: string,
  options: { readonly schema: Schema } & Omit<
    StreamDefinitionOptions<StandardSchemaV1.InferInput<Schema>>,
    'schema'
  >,
): StreamDefinition<StandardSchemaV1.InferInput<Schema>, StandardSchemaV1.InferOutput<Schema>>;
export function stream<In, Out>(
  name: string,
  given: StandardSchemaV1<In, Out> | StreamDefinitionOptions<In, Out> = {},
  further?: StreamDefinitionOptions<In, Out>,
): StreamDefinition<In, Out> {
  if (typeof name !== 'string' || name === '')
    throw new InvalidArgumentError('name', 'must be a string that is not empty', name === '' ? '""' : name);
  const options = isSchema(given) ? { ...further, schema: given } : given;
  const { codec = datumCodec as Codec<In>, id = streamId(name) } = options;
  const schema = checkedSchema('schema', options.schema);
  const consumersNeed = listTicketRules('consumersNeed', options.consumersNeed);
  const producersNeed = listTicketRules('producersNeed', options.producersNeed);
  requireKnownOptions(options, { schema, codec, id, consumersNeed, producersNeed });
  if (!isUniqueId(id)) throw new InvalidArgumentError('id', 'must be 64 lowercase hexadecimal digits', id);
  return Object.freeze({ id, name, codec, schema, consumersNeed, producersNeed });
}

/** @throws {InvalidArgumentError} when the value is not the definition of a stream, but its name, for example. */
export function requireStream(value: unknown): void {
  if (typeof value === 'object' && value !== null && 'consumersNeed' in value) return;
  throw new InvalidArgumentError('definition', 'must be a stream, such as stream("orders")', typeText(value));
}

/** Whether this is a schema, and not options. Also true for schemas of libraries without support for Standard Schema. */
function isSchema<In, Out>(
  given: StandardSchemaV1<In, Out> | StreamDefinitionOptions<In, Out>,
): given is StandardSchemaV1<In, Out> {
  return ['~standard', 'parse', 'validate'].some((name) => name in given);
}

/**
 * Decodes and validates a datum within its block.
 *
 * @throws {DecodeError} when the bytes are no valid datum of the stream, and any error that its schema throws.
 */
export type DatumDecoder<Out> = (datum: BlockDatum) => Out;

/** Creates a decoder for the data of a stream. Reuse it: the definition is inspected only once. */
export function datumDecoder<Out>({
  codec,
  schema,
}: Pick<StreamDefinition<unknown, Out>, 'codec' | 'schema'>): DatumDecoder<Out> {
  const inPlace = inPlaceOf(codec);
  const decode = (datum: BlockDatum): unknown => {
    const { bytes, start, end } = datum;
    return inPlace === undefined
      ? codec.decode(bytes.subarray(start, end))
      : inPlace.decodeWithin(bytes, start, end, datum.records);
  };
  if (schema === undefined) return decode as DatumDecoder<Out>;
  return (datum) => validateSync(schema, decode(datum));
}
