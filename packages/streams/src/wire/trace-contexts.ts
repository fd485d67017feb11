import { DecodeError, readVarint, TRACE_BYTES, VARINT_BYTES_MAX, writeVarint } from '@mosaik/primitives';

/**
 * The trace contexts of a block: `( [skipped] [count] [context] )* [length]`. Each context belongs to `count` consecutive datums, after `skipped`
 * ones without a context. So a span that sends many datums needs one context for each block. The numbers are varints, except for the length of
 * the contexts, which has 4 bytes.
 */
const LENGTH_BYTES = 4;

/** Maximum encoded size of a context with its numbers. */
export const RUN_BYTES_MAX: number = 2 * VARINT_BYTES_MAX + TRACE_BYTES;

/** Consecutive datums of a block with the same trace context. */
interface TraceRun {
  readonly skipped: number;
  count: number;
  readonly context: Uint8Array;
}

/** Collects the trace contexts of a block. */
export class TraceWriter {
  /** Maximum encoded size, 0 if there are no contexts. */
  bytes = 0;
  #runs: TraceRun[] = [];
  /** Index of the datum after the last one with a context. */
  #next = 0;

  /** Sets the context of the datum with an index. Indexes must ascend. */
  add(index: number, context: Uint8Array): void {
    const last = this.#runs.at(-1);
    if (last?.context === context && index === this.#next) last.count++;
    else {
      this.bytes += RUN_BYTES_MAX + (last === undefined ? LENGTH_BYTES : 0);
      this.#runs.push({ skipped: index - this.#next, count: 1, context });
    }
    this.#next = index + 1;
  }

  /** Returns the encoded contexts, and begins with the next block. */
  take(): Uint8Array {
    const encoded = new Uint8Array(this.bytes);
    let end = 0;
    for (const { skipped, count, context } of this.#runs) {
      end = writeVarint(encoded, writeVarint(encoded, end, skipped), count);
      encoded.set(context, end);
      end += TRACE_BYTES;
    }
    new DataView(encoded.buffer).setUint32(end, end);
    this.bytes = 0;
    this.#runs = [];
    this.#next = 0;
    return encoded.subarray(0, end + LENGTH_BYTES);
  }
}

/** Returns the size of the trace contexts that end at an offset, including the field with their length. */
export function tracesLength(block: Uint8Array, end: number): number {
  if (end < LENGTH_BYTES) return LENGTH_BYTES;
  return LENGTH_BYTES + new DataView(block.buffer, block.byteOffset).getUint32(end - LENGTH_BYTES);
}

interface TraceRange {
  readonly start: number;
  readonly end: number;
  /** Number of datums in the block. */
  readonly count: number;
}

/**
 * Validates the trace contexts of a block.
 *
 * @throws {DecodeError} when they are malformed, or belong to more datums than the block has.
 */
export function scanTraces(bytes: Uint8Array, { start, end, count }: TraceRange): void {
  const reader = { bytes, offset: start };
  const contextsEnd = end - LENGTH_BYTES;
  let next = 0;
  while (reader.offset < contextsEnd) {
    next += readVarint(reader) + readVarint(reader);
    reader.offset += TRACE_BYTES;
  }
  if (reader.offset !== contextsEnd) throw new DecodeError('malformed', 'a trace context is cut off');
  if (next > count) throw new DecodeError('malformed', 'more trace contexts than data');
}

/** Finds the trace contexts of the data in a validated block. */
export class TraceReader {
  readonly #reader: { readonly bytes: Uint8Array; offset: number };
  readonly #end: number;
  /** Indexes of the first datum with the current context, and of the datum after the last one. */
  #from = 0;
  #to = 0;
  #context: Uint8Array | undefined;

  constructor(bytes: Uint8Array, start: number, end: number) {
    this.#reader = { bytes, offset: start };
    this.#end = end - LENGTH_BYTES;
  }

  /** Returns the context of the datum with an index, if it has one. Indexes must ascend. */
  at(index: number): Uint8Array | undefined {
    while (index >= this.#to && this.#reader.offset < this.#end) this.#advance();
    return index >= this.#from && index < this.#to ? this.#context : undefined;
  }

  #advance(): void {
    const reader = this.#reader;
    this.#from = this.#to + readVarint(reader);
    this.#to = this.#from + readVarint(reader);
    // A copy, because the memory of the block may be reused.
    this.#context = reader.bytes.slice(reader.offset, reader.offset + TRACE_BYTES);
    reader.offset += TRACE_BYTES;
  }
}
