import { freeMemory, IndexedQueue } from '@mosaik/primitives';
import type { Entry, LogIndex } from '@mosaik/raft';

/** Segments grow from the first size to the full one, because most groups of a node are idle. */
const FIRST_SEGMENT_BYTES = 1024;
const SEGMENT_BYTES = 256 * 1024;
/** Larger entries keep their own memory. Otherwise much of a segment could remain unused. */
const ENTRY_BYTES_MAX = SEGMENT_BYTES / 4;
/** Maximum number of segments that wait to be reused. They suffice for the entries between two snapshots of a small state. */
const SPARE_SEGMENTS_MAX = 80;
/** Shared by all logs. Otherwise each group that was once busy would keep up to 20 MiB. */
const spare: Uint8Array[] = [];

interface Segment {
  readonly bytes: Uint8Array;
  end: number;
  /** No entry in the segment has a higher index. */
  last: LogIndex;
}

/**
 * Holds the data of the entries of a log in memory, and reuses the memory of pruned ones.
 *
 * V8 collects its whole heap whenever long-lived buffers have grown by 8 MB. With new memory for each entry, this took a quarter of the CPU
 * time of a busy group.
 */
export class EntryMemory {
  readonly #segments = new IndexedQueue<Segment>();
  #nextBytes = FIRST_SEGMENT_BYTES;

  /** Returns the entry with data that is valid until {@link EntryMemory.releaseUpTo} is called with its index or a later one. */
  keep(entry: Entry): Entry {
    const { index, term, kind, data } = entry;
    if (data.length > ENTRY_BYTES_MAX) return entry;
    const segment = this.#segmentFor(data.length);
    const start = segment.end;
    segment.bytes.set(data, start);
    segment.end += data.length;
    // An entry may replace a truncated one.
    if (index > segment.last) segment.last = index;
    return { index, term, kind, data: segment.bytes.subarray(start, segment.end) };
  }

  /** Releases the data of the entries up to an index. */
  releaseUpTo(index: number): void {
    for (let first = this.#segments.at(0); first && first.last <= index; first = this.#segments.at(0)) {
      this.#segments.shift();
      if (first.bytes.length === SEGMENT_BYTES && spare.length < SPARE_SEGMENTS_MAX) spare.push(first.bytes);
    }
  }

  #segmentFor(length: number): Segment {
    const newest = this.#segments.at(this.#segments.length - 1);
    if (newest !== undefined && newest.end + length <= newest.bytes.length) return newest;
    const reused = this.#nextBytes === SEGMENT_BYTES ? spare.pop() : undefined;
    const bytes = reused ?? new Uint8Array(Math.max(length, this.#nextBytes));
    this.#nextBytes = Math.min(2 * bytes.length, SEGMENT_BYTES);
    const segment = { bytes, end: 0, last: 0 as LogIndex };
    this.#segments.push(segment);
    return segment;
  }
}

/** Returns an entry that was kept, with data that stays valid. */
export function copyEntry({ index, term, kind, data }: Entry): Entry {
  return { index, term, kind, data: data.length > ENTRY_BYTES_MAX ? data : data.slice() };
}

/** Frees the memory of an entry that {@link copyEntry} has returned. */
export function freeCopy({ data }: Entry): void {
  if (data.length > 0 && data.length <= ENTRY_BYTES_MAX) freeMemory(data);
}
