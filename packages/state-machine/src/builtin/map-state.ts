import {
  ByteReader,
  type ByteSpan,
  ByteWriter,
  DecodeError,
  freeMemory,
  SlabAllocator,
  textCodec,
} from '@mosaik/primitives';
import type { SnapshotChunks, StateChunks } from '../machine.ts';
import { KEY_BYTES_MAX, MapPage, type MapRecord } from './map-page.ts';

/** Target size of a snapshot chunk, in bytes. A chunk ends with the record that exceeds it. */
const CHUNK_BYTES = 64 * 1024;
/** Memory for a chunk and a record of usual size that exceeds it. */
const CHUNK_MEMORY_BYTES = CHUNK_BYTES + 4 * 1024;

/**
 * The state of the replicated map: records in the order of their keys, in pages. With objects for each key, garbage collections of a million
 * keys paused the event loop for hundreds of milliseconds.
 *
 * Invariant: no page is empty, unless it is the only one.
 */
export class MapState {
  readonly #pages: MapPage[];
  readonly #copies = new SlabAllocator(16 * 1024);
  /** The result of the last search for a page. Keys are often written in their order, as by an import. */
  #lastPlace = 0;

  constructor(pages: MapPage[] = []) {
    this.#pages = pages.length > 0 ? pages : [new MapPage()];
  }

  /** Returns the size of all records. Reads the size of each page. */
  countBytes(): number {
    return this.#pages.reduce((sum, page) => sum + page.startOf(page.size), 0);
  }

  get(key: ByteSpan): MapRecord | undefined {
    const page = this.#pageAt(this.#placeOf(key));
    const found = page.find(key);
    return found < 0 ? undefined : page.recordAt(found);
  }

  /** Yields the records from a key on, in ascending order. The state must not change in the meantime. */
  *records(from: ByteSpan): Generator<MapRecord, void, void> {
    const first = this.#placeOf(from);
    const found = this.#pageAt(first).find(from);
    let index = found < 0 ? ~found : found;
    for (let place = first; place < this.#pages.length; place++, index = 0)
      for (const page = this.#pageAt(place); index < page.size; index++) yield page.recordAt(index);
  }

  /** Stores a copy of a record. Returns a copy of the previous value. */
  put(record: MapRecord): ByteSpan | undefined {
    const place = this.#placeOf(record.key);
    const page = this.#writable(place);
    const found = page.find(record.key);
    const before = found < 0 ? undefined : this.#copies.copy(page.valueAt(found));
    page.write(found, record);
    if (page.isTooLarge) this.#pages.splice(place, 1, ...page.divide());
    return before;
  }

  /** Deletes a key. Returns a copy of its value. */
  delete(key: ByteSpan): ByteSpan | undefined {
    const place = this.#placeOf(key);
    const found = this.#pageAt(place).find(key);
    if (found < 0) return undefined;
    const page = this.#writable(place);
    const before = this.#copies.copy(page.valueAt(found));
    page.remove(found);
    if (page.size === 0 && this.#pages.length > 1) this.#pages.splice(place, 1);
    return before;
  }

  /** Captures the state. The chunks may be read while it changes. Equal states have equal chunks, however their pages are divided. */
  snapshot(): SnapshotChunks & Iterable<Uint8Array> {
    const pages = this.#pages.toReversed();
    const chunks = chunksOf(
      pages,
      pages.map((page) => page.retain()),
    );
    // Commands would wait for an iterator.
    return { [Symbol.iterator]: () => chunks, freeChunk: freeMemory };
  }

  /** @throws {DecodeError} */
  static async restore(chunks: StateChunks): Promise<MapState> {
    const pages: MapPage[] = [];
    let previous: string | undefined;
    for await (const chunk of chunks) {
      const starts = [0];
      for (const reader = new ByteReader(chunk); reader.remaining > 0; starts.push(reader.offset)) {
        previous = readKeyAfter(previous, reader);
        reader.varint();
        reader.sized();
      }
      pages.push(...new MapPage(chunk, starts).parts());
      chunks.free?.(chunk);
    }
    return new MapState(pages);
  }

  #pageAt(place: number): MapPage {
    return this.#pages[place] as MapPage;
  }

  /** Returns the position of the page in which a key belongs: the last one that does not begin after it, or the first one. */
  #placeOf(key: ByteSpan): number {
    let low = 0;
    let high = this.#pages.length - 1;
    const last = Math.min(this.#lastPlace, high);
    if (last > 0 && this.#pageAt(last).compare(0, key) > 0) high = last - 1;
    else if (last < high && this.#pageAt(last + 1).compare(0, key) <= 0) low = last + 1;
    else return last;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#pageAt(middle).compare(0, key) <= 0) low = middle;
      else high = middle - 1;
    }
    this.#lastPlace = low;
    return low;
  }

  #writable(place: number): MapPage {
    if (this.#pageAt(place).needsCopy) this.#pages[place] = this.#pageAt(place).slice();
    return this.#pageAt(place);
  }
}

/** @throws {DecodeError} when the key is invalid or does not come after the previous one. */
function readKeyAfter(previous: string | undefined, reader: ByteReader): string {
  const bytes = reader.sized();
  if (bytes.length > KEY_BYTES_MAX)
    throw new DecodeError('limit', `a key of a map has ${bytes.length} bytes`);
  const key = textCodec.decode(bytes);
  if (previous !== undefined && key <= previous)
    throw new DecodeError('malformed', 'the keys of a map are not in order');
  return key;
}

/** Reads and releases retained pages, beginning with the last one in the list. `positions` are those in their undo logs. */
function* chunksOf(pages: MapPage[], positions: number[]): Generator<Uint8Array, void, void> {
  const full: Uint8Array[] = [];
  let writer = new ByteWriter(CHUNK_MEMORY_BYTES);
  const read = (page: MapPage): void => {
    let from = 0;
    for (let to = 1; to <= page.size; to++) {
      if (writer.length + page.startOf(to) - page.startOf(from) < CHUNK_BYTES) continue;
      writer.raw(page.bytesOf(from, to));
      from = to;
      full.push(writer.finish());
      writer = new ByteWriter(CHUNK_MEMORY_BYTES);
    }
    writer.raw(page.bytesOf(from, page.size));
  };
  try {
    while (pages.length > 0) {
      pages.pop()?.release(positions.pop() as number, read);
      yield* full.splice(0);
    }
  } finally {
    for (const page of pages) page.release(0);
  }
  if (writer.length > 0) yield writer.finish();
}
