import { CommandRejectedError } from '@mosaik/groups';
import { runAtOnce, type Sliced } from '@mosaik/primitives';
import { Change, type Removal, type StateChange } from './change.ts';
import {
  type CollectionKind,
  type Command,
  type CommandCondition,
  type CommandOperation,
  type CommandResult,
  type Creation,
  isSingle,
  type Limits,
  type OperationResult,
} from './command.ts';
import { holds } from './condition.ts';
import { CONVERTED_PER_SLICE, type Conversions, conversionCostOf, convertedStore } from './conversion.ts';
import { createStore } from './create-store.ts';
import { LEASE_AGES, type Lease, type LeaseRow, leaseKey } from './lease.ts';
import { grantLease, Leases } from './leases.ts';
import { currentLease, deleteRemovedLeases } from './removed-leases.ts';
import { sliceRules } from './slice-rules.ts';
import { copyKey, type SortKey } from './sort-key.ts';
import type { EntryChange, EntryStore, OperationContext } from './store.ts';
import { TableStore } from './table-store.ts';
import { earliestToken } from './token.ts';
import { replaceLeases } from './written-leases.ts';

/** A collection as stored in its group. A state keeps this object as long as the collection exists. */
export interface StoredCollection {
  readonly kind: CollectionKind;
  limits: Limits;
  store: EntryStore;
  /** Log position of the last command that changed the collection. */
  changedAt: number;
  /** Peer id of the node that sent this command. Undefined if the command created the collection. */
  changedBy: string | undefined;
}

/** Returns the last command that wrote or removed an entry of a collection. Undefined if there was none. */
export function lastWriteOf(
  collection: StoredCollection | undefined,
): { readonly at: number; readonly by: string } | undefined {
  if (collection?.changedBy === undefined) return undefined;
  return { at: collection.changedAt, by: collection.changedBy };
}

/** Maximum number of peer ids that are remembered, to store each only once. */
const WRITERS_MAX = 1_000;

/** Called with each change that a command makes. */
export type OnChange = (change: StateChange | Removal) => void;

/** The replicated state of one group: its collections by name. */
export class GroupState {
  readonly collections: Map<string, StoredCollection>;
  /** Log position of the last applied command. */
  at: number;
  /** Identifies the founding from which the state descends. Empty until the first collection is created. */
  lineage: string;
  /** The first position that is not also in the lineage from which the group was recovered. */
  lineageFrom: number;
  /** Number of recoveries of the group that the lineage takes into account. */
  epoch: number;
  leases: Leases;
  /** Collects granted and renewed leases for the `LeaseKeeper`. Becomes undefined if it has to scan all leases. Not replicated. */
  newLeases: LeaseRow[] | undefined;
  /** Collects the names of the collections that operations address. Undefined if all may have changed. Not replicated. */
  touched: Set<string> | undefined;
  /** Difference between the last token and its log position. Never decreases. See {@link OperationContext.token}. */
  tokenOffset: number;
  /** Version of the definition in which values are encoded. */
  dataVersion: number;
  /** One copy of each writer's peer id. Every command contains it again, and the copies would take more memory than small values. */
  readonly #writers = new Map<string, string>();
  /** Log position of the command before the last one. A recovery skips many positions. */
  #before = 0;
  /** Time of the command that is being applied. */
  #now = 0;
  #items = 0;
  readonly #endsSlice = (): boolean => ++this.#items % sliceRules.itemsPerSlice === 0;

  constructor({
    collections = new Map(),
    at = 0,
    lineage = '',
    lineageFrom = 0,
    leases = new Leases(),
    dataVersion = 1,
    epoch = 0,
    tokenOffset = 0,
  }: Partial<GroupState> = {}) {
    this.leases = leases;
    this.tokenOffset = tokenOffset;
    this.dataVersion = dataVersion;
    this.epoch = epoch;
    this.collections = collections;
    this.at = at;
    this.lineage = lineage;
    this.lineageFrom = lineageFrom;
  }

  /** Returns an independent copy of the state, with all collections or only the named ones. Takes O(1) for each collection. */
  clone(names: Iterable<string> = this.collections.keys()): GroupState {
    const collections = new Map<string, StoredCollection>();
    for (const name of names) {
      const collection = this.collections.get(name);
      if (collection !== undefined) collections.set(name, { ...collection, store: collection.store.clone() });
    }
    return new GroupState({
      collections,
      at: this.at,
      lineage: this.lineage,
      lineageFrom: this.lineageFrom,
      leases: this.leases.clone(),
      dataVersion: this.dataVersion,
      epoch: this.epoch,
      tokenOffset: this.tokenOffset,
    });
  }

  /**
   * Converts all values to a later version. The state changes in the last slice only, and no command may be applied before that.
   *
   * @throws when this is not possible. The state is then unchanged.
   */
  *migrate(conversions: Conversions, version: number): Sliced<void> {
    const copy = this.clone();
    for (; copy.dataVersion < version; copy.dataVersion++) yield* copy.#convert(conversions);
    for (const [name, { store }] of copy.collections)
      (this.collections.get(name) as StoredCollection).store = store;
    this.leases = copy.leases;
    this.newLeases = undefined;
    this.touched = undefined;
    this.dataVersion = version;
  }

  *#convert(conversions: Conversions): Sliced<void> {
    let inSlice = 0;
    for (const [name, collection] of this.collections) {
      if (!conversions.has(name) && name !== LEASE_AGES)
        throw new Error(`the space has a collection "${name}" that the definition of this node lacks`);
      const convert = conversions.get(name);
      if (convert === undefined) continue;
      // Small collections end no slice themselves.
      if (inSlice >= CONVERTED_PER_SLICE) {
        inSlice = 0;
        yield;
      }
      inSlice += conversionCostOf(collection.store);
      const { store, renamed } = yield* convertedStore(collection, convert, this.dataVersion);
      collection.store = store;
      yield* this.#renameLeases(name, renamed);
    }
  }

  *#renameLeases(name: string, renamed: readonly (readonly [from: SortKey, to: SortKey])[]): Sliced<void> {
    const moved: (readonly [to: SortKey, lease: Lease])[] = [];
    for (const [index, [from, to]] of renamed.entries()) {
      const place = leaseKey({ in: name, key: from });
      const lease = this.leases.get(place);
      if (lease !== undefined) moved.push([to, lease]);
      this.leases.delete(place);
      if ((index + 1) % CONVERTED_PER_SLICE === 0) yield;
    }
    for (const [index, [to, lease]] of moved.entries()) {
      this.leases.set(copyKey(leaseKey({ in: name, key: to })), lease);
      if ((index + 1) % CONVERTED_PER_SLICE === 0) yield;
    }
  }

  /**
   * Applies all operations of a command, or none. Without `onChange`, takes less time.
   *
   * @throws {CommandRejectedError} when an operation is rejected. The state is then unchanged.
   */
  apply(command: Command, at: number, onChange?: OnChange, now = 0): CommandResult {
    return (
      this.#applyPlainPut(command, at, onChange, now) ??
      runAtOnce(this.applyInSlices(command, at, onChange, now))
    );
  }

  /** Applies the most common command without generators, which would take longer than the write. Returns undefined for other commands. */
  #applyPlainPut(
    command: Command,
    at: number,
    onChange: OnChange | undefined,
    now: number,
  ): CommandResult | undefined {
    const put = command.do.length === 1 && command.if.length === 0 ? command.do[0] : undefined;
    if (put?.type !== 'put' || 'lease' in put || this.leases.size > 0) return undefined;
    const collection = this.collections.get(put.in);
    if (!(collection?.store instanceof TableStore)) return undefined;
    this.#begin(at, now);
    this.touched?.add(put.in);
    this.#advanceTokens();
    const by = this.#writerOf(command);
    const { before, after } = collection.store.table.put(
      put.key,
      { value: put.value, at, by },
      collection.limits,
    );
    collection.changedAt = at;
    collection.changedBy = by;
    onChange?.(new Change(this, put.in, { key: put.key, before, after }));
    return { at, lineage: this.lineage, results: [{ before: before?.value }] };
  }

  #begin(at: number, now: number): void {
    this.#before = this.at;
    this.at = at;
    this.#now = now;
  }

  #advanceTokens(): void {
    this.tokenOffset = Math.max(this.tokenOffset, earliestToken(this.#now) - this.at);
  }

  /** Like {@link GroupState.apply}. Between the slices, the state contains a part of the command, and must not be used. */
  *applyInSlices(command: Command, at: number, onChange?: OnChange, now = 0): Sliced<CommandResult> {
    this.#begin(at, now);
    const failed = command.if.findIndex((condition) => !this.#holds(condition, command));
    if (failed >= 0) {
      const { in: name, key } = command.if[failed] as CommandCondition;
      // A check of reads needs no value, and the group would keep it as a result.
      const needsValue = key !== undefined && command.do.length > 0;
      const found = needsValue ? this.collections.get(name)?.store.get(key)?.value : undefined;
      return { at, lineage: this.lineage, failed, found, results: [] };
    }
    const results = yield* this.#applyAll(command, at, onChange);
    return { at, lineage: this.lineage, results };
  }

  #holds(condition: CommandCondition, { lineage }: Command): boolean {
    if (condition.at !== undefined && lineage !== this.lineage) return false;
    return holds(condition, this.collections.get(condition.in));
  }

  #writerOf({ by }: Command): string {
    const known = this.#writers.get(by);
    if (known !== undefined) return known;
    if (this.#writers.size >= WRITERS_MAX) this.#writers.clear();
    this.#writers.set(by, by);
    return by;
  }

  *#applyAll(command: Command, at: number, onChange?: OnChange): Sliced<OperationResult[]> {
    const { lineage, do: operations } = command;
    const by = this.#writerOf(command);
    const undo = isSingle(operations) ? undefined : this.#savepoint(operations);
    const changes: (StateChange | Removal)[] = [];
    try {
      const context = { at, by, lineage, changes, isObserved: onChange !== undefined };
      const results: OperationResult[] = [];
      for (const operation of operations) {
        results.push(yield* this.#applyOne(operation, context));
        if (this.#endsSlice()) yield;
      }
      if (onChange !== undefined) for (const change of changes) onChange(change);
      return results;
    } catch (thrown) {
      undo?.();
      throw thrown;
    }
  }

  /** Returns a function that undoes the operations if one of them is rejected. */
  #savepoint(operations: readonly CommandOperation[]): () => void {
    const names = new Set(operations.map((operation) => operation.in));
    const saved = [...names].map((name) => {
      const collection = this.collections.get(name);
      return [name, collection && { ...collection, store: collection.store.clone() }] as const;
    });
    const { lineage, lineageFrom, epoch } = this;
    const leases = this.leases.clone();
    return () => {
      this.leases = leases;
      Object.assign(this, { lineage, lineageFrom, epoch });
      for (const [name, collection] of saved) {
        if (collection === undefined) this.collections.delete(name);
        else Object.assign(this.collections.get(name) as StoredCollection, collection);
      }
    };
  }

  *#applyOne(
    operation: CommandOperation,
    command: Pick<Command, 'by' | 'lineage'> & {
      readonly at: number;
      readonly changes: (StateChange | Removal)[];
      readonly isObserved: boolean;
    },
  ): Sliced<OperationResult> {
    const { at, by, changes } = command;
    const name = operation.in;
    this.touched?.add(name);
    if (operation.type === 'create') return this.#create(name, operation, at);
    if (operation.type === 'renew') return this.#renew(operation, { at, by });
    const collection = this.collections.get(name);
    if (collection === undefined)
      throw new CommandRejectedError('unknown-collection', `the group has no collection "${name}"`);
    const isEnd = operation.type === 'endLease';
    const leaseEnded = isEnd && command.lineage === this.lineage ? currentLease(this, operation) : undefined;
    // The lease may have been renewed since that position.
    if (isEnd && leaseEnded?.at !== operation.at) return { changed: 0 };
    const first = changes.length;
    const hasLeases = 'lease' in operation || this.leases.size > 0;
    const needsChanges = command.isObserved || hasLeases;
    let hasChanged = false;
    this.#advanceTokens();
    const context: OperationContext = {
      at,
      by,
      limits: collection.limits,
      now: this.#now,
      token: at + this.tokenOffset,
      endsSlice: this.#endsSlice,
      changed: (change) => {
        hasChanged = true;
        if (needsChanges) changes.push(new Change(this, name, change, leaseEnded));
      },
      removed: (count, entries, has) => {
        if (count === 0) return;
        hasChanged = true;
        const removal = { ...this.#removalOf(name, count, entries), has };
        changes.push(removal);
        if (operation.type === 'deleteRange') deleteRemovedLeases(this, removal);
      },
    };
    const result =
      operation.type === 'clear' && collection.kind !== 'queue'
        ? this.#clear(name, collection, context)
        : yield* collection.store.apply(isEnd ? { type: 'delete', key: operation.key } : operation, context);
    if (hasChanged) {
      collection.changedAt = at;
      collection.changedBy = by;
    }
    if (hasLeases)
      yield* replaceLeases(this, operation, { collection, changes: changes.slice(first), context });
    return result;
  }

  #clear(name: string, collection: StoredCollection, { removed }: OperationContext): OperationResult {
    const { kind, store: former } = collection;
    collection.store = createStore(kind);
    this.leases.deleteAllOf(name);
    removed(former.size, () => createStore(kind).differencesFrom(former));
    return { changed: former.size };
  }

  #removalOf(name: string, count: number, entries: () => Iterable<EntryChange | undefined>): Removal {
    const { lineage, at, dataVersion } = this;
    function* changes(): Generator<StateChange, void, void> {
      for (const change of entries())
        if (change !== undefined) yield { in: name, lineage, at, dataVersion, ...change };
    }
    return { in: name, at, count, changes };
  }

  #renew(
    entry: { readonly in: string; readonly key: SortKey },
    { at, by }: { readonly at: number; readonly by: string },
  ): OperationResult {
    const lease = currentLease(this, entry);
    if (lease?.by !== by) return { changed: 0 };
    grantLease(this, leaseKey(entry), { ...lease, at });
    return { changed: 1 };
  }

  #create(name: string, { kind, limits, lineage, epoch, from }: Creation, at: number): OperationResult {
    const existing = this.collections.get(name);
    if (existing !== undefined && existing.kind !== kind)
      throw new CommandRejectedError('other-kind', `the collection "${name}" is of another kind`);
    if (this.lineage === '' || epoch > this.epoch) {
      Object.assign(this, { lineage, lineageFrom: from ?? this.#before + 1, epoch });
      // The lineage concerns all collections.
      this.touched = undefined;
    }
    if (existing !== undefined) {
      if (limits.version <= existing.limits.version) return { changed: 0 };
      existing.limits = limits;
      return { changed: 1 };
    }
    this.collections.set(name, {
      kind,
      limits,
      store: createStore(kind),
      changedAt: at,
      changedBy: undefined,
    });
    return { changed: 1 };
  }
}
