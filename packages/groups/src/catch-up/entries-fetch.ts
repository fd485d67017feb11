import { type Delivery, fetchInParallel, type Runtime } from '@mosaik/primitives';
import type { Entry, LogIndex, MemberId, Term } from '@mosaik/raft';
import type { Replica } from '../driver/replica.ts';
import type { HeldRange } from '../wire/messages.ts';
import type { FetchClient } from './fetch-client.ts';

/** Number of entries that are requested at once. The size of an answer is also limited in bytes. */
const SLICE_ENTRIES = 256;
/** Maximum number of slices that are requested before an earlier one has arrived. */
const SLICES_AHEAD_MAX = 16;
/** Size of the entries that wait for earlier ones, from which on only the missing slice is requested, in bytes. */
const EARLY_BYTES_MAX = 16 * 1024 * 1024;

/** Options that fetching entries and fetching snapshots have in common. */
export interface FetchOptions {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  readonly client: FetchClient;
  readonly replica: Replica;
  /** The members of the same log lineage that are currently connected. */
  readonly members: () => readonly MemberId[];
  readonly leader: MemberId;
}

interface EntriesRequest {
  readonly from: LogIndex;
  readonly to: LogIndex;
  readonly holders: readonly LogHolder[];
  /** Receives the number of entries that the core accepted. */
  readonly onAccepted: (count: number) => void;
}

/** A member, and the part of the log that it reported to hold. */
export interface LogHolder {
  readonly id: MemberId;
  readonly held: HeldRange;
}

/** Fetches committed entries in slices from all members that have them, and passes them to the core in order. */
export class EntriesFetch {
  readonly #options: FetchOptions;
  readonly #request: EntriesRequest;
  readonly #last: LogIndex;
  /** The highest term in which a member reported what it holds. The leader of that term has all of these entries. */
  #term: Term;
  /** Index of the next entry to pass on. */
  #next: LogIndex;
  /** Entries that arrived before earlier ones, by index. */
  readonly #early = new Map<number, Entry>();
  #earlyBytes = 0;
  #isRejected = false;

  constructor(options: FetchOptions, request: EntriesRequest) {
    this.#options = options;
    this.#request = request;
    const held = request.holders.map((holder) => holder.held);
    this.#term = Math.max(...held.map(({ term }) => term)) as Term;
    this.#last = Math.min(request.to, Math.max(...held.map(({ commit }) => commit))) as LogIndex;
    this.#next = request.from;
  }

  async run(): Promise<void> {
    const { replica, leader, members, runtime, signal } = this.#options;
    const { from, holders } = this.#request;
    const others = holders.filter(({ id }) => id !== leader);
    await fetchInParallel<MemberId, HeldRange>({
      runtime,
      signal,
      pieces: Math.ceil((this.#last - from + 1) / SLICE_ENTRIES),
      holders: (others.length > 0 ? others : holders).map(({ id, held }) => [id, held]),
      peers: members,
      ask: (id) => this.#ask(id),
      // The leader is busy.
      lastResort: leader,
      has: ({ base, commit }, slice) => {
        const first = this.#missingIn(slice);
        return base < first && first <= commit;
      },
      end: () => {
        const ahead = this.#earlyBytes < EARLY_BYTES_MAX ? SLICES_AHEAD_MAX : 1;
        return Math.floor((this.#next - from) / SLICE_ENTRIES) + ahead;
      },
      fetch: (id, slice) => this.#fetch(id, slice),
      // If more is committed than was fetched, the leader sends the remaining entries by itself.
      isNeeded: () => !this.#isRejected && replica.status.commit < Math.min(this.#next, this.#last),
    });
  }

  /**
   * Asks another member what it holds. Members of a later term are not used: their entries may have been committed in
   * that term, but would be accepted as those of this one.
   */
  async #ask(id: MemberId): Promise<HeldRange | undefined> {
    const held = await this.#options.client.range(id);
    // The leader of a later term has everything that was committed before it.
    if (held !== undefined && id === this.#options.leader)
      this.#term = Math.max(this.#term, held.term) as Term;
    return held !== undefined && held.term <= this.#term ? held : undefined;
  }

  /** Returns the index of the first entry in a slice that has not arrived. It is in the next slice if all have. */
  #missingIn(slice: number): LogIndex {
    let index = Math.max(this.#next, this.#request.from + slice * SLICE_ENTRIES);
    while (this.#early.has(index)) index++;
    return index as LogIndex;
  }

  async #fetch(id: MemberId, slice: number): Promise<Delivery> {
    const from = this.#missingIn(slice);
    const last = Math.min(this.#last, this.#request.from + (slice + 1) * SLICE_ENTRIES - 1) as LogIndex;
    if (from > last) return 'complete';
    const entries = await this.#options.client.entries(id, from, last);
    if (entries === undefined) return 'unreachable';
    if (entries.length === 0) return 'unfit';
    for (const [place, entry] of entries.entries()) this.#take(from + place, entry);
    this.#deliver();
    return this.#missingIn(slice) > last ? 'complete' : 'partial';
  }

  #take(index: number, entry: Entry): void {
    if (index < this.#next || this.#early.has(index)) return;
    this.#early.set(index, entry);
    this.#earlyBytes += entry.data.length;
  }

  #deliver(): void {
    const { signal, replica } = this.#options;
    const entries: Entry[] = [];
    for (let entry = this.#early.get(this.#next); entry !== undefined; entry = this.#early.get(this.#next)) {
      entries.push(entry);
      this.#earlyBytes -= entry.data.length;
      this.#early.delete(this.#next++);
    }
    if (entries.length === 0 || signal.aborted || this.#isRejected) return;
    if (replica.catchUp({ entries, term: this.#term })) this.#request.onAccepted(entries.length);
    else this.#isRejected = true;
  }
}
