import { DecodeError, idToBytes, type PeerId, readId, readInteger, type StreamId } from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import { blake3 } from '@noble/hashes/blake3.js';
import type { LogExtent, LogIdentity, RetainedBlock } from '../log/log-storage.ts';
import { decodeBody, encodeMessage, malformed, readArray, readBytes, readLog } from './fields.ts';

/**
 * Kinds of the messages on a link of the store, as specified in docs/wire.md. The side that opened the link sends requests: `List`
 * any number of times, one after the other, and `Read` as the last one. A mirror then sends `Stored`. Blocks have the same format as in streams and
 * in storage.
 */
export const Kind = {
  List: 1,
  /** The same number as for blocks in streams. */
  Block: 3,
  Read: 4,
  AskSnapshot: 5,
  Stored: 6,
  Introduce: 7,
  Logs: 16,
  Opened: 17,
  Time: 18,
  Skipped: 19,
  Reached: 20,
  Snapshot: 21,
  Chunk: 22,
  Introduced: 23,
  Outdated: 24,
} as const;

/** Request for the logs of a stream. */
export interface ListRequest {
  readonly kind: 'list';
  readonly stream: StreamId;
  /** Signed catalog entry of the sender. Empty if there is none. */
  readonly entry: Uint8Array;
  /** Also requests the first offset that was retained at this time or later. */
  readonly sinceMs: number | undefined;
  /** Time since the reader was created, in ms. Requests {@link LogOffer.newFrom}. */
  readonly readerAgeMs?: number | undefined;
}

/** Request for the data of a log from an offset on, and for all further data. */
export interface ReadLogRequest {
  readonly identity: LogIdentity;
  readonly entry: Uint8Array;
  readonly from: Sequence;
  /** Time of the block that ends at `from`, if the reader has received it. A replica with another time has other data. */
  readonly lastMs?: number | undefined;
  /** Hash of that block, if the reader still has it. After a clock was ahead, all blocks of a log have the same time. */
  readonly lastHash?: Uint8Array | undefined;
}

/** A log that a replica offers. */
export interface LogOffer extends LogExtent {
  readonly producer: PeerId;
  readonly log: Epoch;
  /** Whether the replica is the producer that writes the log. Then no other replica can have more data. */
  readonly isOwn: boolean;
  /** The first offset that was retained at `sinceMs` or later, if the request contained `sinceMs`. */
  readonly since: Sequence | undefined;
  /** The offset at which the producer began to write, if it has opened the log after the reader was created. */
  readonly newFrom?: Sequence | undefined;
}

/** Bounds of a log when it was opened for reading. */
export interface ReadStart {
  readonly first: Sequence;
  readonly next: Sequence;
  /** The producer waits until mirrors have the data from this offset on. Undefined if the replica waits for no mirrors. */
  readonly confirmed?: Sequence | undefined;
}

/** A part of a log that a mirror has on disk without a hole. */
export interface StoredRun {
  readonly from: Sequence;
  readonly next: Sequence;
}

const BLOCK_HASH_BYTES = 8;
/** Only the start of a larger block is hashed, so that a request cannot block the event loop. */
const HASHED_BYTES_MAX = 64 * 1024;
const ENTRY_BYTES_MAX = 80 * 1024;
const REQUEST_LIMITS = { maxBytes: ENTRY_BYTES_MAX, maxDepth: 2, maxItems: 16 } as const;
const SMALL_LIMITS = { maxBytes: 64, maxDepth: 1, maxItems: 4 } as const;
/** Maximum number of logs of one stream that a replica reports. */
export const LOGS_MAX = 4_096;
const LOG_FIELDS = 8;
const LOGS_LIMITS = {
  maxBytes: 1024 * 1024,
  maxDepth: 3,
  maxItems: LOGS_MAX * (LOG_FIELDS + 1) + 4,
} as const;

export function encodeList({ stream, entry, sinceMs, readerAgeMs }: Omit<ListRequest, 'kind'>): Uint8Array {
  return encodeMessage(Kind.List, [idToBytes(stream), entry, sinceMs ?? null, readerAgeMs ?? null]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeList(message: Uint8Array): ListRequest {
  const [stream, entry, sinceMs, readerAgeMs = null] = decodeBody(message, 3, REQUEST_LIMITS);
  return {
    kind: 'list',
    stream: readId(stream),
    entry: readBytes(entry),
    sinceMs: sinceMs === null ? undefined : readInteger(sinceMs),
    readerAgeMs: readerAgeMs === null ? undefined : readInteger(readerAgeMs),
  };
}

export function encodeRead({ identity, entry, from, lastMs, lastHash }: ReadLogRequest): Uint8Array {
  const { stream, producer, log } = identity;
  const fields = [idToBytes(stream), entry, idToBytes(producer), log, from, lastMs ?? null];
  return encodeMessage(Kind.Read, lastHash === undefined ? fields : [...fields, lastHash]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeRead(message: Uint8Array): ReadLogRequest {
  const [stream, entry, producer, log, from, lastMs = null, lastHash] = decodeBody(
    message,
    5,
    REQUEST_LIMITS,
  );
  return {
    identity: { stream: readId(stream), producer: readId(producer), log: readLog(log) },
    entry: readBytes(entry),
    from: readInteger(from),
    lastMs: lastMs === null ? undefined : readInteger(lastMs),
    lastHash: lastHash === undefined ? undefined : readBytes(lastHash, BLOCK_HASH_BYTES),
  };
}

/** Computes {@link ReadLogRequest.lastHash}. */
export function hashOfBlock({ bytes }: RetainedBlock): Uint8Array {
  return blake3(bytes.subarray(0, HASHED_BYTES_MAX), { dkLen: BLOCK_HASH_BYTES });
}

export function encodeIntroduce(entry: Uint8Array): Uint8Array {
  return encodeMessage(Kind.Introduce, [entry]);
}

/**
 * Returns the signed catalog entry of the sender.
 *
 * @throws {DecodeError} when the message is malformed.
 */
export function decodeIntroduce(message: Uint8Array): Uint8Array {
  return readBytes(decodeBody(message, 1, REQUEST_LIMITS)[0]);
}

export function encodeIntroduced(): Uint8Array {
  return encodeMessage(Kind.Introduced, []);
}

export function encodeOutdated(): Uint8Array {
  return encodeMessage(Kind.Outdated, []);
}

export function encodeLogs(logs: readonly LogOffer[]): Uint8Array {
  const list = logs.map(({ producer, log, first, next, bytes, newestMs, isOwn, since, newFrom }) => [
    idToBytes(producer),
    log,
    first,
    next,
    bytes,
    newestMs,
    isOwn,
    since ?? null,
    ...(newFrom === undefined ? [] : [newFrom]),
  ]);
  return encodeMessage(Kind.Logs, [list]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeLogs(message: Uint8Array): readonly LogOffer[] {
  requireKind(message, Kind.Logs);
  const [list] = decodeBody(message, 1, LOGS_LIMITS);
  return readArray(list, 0).map(readOffer);
}

function readOffer(value: unknown): LogOffer {
  const [producer, log, first, next, bytes, newestMs, isOwn, since, newFrom] = readArray(value, LOG_FIELDS);
  const offer = {
    producer: readId<PeerId>(producer),
    log: readLog(log),
    first: readInteger(first),
    next: readInteger(next),
    bytes: readInteger(bytes),
    newestMs: readInteger(newestMs),
    isOwn: isOwn === true,
    since: since === null ? undefined : readInteger(since),
    newFrom: newFrom === undefined ? undefined : readInteger(newFrom),
  };
  if (offer.first > offer.next) throw malformed('a log that ends before it begins');
  return offer;
}

export function encodeOpened({ first, next, confirmed }: ReadStart): Uint8Array {
  return encodeMessage(Kind.Opened, confirmed === undefined ? [first, next] : [first, next, confirmed]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeOpened(message: Uint8Array): ReadStart {
  requireKind(message, Kind.Opened);
  const [first, next, confirmed] = decodeBody(message, 2, SMALL_LIMITS);
  const opened = { first: readInteger(first), next: readInteger(next) };
  if (opened.first > opened.next) throw malformed('a log that ends before it begins');
  return confirmed === undefined ? opened : { ...opened, confirmed: readInteger(confirmed) };
}

export function encodeStored({ from, next }: StoredRun): Uint8Array {
  return encodeMessage(Kind.Stored, [from, next]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeStored(message: Uint8Array): StoredRun {
  requireKind(message, Kind.Stored);
  const [from, next] = decodeBody(message, 2, SMALL_LIMITS);
  const run = { from: readInteger(from), next: readInteger(next) };
  if (run.from > run.next) throw malformed('a part of a log that ends before it begins');
  return run;
}

/** Encodes the time at which the following blocks were retained. */
export function encodeTime(timeMs: number): Uint8Array {
  return encodeMessage(Kind.Time, [timeMs]);
}

/** Encodes the end of a range that is not available here. The next block begins at this offset. */
export function encodeSkipped(to: Sequence): Uint8Array {
  return encodeMessage(Kind.Skipped, [to]);
}

/** Encodes the offset below which all requested data was sent. */
export function encodeReached(next: Sequence): Uint8Array {
  return encodeMessage(Kind.Reached, [next]);
}

/**
 * Decodes the number in a message of kind `Time`, `Skipped` or `Reached`.
 *
 * @throws {DecodeError} when the message is malformed.
 */
export function decodeNumber(message: Uint8Array): number {
  return readInteger(decodeBody(message, 1, SMALL_LIMITS)[0]);
}

function requireKind(message: Uint8Array, kind: number): void {
  if (message[0] !== kind) throw new DecodeError('malformed', `a message of kind ${kind} was expected`);
}
