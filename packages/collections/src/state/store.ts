import type { Sliced } from '@mosaik/primitives';
import type { EncodedEntry, Removal, StateChange } from './change.ts';
import type { Limits, OperationResult, StoreOperation } from './command.ts';
import { sliceRules } from './slice-rules.ts';
import type { SortKey } from './sort-key.ts';

/** Context of an operation. It is the same on all members. */
export interface OperationContext {
  /** Position of the command in the log. */
  readonly at: number;
  /** Peer id of the node that sent the command. */
  readonly by: string;
  readonly limits: Limits;
  /** Time of the command, in ms since the Unix epoch. See {@link ApplyContext.now}. */
  readonly now: number;
  /**
   * Number that is larger than those of all earlier commands, whatever the clocks show. It is at least `now` in microseconds, and
   * therefore also larger than the tokens of an earlier group whose state was lost with its last member. It grows at least as much as `at`, which
   * skips many positions after a recovery, so the tokens of lost commands are not used again.
   */
  readonly token: number;
  /** Counts the work for one entry. Returns whether the operation should yield. */
  endsSlice(): boolean;
  changed(change: EntryChange): void;
  /** Reports the removal of entries, which ends their leases. `changes` may be called later, and several times. */
  removed(count: number, changes: () => Iterable<EntryChange | undefined>, has?: Removal['has']): void;
}

/** How one entry differs between two states. */
export type EntryChange = Pick<StateChange, 'key' | 'index' | 'before' | 'after'>;

/** Plain data that one entry is restored from. It ends with the encoded value, the log position and the writer. */
export type Row = readonly [unknown, ...unknown[], string];

/** Position of the encoded value in a row. */
export const VALUE_IN_ROW = -3;

/** The contents of one collection. There is one implementation for each way of storing entries. */
export interface EntryStore {
  readonly size: number;
  /** Total size of all keys and values in bytes. */
  readonly bytes: number;
  /** Summarises contents that are not entries, and whose changes do not count as changes of the collection. */
  readonly settings?: Uint8Array;
  get(key: SortKey): EncodedEntry | undefined;
  /**
   * Applies an operation.
   *
   * @throws {CommandRejectedError} when the operation is rejected. Operations on several entries may have changed some of them.
   */
  apply(operation: StoreOperation, context: OperationContext): Sliced<OperationResult>;
  /** Estimates how many entries an operation changes besides those that it lists. The result only affects when other events run. */
  estimateChanges?(operation: StoreOperation, limits: Limits, nowMs: number): number;
  /** Returns an independent copy, in O(1). */
  clone(): EntryStore;
  /** Returns an empty store of the same class. */
  createEmpty(): EntryStore;
  /**
   * Yields the changes from an earlier state to this one. Without an earlier state, starts from an empty one. Yields undefined for entries
   * that are unchanged, so that the caller can let other events run. If one state is a clone of the other, most of them are not read.
   */
  differencesFrom(earlier: EntryStore | undefined): Iterable<EntryChange | undefined>;
  /** All entries in order, for a snapshot. */
  rows(): Iterable<Row>;
  /** @throws {DecodeError} when the row is not valid for this store. */
  restore(row: Row): void;
}

/** No entry of a list or a priority queue is smaller, because its key contains a number. */
const ENTRY_BYTES_MIN = 8;

interface Addition {
  readonly values: readonly Uint8Array[];
  readonly limits: Limits;
  /** Yields the size of an entry that is replaced, and then those of the entries in the order of their eviction. */
  readonly sizes: Iterable<number>;
}

/**
 * Estimates how many more entries a store evicts than are added. The result may stop at the limit for large commands. An average size would not
 * do, because one large value may replace thousands of small ones.
 */
export function estimateEvictions({ size, bytes }: EntryStore, { values, limits, sizes }: Addition): number {
  if (limits.whenFull === 'reject') return 0;
  const byNumber = Math.max(0, size - limits.maxEntries);
  let excessBytes = values.reduce((sum, { length }) => sum + length, bytes - limits.maxBytes);
  if (excessBytes < ENTRY_BYTES_MIN * (sliceRules.minItems + values.length)) return byNumber;
  let count = -values.length;
  for (const entryBytes of sizes) {
    excessBytes -= entryBytes;
    if (++count >= sliceRules.minItems || excessBytes <= 0) break;
  }
  return Math.max(byNumber, count);
}

/** Yields the change of each entry that may differ between two states, or undefined. Undefined candidates stand for skipped entries. */
export function* eachCandidate<Candidate>(
  candidates: Iterable<Candidate | undefined>,
  changeOf: (candidate: Candidate) => EntryChange | undefined,
): Generator<EntryChange | undefined, void, void> {
  for (const candidate of candidates) yield candidate === undefined ? undefined : changeOf(candidate);
}
