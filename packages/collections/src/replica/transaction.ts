import { CommandRejectedError } from '@mosaik/groups';
import { ClosedError, InvalidArgumentError, requireWaitOptions, type WaitOptions } from '@mosaik/primitives';
import type { WriteCondition, Writer, Written } from '../definition.ts';
import type { WriteResult } from '../kinds/results.ts';
import type { SpaceParts } from '../space.ts';
import type { CommandCondition, CommandOperation, LeaseOperation, StoreOperation } from '../state/command.ts';
import { GroupState, lastWriteOf, type StoredCollection } from '../state/group-state.ts';
import type { SortKey } from '../state/sort-key.ts';
import type { EntryStore } from '../state/store.ts';
import type { Table } from '../state/table.ts';
import { TableStore } from '../state/table-store.ts';
import { createTree } from '../state/tree.ts';
import { type Version, versionOf } from '../version.ts';
import { type CollectionHandleOptions, closedError, compose } from './handle.ts';
import { lazyParts } from './lazy-parts.ts';

/** The transactions of a space. */
export class Transactions {
  readonly #parts: SpaceParts;
  readonly #options: Pick<CollectionHandleOptions, 'replica' | 'process' | 'closed'>;
  /** The state that is known to have all collections of the space. */
  #complete: GroupState | undefined;

  constructor(parts: SpaceParts, options: Pick<CollectionHandleOptions, 'replica' | 'process' | 'closed'>) {
    this.#parts = parts;
    this.#options = options;
  }

  /** Runs a function on one version of the state and applies its writes. Starts again if data that the function has read has changed. */
  async run<Value>(
    change: (transaction: Readonly<Record<string, object>>) => Value,
    { signal }: WaitOptions = {},
  ): Promise<WriteResult & { readonly value: Value }> {
    const { replica, process, closed } = this.#options;
    const ended = (): Error | undefined => (closed.aborted ? closedError('the space', closed) : undefined);
    using turn = replica.conflicts.begin([signal, closed]);
    while (true) {
      if (!this.#isComplete())
        await replica
          .condition('the collections of the space exist', () => this.#isComplete(), ended)
          .wait({ signal });
      const failure = ended();
      if (failure !== undefined) throw failure;
      const attempt = new TransactionAttempt({ replica, process });
      const value = attempt.run(this.#parts, change);
      const request = await attempt.request();
      if (request.do.length === 0) return { version: attempt.version, value };
      if (!replica.isMigrated) {
        await replica.migrated({ signal });
        continue;
      }
      const contended = turn.contended(request.if);
      if (contended.length > 0 && (await turn.takeIfWritten(contended, request.do))) continue;
      const { lineage, at, failed } = await replica.execute(request, { signal });
      if (failed === undefined) return { version: versionOf({ lineage, at }), value };
      await turn.takeIfWritten(request.if.slice(failed, failed + 1), request.do);
    }
  }

  #isComplete(): boolean {
    const { state } = this.#options.replica;
    if (
      this.#complete !== state &&
      Object.values(this.#parts).every(({ name }) => state.collections.has(name))
    )
      this.#complete = state;
    return this.#complete === state;
  }
}

type Context = Pick<CollectionHandleOptions, 'replica' | 'process'>;

/** One run of the function. Records its reads as conditions and its writes as operations. */
class TransactionAttempt {
  /** The state as it is while the function runs. */
  readonly base: GroupState;
  readonly version: Version;
  readonly context: Context;
  /** The state including the writes so far. Contains only the collections that were used. */
  readonly own: GroupState;
  readonly conditions: CommandCondition[] = [];
  readonly operations: CommandOperation[] = [];
  readonly #pending: Promise<unknown>[] = [];
  isOver = false;

  constructor(context: Context) {
    this.context = context;
    this.base = context.replica.state;
    this.version = versionOf(this.base);
    const { at, lineage, leases, tokenOffset } = this.base;
    this.own = new GroupState({ at, lineage, leases: leases.clone(), tokenOffset });
  }

  run<Value>(parts: SpaceParts, change: (transaction: Readonly<Record<string, object>>) => Value): Value {
    try {
      const value = change(lazyParts(parts, (part) => this.#handleOf(part)));
      if (typeof (value as { then?: unknown } | undefined)?.then === 'function')
        throw new InvalidArgumentError(
          'change',
          'must be a synchronous function',
          'one that returns a promise',
        );
      return value;
    } finally {
      this.isOver = true;
    }
  }

  /** @throws the error of a write that was rejected. */
  async request(): Promise<{
    readonly if: readonly CommandCondition[];
    readonly do: readonly CommandOperation[];
  }> {
    await Promise.all(this.#pending);
    return { if: this.conditions, do: this.operations };
  }

  #handleOf({ name, kind }: SpaceParts[string]): object {
    const part = new PartWriter(this, name);
    const writes = Object.entries(kind.writes(part)).map(([write, run]) => {
      const start = (...options: unknown[]): void => {
        const written = (run as (...options: unknown[]) => Promise<unknown>)(...options);
        // Prevents an unhandled rejection if the function throws before `request` awaits this promise.
        written.catch(() => {});
        this.#pending.push(written);
      };
      return [write, start] as const;
    });
    return compose({}, kind.reads(part), Object.fromEntries(writes));
  }
}

/** One collection in a transaction. Writes take effect on a private copy at once. */
class PartWriter implements Writer {
  readonly live = undefined;
  readonly #attempt: TransactionAttempt;
  readonly #name: string;
  readonly #readKeys = createTree<true>();
  #hasReadAll = false;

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
    const { store } = this.#own;
    if (store instanceof TableStore) return this.#tracked(store);
    this.#readAll();
    return store;
  }

  get lineage(): string {
    return this.#attempt.base.lineage;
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
    void this.#own;
    const command = {
      by: attempt.context.replica.by,
      lineage: attempt.own.lineage,
      if: conditions.map((condition) => ({ in: this.#name, ...condition })),
      do: operations.map((operation) => ({ in: this.#name, ...operation })),
    };
    const { failed, found, results } = applyTo(attempt.own, command);
    if (failed === undefined) attempt.operations.push(...command.do);
    return { version: attempt.version, failed, found, results };
  }

  get #base(): StoredCollection | undefined {
    return this.#attempt.base.collections.get(this.#name);
  }

  get #own(): StoredCollection {
    const { collections } = this.#attempt.own;
    const known = collections.get(this.#name);
    if (known !== undefined) return known;
    const base = this.#base;
    if (base === undefined) throw new ClosedError(`the group has no collection "${this.#name}" yet`);
    const copy = { ...base, store: base.store.clone() };
    collections.set(this.#name, copy);
    return copy;
  }

  #tracked(store: TableStore): EntryStore {
    const table: Pick<Table, 'get' | 'known' | 'entries'> = {
      // Each read must be tracked by `get`.
      known: () => undefined,
      get: (key) => {
        this.#readKey(key);
        return store.table.get(key);
      },
      entries: (range) => {
        this.#readAll();
        return store.table.entries(range);
      },
    };
    const readAll = (): void => this.#readAll();
    const tracked = {
      table,
      get size() {
        readAll();
        return store.size;
      },
      rows: () => {
        readAll();
        return store.rows();
      },
    };
    return tracked as unknown as EntryStore;
  }

  #readKey(key: SortKey): void {
    if (this.#hasReadAll || !this.#readKeys.set(key, true)) return;
    const at = this.#base?.store.get(key)?.at ?? 0;
    this.#attempt.conditions.push({ in: this.#name, key, at });
  }

  #readAll(): void {
    if (this.#hasReadAll) return;
    this.#hasReadAll = true;
    this.#attempt.conditions.push({ in: this.#name, at: this.#base?.changedAt ?? 0 });
  }
}

/** Applies a command to the private state. Ignores rejections, because the group decides with its own, possibly newer state. */
function applyTo(
  state: GroupState,
  command: Parameters<GroupState['apply']>[0],
): Pick<Written, 'failed' | 'found' | 'results'> {
  try {
    const { failed, found, results } = state.apply(command, state.at + 1);
    return { failed, found, results };
  } catch (thrown) {
    if (!(thrown instanceof CommandRejectedError)) throw thrown;
    return { failed: undefined, found: undefined, results: [] };
  }
}
