import { CommandRejectedError } from '@mosaik/groups';
import { ClosedError, InvalidArgumentError, requireWaitOptions, type WaitOptions } from '@mosaik/primitives';
import type { WriteCondition, Writer, Written } from '../definition.ts';
import type { SpaceParts } from '../space.ts';
import type { EncodedEntry } from '../state/change.ts';
import type { CommandCondition, CommandOperation, LeaseOperation, StoreOperation } from '../state/command.ts';
import { GroupState, lastWriteOf, type StoredCollection } from '../state/group-state.ts';
import { isSimpleKey, type SimpleKey } from '../state/place-cache.ts';
import type { SortKey } from '../state/sort-key.ts';
import type { EntryStore } from '../state/store.ts';
import type { Table } from '../state/table.ts';
import { TableStore } from '../state/table-store.ts';
import { createTree } from '../state/tree.ts';
import { type Version, versionOf } from '../version.ts';
import type { CollectionHandleOptions } from './handle.ts';
import { limitsUnchanged, mayDropEntries } from './hidden-entries.ts';
import { lazyParts } from './lazy-parts.ts';

type Context = Pick<CollectionHandleOptions, 'replica' | 'process'>;

/** One run of the function. Records its reads as conditions and its writes as operations. */
export class TransactionAttempt {
  /** The replicated state that the function reads, without its own writes. */
  readonly base: GroupState;
  readonly version: Version;
  readonly context: Context;
  /** The state including the writes so far. Contains only the collections that were used. */
  readonly own: GroupState;
  readonly conditions: CommandCondition[] = [];
  readonly operations: CommandOperation[] = [];
  readonly #pending: Promise<unknown>[] = [];
  readonly #writers: PartWriter[] = [];
  readonly #wasMigrated: boolean;
  readonly #limitsUnchanged: CommandCondition;
  isOver = false;

  constructor(context: Context) {
    this.context = context;
    this.base = context.replica.state;
    this.version = versionOf(this.base);
    this.#wasMigrated = context.replica.isMigrated;
    this.#limitsUnchanged = limitsUnchanged(this.base);
    const { at, lineage, leases, tokenOffset } = this.base;
    this.own = new GroupState({ at, lineage, leases: leases.clone(), tokenOffset });
  }

  run<Value>(parts: SpaceParts, change: (transaction: Readonly<Record<string, object>>) => Value): Value {
    try {
      return change(lazyParts(parts, (part) => this.#handleOf(part)));
    } catch (thrown) {
      // `written` will not await the writes, so their rejections would be unhandled.
      void Promise.allSettled(this.#pending);
      throw thrown;
    } finally {
      this.isOver = true;
    }
  }

  /** @throws the error of a write that was rejected. */
  async written(): Promise<void> {
    await Promise.all(this.#pending);
    for (const writer of this.#writers) writer.requireValidReads();
    // With other limits, the group would drop other entries than the private copy, and the reads would be wrong.
    if (this.conditions.some((read) => mayDropEntries(this.own.collections.get(read.in)?.kind)))
      this.conditions.push(this.#limitsUnchanged);
  }

  /** Whether the private copy has the limits of the replicated state. No condition covers those that reject writes. */
  get hasCurrentLimits(): boolean {
    const { collections } = this.context.replica.state;
    return this.own.collections
      .entries()
      .every(([name, { limits }]) => collections.get(name)?.limits.version === limits.version);
  }

  get hasWrites(): boolean {
    return this.#pending.length > 0;
  }

  /** Whether the function has written values of its version to data of an earlier one. Its comparisons and later reads were wrong then. */
  get mixesVersions(): boolean {
    return this.hasWrites && !this.#wasMigrated;
  }

  /** Whether the attempt has operations that may be sent to the group. */
  get needsCommand(): boolean {
    return this.operations.length > 0 && !this.mixesVersions;
  }

  #handleOf({ name, kind }: SpaceParts[string]): object {
    const part = new PartWriter(this, name);
    this.#writers.push(part);
    // Copying the reads with their accessors would take a third of the time of a small transaction.
    const handle = kind.reads(part) as Record<string, unknown>;
    for (const [write, run] of Object.entries(kind.writes(part))) {
      handle[write] = (...options: unknown[]): void => {
        if (this.isOver) throw new ClosedError('the transaction is over, because its function has returned');
        this.#pending.push((run as (...options: unknown[]) => Promise<unknown>)(...options));
        // Later reads would be wrong, and a loop that depends on them might not end.
        if (this.mixesVersions)
          throw new ClosedError(
            'a migration is pending, and the transaction runs again after it. Do not catch this error',
          );
      };
    }
    return handle;
  }
}

/** One collection in a transaction. Writes take effect on a private copy, which is created only if a read or a condition depends on them. */
class PartWriter implements Writer {
  readonly live = undefined;
  readonly #attempt: TransactionAttempt;
  readonly #name: string;
  readonly #readSimpleKeys = new Set<SimpleKey>();
  readonly #readOtherKeys = createTree<true>();
  #hasReadAll = false;
  /** Whether the effect of an earlier write depends on entries that were not read. A read of one entry then depends on them, too. */
  #dependsOnAll = false;
  /** The error of the first write that the private copy has rejected. */
  #rejection: CommandRejectedError | undefined;
  #copy: StoredCollection | undefined;
  /** The writes from before the private copy exists. */
  readonly #deferred: (readonly CommandOperation[])[] = [];
  /** The keys of these writes. Undefined if they may change other entries, too. */
  #deferredKeys: Set<SortKey> | undefined = new Set();
  #tracked: EntryStore | undefined;

  constructor(attempt: TransactionAttempt, name: string) {
    this.#attempt = attempt;
    this.#name = name;
  }

  get runtime(): Writer['runtime'] {
    return this.#attempt.context.replica.runtime;
  }

  get dataVersion(): number {
    return this.#attempt.base.dataVersion;
  }

  get lastWrite(): Writer['lastWrite'] {
    this.#readAll();
    return lastWriteOf(this.#own);
  }

  get process(): Writer['process'] {
    return this.#attempt.context.process;
  }

  /** Store that records each read as a condition. */
  get store(): EntryStore {
    if (this.#base.store instanceof TableStore) {
      this.#tracked ??= this.#trackedTable();
      return this.#tracked;
    }
    this.#readAll();
    return this.#own.store;
  }

  get lineage(): string {
    return this.#attempt.base.lineage;
  }

  isCommitted(key: SortKey): boolean {
    return this.#base.store.get(key) !== undefined;
  }

  /** @throws {CommandRejectedError} when the private copy rejected a write that reads depend on. Otherwise a group with higher limits would commit wrong reads. */
  requireValidReads(): void {
    if (this.#rejection !== undefined && this.#hasReadAll) throw this.#rejection;
  }

  async until(): Promise<void> {
    throw new InvalidArgumentError('change', 'must not wait', 'one that does');
  }

  /** The first attempt succeeds, because no other write changes the private copy. */
  async retry<T>(_key: SortKey, attempt: () => Promise<T | undefined>): Promise<T> {
    return (await attempt()) as T;
  }

  async run(
    operations: readonly (LeaseOperation | StoreOperation)[],
    options?: WaitOptions,
    conditions: readonly WriteCondition[] = [],
  ): Promise<Written> {
    requireWaitOptions(options);
    const attempt = this.#attempt;
    if (attempt.isOver) throw new ClosedError('the transaction is over');
    for (const { key } of conditions) {
      if (key === undefined) this.#readAll();
      else this.#readKey(key);
    }
    const named = operations.map((operation) => ({ in: this.#name, ...operation }));
    const isDeferred = conditions.length === 0 && this.#defer(named);
    const { failed, found, results } = isDeferred ? NO_RESULTS : this.#apply(named, conditions);
    if (failed === undefined) attempt.operations.push(...named);
    return { version: attempt.version, failed, found, results };
  }

  put(key: SortKey, value: Uint8Array): Written {
    const attempt = this.#attempt;
    if (attempt.isOver) throw new ClosedError('the transaction is over');
    const operation = { in: this.#name, type: 'put', key, value } as const;
    const operations = [operation];
    if (!this.#defer(operations)) this.#apply(operations);
    attempt.operations.push(operation);
    return { version: attempt.version, failed: undefined, found: undefined, results: NO_RESULTS.results };
  }

  /** Returns whether a write can wait for the private copy. A transaction does not return the results of its writes. */
  #defer(operations: readonly CommandOperation[]): boolean {
    if (this.#copy !== undefined) return false;
    this.#deferred.push(operations);
    for (const operation of operations)
      if (operation.type === 'put' && isSimpleKey(operation.key)) this.#deferredKeys?.add(operation.key);
      else this.#deferredKeys = undefined;
    return true;
  }

  /** Whether the transaction has certainly not written an entry. */
  #isUnchanged(key: SortKey): boolean {
    return this.#copy === undefined && isSimpleKey(key) && this.#deferredKeys?.has(key) === false;
  }

  #apply(operations: readonly CommandOperation[], conditions: readonly WriteCondition[] = []): Applied {
    const { context, own, base } = this.#attempt;
    void this.#own;
    const command = {
      by: context.replica.by,
      lineage: own.lineage,
      if: conditions.map((condition) => ({ in: this.#name, ...condition })),
      do: operations,
    };
    this.#dependsOnAll ||= operations.some(({ type }) => this.#mayTake(type));
    try {
      // All writes share one position, as in the group. It decides the order of equal priorities.
      const { failed, found, results } = own.apply(command, base.at + 1);
      return { failed, found, results };
    } catch (thrown) {
      if (!(thrown instanceof CommandRejectedError)) throw thrown;
      // Without dependent reads, the group decides with its own, possibly newer state.
      this.#rejection ??= thrown;
      this.#dependsOnAll = true;
      return NO_RESULTS;
    }
  }

  /** Whether an operation may remove entries that it does not name. */
  #mayTake(type: CommandOperation['type']): boolean {
    const { whenFull = 'reject' } = this.#base.limits;
    return type === 'takeMin' || type === 'takeMax' || (type === 'enqueue' && whenFull !== 'reject');
  }

  get #base(): StoredCollection {
    const base = this.#attempt.base.collections.get(this.#name);
    if (base === undefined) throw new ClosedError(`the group has no collection "${this.#name}" yet`);
    return base;
  }

  get #own(): StoredCollection {
    if (this.#copy !== undefined) return this.#copy;
    const base = this.#base;
    this.#copy = { ...base, store: base.store.clone() };
    this.#attempt.own.collections.set(this.#name, this.#copy);
    for (const operations of this.#deferred) this.#apply(operations);
    return this.#copy;
  }

  #trackedTable(): EntryStore {
    const whole = (): TableStore => {
      this.#readAll();
      return this.#own.store as TableStore;
    };
    const table: Pick<Table, 'get' | 'known' | 'entries'> = {
      // Each read must be tracked by `get`.
      known: () => undefined,
      get: (key) => {
        const stored = this.#readKey(key);
        return this.#isUnchanged(key) ? stored : this.#own.store.get(key);
      },
      entries: (range) => whole().table.entries(range),
    };
    const tracked = {
      table,
      get size() {
        return whole().size;
      },
      rows: () => whole().rows(),
      createEmpty: () => new TableStore(),
    };
    return tracked as unknown as EntryStore;
  }

  /** Records the read of an entry. Returns the entry as it was before the transaction. */
  #readKey(key: SortKey): EncodedEntry | undefined {
    const stored = this.#base.store.get(key);
    // Applies the deferred writes, which may be rejected.
    if (!this.#isUnchanged(key)) void this.#own;
    if (this.#dependsOnAll) this.#readAll();
    if (!this.#hasReadAll && this.#isFirstRead(key))
      this.#attempt.conditions.push({ in: this.#name, key, at: stored?.at ?? 0 });
    return stored;
  }

  #isFirstRead(key: SortKey): boolean {
    if (!isSimpleKey(key)) return this.#readOtherKeys.set(key, true);
    return this.#readSimpleKeys.size < this.#readSimpleKeys.add(key).size;
  }

  #readAll(): void {
    if (this.#hasReadAll) return;
    this.#hasReadAll = true;
    const value = this.#base.store.settings;
    this.#attempt.conditions.push({ in: this.#name, at: this.#base.changedAt, ...(value && { value }) });
  }
}

type Applied = Pick<Written, 'failed' | 'found' | 'results'>;

const NO_RESULTS: Applied = { failed: undefined, found: undefined, results: [] };
