import { ByteReader, ByteWriter, DecodeError, textCodec } from '@mosaik/primitives';
import {
  type CommandError,
  CommandFailedError,
  CommandMalformedError,
  CommandRejectedError,
  isRejection,
} from '../errors.ts';

const REJECTED = 0;
const FAILED = 1;
const MALFORMED = 2;

/** Encodes the error of a command for storage. Only a rejection keeps its message, because the state machine chose it. */
export function encodeError(error: Error): Uint8Array {
  if (error instanceof CommandMalformedError) return Uint8Array.of(MALFORMED);
  if (!isRejection(error)) return Uint8Array.of(FAILED);
  // An error here would stop all members, also after a restart. JavaScript can assign anything to these fields.
  if (typeof error.reason !== 'string' || typeof error.message !== 'string') return Uint8Array.of(FAILED);
  const writer = new ByteWriter(64);
  writer.byte(REJECTED);
  writer.sized(textCodec.encode(error.reason.toWellFormed()));
  writer.sized(textCodec.encode(error.message.toWellFormed()));
  return writer.finish();
}

/**
 * Decodes a stored error.
 *
 * @param cause The original error, if this member still has it.
 * @throws {DecodeError} when the bytes are malformed. Nothing else is thrown.
 */
export function decodeError(bytes: Uint8Array, cause?: Error): CommandError {
  const reader = new ByteReader(bytes);
  const error = readThrown(reader, cause);
  reader.end();
  return error;
}

function readThrown(reader: ByteReader, cause: Error | undefined): CommandError {
  const kind = reader.byte();
  if (kind === FAILED) return new CommandFailedError(cause);
  if (kind === MALFORMED) return new CommandMalformedError();
  if (kind !== REJECTED) throw new DecodeError('malformed', `an error of kind ${kind}`);
  const reason = textCodec.decode(reader.sized());
  return new CommandRejectedError(reason, textCodec.decode(reader.sized()));
}
