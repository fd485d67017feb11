import { encodeKey, type StoredEntry } from './records.ts';
import { keyBytes, type SortKey } from './sort-key.ts';
import { Table } from './table.ts';
import { createTree, type Tree } from './tree.ts';

/** A lease whose only term is its duration. Snapshots depend on the order of these fields. */
export interface TimedLease {
  readonly forMs: number;
  readonly at: number;
  readonly by: string;
}

/** The name of a collection, and the key of an entry. */
export type LeasePlace = readonly [name: string, key: SortKey];

const PAGED_KEY_BYTES_MAX = 256;

/** Whether the key of a lease is stored in pages. Objects can share a larger one, and need not decode it for each check. */
export function isPaged(place: SortKey): boolean {
  return keyBytes(place) <= PAGED_KEY_BYTES_MAX;
}

interface OwnedTable {
  /** Identifies the leases that may change the table. Their clones copy it first. */
  readonly owner: object;
  readonly table: Table;
}

/**
 * Stores timed leases in pages, because a cache has one for each entry. With a million objects, garbage collections took over 100 ms.
 *
 * Invariant: no table is empty.
 */
export class TimedLeases {
  /** By the name of the collection. */
  readonly #tables: Tree<OwnedTable>;
  #owner = {};
  #size: number;

  constructor(tables: Tree<OwnedTable> = createTree(), size = 0) {
    this.#tables = tables;
    this.#size = size;
  }

  get size(): number {
    return this.#size;
  }

  /** Returns an independent copy in O(1). */
  clone(): TimedLeases {
    this.#owner = {};
    return new TimedLeases(this.#tables.clone(), this.#size);
  }

  get([name, key]: LeasePlace): TimedLease | undefined {
    const entry = this.#tables.get(name)?.table.find(key);
    return entry && leaseOf(entry);
  }

  /** Yields the leases in the order of their places. They must not change during the iteration. */
  *entries(from?: LeasePlace): Generator<[LeasePlace, TimedLease], void, void> {
    for (const [name, { table }] of this.#tables.entries(from?.[0]))
      for (const [key, entry] of table.entries({ from: name === from?.[0] ? from[1] : undefined }))
        yield [[name as string, key], leaseOf(entry)];
  }

  set([name, key]: LeasePlace, { forMs, at, by }: TimedLease): void {
    const { before } = this.#owned(name).put(key, { value: encodeKey(forMs), at, by });
    if (before === undefined) this.#size++;
  }

  delete([name, key]: LeasePlace): void {
    if (!this.#tables.has(name)) return;
    const table = this.#owned(name);
    if (table.delete(key) !== undefined) this.#size--;
    if (table.size === 0) this.#tables.delete(name);
  }

  deleteAllOf(name: string): void {
    this.#size -= this.#tables.get(name)?.table.size ?? 0;
    this.#tables.delete(name);
  }

  #owned(name: string): Table {
    const known = this.#tables.get(name);
    if (known?.owner === this.#owner) return known.table;
    const table = known?.table.clone() ?? Table.create();
    this.#tables.set(name, { owner: this.#owner, table });
    return table;
  }
}

function leaseOf(entry: StoredEntry): TimedLease {
  return { forMs: entry.valueAsKey as number, at: entry.at, by: entry.by };
}
