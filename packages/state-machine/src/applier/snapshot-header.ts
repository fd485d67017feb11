import { ByteReader, ByteWriter } from '@mosaik/primitives';
import type { LogPosition } from '@mosaik/raft';
import { SnapshotFormatError } from '../errors.ts';
import { type SessionLimits, SessionTable } from './session-table.ts';

const FORMAT = 1;
/** Snapshot format that lists the version switches after the signature. */
const VERSIONED_FORMAT = 2;

const textEncoder = new TextEncoder();
const textDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** The part of a snapshot that precedes the state. */
interface Header {
  readonly switches: Uint8Array;
  readonly sessions: SessionTable;
  readonly nowMs: number;
  readonly commands: number;
}

/** The state machine and the log position of a snapshot. */
interface SnapshotOrigin {
  readonly signature: string;
  readonly position: LogPosition;
}

export function writeHeader(header: Header, { signature, position }: SnapshotOrigin): Uint8Array {
  const { switches } = header;
  const sessions = header.sessions.encode();
  const writer = new ByteWriter(sessions.length + 128);
  writer.byte(switches.length === 0 ? FORMAT : VERSIONED_FORMAT);
  writer.sized(textEncoder.encode(signature));
  if (switches.length > 0) writer.sized(switches);
  writer.varint(position.index);
  writer.varint(position.term);
  writer.varint(header.nowMs);
  writer.varint(header.commands);
  writer.sized(sessions);
  return writer.finish();
}

/** @throws {SnapshotFormatError} when the snapshot is of another format, machine or position. */
export function readHeader(
  bytes: Uint8Array,
  { signature: expected, position }: SnapshotOrigin,
  limits: SessionLimits,
): Header {
  const reader = new ByteReader(bytes);
  const format = reader.byte();
  if (format !== FORMAT && format !== VERSIONED_FORMAT)
    throw new SnapshotFormatError(`a snapshot of format ${format}, not ${FORMAT} or ${VERSIONED_FORMAT}`);
  const signature = textDecoder.decode(reader.sized());
  if (signature !== expected) throw new SnapshotFormatError(`of machine ${signature}, not ${expected}`);
  const switches = format === FORMAT ? new Uint8Array(0) : reader.sized();
  const [index, term] = [reader.varint(), reader.varint()];
  if (index !== position.index || term !== position.term) {
    throw new SnapshotFormatError(
      `at ${index} of term ${term}, not at ${position.index} of term ${position.term}`,
    );
  }
  const nowMs = reader.varint();
  const commands = reader.varint();
  const sessions = SessionTable.decode(reader.sized(), limits);
  reader.end();
  return { switches, sessions, nowMs, commands };
}
