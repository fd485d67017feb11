import type { Entry, LogIndex } from '@mosaik/raft';
import type { HeldRange } from '../wire/messages.ts';

/** Maximum number of entries in a request. */
const SLICE_ENTRIES_MAX = 256;
/** Intended size of an answer. It is below the limit of the sender, so that most answers are complete. */
const SLICE_BYTES = 768 * 1024;
/** Intended time for an answer on a slow connection, in ms. If the connection is often lost, a longer one might never be completed. */
const SLICE_MS = 4_000;
/** Size below which a slow answer does not make slices smaller. The time may then be that of the round trip. */
const SLICE_BYTES_MIN = 64 * 1024;
/** Maximum distance of a requested entry from the first missing one. */
const AHEAD_ENTRIES_MAX = 4_096;
/** Limit for entries that arrived out of order, in bytes. Beyond it, only the first missing entries are requested. */
const EARLY_BYTES_MAX = 16 * 1024 * 1024;

/** Consecutive entries that are requested together. */
export interface Slice {
  readonly from: LogIndex;
  readonly last: LogIndex;
}

/**
 * Divides missing entries into slices, and puts the answers in order. Slices follow the size of recent entries and the speed of the connection, so that large entries are
 * requested in parallel too. Each pending request has a numbered slot.
 */
export class MissingEntries {
  readonly #last: LogIndex;
  #next: LogIndex;
  /** Entries that arrived before earlier ones, by index. */
  readonly #early = new Map<number, Entry>();
  #earlyBytes = 0;
  /** The requested slices, by slot. */
  readonly #requested = new Map<number, Slice>();
  #sliceEntries: number;

  /** @param startsSmall whether slices have one entry until the first answer shows the size of entries and the speed of the connection. */
  constructor({ from, last }: Slice, startsSmall: boolean) {
    this.#sliceEntries = startsSmall ? 1 : SLICE_ENTRIES_MAX;
    this.#next = from;
    this.#last = last;
  }

  /** Index of the first entry that was not taken yet. */
  get next(): LogIndex {
    return this.#next;
  }

  /** Returns what a slot can request from a member: the rest of its unanswered slice, or else the first entries that no slot has requested. */
  sliceFor(slot: number, { base, commit }: HeldRange): Slice | undefined {
    const own = this.#requested.get(slot);
    const rest = own && this.#firstMissing(own.from);
    const isRepeated = own !== undefined && rest !== undefined && rest <= own.last;
    const from = isRepeated ? rest : this.#firstFree(base + 1);
    const ahead = this.#earlyBytes < EARLY_BYTES_MAX ? AHEAD_ENTRIES_MAX : 1;
    if (from <= base || from > Math.min(commit, this.#last) || from >= this.#next + ahead) return undefined;
    if (isRepeated) return { from, last: own.last };
    // A new member that is cut off before its first entry starts again, and forgets that large slices are lost.
    if (from === 1) return { from, last: from };
    let last = Math.min(commit, this.#last, from + this.#sliceEntries - 1);
    for (const other of this.#requested.values())
      if (other.from > from) last = Math.min(last, other.from - 1);
    for (let index = from; index < last; index++) if (this.#early.has(index + 1)) last = index;
    return { from, last: last as LogIndex };
  }

  requested(slot: number, slice: Slice): void {
    this.#requested.set(slot, slice);
  }

  /** Ends a request. The entries that it has not delivered can be requested again. */
  answered(slot: number, slice: Slice, entries: readonly Entry[], durationMs: number): void {
    if (this.#requested.get(slot) === slice) this.#requested.delete(slot);
    if (entries.length === 0) {
      // The answer may have been too large for the connection.
      this.#sliceEntries = 1;
      return;
    }
    let bytes = 0;
    for (const [place, entry] of entries.entries()) {
      const index = slice.from + place;
      bytes += entry.data.length;
      if (index < this.#next || this.#early.has(index)) continue;
      this.#early.set(index, entry);
      this.#earlyBytes += entry.data.length;
    }
    const inTime = Math.max(SLICE_BYTES_MIN, (bytes * SLICE_MS) / Math.max(1, durationMs));
    const fitting = Math.floor((Math.min(SLICE_BYTES, inTime) * entries.length) / bytes);
    this.#sliceEntries = Math.min(SLICE_ENTRIES_MAX, Math.max(1, fitting));
  }

  /** Removes and returns the entries that follow the previous ones without a gap. */
  take(): Entry[] {
    const entries: Entry[] = [];
    for (let entry = this.#early.get(this.#next); entry !== undefined; entry = this.#early.get(this.#next)) {
      entries.push(entry);
      this.#earlyBytes -= entry.data.length;
      this.#early.delete(this.#next++);
    }
    return entries;
  }

  #firstMissing(from: number): LogIndex {
    let index = Math.max(this.#next, from);
    while (this.#early.has(index)) index++;
    return index as LogIndex;
  }

  /** Returns the first index from `from` on that is neither received nor requested. */
  #firstFree(from: number): LogIndex {
    const index = this.#firstMissing(from);
    const covering = this.#requested.values().find((slice) => slice.from <= index && index <= slice.last);
    return covering === undefined ? index : this.#firstFree(covering.last + 1);
  }
}
