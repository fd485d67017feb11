import { type Delivery, fetchInParallel, invariant, type Runtime } from '@mosaik/primitives';
import type { Entry, LogIndex, MemberId, Term } from '@mosaik/raft';
import type { LinkStats } from '@mosaik/transport';
import type { Replica } from '../driver/replica.ts';
import type { HeldRange } from '../wire/messages.ts';
import type { FetchClient } from './fetch-client.ts';
import { MissingEntries } from './missing-entries.ts';

/** Maximum number of pending requests, to all members together. */
const SLOTS = 16;

/** Options that fetching entries and fetching snapshots have in common. */
export interface FetchOptions {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  readonly client: FetchClient;
  readonly replica: Replica;
  /** The members of the same log lineage that are currently connected. */
  readonly members: () => readonly MemberId[];
  readonly leader: MemberId;
  /** Monotonic time at which any group of this node last received a chunk of a snapshot, in ms. */
  readonly lastChunk: { atMs: number };
  /** Traffic of the link on which the answers of a member arrive. */
  readonly trafficOf: (member: MemberId) => LinkStats | undefined;
}

interface EntriesRequest {
  readonly from: LogIndex;
  readonly to: LogIndex;
  readonly holders: readonly LogHolder[];
  /** See {@link MissingEntries}. */
  readonly startsSmall: boolean;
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
  readonly #missing: MissingEntries;
  #isRejected = false;
  /** Whether the latest request has got no answer. */
  wasInterrupted = false;

  constructor(options: FetchOptions, request: EntriesRequest) {
    this.#options = options;
    this.#request = request;
    const held = request.holders.map((holder) => holder.held);
    this.#term = Math.max(...held.map(({ term }) => term)) as Term;
    this.#last = Math.min(request.to, Math.max(...held.map(({ commit }) => commit))) as LogIndex;
    this.#missing = new MissingEntries({ from: request.from, last: this.#last }, request.startsSmall);
  }

  async run(): Promise<void> {
    const { replica, leader, members, runtime, signal, trafficOf } = this.#options;
    const { holders } = this.#request;
    const missing = this.#missing;
    const others = holders.filter(({ id }) => id !== leader);
    await fetchInParallel<MemberId, HeldRange>({
      runtime,
      signal,
      pieces: SLOTS,
      holders: (others.length > 0 ? others : holders).map(({ id, held }) => [id, held]),
      peers: members,
      trafficOf,
      ask: (id) => this.#ask(id),
      // The leader is busy.
      lastResort: leader,
      has: (held, slot) => missing.sliceFor(slot, held) !== undefined,
      fetch: (id, slot, held) => this.#fetch(id, slot, held),
      // If more is committed than was fetched, the leader sends the remaining entries by itself.
      isNeeded: () => !this.#isRejected && missing.next <= this.#last && replica.status.commit < missing.next,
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

  /** Requests the next slice of a slot. A slot is never complete, because it then gets another slice. */
  async #fetch(id: MemberId, slot: number, held: HeldRange): Promise<Delivery> {
    const slice = this.#missing.sliceFor(slot, held);
    invariant(slice !== undefined, 'a slot is only used if it has a slice');
    this.#missing.requested(slot, slice);
    const { client, runtime } = this.#options;
    const sinceMs = runtime.now();
    const entries = await client.entries(id, slice.from, slice.last);
    this.#missing.answered(slot, slice, entries ?? [], runtime.now() - sinceMs);
    this.wasInterrupted = entries === undefined;
    if (entries === undefined) return 'unreachable';
    this.#deliver(this.#missing.take());
    return entries.length === 0 ? 'unfit' : 'partial';
  }

  #deliver(entries: readonly Entry[]): void {
    const { signal, replica } = this.#options;
    if (entries.length === 0 || signal.aborted || this.#isRejected) return;
    if (replica.catchUp({ entries, term: this.#term })) this.#request.onAccepted(entries.length);
    else this.#isRejected = true;
  }
}
