import type { Lease } from './lease.ts';
import { copyKey, type SortKey } from './sort-key.ts';

/** An entry of a collection. Entries are immutable, so views can share them. */
export interface EncodedEntry {
  /** The encoded value. */
  readonly value: Uint8Array;
  /** Log position of the command that wrote the entry. */
  readonly at: number;
  /** Peer id of the node that wrote the entry. */
  readonly by: string;
}

/** One change of one collection. */
export interface StateChange {
  readonly in: string;
  readonly key: SortKey;
  /** For lists: index of the element at the time of the change. */
  readonly index?: number | undefined;
  readonly before: EncodedEntry | undefined;
  readonly after: EncodedEntry | undefined;
  /** The lease of the entry if the entry was deleted because this lease ended. */
  readonly leaseEnded?: Lease | undefined;
  /** Log lineage of the command that made the change. `at` is its position in this lineage. */
  readonly lineage: string;
  readonly at: number;
  /** Version of the definition in which `before` and `after` are encoded. */
  readonly dataVersion: number;
}

/**
 * The change of an entry by the command that a state is applying. Recent changes are kept, so V8 would create a literal in its old generation.
 * There, it would keep its entries and their pages until a full garbage collection.
 */
export class Change implements StateChange {
  readonly in: string;
  readonly lineage: string;
  readonly at: number;
  readonly dataVersion: number;
  readonly key: SortKey;
  readonly index: number | undefined;
  readonly before: EncodedEntry | undefined;
  readonly after: EncodedEntry | undefined;
  readonly leaseEnded: Lease | undefined;

  constructor(
    state: Pick<StateChange, 'lineage' | 'at' | 'dataVersion'>,
    name: string,
    change: Pick<StateChange, 'key' | 'index' | 'before' | 'after'>,
    leaseEnded?: Lease,
  ) {
    this.in = name;
    this.lineage = state.lineage;
    this.at = state.at;
    this.dataVersion = state.dataVersion;
    this.key = copyKey(change.key);
    this.index = change.index;
    this.before = change.before;
    this.after = change.after;
    this.leaseEnded = leaseEnded;
  }
}

/** The removal of any number of entries by one operation. Its changes are created only when they are read. */
export interface Removal {
  readonly in: string;
  readonly at: number;
  /** Number of removed entries. */
  readonly count: number;
  changes(): Generator<StateChange, void, void>;
  /** Whether the entry with a key is among them. Only job queues have this function. */
  readonly has?: ((key: SortKey) => boolean) | undefined;
}
