import { EncodeError, idToBytes, type PeerId, readId, readInteger, type StoreId } from '@mosaik/primitives';
import type { Epoch, Sequence } from '@mosaik/streams';
import { decodeBody, encodeMessage, malformed, readArray, readBytes, readLog } from './fields.ts';
import { Kind } from './messages.ts';

/** Datums of a log that the state of a view lacks. `to` is the first offset after them. */
export interface ViewGap {
  readonly from: Sequence;
  readonly to: Sequence;
  /** Whether the datums exist, but could not be read. */
  readonly isInvalid: boolean;
}

/** Position of a view in one log. */
export interface ViewPosition {
  readonly producer: PeerId;
  readonly log: Epoch;
  readonly next: Sequence;
  /** Whether the log has ended. */
  readonly isOver: boolean;
  /** Number of datums before `next` that no node had when they were needed. Omitted if it is 0. Earlier versions ignore it. */
  readonly missing?: number;
  /** Number of datums before `next` that this node could not read. Omitted if it is 0. Earlier versions ignore it. */
  readonly invalid?: number;
  /** The newest gaps that `missing` and `invalid` count, ascending. Omitted if there are none. Earlier versions ignore it. */
  readonly gaps?: readonly ViewGap[];
}

/** What a state lacks of one log. */
export type Lack = Pick<ViewPosition, 'missing' | 'invalid' | 'gaps'>;

/** Description of a snapshot. */
export interface SnapshotHead {
  readonly positions: readonly ViewPosition[];
  /** Size of the whole snapshot. */
  readonly bytes: number;
  /** SHA-256 hash of the hashes of all chunks. It identifies the snapshot. */
  readonly hash: Uint8Array;
  /** SHA-256 hashes of the chunks of {@link CHUNK_BYTES} each, so that each chunk can be verified on arrival. */
  readonly chunks: readonly Uint8Array[];
}

/** A snapshot with its description. */
export interface ViewSnapshot {
  readonly head: SnapshotHead;
  readonly data: Uint8Array;
}

/** Request for the head of the newest snapshot or, with `hash`, for chunks of the snapshot with this hash. */
export interface AskSnapshot {
  readonly view: StoreId;
  readonly entry: Uint8Array;
  readonly hash: Uint8Array | undefined;
  /** Number of the first chunk. `to` is the number after the last one. */
  readonly from: number;
  readonly to: number;
  /** Whether the node should first make a snapshot of its current state. Earlier versions ignore this. */
  readonly wantsFresh?: boolean | undefined;
}

export const CHUNK_BYTES: number = 256 * 1024;
const HASH_BYTES = 32;
/** Maximum number of chunks in a snapshot, for a size of 1 GiB. */
const CHUNKS_MAX = 4_096;
/** Maximum number of logs in a snapshot. A view also keeps the positions of ended logs, so it can have more than a replay follows. */
const POSITIONS_MAX = 20_000;
/** Maximum number of gaps that the position in one log lists. Each kind has half of them. */
export const GAPS_PER_LOG_MAX = 256;
/** Maximum number of gaps that all positions of a snapshot list together. */
export const GAPS_MAX = 8_192;
/** Maximum number of CBOR items in the positions of a snapshot. */
export const POSITION_ITEMS_MAX: number = 8 * POSITIONS_MAX + 3 * GAPS_MAX;
const ASK_LIMITS = { maxBytes: 80 * 1024, maxDepth: 2, maxItems: 16 } as const;
const HEAD_LIMITS = {
  maxBytes: 2 * 1024 * 1024,
  maxDepth: 4,
  maxItems: POSITION_ITEMS_MAX + CHUNKS_MAX + 16,
} as const;

export function encodeAskSnapshot({ view, entry, hash, from, to, wantsFresh }: AskSnapshot): Uint8Array {
  return encodeMessage(Kind.AskSnapshot, [
    idToBytes(view),
    entry,
    hash ?? null,
    from,
    to,
    wantsFresh === true,
  ]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeAskSnapshot(message: Uint8Array): AskSnapshot {
  const [view, entry, hash, from, to, wantsFresh] = decodeBody(message, 5, ASK_LIMITS);
  return {
    view: readId(view),
    entry: readBytes(entry),
    hash: hash === null ? undefined : readBytes(hash, HASH_BYTES),
    from: readInteger(from),
    to: readInteger(to),
    wantsFresh: wantsFresh === true,
  };
}

/**
 * Converts positions to plain lists, for messages and stored snapshots.
 *
 * @throws {EncodeError} when there are too many.
 */
export function writePositions(positions: readonly ViewPosition[]): unknown[] {
  if (positions.length > POSITIONS_MAX)
    throw new EncodeError(`a snapshot covers at most ${POSITIONS_MAX} logs, got ${positions.length}`);
  return positions.map(({ producer, log, next, isOver, missing, invalid, gaps = [] }) => {
    const fields = [idToBytes(producer), log, next, isOver];
    const listed = gaps.flatMap((gap) => [gap.from, gap.to, gap.isInvalid]);
    if (listed.length > 0) return [...fields, missing ?? 0, invalid ?? 0, listed];
    if (invalid !== undefined) return [...fields, missing ?? 0, invalid];
    return missing === undefined ? fields : [...fields, missing];
  });
}

/** @throws {DecodeError} when the positions are malformed. */
export function readPositions(value: unknown): ViewPosition[] {
  const list = readArray(value, 0);
  if (list.length > POSITIONS_MAX) throw malformed('too many positions');
  return list.map((item) => {
    const [producer, log, next, isOver, missing = 0, invalid = 0, gaps = []] = readArray(item, 4);
    const position = {
      producer: readId<PeerId>(producer),
      log: readLog(log),
      next: readInteger(next),
      isOver: isOver === true,
    };
    const counts = { missing: readInteger(missing), invalid: readInteger(invalid) };
    return withLack(position, { ...counts, gaps: readGaps(gaps, position.next) });
  });
}

function readGaps(value: unknown, next: Sequence): ViewGap[] {
  const fields = readArray(value, 0);
  if (fields.length > 3 * GAPS_PER_LOG_MAX) throw malformed('too many gaps');
  const gaps: ViewGap[] = [];
  for (let at = 0; at < fields.length; at += 3) {
    const [from, to] = [readInteger(fields[at]), readInteger(fields[at + 1])];
    if (from < (gaps.at(-1)?.to ?? 0) || to <= from || to > next) throw malformed('gaps in the wrong order');
    gaps.push({ from, to, isInvalid: fields[at + 2] === true });
  }
  return gaps;
}

/** Adds what a state lacks to a position, and omits the fields that are empty. */
export function withLack(
  position: ViewPosition,
  { missing = 0, invalid = 0, gaps = [] }: Lack,
): ViewPosition {
  if (missing + invalid === 0) return position;
  return {
    ...position,
    ...(missing > 0 && { missing }),
    ...(invalid > 0 && { invalid }),
    ...(gaps.length > 0 && { gaps }),
  };
}

/** Encodes the answer to a request. Undefined means that no snapshot exists yet. */
export function encodeSnapshotHead(head: SnapshotHead | undefined): Uint8Array {
  if (head === undefined) return encodeMessage(Kind.Snapshot, [null, 0, null, []]);
  return encodeMessage(Kind.Snapshot, [writePositions(head.positions), head.bytes, head.hash, head.chunks]);
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeSnapshotHead(message: Uint8Array): SnapshotHead | undefined {
  if (message[0] !== Kind.Snapshot) throw malformed('the head of a snapshot was expected');
  const [positions, bytes, hash, chunks] = decodeBody(message, 4, HEAD_LIMITS);
  if (positions === null) return undefined;
  const head = {
    positions: readPositions(positions),
    bytes: readInteger(bytes),
    hash: readBytes(hash, HASH_BYTES),
    chunks: readArray(chunks, 0).map((chunk) => readBytes(chunk, HASH_BYTES)),
  };
  if (head.chunks.length !== Math.ceil(head.bytes / CHUNK_BYTES)) throw malformed('a wrong number of chunks');
  return head;
}

/** Encodes a chunk: the kind of the message, followed by the bytes. */
export function encodeChunk(chunk: Uint8Array): Uint8Array {
  const message = new Uint8Array(1 + chunk.length);
  message[0] = Kind.Chunk;
  message.set(chunk, 1);
  return message;
}

/** @throws {DecodeError} when the message is malformed. */
export function decodeChunk(message: Uint8Array): Uint8Array {
  if (message[0] !== Kind.Chunk || message.length > 1 + CHUNK_BYTES) throw malformed('a chunk was expected');
  return message.subarray(1);
}
