import { CommandRejectedError } from '@mosaik/groups';
import { DecodeError, type Sliced } from '@mosaik/primitives';
import type { EncodedEntry } from './change.ts';
import type { OperationResult, StoreOperation } from './command.ts';
import { compareBytes, isSortKey, type SortKey } from './sort-key.ts';
import {
  type EntryChange,
  type EntryStore,
  eachCandidate,
  type OperationContext,
  type Row,
} from './store.ts';
import { Table } from './table.ts';

const NO_VALUE = new Uint8Array(0);

/** Stores maps, sets, cells and onces. */
export class TableStore implements EntryStore {
  readonly table: Table;

  constructor(table: Table = Table.create()) {
    this.table = table;
  }

  get size(): number {
    return this.table.size;
  }

  get bytes(): number {
    return this.table.bytes;
  }

  get(key: SortKey): EncodedEntry | undefined {
    return this.table.get(key);
  }

  *apply(operation: StoreOperation, context: OperationContext): Sliced<OperationResult> {
    switch (operation.type) {
      case 'put':
        return { before: this.#put(operation.key, operation.value, context)?.value };
      case 'putAll':
        for (const entry of operation.entries) {
          this.#put(entry[0], entry[1], context);
          if (context.endsSlice()) yield;
        }
        return { changed: operation.entries.length };
      case 'addAll':
        return yield* changeEach(operation.keys, context, (key) => this.#add(key, context));
      case 'delete':
        return { before: this.#delete(operation.key, context)?.value };
      case 'deleteAll':
        return yield* changeEach(operation.keys, context, (key) => this.#delete(key, context) !== undefined);
      default:
        throw new CommandRejectedError('other-kind', 'the collection has no such operation');
    }
  }

  clone(): TableStore {
    return new TableStore(this.table.clone());
  }

  createEmpty(): TableStore {
    return new TableStore();
  }

  *differencesFrom(earlier: EntryStore | undefined): Generator<EntryChange | undefined, void, void> {
    const [old, now] = [earlier instanceof TableStore ? earlier.table : Table.create(), this.table];
    yield* eachCandidate(old.entriesNotIn(now), ([key, before]) =>
      now.get(key) === undefined ? { key, before, after: undefined } : undefined,
    );
    yield* eachCandidate(now.entriesNotIn(old), ([key, after]) => {
      const before = old.get(key);
      return before === undefined || !isSameEntry(before, after) ? { key, before, after } : undefined;
    });
  }

  *rows(): Generator<Row, void, void> {
    for (const [key, { value, at, by }] of this.table.entries()) yield [key, value, at, by];
  }

  restore([key, value, at, by]: Row): void {
    if (!isSortKey(key) || !(value instanceof Uint8Array) || typeof at !== 'number')
      throw new DecodeError('malformed', 'not an entry of a table');
    this.table.put(key, { value, at, by: by as string });
  }

  #put(
    key: SortKey,
    value: Uint8Array,
    { at, by, limits, changed }: OperationContext,
  ): EncodedEntry | undefined {
    const { before, after } = this.table.put(key, { value, at, by }, limits);
    changed({ key, before, after });
    return before;
  }

  #add(key: SortKey, context: OperationContext): boolean {
    // Not `get`, because writes would fill the cache of reads on all members.
    if ((this.table.known(key) ?? this.table.find(key)) !== undefined) return false;
    this.#put(key, NO_VALUE, context);
    return true;
  }

  #delete(key: SortKey, { changed }: OperationContext): EncodedEntry | undefined {
    const before = this.table.delete(key);
    if (before !== undefined) changed({ key, before, after: undefined });
    return before;
  }
}

/** Counts the keys for which `change` returns true. */
function* changeEach(
  keys: readonly SortKey[],
  { endsSlice }: OperationContext,
  change: (key: SortKey) => boolean,
): Sliced<OperationResult> {
  let changed = 0;
  for (const key of keys) {
    if (change(key)) changed++;
    if (endsSlice()) yield;
  }
  return { changed };
}

/** Positions of different log lineages may be the same. */
export function isSameEntry(a: EncodedEntry, b: EncodedEntry): boolean {
  return a === b || (a.at === b.at && a.by === b.by && compareBytes(a.value, b.value) === 0);
}
