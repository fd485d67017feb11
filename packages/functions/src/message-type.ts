import { checkedSchema, validate } from '@mosaik/primitives';
import { datumCodec } from '@mosaik/streams';
import type { StandardSchemaV1 } from '@standard-schema/spec';

/**
 * Converts the messages of one side of a function. The sender validates a message and sends it untransformed; the receiver validates and
 * transforms it. Both methods return a promise if the schema validates asynchronously.
 */
export interface MessageType<In, Out> {
  /** @throws {DecodeError | EncodeError} when the schema rejects the message, or when it cannot be encoded. */
  encode(message: In): Uint8Array | Promise<Uint8Array>;
  /** @throws {DecodeError} when the bytes are no valid message. */
  decode(bytes: Uint8Array): Out | Promise<Out>;
}

const UNCHECKED: MessageType<unknown, unknown> = { encode: datumCodec.encode, decode: datumCodec.decode };

/**
 * Creates a message type. Without a schema, messages are sent as they are.
 *
 * @param name names the schema in errors.
 * @throws {InvalidArgumentError} when the schema is not a Standard Schema.
 */
export function messageType<In, Out>(
  name: string,
  schema: StandardSchemaV1<In, Out> | undefined,
): MessageType<In, Out> {
  checkedSchema(name, schema);
  if (schema === undefined) return UNCHECKED as MessageType<In, Out>;
  return {
    encode: (message) => {
      const checked = validate(schema, message);
      return checked instanceof Promise ? encodeWhile(checked, message) : datumCodec.encode(message);
    },
    decode: (bytes) => validate(schema, datumCodec.decode(bytes)),
  };
}

/** Encodes a message at once, because its sender may change it before an asynchronous schema has accepted it. */
async function encodeWhile(checked: Promise<unknown>, message: unknown): Promise<Uint8Array> {
  try {
    return datumCodec.encode(message);
  } finally {
    await checked;
  }
}
