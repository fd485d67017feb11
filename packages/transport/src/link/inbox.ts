import { freeMemory, reuseMemory } from '@mosaik/primitives';
import { CloseCode } from '../codes.ts';
import type { ByteBudget } from './byte-budget.ts';
import { joinLastChunks } from './channel.ts';
import { HEADER_BYTES, isControl, lengthOf, MAX_CONTROL_BYTES, readHeader } from './frame.ts';

/** The other side sent an invalid frame. The link closes with `closeCode`, and users receive a `LinkEndedError`. */
export class FramingError extends Error {
  override readonly name = 'FramingError';
  readonly closeCode: number;

  constructor(closeCode: number, message: string) {
    super(message);
    this.closeCode = closeCode;
  }
}

const EMPTY = new Uint8Array(0);

/** Initial buffer size for a record that spans several chunks. Most records fit and need no second copy. */
const FIRST_PARTIAL_BYTES = 128 * 1024;

/** Factor by which the buffer for an incomplete record grows. With 2, a record of 1 MiB would be copied twice. */
const GROWTH = 4;

/**
 * Size above which the memory of a complete record moves to a new `ArrayBuffer`, without a copy. The first one has survived garbage collections
 * while it was filled, so V8 would free it much later.
 */
const RENEWED_BYTES = 4 * 1024 * 1024;

/**
 * Buffer for received bytes. Finds the frames as chunks arrive, and returns the payloads on request.
 *
 * Headers are checked on arrival. Control records are therefore handled at once, and oversized frames are rejected before they are
 * buffered. Payloads are sliced only by {@link Inbox.next}.
 */
export class Inbox {
  readonly #maxFrameBytes: number;
  readonly #unfinished: ByteBudget | undefined;
  readonly #onControl: (payload: Uint8Array) => void;
  /** Each has consecutive complete data records, headers included. */
  readonly #segments: Uint8Array[] = [];
  #firstSegment = 0;
  /** Offset of the next record in the first segment. */
  #offset = 0;
  #bytes = 0;
  #partial: Uint8Array = EMPTY;
  #partialBytes = 0;
  /** Length of the last record that spanned several chunks. */
  #lastLength = 0;

  /** @param unfinished shared limit for the incomplete frames of this and other links. */
  constructor(
    maxFrameBytes: number,
    onControl: (payload: Uint8Array) => void,
    unfinished?: ByteBudget | undefined,
  ) {
    this.#maxFrameBytes = maxFrameBytes;
    this.#unfinished = unfinished;
    this.#onControl = onControl;
  }

  /** Size of the complete data records that have not been read yet. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether a frame has arrived in part. */
  get isMidFrame(): boolean {
    return this.#partialBytes > 0;
  }

  /**
   * Adds a chunk. Keeps views of it only if `isStable` promises that its memory is never written again.
   *
   * @throws {FramingError} when it contains an invalid header. Records before the header are kept, and the rest is ignored.
   */
  push(chunk: Uint8Array, isStable = false): void {
    let offset = 0;
    while (this.#partialBytes > 0 && offset < chunk.length) offset = this.#completePartial(chunk, offset);
    this.#scan(chunk, offset, isStable);
  }

  /** Returns the payload of the next data record, or `undefined` when none has arrived. */
  next(): Uint8Array | undefined {
    const segment = this.#segments[this.#firstSegment];
    if (segment === undefined) return undefined;
    const start = this.#offset + HEADER_BYTES;
    const end = start + lengthOf(readHeader(segment, this.#offset));
    this.#bytes -= end - this.#offset;
    this.#offset = end;
    if (end === segment.length) this.#dropSegment();
    return segment.subarray(start, end);
  }

  clear(): void {
    this.#segments.length = 0;
    this.#firstSegment = 0;
    this.#offset = 0;
    this.#bytes = 0;
    this.dropPartial();
  }

  /** Discards an incomplete frame, because the rest of it will not arrive. */
  dropPartial(): void {
    this.#unfinished?.giveBack(this.#partial.length);
    this.#partial = EMPTY;
    this.#partialBytes = 0;
  }

  /** Processes the complete records in `chunk` and copies an incomplete last one. */
  #scan(chunk: Uint8Array, from: number, isStable: boolean): void {
    let start = from;
    let offset = from;
    while (chunk.length - offset >= HEADER_BYTES) {
      const header = readHeader(chunk, offset);
      const violation = this.#violationOf(header);
      if (violation) {
        this.#addSegment(partOf(chunk, start, offset), isStable);
        throw violation;
      }
      const end = offset + HEADER_BYTES + lengthOf(header);
      if (end > chunk.length) break;
      if (isControl(header)) {
        this.#addSegment(partOf(chunk, start, offset), isStable);
        start = end;
        this.#onControl(chunk.subarray(offset + HEADER_BYTES, end));
      }
      offset = end;
    }
    this.#addSegment(partOf(chunk, start, offset), isStable);
    if (offset < chunk.length) this.#keepPartial(chunk.subarray(offset));
  }

  /** Appends the missing bytes of the incomplete record from `chunk`. Returns the offset of the bytes after them. */
  #completePartial(chunk: Uint8Array, offset: number): number {
    const wanted = this.#partialBytes < HEADER_BYTES ? HEADER_BYTES : this.#partialLength();
    const end = Math.min(chunk.length, offset + wanted - this.#partialBytes);
    this.#keepPartial(partOf(chunk, offset, end));
    if (this.#partialBytes >= HEADER_BYTES && this.#partialBytes === this.#partialLength())
      this.#finishPartial();
    return end;
  }

  /**
   * Copies into a buffer that grows by a factor of {@link GROWTH} up to the announced length, so that announcing a large frame does not
   * allocate much memory. The previous record counts as received, so that a series of large ones is copied only once.
   */
  #keepPartial(bytes: Uint8Array): void {
    const needed = this.#partialBytes + bytes.length;
    if (needed > this.#partial.length) {
      const head = this.#partialBytes === 0 ? bytes : this.#partial;
      const known = head.length >= HEADER_BYTES ? HEADER_BYTES + lengthOf(readHeader(head, 0)) : HEADER_BYTES;
      const grownBytes = capacityFor(Math.max(needed, this.#lastLength), known);
      if (this.#unfinished?.take(grownBytes - this.#partial.length) === false) {
        const message = `unfinished frames of one peer over the limit of ${this.#unfinished.maxBytes} bytes`;
        throw new FramingError(CloseCode.TooMany, message);
      }
      const grown = new Uint8Array(grownBytes);
      if (this.#partialBytes > 0) {
        grown.set(this.#partial.subarray(0, this.#partialBytes));
        freeMemory(this.#partial);
      }
      this.#partial = grown;
    }
    this.#partial.set(bytes, this.#partialBytes);
    this.#partialBytes = needed;
  }

  /** Length of the incomplete record, header included. Requires a complete header. */
  #partialLength(): number {
    const header = readHeader(this.#partial, 0);
    const violation = this.#violationOf(header);
    if (violation) throw violation;
    return HEADER_BYTES + lengthOf(header);
  }

  #finishPartial(): void {
    if (this.#partialBytes > RENEWED_BYTES) this.#partial = reuseMemory(this.#partial);
    const record = this.#partial.subarray(0, this.#partialBytes);
    this.#lastLength = record.length;
    this.dropPartial();
    if (isControl(readHeader(record, 0))) this.#onControl(record.subarray(HEADER_BYTES));
    else this.#addSegment(record, true);
  }

  #violationOf(header: number): FramingError | undefined {
    const length = lengthOf(header);
    if (isControl(header)) {
      if (length <= MAX_CONTROL_BYTES) return undefined;
      return new FramingError(CloseCode.Malformed, `a control record of ${length} bytes`);
    }
    if (length <= this.#maxFrameBytes) return undefined;
    const message = `a frame of ${length} bytes is over the limit of ${this.#maxFrameBytes}`;
    return new FramingError(CloseCode.FrameTooLarge, message);
  }

  #addSegment(bytes: Uint8Array, isStable: boolean): void {
    if (bytes.length === 0) return;
    this.#segments.push(isStable ? bytes : new Uint8Array(bytes));
    joinLastChunks(this.#segments);
    this.#bytes += bytes.length;
  }

  #dropSegment(): void {
    this.#offset = 0;
    this.#firstSegment++;
    // The consumed front is removed when it is at least half of the list, which is O(1) amortised.
    if (this.#firstSegment * 2 >= this.#segments.length) {
      this.#segments.splice(0, this.#firstSegment);
      this.#firstSegment = 0;
    }
  }
}

/** Like `subarray`, but creates no view in the two most frequent cases. */
function partOf(chunk: Uint8Array, start: number, end: number): Uint8Array {
  if (start === end) return EMPTY;
  return end - start === chunk.length ? chunk : chunk.subarray(start, end);
}

/** Returns the size of the next buffer for a record. Sizes are counted down from its length, so that all copies together are a third of it. */
function capacityFor(received: number, length: number): number {
  let capacity = length;
  while (capacity > GROWTH * received) capacity = Math.ceil(capacity / GROWTH);
  return Math.max(capacity, Math.min(length, FIRST_PARTIAL_BYTES));
}
