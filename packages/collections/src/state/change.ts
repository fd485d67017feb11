import type { Lease } from './lease.ts';
import type { SortKey } from './sort-key.ts';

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
