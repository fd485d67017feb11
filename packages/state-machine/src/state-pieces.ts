import {
  cborEncoder,
  type DecodeOptions,
  EncodeError,
  freeMemory,
  itemsIn,
  StateWriter,
} from '@mosaik/primitives';
import { type Container, DEPTH_MAX, isContainer, PIECE_VALUES, ValueCounter } from './value-counter.ts';

/** The decoder accepts everything that the encoder wrote, because the sizes of commands, results and snapshots are limited elsewhere. */
export const NO_LIMITS: DecodeOptions = {
  maxBytes: Number.MAX_SAFE_INTEGER,
  maxItems: Number.MAX_SAFE_INTEGER,
  maxDepth: DEPTH_MAX,
};
/** The keys of a state come from commands, so one that had no snapshot would let any client stop all members. */
export const STATE_LIMITS: DecodeOptions = { ...NO_LIMITS, allowsAnyKey: true };
const { encode } = cborEncoder(STATE_LIMITS);

/** Maximum size of the CBOR in a chunk, in bytes. A piece with a large string or byte array has several chunks. */
const CHUNK_BYTES = 1024 * 1024;
/** A key with fewer values counts as one. Changing this changes the snapshots, which members of different releases compare. */
const SMALL_KEY_VALUES = 8;
/** Size of the parts of a large typed array, in bytes. */
const TYPED_PART_BYTES = 4 * CHUNK_BYTES;
/** Smaller encodings may share their memory with others. */
const FREED_BYTES_MIN = 1024;

/*
 * A small state is one CBOR item. A large one is a sequence of pieces, each of which is a CBOR array:
 *
 *   [0, kind, key]   opens a container: 0 object, 1 array, 2 Map, 3 Set. `key` is its key in the container that is already open.
 *   [1, content]     adds content to the open container: a Map with keys and values, or an array of items
 *   [2]              closes the container
 *   [3, empty, key, length]  adds a large typed array with zeros, which has the type of `empty`
 *   [4, part, index]         copies a part into the last such array
 *
 * Each chunk of a piece starts with a byte: 1 if the next chunk continues the piece, otherwise 0. The CBOR of a state starts with neither.
 */
export const OPEN = 0;
export const ADD = 1;
export const CLOSE = 2;
export const TYPED = 3;
export const TYPED_PART = 4;
export const PIECE_ENDS = 0;
export const PIECE_CONTINUES = 1;
/** The CBOR before the content of a piece. */
const ADD_HEAD = Uint8Array.of(0x82, ADD);

/** Stands for all types of typed arrays, which have the same methods. */
export type TypedArray = Uint8Array;
type StateContent = Map<unknown, unknown> | unknown[];
export type StatePiece =
  | readonly [typeof OPEN, kind: number, key: unknown]
  | readonly [typeof ADD, content: StateContent]
  | readonly [typeof CLOSE]
  | readonly [typeof TYPED, empty: TypedArray, key: unknown, length: number]
  | readonly [typeof TYPED_PART, part: TypedArray, index: number];

/** The chunks of a piece. Each has its own memory. They do not depend on the state any more, but may be encoded only when they are read. */
export interface CapturedPiece {
  readonly chunks: Iterable<Uint8Array>;
  /** Approximate time that reading the piece from the state has taken, as a share of the time for encoding a full piece. */
  readonly effort: number;
}

/** The chunks of a large state. The state is read together with `pieces`, and must not change before the last one. */
export class LiveChunks implements Iterable<Uint8Array> {
  readonly pieces: Iterable<CapturedPiece>;
  /** Runs after the last chunk, when the state may have changed again. If it throws, the chunks are invalid. */
  readonly finalCheck: Iterable<void>;

  constructor(pieces: Iterable<CapturedPiece>, finalCheck: Iterable<void> = []) {
    this.pieces = pieces;
    this.finalCheck = finalCheck;
  }

  *[Symbol.iterator](): Iterator<Uint8Array> {
    for (const { chunks } of this.pieces) yield* chunks;
    for (const _ of this.finalCheck);
  }
}

/** Encodes a small state. */
export function encodeWhole(state: object): readonly Uint8Array[] {
  return [...split(encode(state))];
}

/**
 * Captures a large state in pieces.
 *
 * @param counter the counter that has found the state to be large.
 * @throws {EncodeError} from the result, when the state contains something that would not be restored exactly. The error of
 * `requireRestorable` contains the path.
 */
export function capturePieces(state: object, counter: ValueCounter = new ValueCounter()): LiveChunks {
  const writer = new StateWriter(counter, PIECE_VALUES);
  return new LiveChunks(piecesOf(state, { key: null, depth: 0, counter, writer }), writer.requireDistinct());
}

function encodeNow(piece: StatePiece, effort: number): CapturedPiece {
  const encoded = encode(piece);
  const chunks = chunksOf(encoded);
  if (encoded.length >= FREED_BYTES_MIN) freeMemory(encoded);
  return { chunks, effort };
}

/** Returns a piece with the items that were added to the writer. */
function takeItems(writer: StateWriter, hasKeys: boolean): CapturedPiece {
  const effort = writer.hasObjects ? 1 : writer.size / PIECE_VALUES;
  const complete = writer.take(ADD_HEAD, hasKeys);
  return { chunks: { [Symbol.iterator]: () => chunksOf(complete()).values() }, effort };
}

/** Copies the CBOR of a piece into its chunks. */
function chunksOf(encoded: Uint8Array): Uint8Array[] {
  return [...split(encoded)].map((part, index, parts) => {
    const chunk = new Uint8Array(1 + part.length);
    chunk[0] = index < parts.length - 1 ? PIECE_CONTINUES : PIECE_ENDS;
    chunk.set(part, 1);
    return chunk;
  });
}

function* split(bytes: Uint8Array): Generator<Uint8Array, void, void> {
  for (let from = 0; from < bytes.length; from += CHUNK_BYTES) yield bytes.subarray(from, from + CHUNK_BYTES);
}

interface ContainerPlace {
  readonly key: unknown;
  readonly depth: number;
  readonly counter: ValueCounter;
  readonly writer: StateWriter;
}

function* piecesOf(large: object, place: ContainerPlace): Generator<CapturedPiece, void, void> {
  place.writer.addLarge(large, place.depth);
  yield* isContainer(large) ? piecesOfContainer(large, place) : piecesOfTyped(large as TypedArray, place.key);
}

function* piecesOfTyped(array: TypedArray, key: unknown): Generator<CapturedPiece, void, void> {
  yield encodeNow([TYPED, array.subarray(0, 0), key, array.length], 0);
  const length = TYPED_PART_BYTES / array.BYTES_PER_ELEMENT;
  for (let index = 0; index < array.length; index += length)
    yield encodeNow([TYPED_PART, array.subarray(index, index + length), index], 1);
}

function* piecesOfContainer(
  container: Container,
  place: ContainerPlace,
): Generator<CapturedPiece, void, void> {
  const { key, depth, counter, writer } = place;
  const hasKeys = !(Array.isArray(container) || container instanceof Set);
  // Finding that an object is large has listed its keys, which may take as long as a full piece.
  yield encodeNow([OPEN, kindOf(container), key], kindOf(container) === 0 ? 1 : 0);
  let left = PIECE_VALUES;
  for (const [at, item] of itemsOf(container, place)) {
    if (hasKeys) writer.addKey(at, depth + 1);
    const values = writer.add(item, depth + 1);
    left = values === undefined ? 0 : budgetAfterKey(at, left, counter) - values;
    if (left > 0) continue;
    if (writer.size > 0) yield takeItems(writer, hasKeys);
    if (values === undefined) yield* piecesOf(item as object, { ...place, key: at, depth: depth + 1 });
    left = PIECE_VALUES;
  }
  if (writer.size > 0) yield takeItems(writer, hasKeys);
  yield encodeNow([CLOSE], 0);
}

function budgetAfterKey(key: unknown, budget: number, counter: ValueCounter): number {
  const left = counter.budgetAfter(key, budget);
  return left > budget - SMALL_KEY_VALUES ? budget - 1 : left;
}

function kindOf(container: Container): number {
  if (container instanceof Map) return 2;
  if (container instanceof Set) return 3;
  return Array.isArray(container) ? 1 : 0;
}

type KeyedItem = readonly [key: unknown, item: unknown];

function itemsOf(container: Container, place: ContainerPlace): Iterable<KeyedItem> {
  return container instanceof Map ? container : otherItemsOf(container, place);
}

function* otherItemsOf(
  container: Exclude<Container, Map<unknown, unknown>>,
  { writer, counter }: ContainerPlace,
): Generator<KeyedItem, void, void> {
  if (container instanceof Set) {
    for (const item of container) yield [undefined, item];
  } else if (Array.isArray(container)) {
    let index = 0;
    for (const item of itemsIn(container)) {
      if (!(index++ in container)) throw new EncodeError('an empty array slot does not survive encoding');
      yield [undefined, item];
    }
  } else {
    for (const name of counter.keysOf(container)) {
      writer.requireProperty(container, name);
      yield [name, container[name]];
    }
  }
}
