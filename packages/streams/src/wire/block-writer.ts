import {
  type Codec,
  copyingCodec,
  EncodeError,
  encodeRecords,
  equalBytes,
  freeMemory,
  type InPlaceCodec,
  inPlaceOf,
  RecordDefinitions,
  requireEncoded,
  VARINT_BYTES_MAX,
  varintBytes,
  writeVarint,
} from '@mosaik/primitives';
import { type BufferLease, leaseBuffer } from '@mosaik/transport';
import {
  BLOCK_BYTES,
  type Block,
  type BlockDatum,
  type CopiedDatum,
  DEFINITIONS_LENGTH_BYTES,
  TRACED,
} from './block.ts';
import { Kind, type Sequence } from './messages.ts';
import { DATUM_BYTES_MAX } from './protocol.ts';
import { returnSlab, SLAB_BYTES, takeSlab } from './slabs.ts';
import { TraceWriter } from './trace-contexts.ts';

/** Maximum framing for a datum, including what follows the last one. */
const ROOM_BYTES = 3 * VARINT_BYTES_MAX + DEFINITIONS_LENGTH_BYTES;

const SLAB_BYTES_MIN = 1024;
/** A new slab has room for at least this many blocks like the previous one, unless it would exceed {@link SLAB_BYTES}. */
const BLOCKS_PER_SLAB = 4;
/** Maximum size of a slab that a writer keeps in memory while it has no block. */
const IDLE_SLAB_BYTES_MAX = 4 * 1024;
const NO_SLAB = new Uint8Array(0);
/** Minimum size of slabs that are reused. Smaller ones belong to streams with small blocks. */
const LENT_BYTES_MIN = 64 * 1024;
/** After larger data, the next datum gets a slab of its own size. Otherwise most of a slab would remain unused. */
const SHARED_SLAB_BYTES_MAX = SLAB_BYTES / 2;
/** Share of such a slab below which a block is copied out of it. */
const COPIED_BELOW = 1 / 8;

/** Maximum size of the fields before the first datum of a block, in bytes. */
const HEAD_BYTES = 1 + 3 * VARINT_BYTES_MAX;
/** Encoded data whose buffers have room for the other fields of a block. */
const withRoom = new WeakSet<Uint8Array>();

/**
 * Encodes a datum that is added to a block later. If its size is close to `expected` and large, the block uses the same buffer and does not copy
 * the datum.
 */
export function encodeApart<T>(datum: T, codec: Codec<T>, expected: number): Uint8Array {
  const inPlace = inPlaceOf(codec);
  // A codec may return bytes that belong to the sender, who may change them before the datum is sent.
  if (inPlace === undefined) return copyingCodec(codec).encode(datum);
  if (expected <= SHARED_SLAB_BYTES_MAX) return codec.encode(datum);
  const memory = takeSlab(HEAD_BYTES + expected + SLAB_BYTES_MIN);
  const end = inPlace.encodeInto(datum, memory, HEAD_BYTES);
  // A small datum would keep the whole buffer in memory until all consumers have received it.
  if (end === undefined || 2 * end < memory.length || end + HEAD_BYTES + ROOM_BYTES > memory.length)
    return codec.encode(datum);
  const encoded = memory.subarray(HEAD_BYTES, end);
  withRoom.add(encoded);
  return encoded;
}

/** Options of a {@link BlockWriter}. */
export interface BlockWriterOptions {
  /** Sequence number at which the first block begins, even if its first datum comes later. */
  readonly from?: Sequence | undefined;
  /**
   * Reuses the memory of blocks after they were sent. Only set this if all receivers of a block are registered with {@link Block.lease}
   * and keep no view of it afterwards. Otherwise memory is left to the garbage collector. Default false.
   */
  readonly isLending?: boolean;
}

/** A slab, with its lease if its memory is reused. */
interface LeasedSlab {
  readonly slab: Uint8Array<ArrayBuffer>;
  readonly lease: BufferLease | undefined;
}

/**
 * Writes encoded data into blocks. Bytes of a slab are written once, so blocks can be sent as views of it. A block begins with its first
 * datum or, with the option `from`, where the previous block ended.
 *
 * A node can have thousands of writers. The size of a slab therefore depends on the size of the blocks, and the garbage collector may
 * free a large slab between two blocks.
 */
export class BlockWriter {
  #slab = NO_SLAB;
  #current: LeasedSlab | undefined;
  /** Refers to the last slab if it is large. Between two blocks, the writer has no other reference to it. */
  #large: WeakRef<LeasedSlab> | undefined;
  #lastBlockBytes = 0;
  #start = 0;
  #end = 0;
  #first: Sequence = 0;
  /** The sequence number after the last datum written. */
  #next: Sequence = 0;
  #count = 0;
  #dataBytes = 0;
  #lastLength = 0;
  readonly #records = new RecordDefinitions();
  readonly #traces = new TraceWriter();
  /** The longest definitions of the blocks that the data was copied from. */
  #copied: Uint8Array | undefined;
  readonly #isContiguous: boolean;
  readonly #isLending: boolean;

  constructor({ from, isLending = false }: BlockWriterOptions = {}) {
    this.#isContiguous = from !== undefined;
    this.#next = from ?? 0;
    this.#isLending = isLending;
  }

  /** The sequence number after the last one that was written or skipped. */
  get next(): Sequence {
    return this.#next;
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#end - this.#start + this.#traces.bytes;
  }

  get isFull(): boolean {
    return this.bytes >= BLOCK_BYTES;
  }

  /** Whether the current block can have a datum of another block. The definitions of one must begin with those of the other. */
  canCopy({ definitions }: Pick<BlockDatum, 'definitions'>): boolean {
    if (this.#count === 0 || this.#copied === definitions) return true;
    if (this.#copied === undefined) return false;
    // The first byte contains the number of definitions.
    const end = Math.min(this.#copied.length, definitions.length);
    return equalBytes(this.#copied.subarray(1, end), definitions.subarray(1, end));
  }

  /** Adds a datum of another block. See {@link BlockWriter.canCopy}. */
  copy(sequence: Sequence, { encoded, definitions, trace }: CopiedDatum): void {
    this.append(sequence, encoded);
    if (definitions.length >= (this.#copied?.length ?? 0)) this.#copied = definitions;
    if (trace !== undefined) this.trace(trace);
  }

  /** Sets the trace context of the datum that was added last. */
  trace(context: Uint8Array): void {
    this.#traces.add(this.#count - 1, context);
  }

  /** Adds a datum that was encoded without definitions. */
  append(sequence: Sequence, datum: Uint8Array): void {
    const { length } = datum;
    const first = this.#isContiguous ? this.#next : sequence;
    const isInPlace = this.#count === 0 && withRoom.has(datum);
    if (isInPlace) {
      this.#use(new Uint8Array(datum.buffer as ArrayBuffer));
      const headBytes = 1 + varintBytes(first) + varintBytes(sequence - first) + varintBytes(length);
      this.#end = datum.byteOffset - headBytes;
    }
    if (this.#count === 0) this.#begin(first, length);
    else this.#reserve(ROOM_BYTES + length);
    this.#end = writeVarint(this.#slab, this.#end, sequence - this.#next);
    this.#end = writeVarint(this.#slab, this.#end, length);
    if (!isInPlace) this.#slab.set(datum, this.#end);
    this.#end += length;
    this.#next = sequence + 1;
    this.#count++;
    this.#dataBytes += length;
  }

  /**
   * Encodes a datum directly into the block if the codec supports that and the datum is not too large. Returns its length in bytes.
   * The codec may call user code, which must not use this writer.
   *
   * @throws what the codec throws. Nothing was added then.
   */
  encode<T>(sequence: Sequence, datum: T, codec: Codec<T>): number {
    const length = this.#encodeInPlace(sequence, datum, codec);
    if (length !== undefined) {
      this.#lastLength = length;
      return length;
    }
    const encoded = requireEncoded(codec.encode(datum));
    checkDatumSize(encoded.length);
    this.append(sequence, encoded);
    this.#lastLength = encoded.length;
    return encoded.length;
  }

  #encodeInPlace<T>(sequence: Sequence, datum: T, codec: Codec<T>): number | undefined {
    const inPlace = inPlaceOf(codec);
    if (inPlace === undefined) return undefined;
    // The bytes of a block must not depend on the slab, which depends on the garbage collector. Otherwise a simulation could not be replayed.
    for (let isLast = this.#lastLength > SHARED_SLAB_BYTES_MAX; ; isLast = this.#slab.length >= SLAB_BYTES) {
      const length = this.#tryInPlace(sequence, datum, inPlace);
      if (length !== undefined) return length;
      this.#records.undo();
      if (isLast) return undefined;
      // The rest of this slab was too small. The next slab may have enough room.
      this.#reserve(this.#slab.length - this.#end + 1);
    }
  }

  #tryInPlace<T>(sequence: Sequence, datum: T, codec: InPlaceCodec<T>): number | undefined {
    // Successive large data often has about the same size.
    const expected = this.#lastLength > SHARED_SLAB_BYTES_MAX ? this.#lastLength + SLAB_BYTES_MIN : 0;
    if (this.#count === 0) this.#begin(this.#isContiguous ? this.#next : sequence, expected);
    else this.#reserve(ROOM_BYTES + expected);
    const lengthAt = writeVarint(this.#slab, this.#end, sequence - this.#next);
    // The length precedes the datum. Its size is guessed from the length of the previous datum.
    const guess = lengthAt + varintBytes(this.#lastLength);
    this.#records.mark();
    const guessedEnd = codec.encodeInto(datum, this.#slab, guess, this.#records);
    if (guessedEnd === undefined) return undefined;
    const length = guessedEnd - guess;
    if (length > DATUM_BYTES_MAX) return undefined;
    const start = lengthAt + varintBytes(length);
    if (start + length + VARINT_BYTES_MAX + DEFINITIONS_LENGTH_BYTES > this.#slab.length) return undefined;
    if (start !== guess) this.#slab.copyWithin(start, guess, guessedEnd);
    writeVarint(this.#slab, lengthAt, length);
    this.#end = start + length;
    this.#next = sequence + 1;
    this.#count++;
    this.#dataBytes += length;
    return length;
  }

  /** Returns the current block and begins another one. The sequence numbers up to `next` are marked as skipped. */
  seal(next: Sequence = this.#next): Block {
    if (this.#count === 0) this.#begin(this.#next, 0);
    if (next > this.#next) this.#end = writeVarint(this.#slab, this.#end, next - this.#next);
    this.#next = next;
    const isTraced = this.#traces.bytes > 0;
    if (isTraced) this.#write(this.#traces.take());
    this.#writeDefinitions(isTraced ? TRACED : 0);
    const view = this.#slab.subarray(this.#start, this.#end);
    const isLargeSlab = this.#slab.length > SLAB_BYTES;
    // A small block after a large datum would keep the whole slab in memory, and limits of memory count only the block.
    const isCopied = isLargeSlab && COPIED_BELOW * this.#slab.length > view.length;
    const block: Block = {
      bytes: isCopied ? view.slice() : view,
      first: this.#first,
      next,
      count: this.#count,
      dataBytes: this.#dataBytes,
      lease: isCopied ? undefined : this.#current?.lease,
    };
    this.#lastBlockBytes = block.bytes.length;
    this.#start = this.#end;
    this.#count = 0;
    this.#dataBytes = 0;
    this.#copied = undefined;
    const fillsLargeSlab = isLargeSlab && 2 * block.bytes.length > this.#slab.length;
    if (this.#large !== undefined) this.#setSlab(undefined);
    if (fillsLargeSlab) {
      // Receivers register in this task. A garbage collection before the next block would leave the lease open. The lost memory would then cause the next collection.
      this.#large = undefined;
      this.#lastBlockBytes = 0;
      queueMicrotask(() => block.lease?.close());
    }
    return block;
  }

  /**
   * Like {@link BlockWriter.seal}, for one of many busy writers. The block gets memory of its own size, and the slab goes to the next writer.
   * Otherwise each of them would keep up to two slabs in memory.
   */
  sealCompact(): Block {
    const block = this.seal();
    const { lease: slabLease } = block;
    if (slabLease === undefined || this.#large === undefined) return block;
    const bytes = block.bytes.slice();
    const lease = leaseBuffer(bytes, () => freeMemory(bytes));
    slabLease.close();
    this.#large = undefined;
    // Receivers register in this task.
    queueMicrotask(() => lease.close());
    return { ...block, bytes, lease };
  }

  #writeDefinitions(flag: number): void {
    const definitions = this.#copied ?? encodeRecords(this.#records);
    const { length } = definitions;
    if (length > 0) this.#write(definitions);
    this.#slab[this.#end++] = (length | flag) >> 8;
    this.#slab[this.#end++] = length & 0xff;
  }

  /** Writes a part that follows the data. */
  #write(part: Uint8Array): void {
    this.#reserve(part.length + DEFINITIONS_LENGTH_BYTES);
    this.#slab.set(part, this.#end);
    this.#end += part.length;
  }

  #begin(sequence: Sequence, length: number): void {
    if (this.#current === undefined) this.#resume();
    this.#start = this.#end;
    this.#records.clear();
    this.#reserve(1 + VARINT_BYTES_MAX + ROOM_BYTES + length);
    this.#first = sequence;
    this.#next = sequence;
    this.#slab[this.#end++] = Kind.Block;
    this.#end = writeVarint(this.#slab, this.#end, sequence);
  }

  /** Continues with the last slab, unless the garbage collector has freed it. */
  #resume(): void {
    this.#setSlab(this.#large?.deref());
    if (this.#current !== undefined) return;
    this.#end = 0;
    if (this.#large !== undefined) this.#lastBlockBytes = 0;
  }

  /** Makes room for `bytes` in the slab. Moves the current block to a new slab if necessary. */
  #reserve(bytes: number): void {
    if (this.#slab.length - this.#end >= bytes) return;
    const open = this.#slab.subarray(this.#start, this.#end);
    const needed = open.length + bytes;
    const slab = takeSlab(Math.max(needed, slabBytesFor(Math.max(needed, this.#lastBlockBytes))));
    slab.set(open);
    this.#start = 0;
    // Before the old slab is released, because that may empty `open`.
    this.#end = open.length;
    this.#use(slab);
  }

  #use(slab: Uint8Array<ArrayBuffer>): void {
    // Closing the lease allows the old slab to be reused as soon as its blocks were sent.
    (this.#current ?? this.#large?.deref())?.lease?.close();
    const isLent = this.#isLending && slab.length >= LENT_BYTES_MIN;
    const next = { slab, lease: isLent ? leaseBuffer(slab, () => returnSlab(slab)) : undefined };
    this.#large = slab.length > IDLE_SLAB_BYTES_MAX ? new WeakRef(next) : undefined;
    this.#setSlab(next);
  }

  #setSlab(current: LeasedSlab | undefined): void {
    this.#current = current;
    this.#slab = current?.slab ?? NO_SLAB;
  }
}

function slabBytesFor(blockBytes: number): number {
  let bytes = SLAB_BYTES_MIN;
  while (bytes < SLAB_BYTES && bytes < BLOCKS_PER_SLAB * blockBytes) bytes *= 2;
  return bytes;
}

/** @throws {EncodeError} when a datum is too large for a message. */
export function checkDatumSize(bytes: number): void {
  if (bytes > DATUM_BYTES_MAX)
    throw new EncodeError(
      `cannot be encoded: it takes ${bytes} bytes, and at most ${DATUM_BYTES_MAX} are allowed; send it in parts`,
    );
}
