import { invariant, RaftInvariantError } from './invariant.ts';
import type { Entry, LogIndex, LogPosition, Term } from './types.ts';

/** Size of an entry for all limits: its data plus 32 bytes, the approximate overhead in messages and in memory. */
export function sizeOf(entry: Entry): number {
  return entry.data.byteLength + 32;
}

/**
 * If the recent entries exceed this size, only an eighth of their number is kept. Entries that are kept for longer reach the old generation of
 * the heap, where they cause several full garbage collections per second.
 */
const RECENT_BYTES = 128 * 1024;
/** Maximum size of the recent entries. A node may have hundreds of idle logs. */
const RECENT_BYTES_MAX = 1024 * 1024;

/**
 * The entries that are in memory: all after `base`.
 *
 * Invariant: entries are consecutive, terms never decrease, and `base.index <= appliedIndex <= last.index`.
 */
export interface RaftLog {
  /** The position before the first entry in memory. */
  readonly base: LogPosition;
  readonly last: LogPosition;
  /** Bytes of entries that are not applied yet. */
  readonly unappliedBytes: number;
  /** The term at an index from `base.index` to `last.index`. Undefined outside of this range. */
  termAt(index: LogIndex): Term | undefined;
  append(entry: Entry): void;
  /** Removes the entries from this index on. */
  truncateFrom(index: LogIndex): void;
  /** Returns the entries from one index to another (inclusive), up to `bytesMax` but at least one. */
  slice(from: LogIndex, to: LogIndex, bytesMax: number): Entry[];
  /** Marks entries as applied and returns their size. Recent ones and those after `unneeded` stay in memory, up to the limit `retainedBytesMax`. */
  applied(upTo: LogIndex, unneeded: LogIndex): number;
  /** Makes the log start after a position. Later entries stay if the log contains that position. */
  restart(after: LogPosition): void;
}

interface LogOptions {
  readonly base: LogPosition;
  readonly entries: readonly Entry[];
  readonly retainedBytesMax: number;
  readonly recentEntries: number;
}

export function createLog(options: LogOptions): RaftLog {
  return new MemoryRaftLog(options);
}

class MemoryRaftLog implements RaftLog {
  base: LogPosition;
  unappliedBytes = 0;
  #entries: (Entry | undefined)[] = [];
  /** Array index of the first entry. Removed entries before it are cut off from time to time. */
  #head = 0;
  #appliedIndex: LogIndex;
  #retainedBytes = 0;
  readonly #retainedBytesMax: number;
  readonly #recentEntries: number;

  constructor({ base, entries, retainedBytesMax, recentEntries }: LogOptions) {
    this.base = base;
    this.#appliedIndex = base.index;
    this.#retainedBytesMax = retainedBytesMax;
    this.#recentEntries = recentEntries;
    for (const entry of entries) this.append(entry);
  }

  get last(): LogPosition {
    return this.#entries.length > this.#head ? (this.#entries[this.#entries.length - 1] as Entry) : this.base;
  }

  termAt(index: LogIndex): Term | undefined {
    if (index === this.base.index) return this.base.term;
    return index > this.base.index ? this.#entries[this.#placeOf(index)]?.term : undefined;
  }

  append(entry: Entry): void {
    const { last } = this;
    // `invariant` would create the messages for each entry, which took most of the time of opening a long log.
    if (entry.index !== last.index + 1)
      throw new RaftInvariantError(`entry ${entry.index} does not follow ${last.index}`);
    if (entry.term < last.term)
      throw new RaftInvariantError(`the term falls from ${last.term} to ${entry.term} at ${entry.index}`);
    this.#entries.push(entry);
    this.unappliedBytes += sizeOf(entry);
  }

  truncateFrom(index: LogIndex): void {
    invariant(index > this.#appliedIndex, `entry ${index} has been applied and cannot be removed`);
    const place = this.#placeOf(index);
    for (let each = place; each < this.#entries.length; each++) {
      this.unappliedBytes -= sizeOf(this.#entries[each] as Entry);
    }
    this.#entries.length = Math.min(this.#entries.length, place);
  }

  slice(from: LogIndex, to: LogIndex, bytesMax: number): Entry[] {
    invariant(from > this.base.index, `entry ${from} is not in memory any more`);
    const first = this.#placeOf(from);
    const end = Math.min(this.#placeOf(to) + 1, this.#entries.length);
    let bytes = 0;
    let place = first;
    for (; place < end; place++) {
      bytes += sizeOf(this.#entries[place] as Entry);
      if (bytes > bytesMax && place > first) break;
    }
    return this.#entries.slice(first, place) as Entry[];
  }

  applied(upTo: LogIndex, unneeded: LogIndex): number {
    if (upTo <= this.#appliedIndex) return 0;
    const bytes = this.#bytesOf(this.#appliedIndex, upTo);
    this.unappliedBytes -= bytes;
    this.#retainedBytes += bytes;
    this.#appliedIndex = upTo;
    while (
      this.#retainedBytes > this.#retainedBytesMax ||
      (this.base.index < unneeded && !this.#hasOnlyRecent())
    )
      this.#dropFirst();
    this.#cutOff();
    return bytes;
  }

  restart(after: LogPosition): void {
    const keepsRest = this.termAt(after.index) === after.term;
    if (keepsRest) {
      if (after.index > this.#appliedIndex) this.applied(after.index, after.index);
      while (this.base.index < after.index) this.#dropFirst();
      this.#cutOff();
      return;
    }
    this.#entries = [];
    this.#head = 0;
    this.unappliedBytes = 0;
    this.#retainedBytes = 0;
    this.#appliedIndex = after.index;
    this.base = { index: after.index, term: after.term };
  }

  #hasOnlyRecent(): boolean {
    const most = this.#retainedBytes > RECENT_BYTES ? this.#recentEntries / 8 : this.#recentEntries;
    return this.#appliedIndex - this.base.index <= most && this.#retainedBytes <= RECENT_BYTES_MAX;
  }

  #placeOf(index: LogIndex): number {
    return this.#head + (index - this.base.index) - 1;
  }

  /** Size of the entries after one index, up to another. */
  #bytesOf(after: LogIndex, upTo: LogIndex): number {
    let bytes = 0;
    const end = this.#placeOf(upTo);
    for (let place = this.#placeOf(after) + 1; place <= end; place++) {
      bytes += sizeOf(this.#entries[place] as Entry);
    }
    return bytes;
  }

  #dropFirst(): void {
    const entry = this.#entries[this.#head] as Entry;
    invariant(entry.index <= this.#appliedIndex, `entry ${entry.index} is still needed in memory`);
    this.#retainedBytes -= sizeOf(entry);
    // Frees its data now, although the array still has the place.
    this.#entries[this.#head] = undefined;
    this.#head++;
    this.base = { index: entry.index, term: entry.term };
  }

  /** Cuts off removed entries only when they are half of the array, so that removing an entry takes amortised constant time. */
  #cutOff(): void {
    if (this.#head < 64 || this.#head * 2 < this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#head);
    this.#head = 0;
  }
}
