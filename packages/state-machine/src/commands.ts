import { ByteReader, ByteWriter, DecodeError } from '@mosaik/primitives';
import { bytesToHex } from '@noble/hashes/utils.js';
import { EncodedCommands } from './encoded-commands.ts';

/*
 * Data of an entry of kind `command`: records from several members, with one timestamp from the leader.
 *
 *   entry    01 | now in ms (varint) | record, record, …
 *   open     00 | nonce (16)
 *   run      01 | session | sequence of the first | settled | count | (length | bytes) × count      (all varints)
 *   close    02 | session
 *   run for a later version of the state machine     03 | version | fields of a run
 *
 *   switch   02 | version: this version of the state machine applies all following entries
 *   skip     03 | count: the next command has a number that is higher by `count`
 *
 * The member that sends the commands encodes the record. The leader copies it unchanged.
 */
const COMMANDS = 1;
const SWITCH = 2;
const SKIP = 3;
const OPEN = 0;
const RUN = 1;
const CLOSE = 2;
const VERSIONED_RUN = 3;

/** Length of a nonce, in bytes. */
export const NONCE_BYTES = 16;
/** Maximum length of the kind and the time of an entry, in bytes. */
const ENTRY_HEAD_BYTES_MAX = 9;

/** Consecutive commands of one session. */
export interface CommandRun<Commands = readonly Uint8Array[]> {
  /** The number that the session received when it was opened. */
  readonly session: number;
  /** Sequence number of the first command. The first command of a session has 1. */
  readonly sequence: number;
  /**
   * All commands of the session up to this sequence number are settled: their results have arrived, and they will not be requested again
   * (Raft dissertation §6.3). 0 if there are none.
   */
  readonly settled: number;
  /** Version of the state machine for which the commands were encoded. Only this version applies them. Default 1. */
  readonly version?: number;
  /** The commands, encoded by the state machine's codec. An empty run only requests the outcome of the command before it. */
  readonly commands: Commands;
}

/** A request of a member to the group. */
export type CommandRecord<Commands = readonly Uint8Array[]> =
  /** Opens a session. The applier reports its number. A request that is sent twice opens two sessions. */
  | { readonly kind: 'open'; readonly nonce: Uint8Array }
  | ({ readonly kind: 'run' } & CommandRun<Commands>)
  | { readonly kind: 'close'; readonly session: number };

/** A decoded record. Its commands refer to the decoded bytes. */
export type DecodedRecord = CommandRecord<EncodedCommands>;
export type DecodedRun = CommandRun<EncodedCommands>;

/** The decoded data of an entry. */
export interface CommandEntry {
  /** Wall clock of the leader that created the entry, in whole ms since the Unix epoch. */
  readonly nowMs: number;
  readonly records: readonly DecodedRecord[];
}

/** Encodes a record, to be sent to the leader or written into an entry. */
export function encodeRecord(record: CommandRecord): Uint8Array {
  switch (record.kind) {
    case 'open':
      return encodeOpen(record.nonce);
    case 'run':
      return encodeRun(record);
    case 'close': {
      const writer = new ByteWriter(16);
      writer.byte(CLOSE);
      writer.varint(record.session);
      return writer.finish();
    }
  }
}

/** Whether an encoded record closes a session. */
export function isClose(record: Uint8Array): boolean {
  return record[0] === CLOSE;
}

function encodeOpen(nonce: Uint8Array): Uint8Array {
  const writer = new ByteWriter(1 + NONCE_BYTES);
  writer.byte(OPEN);
  writer.raw(nonce);
  return writer.finish();
}

function encodeRun({ session, sequence, settled, version = 1, commands }: CommandRun): Uint8Array {
  const bytes = commands.reduce((sum, { length }) => sum + length + 4, 0);
  const writer = new ByteWriter(64 + bytes);
  writer.byte(version === 1 ? RUN : VERSIONED_RUN);
  if (version !== 1) writer.varint(version);
  writer.varint(session);
  writer.varint(sequence);
  writer.varint(settled);
  writer.varint(commands.length);
  for (const command of commands) writer.sized(command);
  return writer.finish();
}

/** Combines encoded records into the data of an entry. */
export function encodeEntry(nowMs: number, records: readonly Uint8Array[]): Uint8Array {
  const bytes = records.reduce((sum, { length }) => sum + length, 0);
  const writer = new ByteWriter(ENTRY_HEAD_BYTES_MAX + bytes);
  writer.byte(COMMANDS);
  writer.varint(nowMs);
  for (const record of records) writer.raw(record);
  return writer.finish();
}

/**
 * Decodes the data of an entry. The commands refer to it.
 *
 * @throws {DecodeError} when the data is malformed. Nothing else is thrown.
 */
export function decodeEntry(data: Uint8Array): CommandEntry {
  const reader = new ByteReader(data);
  const version = reader.byte();
  if (version !== COMMANDS) throw new DecodeError('malformed', `commands of version ${version}`);
  const nowMs = reader.varint();
  return { nowMs, records: readRecords(reader) };
}

/** Encodes the data of an entry that switches a group to another version of its state machine. */
export function encodeSwitch(version: number): Uint8Array {
  const writer = new ByteWriter(8);
  writer.byte(SWITCH);
  writer.varint(version);
  return writer.finish();
}

/**
 * Returns the version to which an entry switches, or undefined for an entry with commands.
 *
 * @throws {DecodeError} when the data is malformed. Nothing else is thrown.
 */
export function decodeSwitch(data: Uint8Array): number | undefined {
  if (!isSwitch(data)) return undefined;
  const reader = new ByteReader(data.subarray(1));
  const version = reader.varint();
  reader.end();
  if (version < 2) throw new DecodeError('malformed', `a switch to version ${version}`);
  return version;
}

export function isSwitch(data: Uint8Array): boolean {
  return data[0] === SWITCH;
}

/**
 * Decodes concatenated records. A leader uses it to validate forwarded records before it accepts them.
 *
 * @throws {DecodeError} when the records are malformed. Nothing else is thrown.
 */
export function decodeRecords(bytes: Uint8Array): DecodedRecord[] {
  return readRecords(new ByteReader(bytes));
}

/** Encodes the data of an entry that leaves out numbers of commands. */
export function encodeSkip(count: number): Uint8Array {
  const writer = new ByteWriter(16);
  writer.byte(SKIP);
  writer.varint(count);
  return writer.finish();
}

/**
 * Returns how many numbers an entry leaves out.
 *
 * @throws {DecodeError} when the data is malformed. Nothing else is thrown.
 */
export function decodeSkip(data: Uint8Array): number {
  const reader = new ByteReader(data.subarray(1));
  const count = reader.varint();
  reader.end();
  return count;
}

export function isSkip(data: Uint8Array): boolean {
  return data[0] === SKIP;
}

/** Returns a nonce as hexadecimal digits. */
export function nonceText(nonce: Uint8Array): string {
  return bytesToHex(nonce);
}

function readRecords(reader: ByteReader): DecodedRecord[] {
  const records: DecodedRecord[] = [];
  while (reader.remaining > 0) records.push(readRecord(reader));
  return records;
}

function readRecord(reader: ByteReader): DecodedRecord {
  const kind = reader.byte();
  if (kind === RUN) return readRun(reader);
  if (kind === VERSIONED_RUN) return readVersionedRun(reader);
  if (kind === OPEN) return { kind: 'open', nonce: reader.raw(NONCE_BYTES) };
  if (kind === CLOSE) return { kind: 'close', session: reader.varint() };
  throw new DecodeError('malformed', `a record of kind ${kind}`, { offset: reader.offset });
}

function readVersionedRun(reader: ByteReader): DecodedRecord {
  const version = reader.varint();
  if (version < 2) throw new DecodeError('malformed', `commands of version ${version}`);
  return { ...readRun(reader), version };
}

function readRun(reader: ByteReader): Extract<DecodedRecord, { kind: 'run' }> {
  const session = reader.varint();
  const sequence = reader.varint();
  const settled = reader.varint();
  const commands = new EncodedCommands(reader);
  if (sequence < 1) throw new DecodeError('malformed', 'sequences begin at 1');
  if (settled >= sequence) throw new DecodeError('malformed', 'a command that is sent again is not settled');
  if (!Number.isSafeInteger(sequence + commands.length))
    throw new DecodeError('malformed', 'a sequence beyond 2^53');
  return { kind: 'run', session, sequence, settled, commands };
}
