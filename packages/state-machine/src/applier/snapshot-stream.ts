import {
  ByteReader,
  ByteWriter,
  DecodeError,
  InvalidArgumentError,
  PACED,
  type Runtime,
  toError,
  typeText,
  yieldNow,
} from '@mosaik/primitives';
import { SnapshotFormatError } from '../errors.ts';
import type { SnapshotChunks } from '../machine.ts';

/** Maximum size of a chunk that a state machine returns, in bytes. Creating a snapshot with a larger chunk fails. */
const MACHINE_CHUNK_BYTES_MAX = 2 ** 31;
/** Maximum size that is allocated for a part before its data has arrived, in bytes. */
const TRUSTED_BYTES_MAX = 16 * 1024 * 1024;
/** Size of the chunks after which other events run. Restoring 256 KiB of a priority queue took up to 60 ms. */
const TURN_BYTES = 32 * 1024;
/** Number of a state machine's chunks after which other events run, however small they are. */
const TURN_CHUNKS = 2_048;
/** Maximum size of the header, in bytes. It contains the session table, whose size is limited. */
const HEADER_BYTES_MAX = 2 ** 31;

/*
 * Format of a snapshot before it is cut into chunks of equal size:
 *
 *   length of the header (4) | header | (length of a chunk + 1 (4) | chunk) × n | 0 (4)
 *
 * The state machine thus receives the same chunks that it returned, and a truncated snapshot is detected.
 */
const LENGTH_BYTES = 4;

/** Writes a header and the chunks of a state machine as chunks of `chunkBytes`. The last one may be shorter. With a runtime, other events run between many small ones. */
export async function* writeStream(
  header: Uint8Array,
  chunks: SnapshotChunks,
  chunkBytes: number,
  runtime?: Runtime,
): AsyncGenerator<Uint8Array, void, void> {
  let count = 0;
  const splitter = new ChunkSplitter(chunkBytes);
  yield* splitter.push(lengthBytes(header.length));
  yield* splitter.push(header);
  for await (const chunk of chunks) {
    // Anything else would replace the log by a snapshot that cannot be read.
    if (!(chunk instanceof Uint8Array))
      throw new InvalidArgumentError(
        'snapshot',
        'must return chunks of the type Uint8Array',
        typeText(chunk),
        {
          remedy: 'For a single chunk, return [bytes]',
        },
      );
    if (chunk.length > MACHINE_CHUNK_BYTES_MAX) {
      throw new SnapshotFormatError(
        `the machine returned a chunk of ${chunk.length} bytes: return several smaller ones`,
      );
    }
    // `yield*` would wait for a promise even if no piece is full.
    for (const part of [lengthBytes(chunk.length + 1), chunk])
      for (const piece of splitter.push(part)) yield piece;
    chunks.freeChunk?.(chunk);
    if (++count % TURN_CHUNKS === 0 && runtime !== undefined) await yieldNow(runtime, PACED);
  }
  yield* splitter.push(lengthBytes(0));
  yield* splitter.rest();
}

function lengthBytes(length: number): Uint8Array {
  const writer = new ByteWriter(LENGTH_BYTES);
  writer.uint32(length);
  return writer.finish();
}

/** Cuts a byte stream into pieces of equal size. */
class ChunkSplitter {
  readonly #size: number;
  #piece: Uint8Array<ArrayBuffer>;
  #length = 0;

  constructor(size: number) {
    this.#size = size;
    this.#piece = new Uint8Array(size);
  }

  *push(bytes: Uint8Array): Generator<Uint8Array, void, void> {
    for (let from = 0; from < bytes.length;) {
      const count = Math.min(bytes.length - from, this.#size - this.#length);
      this.#piece.set(bytes.subarray(from, from + count), this.#length);
      this.#length += count;
      from += count;
      if (this.#length < this.#size) continue;
      yield this.#piece;
      this.#piece = new Uint8Array(this.#size);
      this.#length = 0;
    }
  }

  *rest(): Generator<Uint8Array, void, void> {
    if (this.#length > 0) yield this.#piece.slice(0, this.#length);
  }
}

/** Reads what {@link writeStream} wrote, regardless of how it is cut into chunks. A chunk is not used after the next one is requested. */
export class StreamReader {
  readonly #source: AsyncIterator<Uint8Array>;
  #piece: Uint8Array = new Uint8Array();
  #offset = 0;

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#source = chunks[Symbol.asyncIterator]();
  }

  /** @throws {SnapshotFormatError} */
  async header(): Promise<Uint8Array> {
    return this.#take(await this.#length(HEADER_BYTES_MAX));
  }

  /**
   * Returns the state machine's chunks. Call it after `header`. With a runtime, other events run between large chunks.
   *
   * @throws {SnapshotFormatError} when the snapshot is malformed or ends early.
   */
  async *chunks(runtime?: Runtime): AsyncGenerator<Uint8Array, void, void> {
    for (let bytes = 0; ;) {
      const length = await this.#length(MACHINE_CHUNK_BYTES_MAX + 1);
      if (length === 0) break;
      yield await this.#take(length - 1);
      bytes += length;
      if (bytes < TURN_BYTES || runtime === undefined) continue;
      bytes = 0;
      await yieldNow(runtime, PACED);
    }
    if (!(await this.#isAtEnd())) throw new SnapshotFormatError('bytes after the end of the snapshot');
  }

  /** Releases the source when no more chunks are read. */
  async release(): Promise<void> {
    await this.#source.return?.();
  }

  async #length(max: number): Promise<number> {
    const length = new ByteReader(await this.#take(LENGTH_BYTES)).uint32();
    if (length > max) throw new SnapshotFormatError(`a part of ${length} bytes, of at most ${max}`);
    return length;
  }

  /** Returns a copy of the next bytes. For a large part, memory grows with the received data, not with the claimed length. */
  async #take(count: number): Promise<Uint8Array> {
    let taken = new Uint8Array(Math.min(count, TRUSTED_BYTES_MAX));
    for (let length = 0; length < count;) {
      if (await this.#isAtEnd()) throw new SnapshotFormatError('the snapshot ends early');
      if (length === taken.length) taken = new Uint8Array(taken.buffer.transfer(Math.min(count, 2 * length)));
      const part = this.#piece.subarray(this.#offset, this.#offset + taken.length - length);
      taken.set(part, length);
      this.#offset += part.length;
      length += part.length;
    }
    return taken;
  }

  async #isAtEnd(): Promise<boolean> {
    while (this.#offset >= this.#piece.length) {
      const next = await this.#source.next();
      if (next.done === true) return true;
      this.#piece = next.value;
      this.#offset = 0;
    }
    return false;
  }
}

/** Converts a decoding error in a snapshot to a {@link SnapshotFormatError}. */
export function asFormatError(thrown: unknown): Error {
  if (!(thrown instanceof DecodeError)) return toError(thrown);
  return new SnapshotFormatError(`the snapshot cannot be decoded: ${thrown.message}`, { cause: thrown });
}
