import {
  cborEncoder,
  type DecodeOptions,
  EncodeError,
  freeMemory,
  itemsIn,
  RestorableParts,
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
const { encode, encodeInto } = cborEncoder(STATE_LIMITS);

/** Maximum size of the CBOR in a chunk, in bytes. A piece with a large string or byte array has several chunks. */
const CHUNK_BYTES = 1024 * 1024;
/** A key with fewer values counts as one. Changing this changes the snapshots, which members of different releases compare. */
const SMALL_KEY_VALUES = 8;
/** Size of the parts of a large typed array, in bytes. */
const TYPED_PART_BYTES = 4 * CHUNK_BYTES;
/** Smaller encodings may share their memory with others. */
const FREED_BYTES_MIN = 1024;
/** Maximum size of the pieces that are encoded in the same memory. The encoder keeps that memory until it gets another one. */
const REUSED_BYTES_MAX = 2 * CHUNK_BYTES;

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

  constructor(pieces: Iterable<CapturedPiece>) {
    this.pieces = pieces;
  }

  *[Symbol.iterator](): Iterator<Uint8Array> {
    for (const { chunks } of this.pieces) yield* chunks;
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
 * @throws {EncodeError} when it contains something that would not be restored exactly. The error of `requireRestorable` contains the path.
 */
export function capturePieces(
  state: object,
  counter: ValueCounter = new ValueCounter(),
): Generator<CapturedPiece, void, void> {
  const [check, encoder] = [new RestorableParts(), new PieceEncoder()];
  return piecesOf(state, { key: null, depth: 0, check, counter, encoder });
}

/**
 * Encodes the pieces of one state in the same memory. New memory would grow in ten steps for each piece. During a full garbage collection of a
 * large heap, each such allocation takes up to 10 ms.
 */
class PieceEncoder {
  #memory: Uint8Array = new Uint8Array(0);

  now(piece: StatePiece, effort: number): CapturedPiece {
    return { chunks: [...this.later(() => piece)], effort };
  }

  *later(create: () => StatePiece): Generator<Uint8Array, void, void> {
    const piece = create();
    const end = encodeInto(piece, this.#memory, 0);
    if (end !== undefined) {
      // Another piece may use the memory before all chunks are read.
      yield* [...chunksOf(this.#memory.subarray(0, end))];
      return;
    }
    const encoded = encode(piece);
    if (encoded.length <= REUSED_BYTES_MAX) this.#memory = new Uint8Array(2 * encoded.length);
    yield* chunksOf(encoded);
    if (encoded.length >= FREED_BYTES_MIN) freeMemory(encoded);
  }
}

/** Copies the CBOR of a piece into its chunks. */
function* chunksOf(encoded: Uint8Array): Generator<Uint8Array, void, void> {
  const parts = [...split(encoded)];
  for (const [index, part] of parts.entries()) {
    const chunk = new Uint8Array(1 + part.length);
    chunk[0] = index < parts.length - 1 ? PIECE_CONTINUES : PIECE_ENDS;
    chunk.set(part, 1);
    yield chunk;
  }
}

/** The items of a container for the next piece. */
class PieceContent {
  /** Undefined for an array or a `Set`. */
  readonly #keys: unknown[] | undefined;
  readonly #items: unknown[] = [];
  #isImmutable = true;

  constructor(container: Container) {
    this.#keys = Array.isArray(container) || container instanceof Set ? undefined : [];
  }

  add(key: unknown, item: unknown): void {
    this.#keys?.push(key);
    this.#items.push(item);
    if (isMutable(key) || isMutable(item)) this.#isImmutable = false;
  }

  /** Strings and numbers cannot change, so commands need not wait until they are encoded. */
  capture(encoder: PieceEncoder): CapturedPiece {
    if (!this.#isImmutable) return encoder.now(this.#piece(), 1);
    return { chunks: encoder.later(() => this.#piece()), effort: this.#items.length / PIECE_VALUES };
  }

  #piece(): StatePiece {
    if (this.#keys === undefined) return [ADD, this.#items];
    const content = new Map<unknown, unknown>();
    for (const [at, key] of this.#keys.entries()) content.set(key, this.#items[at]);
    return [ADD, content];
  }
}

function isMutable(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function* split(bytes: Uint8Array): Generator<Uint8Array, void, void> {
  for (let from = 0; from < bytes.length; from += CHUNK_BYTES) yield bytes.subarray(from, from + CHUNK_BYTES);
}

interface ContainerPlace {
  readonly key: unknown;
  readonly depth: number;
  readonly check: RestorableParts;
  readonly counter: ValueCounter;
  readonly encoder: PieceEncoder;
}

function piecesOf(large: object, place: ContainerPlace): Generator<CapturedPiece, void, void> {
  return isContainer(large) ? piecesOfContainer(large, place) : piecesOfTyped(large as TypedArray, place);
}

function* piecesOfTyped(
  array: TypedArray,
  { key, depth, check, encoder }: ContainerPlace,
): Generator<CapturedPiece, void, void> {
  assertRestorable(check.accepts(array, depth));
  yield encoder.now([TYPED, array.subarray(0, 0), key, array.length], 0);
  const length = TYPED_PART_BYTES / array.BYTES_PER_ELEMENT;
  for (let index = 0; index < array.length; index += length)
    yield encoder.now([TYPED_PART, array.subarray(index, index + length), index], 1);
}

function* piecesOfContainer(
  container: Container,
  place: ContainerPlace,
): Generator<CapturedPiece, void, void> {
  const { key, depth, check, counter, encoder } = place;
  assertRestorable(check.acceptsContainer(container, depth));
  // Finding that an object is large has listed its keys, which may take as long as a full piece.
  yield encoder.now([OPEN, kindOf(container), key], kindOf(container) === 0 ? 1 : 0);
  let content = new PieceContent(container);
  let left = PIECE_VALUES;
  for (const [at, item] of itemsOf(container, place)) {
    assertRestorable(check.accepts(at, depth + 1));
    const afterKey = counter.budgetAfter(at, left);
    const after = counter.budgetAfter(item, afterKey > left - SMALL_KEY_VALUES ? left - 1 : afterKey);
    if (after <= 0 && isMutable(item) && counter.isLarge(item)) {
      if (left < PIECE_VALUES) yield content.capture(encoder);
      yield* piecesOf(item, { ...place, key: at, depth: depth + 1 });
    } else {
      assertRestorable(check.accepts(item, depth + 1));
      content.add(at, item);
      left = after;
      if (left > 0) continue;
      yield content.capture(encoder);
    }
    content = new PieceContent(container);
    left = PIECE_VALUES;
  }
  if (left < PIECE_VALUES) yield content.capture(encoder);
  yield encoder.now([CLOSE], 0);
}

function assertRestorable(isRestorable: boolean): void {
  if (!isRestorable)
    throw new EncodeError('a part of a large container does not survive encoding; use plain data');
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
  { check, counter }: ContainerPlace,
): Generator<KeyedItem, void, void> {
  if (container instanceof Set) {
    for (const item of container) yield [undefined, item];
  } else if (Array.isArray(container)) {
    let index = 0;
    for (const item of itemsIn(container)) {
      assertRestorable(index++ in container);
      yield [undefined, item];
    }
  } else {
    for (const name of counter.keysOf(container)) {
      assertRestorable(check.acceptsProperty(container, name));
      yield [name, container[name]];
    }
  }
}
