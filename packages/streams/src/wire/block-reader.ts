// Reads blocks: see `block.ts` for their layout.

import { DecodeError, decodeRecords, type KeyRecords, readVarint } from '@mosaik/primitives';
import { type Block, type BlockDatum, DEFINITIONS_LENGTH_BYTES, TRACED } from './block.ts';
import type { Sequence } from './messages.ts';
import { scanTraces, TraceReader, tracesLength } from './trace-contexts.ts';

/**
 * Validates a message of kind `Block` completely, so that it can be iterated without further checks.
 *
 * @throws {DecodeError} when it is malformed.
 */
export function scanBlock(message: Uint8Array): Block {
  const reader = { bytes: message, offset: 1 };
  const { dataEnd, tracesEnd } = layoutOf(message);
  const first = readVarint(reader);
  let next = first;
  let count = 0;
  let dataBytes = 0;
  while (reader.offset < dataEnd) {
    next += readVarint(reader);
    // Skipped sequence numbers at the end are not followed by a datum.
    if (reader.offset === dataEnd) break;
    const length = readVarint(reader);
    if (length > dataEnd - reader.offset) {
      throw new DecodeError('malformed', 'a datum is cut off', { offset: reader.offset });
    }
    reader.offset += length;
    dataBytes += length;
    next++;
    count++;
  }
  if (reader.offset !== dataEnd) throw new DecodeError('malformed', 'a number is cut off');
  if (!Number.isSafeInteger(next)) throw new DecodeError('limit', 'a sequence beyond 2^53');
  if (tracesEnd > dataEnd) scanTraces(message, { start: dataEnd, end: tracesEnd, count });
  return { bytes: message, first, next, count, dataBytes };
}

/** Offsets of the parts that follow the data of a block. The definitions begin where the trace contexts end. */
interface Layout {
  readonly dataEnd: number;
  readonly tracesEnd: number;
  readonly definitionsEnd: number;
}

/** @throws {DecodeError} when the block is shorter than these parts. */
function layoutOf(block: Uint8Array): Layout {
  const definitionsEnd = block.length - DEFINITIONS_LENGTH_BYTES;
  const last = ((block[definitionsEnd] ?? 0) << 8) | (block[definitionsEnd + 1] ?? 0);
  const tracesEnd = definitionsEnd - (last & ~TRACED);
  const dataEnd = (last & TRACED) === 0 ? tracesEnd : tracesEnd - tracesLength(block, tracesEnd);
  // The shortest block consists of its kind and its first sequence number.
  if (dataEnd < 2)
    throw new DecodeError('malformed', 'the definitions or trace contexts of a block are cut off');
  return { dataEnd, tracesEnd, definitionsEnd };
}

/** Iterates over the data of a validated block. It represents the current datum. */
export class BlockCursor implements BlockDatum {
  readonly type = 'datum';
  readonly bytes: Uint8Array;
  readonly #reader: { readonly bytes: Uint8Array; offset: number };
  #next: Sequence;
  readonly #count: number;
  #left: number;
  #traces: TraceReader | undefined;
  #encoded: Uint8Array | undefined;
  #definitions: Uint8Array | undefined;
  #records: KeyRecords | undefined;

  constructor(block: Pick<Block, 'bytes' | 'count'>) {
    this.bytes = block.bytes;
    this.#reader = { bytes: block.bytes, offset: 1 };
    this.#count = block.count;
    this.#left = block.count;
    this.#next = readVarint(this.#reader);
  }

  get isDone(): boolean {
    return this.#left === 0;
  }

  /** Sequence number of the current datum. */
  get sequence(): Sequence {
    return this.#next - 1;
  }

  start = 0;
  end = 0;

  /** A view of the current datum. Creating it takes longer than copying a small datum, so all copies share it. */
  get encoded(): Uint8Array {
    this.#encoded ??= this.bytes.subarray(this.start, this.end);
    return this.#encoded;
  }

  get definitions(): Uint8Array {
    if (this.#definitions === undefined) {
      const { tracesEnd, definitionsEnd } = layoutOf(this.bytes);
      this.#definitions = this.bytes.subarray(tracesEnd, definitionsEnd);
    }
    return this.#definitions;
  }

  get trace(): Uint8Array | undefined {
    if (this.#traces === undefined) {
      const { dataEnd, tracesEnd } = layoutOf(this.bytes);
      this.#traces = new TraceReader(this.bytes, dataEnd, tracesEnd);
    }
    return this.#traces.at(this.#count - this.#left - 1);
  }

  get records(): KeyRecords {
    if (this.#records === undefined) {
      this.#records = [];
      this.#records = decodeRecords(this.definitions);
    }
    return this.#records;
  }

  /** Moves to the next datum. Only call this if one exists. */
  advance(): void {
    const reader = this.#reader;
    this.#left--;
    this.#encoded = undefined;
    this.#next += readVarint(reader) + 1;
    const length = readVarint(reader);
    this.start = reader.offset;
    this.end = reader.offset + length;
    reader.offset = this.end;
  }

  /** Moves to the next datum and returns its encoded form, as a view. Only call this if one exists. */
  take(): Uint8Array {
    this.advance();
    return this.encoded;
  }
}
