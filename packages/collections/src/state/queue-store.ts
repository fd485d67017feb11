import { CommandRejectedError } from '@mosaik/groups';
import { DecodeError, type Sliced } from '@mosaik/primitives';
import type { EncodedEntry } from './change.ts';
import type { Limits, OperationResult, StoreOperation, TakenEntry } from './command.ts';
import { encodeKey, type StoredEntry } from './records.ts';
import {
  type CollectionKey,
  compareKeys,
  copyKey,
  isCollectionKey,
  keyBytes,
  type SortKey,
} from './sort-key.ts';
import {
  type EntryChange,
  type EntryStore,
  eachCandidate,
  estimateEvictions,
  type OperationContext,
  type Row,
} from './store.ts';
import { fullError, Table } from './table.ts';
import { isSameEntry } from './table-store.ts';

/** Position of an entry in the order of a queue. Among equal priorities, the oldest entry comes first. */
type QueuePlace = readonly [priority: CollectionKey, since: number, key: CollectionKey];

/** An entry of a priority queue. */
export interface QueueEntry extends EncodedEntry {
  readonly key: CollectionKey;
  readonly priority: CollectionKey;
  /** Token of the command that added the entry. See {@link OperationContext.token}. */
  readonly since: number;
}

/** A range of priorities. Includes `from`, but not `until`. */
export interface Priorities {
  readonly from?: CollectionKey | undefined;
  readonly until?: CollectionKey | undefined;
}

/** Number of places that a write checks while most places belong to removed entries. */
const SWEPT_PER_WRITE = 4;
/** Maximum number of places that one take deletes. Deleting them costs half of its time, so later writes remove the rest. */
const PLACES_PER_TAKE = 256;
/** Number of entries with the same priority that take about as long to read as a search for the oldest one. */
const RUN_MAX = 4;

/**
 * Stores priority queues.
 *
 * Invariant: `#places` has the place of each entry in `#table`, by key. It may also have places of entries that `deleteRange` or a
 * large take has removed. They cannot be observed, because `#table` has no entry there.
 */
export class QueueStore implements EntryStore {
  readonly #table: Table;
  /** See {@link placeIn}. With objects for a million places, the event loop paused for 200 ms. */
  readonly #places: Table;
  /** The key whose place was checked last. */
  #swept: SortKey | undefined;

  constructor(table: Table = Table.create(), places: Table = Table.create()) {
    this.#table = table;
    this.#places = places;
  }

  get size(): number {
    return this.#table.size;
  }

  get bytes(): number {
    return this.#table.bytes;
  }

  get(key: SortKey): QueueEntry | undefined {
    const indexed = this.#places.find(key);
    const place = indexed && placeIn(indexed);
    const entry = place && this.#table.get(place);
    return entry && queueEntry(place, entry);
  }

  /** The key of the first entry. Locks read it several times for each change, and an iteration would copy a page each time. */
  get firstKey(): CollectionKey | undefined {
    return this.size === 0 ? undefined : (this.#table.firstFrom([])?.key as QueuePlace | undefined)?.[2];
  }

  /** Entries by priority; among equals, the oldest first. */
  *entries({ from, until }: Priorities = {}): Generator<QueueEntry, undefined, void> {
    const range = { from: startOf(from), until: startOf(until) };
    for (const [place, entry] of this.#table.entries(range)) yield queueEntry(place as QueuePlace, entry);
  }

  /** The highest priority first; among equals, the oldest. */
  *entriesFromMax({ from, until }: Priorities = {}): Generator<QueueEntry, undefined, void> {
    const table = this.#table.clone();
    for (let end = startOf(until); ;) {
      const priority = yield* untilLongRun(table.entries({ from: startOf(from), until: end, reverse: true }));
      if (priority === undefined) return;
      for (const [place, entry] of table.entries({
        from: [priority],
        until: [priority, Number.POSITIVE_INFINITY],
      }))
        yield queueEntry(place as QueuePlace, entry);
      end = [priority];
    }
  }

  *apply(operation: StoreOperation, context: OperationContext): Sliced<OperationResult> {
    switch (operation.type) {
      case 'enqueue':
        return yield* this.#put({ ...operation, since: context.token }, context);
      case 'setPriority':
      case 'setValue': {
        const before = this.get(operation.key);
        return before === undefined ? {} : yield* this.#put({ ...before, ...operation }, context);
      }
      case 'takeMin':
        return { taken: yield* this.#take(this.entries().take(operation.count), context) };
      case 'takeMax':
        return { taken: yield* this.#take(this.entriesFromMax().take(operation.count), context) };
      case 'delete': {
        const before = this.get(operation.key);
        if (before !== undefined) this.#remove(before, context);
        return { before: before?.value };
      }
      case 'deleteRange':
        return this.#deleteRange(operation, context);
      default:
        throw new CommandRejectedError('other-kind', 'a priority queue has no such operation');
    }
  }

  estimateChanges(operation: StoreOperation, limits: Limits): number {
    if ('count' in operation) return Math.min(operation.count, this.size);
    const values = 'value' in operation ? [operation.value] : [];
    return estimateEvictions(this, { values, limits, sizes: this.#sizes(operation, limits) });
  }

  *#sizes(operation: StoreOperation, limits: Limits): Generator<number, void, void> {
    const replaced = 'key' in operation ? this.get(operation.key) : undefined;
    if (replaced !== undefined) yield replaced.value.length;
    for (const entry of this.#evictionOrder(limits)) yield keyBytes(placeOf(entry)) + entry.value.length;
  }

  #evictionOrder({ whenFull }: Limits): Generator<QueueEntry, undefined, void> {
    return whenFull === 'evictMax' ? this.entriesFromMax() : this.entries();
  }

  clone(): QueueStore {
    return new QueueStore(this.#table.clone(), this.#places.clone());
  }

  createEmpty(): QueueStore {
    return new QueueStore();
  }

  *differencesFrom(earlier: EntryStore | undefined): Generator<EntryChange | undefined, void, void> {
    const old = earlier instanceof QueueStore ? earlier : new QueueStore();
    yield* eachCandidate(old.#table.entriesNotIn(this.#table), ([place, entry]) => {
      const before = queueEntry(place as QueuePlace, entry);
      return this.get(before.key) === undefined ? { key: before.key, before, after: undefined } : undefined;
    });
    yield* eachCandidate(this.#table.entriesNotIn(old.#table), ([place, entry]) => {
      const after = queueEntry(place as QueuePlace, entry);
      const before = old.get(after.key);
      const isSame = before?.since === after.since && isSameEntry(before, after);
      return isSame ? undefined : { key: after.key, before, after };
    });
  }

  *rows(): Generator<Row, void, void> {
    for (const { key, priority, since, value, at, by } of this.entries())
      yield [key, priority, since, value, at, by];
  }

  restore([key, priority, since, value, at, by]: Row): void {
    const isEntry = isCollectionKey(key) && isCollectionKey(priority) && typeof since === 'number';
    if (!isEntry || !(value instanceof Uint8Array) || typeof at !== 'number')
      throw new DecodeError('malformed', 'not an entry of a priority queue');
    this.#add([priority, since, key], { value, at, by: by as string });
  }

  /** Returns the stored copy of the entry. */
  #add(place: QueuePlace, entry: EncodedEntry): EncodedEntry {
    const [priority, since, key] = place;
    this.#places.put(key, { value: encodeKey(priority), at: since, by: '' });
    return this.#table.put(place, entry).after;
  }

  *#put(
    { key, priority, since, value }: Pick<QueueEntry, 'key' | 'priority' | 'since' | 'value'>,
    context: OperationContext,
  ): Sliced<OperationResult> {
    const { at, by, changed } = context;
    const before = this.get(key);
    const place = copyKey([priority, since, key]) as unknown as QueuePlace;
    this.#requireRoom({ before, size: keyBytes(place) + value.length }, context);
    if (before !== undefined) this.#table.delete(placeOf(before));
    const after = queueEntry(place, this.#add(place, { value, at, by }));
    this.#sweep();
    changed({ key, before, after });
    return { before: before?.value, taken: yield* this.#evict(context) };
  }

  /** @throws {CommandRejectedError} `full`, before anything has changed. */
  #requireRoom(
    { before, size }: { readonly before: QueueEntry | undefined; readonly size: number },
    { limits: { maxEntries, maxBytes, whenFull } }: OperationContext,
  ): void {
    const freed = before === undefined ? 0 : keyBytes(placeOf(before)) + before.value.length;
    // A queue may exceed limits that were lowered. It then accepts the changes that do not enlarge it.
    const isFull =
      (before === undefined && this.size >= maxEntries) ||
      (size > freed && this.bytes - freed + size > maxBytes);
    if (whenFull === 'reject' ? isFull : size > maxBytes) throw fullError({ maxEntries, maxBytes });
  }

  *#evict(context: OperationContext): Sliced<TakenEntry[]> {
    const { maxEntries, maxBytes, whenFull } = context.limits;
    const evicted: TakenEntry[] = [];
    const isFull = (): boolean => this.size > maxEntries || this.bytes > maxBytes;
    if (whenFull === 'reject' || !isFull()) return evicted;
    for (const entry of this.#evictionOrder(context.limits)) {
      evicted.push(this.#remove(entry, context));
      if (!isFull()) break;
      if (context.endsSlice()) yield;
    }
    return evicted;
  }

  *#take(entries: Iterable<QueueEntry>, context: OperationContext): Sliced<TakenEntry[]> {
    const taken: TakenEntry[] = [];
    for (const entry of entries) {
      taken.push(this.#remove(entry, context, { keepsPlace: taken.length >= PLACES_PER_TAKE }));
      if (context.endsSlice()) yield;
    }
    return taken;
  }

  #deleteRange({ from, until }: Priorities, { removed }: OperationContext): OperationResult {
    const former = new QueueStore(this.#table.clone());
    this.#table.deleteRange({ from: startOf(from), until: startOf(until) });
    const count = former.size - this.size;
    removed(count, () =>
      former.entries({ from, until }).map((before) => ({ key: before.key, before, after: undefined })),
    );
    return { changed: count };
  }

  /** Deletes some places of removed entries. */
  #sweep(): void {
    for (let left = SWEPT_PER_WRITE; left > 0 && this.#places.size > 2 * this.size; left--) {
      const next =
        this.#swept === undefined
          ? this.#places.firstFrom(Number.NEGATIVE_INFINITY)
          : this.#places.firstFrom(this.#swept, 'exclusive');
      this.#swept = next?.key;
      if (next !== undefined && this.#table.find(placeIn(next)) === undefined) this.#places.delete(next.key);
    }
  }

  #remove(before: QueueEntry, { changed }: OperationContext, { keepsPlace = false } = {}): TakenEntry {
    const { key, priority, value } = before;
    if (!keepsPlace) this.#places.delete(key);
    this.#table.delete(placeOf(before));
    changed({ key, before, after: undefined });
    return [key, priority, value];
  }
}

/**
 * Takes entries in descending order, and yields each run with the same priority in ascending order. Stops before a run that is too long to
 * be buffered, and returns its priority.
 */
function* untilLongRun(
  reversed: Iterable<[SortKey, EncodedEntry]>,
): Generator<QueueEntry, CollectionKey | undefined, void> {
  const run: QueueEntry[] = [];
  for (const [place, stored] of reversed) {
    const entry = queueEntry(place as QueuePlace, stored);
    if (run[0] !== undefined && compareKeys(run[0].priority, entry.priority) !== 0)
      yield* run.splice(0).reverse();
    if (run.push(entry) > RUN_MAX) return entry.priority;
  }
  yield* run.reverse();
  return undefined;
}

function queueEntry([priority, since, key]: QueuePlace, { value, at, by }: EncodedEntry): QueueEntry {
  return { key, priority, since, value, at, by };
}

/** Decodes an entry of the index of places. Its value is the priority, and its position is the token. */
function placeIn({ valueAsKey, at, key }: StoredEntry): QueuePlace {
  return [valueAsKey as CollectionKey, at, key as CollectionKey];
}

function placeOf({ priority, since, key }: QueueEntry): QueuePlace {
  return [priority, since, key];
}

/** Returns a key that precedes all entries with the given priority. */
function startOf(priority: CollectionKey | undefined): CollectionKey | undefined {
  return priority === undefined ? undefined : [priority];
}
