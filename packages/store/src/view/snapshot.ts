import {
  cborEncoder,
  compareIds,
  concatInSlices,
  decodeCbor,
  equalBytes,
  MosaikError,
  runAtOnce,
  type Sliced,
} from '@mosaik/primitives';
import { sha256Of } from '@mosaik/primitives/sha256';
import { blake3 } from '@noble/hashes/blake3.js';
import { malformed, readArray, readBytes } from '../wire/fields.ts';
import {
  CHUNK_BYTES,
  POSITION_ITEMS_MAX,
  readPositions,
  type SnapshotHead,
  type ViewPosition,
  type ViewSnapshot,
  writePositions,
} from '../wire/snapshots.ts';
import { hasSameLack } from './gap-list.ts';

/** Maximum size of a snapshot with its positions and state, in bytes. */
export const SNAPSHOT_BYTES_MAX: number = 1024 * 1024 * 1024;
const LIMITS = {
  maxBytes: SNAPSHOT_BYTES_MAX,
  maxDepth: 4,
  maxItems: POSITION_ITEMS_MAX + 3,
  int64: 'number',
} as const;
const snapshotEncoder = cborEncoder(LIMITS);
/** Format of a snapshot in a storage. Format 1 differs only in its hash, which is BLAKE3 of all data. */
const SAVED_FORMAT = 2;
/** Major type 2 in the first byte of a CBOR item (RFC 8949 §3.1). */
const BYTE_STRING = 2 << 5;

/** The state of a view is too large for a snapshot. */
export class SnapshotTooLargeError extends MosaikError {
  override readonly name = 'SnapshotTooLargeError';

  constructor(bytes: number) {
    super(
      'ERR_SNAPSHOT_TOO_LARGE',
      `the state has ${bytes} bytes, and a snapshot at most ${SNAPSHOT_BYTES_MAX}`,
    );
  }
}

/** Content of a snapshot: the encoded state and the positions that it covers. */
export interface Snapshot {
  readonly positions: readonly ViewPosition[];
  readonly state: Uint8Array;
}

/** Prepares a snapshot for other nodes. Equal snapshots give equal bytes. */
export function* offerOf({ positions, state }: Snapshot): Sliced<ViewSnapshot> {
  if (state.length > SNAPSHOT_BYTES_MAX - 1024 * 1024) throw new SnapshotTooLargeError(state.length);
  const data = yield* encodeList([writePositions(positions)], state);
  return { head: { positions, bytes: data.length, ...(yield* hashesOf(data)) }, data };
}

/** Encodes the CBOR list `[...fields, bytes]`. */
function encodeList(fields: readonly unknown[], bytes: Uint8Array): Sliced<Uint8Array> {
  // The head of a byte string differs from the encoding of its length only in the major type.
  const start = snapshotEncoder.encode([...fields, bytes.length]);
  const headAt = start.length - snapshotEncoder.encode(bytes.length).length;
  start[headAt] = (start[headAt] as number) | BYTE_STRING;
  return concatInSlices([start, bytes]);
}

type SnapshotHashes = Pick<SnapshotHead, 'hash' | 'chunks'>;

/** Computes the hashes of a snapshot, with a slice for each chunk. */
export function* hashesOf(data: Uint8Array): Sliced<SnapshotHashes> {
  const chunks: Uint8Array[] = [];
  for (const chunk of chunksOf(data)) {
    yield;
    chunks.push(sha256Of(chunk));
  }
  return { hash: hashOfChunks(chunks), chunks };
}

/** Computes the hash of a whole snapshot from the hashes of its chunks. */
export function hashOfChunks(chunks: readonly Uint8Array[]): Uint8Array {
  return sha256Of(runAtOnce(concatInSlices(chunks)));
}

function* chunksOf(data: Uint8Array): Generator<Uint8Array, void, void> {
  for (let at = 0; at < data.length; at += CHUNK_BYTES) yield data.subarray(at, at + CHUNK_BYTES);
}

/**
 * Decodes the data of {@link offerOf}.
 *
 * @throws {DecodeError} when it is malformed.
 */
export function readSnapshot(data: Uint8Array): Snapshot {
  const [positions, state] = readArray(decodeCbor(data, { ...LIMITS, copyBytes: false }), 2);
  return { positions: readPositions(positions), state: readBytes(state) };
}

/** A snapshot in a storage. */
interface Saved {
  /** Version of the view. */
  readonly version: string;
  /** Hash of `data`, which detects damage. */
  readonly hash: Uint8Array;
  readonly data: Uint8Array;
}

/** Encodes a snapshot for storage. */
export function encodeSaved({ version, hash, data }: Saved): Sliced<Uint8Array> {
  return encodeList([SAVED_FORMAT, version, hash], data);
}

/**
 * Decodes the result of {@link encodeSaved}.
 *
 * @throws {DecodeError} when the snapshot is damaged.
 */
export function* decodeSaved(saved: Uint8Array): Sliced<Saved & SnapshotHashes> {
  const [format, version, expected, bytes] = readArray(decodeCbor(saved, { ...LIMITS, copyBytes: false }), 4);
  if ((format !== 1 && format !== SAVED_FORMAT) || typeof version !== 'string')
    throw malformed('a snapshot of another format');
  const data = readBytes(bytes);
  const hashes = yield* hashesOf(data);
  const found = format === 1 ? yield* blake3Of(data) : hashes.hash;
  if (!equalBytes(readBytes(expected, 32), found)) throw malformed('a snapshot that is damaged');
  return { version, ...hashes, data };
}

function* blake3Of(data: Uint8Array): Sliced<Uint8Array> {
  const hash = blake3.create();
  for (const chunk of chunksOf(data)) {
    yield;
    hash.update(chunk);
  }
  return hash.digest();
}

/** Sum of the next offsets. */
export function coveredBy(positions: readonly { readonly next: number }[]): number {
  return positions.reduce((sum, { next }) => sum + next, 0);
}

/** Number of datums before the positions that the node of a state could not read. */
export function invalidIn(positions: readonly ViewPosition[]): number {
  return positions.reduce((sum, { invalid = 0 }) => sum + invalid, 0);
}

/** Number of datums before the positions that a state lacks for any reason. */
export function lackedIn(positions: readonly ViewPosition[]): number {
  return missingIn(positions) + invalidIn(positions);
}

/** Number of datums before the positions that were no longer retained. */
export function missingIn(positions: readonly ViewPosition[]): number {
  return positions.reduce((sum, { missing = 0 }) => sum + missing, 0);
}

/** Whether two snapshots have the same positions. Their hashes then differ only if their states do. */
export function isSamePlace(a: readonly ViewPosition[], b: readonly ViewPosition[]): boolean {
  return (
    a.length === b.length &&
    a.every((position, index) => {
      const other = b[index] as ViewPosition;
      const isSameLog = position.producer === other.producer && position.log === other.log;
      const hasSameData = position.next === other.next && hasSameLack(position, other);
      return isSameLog && hasSameData && position.isOver === other.isOver;
    })
  );
}

/** Sorts by producer and log. */
export function sortPositions(positions: readonly ViewPosition[]): ViewPosition[] {
  return [...positions].sort(
    (a, b) => compareIds(a.producer, b.producer) || (a.log < b.log ? -1 : a.log > b.log ? 1 : 0),
  );
}
