import { requireRoom } from '@mosaik/groups/definitions';
import {
  ClosedError,
  MosaikError,
  type Runtime,
  requireKnownOptions,
  requireWaitOptions,
  type WaitOptions,
} from '@mosaik/primitives';
import type { ChangesOptions, Collection, CollectionReason, Notice } from '../collection.ts';
import type { Kind, Live, SharedSource, Source, WriteCondition, Writer, Written } from '../definition.ts';
import type { LeaseOperation, StoreOperation } from '../state/command.ts';
import { hasValues } from '../state/conversion.ts';
import { createStore } from '../state/create-store.ts';
import { type GroupState, lastWriteOf, type StoredCollection } from '../state/group-state.ts';
import type { CollectionKey } from '../state/sort-key.ts';
import type { EntryStore } from '../state/store.ts';
import { positionIn, positionOf } from '../version.ts';
import { batchesPerRoundTrip } from './batches.ts';
import { userChanges } from './changes/user-changes.ts';
import { areCurrent } from './check-reads.ts';
import { throwLater, withPacedErrors } from './end-later.ts';
import { FixedSource } from './fixed-source.ts';
import { hasSetValues } from './new-values.ts';
import type { CollectionsReplica } from './replica.ts';
import { metricLabelOf } from './size-metrics.ts';
import { isEmpty, nothingWritten, type UnsentCommand, WriteRequest, WrittenCommand } from './writes.ts';

const NO_OPTIONS: WaitOptions = {};

/** Options for creating a handle. */
export interface CollectionHandleOptions {
  readonly replica: CollectionsReplica;
  /** Name of the collection in its group. */
  readonly in: string;
  readonly isWriter: boolean;
  /** See {@link Writer.process}. */
  readonly process: Writer['process'];
  readonly commandLimits: Pick<Live, 'maxCommandBytes' | 'maxPendingCommands'>;
  readonly workers: Live['workers'];
  /** Fires when the handle is closed. */
  readonly closed: AbortSignal;
  /** Whether the handle is closed. Every read calls this, because `closed.aborted` would take longer. */
  readonly isClosed: () => boolean;
  readonly why: () => CollectionReason;
  readonly recover: Collection<unknown, unknown>['recover'];
  readonly close: Collection<unknown, unknown>['close'];
}

/** Creates the public handle of a collection: the common members, the reads of its kind and, for writers, the writes. */
export function createHandle<Reads extends object, Writes extends object, Change>(
  { name, kind }: { readonly name: string; readonly kind: Kind<Reads, Writes, Change> },
  options: CollectionHandleOptions,
): Collection<Reads, Change> & Reads & Writes {
  const source = new LiveSource(options, kind);
  const writes = options.isWriter ? withPacedErrors(source.runtime, kind.writes(source)) : {};
  // A space has started its parts already.
  if (options.in === '') startCollection(kind, options);
  const reads = kind.reads(new OpenSource(options, kind));
  return compose(common({ name, kind, source, options }), reads, writes as Writes);
}

/** Starts the background work of a collection. It needs no handle, whose creation takes much longer. */
export function startCollection(
  kind: Kind<unknown, unknown, unknown>,
  options: CollectionHandleOptions,
): void {
  if (!options.isWriter || kind.start === undefined) return;
  options.replica.background.join(options.in, options.closed, (closed) =>
    kind.start?.(new LiveSource({ ...options, closed, isClosed: () => closed.aborted }, kind)),
  );
}

/** One object with the members of all parts. Accessors stay accessors. */
function compose<A extends object, B extends object, C extends object>(a: A, b: B, c: C): A & B & C {
  return Object.defineProperties(
    {},
    {
      ...Object.getOwnPropertyDescriptors(a),
      ...Object.getOwnPropertyDescriptors(b),
      ...Object.getOwnPropertyDescriptors(c),
    },
  ) as A & B & C;
}

function common<Reads, Change>({
  name,
  kind,
  source,
  options,
}: {
  readonly name: string;
  readonly kind: Kind<Reads, unknown, Change>;
  readonly source: LiveSource;
  readonly options: CollectionHandleOptions;
}): Collection<Reads, Change> {
  const { replica } = options;
  return {
    name,
    id: replica.group.id,
    durability: replica.group.durability,
    isWriter: options.isWriter,
    get size() {
      source.requireOpen();
      return source.store.size;
    },
    get stats() {
      return { entries: source.store.size, bytes: source.store.bytes, group: replica.group.stats };
    },
    get version() {
      return replica.version;
    },
    at() {
      source.requireOpen();
      return kind.reads(new FixedSource(replica.state, options.in, kind.type));
    },
    fresh: (waiting) => replica.fresh(waiting),
    changes: (from) => changesOf(kind, options, from),
    when: () => {
      const { changedAt, lineage } = source;
      const scope = { in: options.in, owner: source };
      // The member changes when the group is joined again.
      const isOnline = (): boolean =>
        !options.isClosed() && !replica.closed.aborted && replica.group.when().online().isMet;
      return {
        online: () => replica.condition(`${name} is online`, isOnline, scope),
        offline: () => replica.condition(`${name} is offline`, () => !isOnline(), scope),
        changed: (since) => {
          const isChanged = (): boolean =>
            since === undefined
              ? source.changedAt !== changedAt || source.lineage !== lineage
              : source.changedAt > positionIn(source.lineage, since);
          return replica.condition(`${name} has changed`, isChanged, scope);
        },
        reaches: (version) => replica.reaches(version, source),
      };
    },
    why() {
      const reason = options.why();
      return (reason.code === 'ok' ? kind.why?.(source) : undefined) ?? reason;
    },
    recover: options.recover,
    close: options.close,
    [Symbol.asyncDispose]: options.close,
  };
}

function changesOf<Change>(
  kind: Kind<unknown, unknown, Change>,
  { replica, in: name, closed }: CollectionHandleOptions,
  options: ChangesOptions = {},
): AsyncIterableIterator<Change | Notice, undefined> {
  const { from, signal } = options;
  requireKnownOptions(options, { from, signal });
  const subscription = replica.feed.subscribe(name, {
    from: from === undefined ? undefined : positionOf(from),
    signals: [signal, closed],
  });
  if (replica.failure !== undefined) subscription.end(replica.failure);
  return userChanges(kind, subscription, { runtime: replica.runtime, signal });
}

const signals = new WeakMap<AbortSignal, Pick<Live, 'closed' | 'closing'>>();

/** The collections of a space share these signals, because creating and firing thousands would pause the event loop. */
function signalsOf(handleClosed: AbortSignal, replica: CollectionsReplica): Pick<Live, 'closed' | 'closing'> {
  const known = signals.get(handleClosed) ?? {
    closed: AbortSignal.any([handleClosed, replica.closed]),
    closing: AbortSignal.any([handleClosed, replica.closing]),
  };
  signals.set(handleClosed, known);
  return known;
}

type SourceOptions = Omit<CollectionHandleOptions, 'isWriter' | 'why' | 'recover' | 'close'>;

/** The newest state of one collection on this node. */
class LiveSource implements Writer {
  readonly #replica: CollectionsReplica;
  readonly #name: string;
  readonly closed: AbortSignal;
  readonly #isClosed: () => boolean;
  /** The state in which `#found` was looked up. */
  #state: GroupState | undefined;
  #found: StoredCollection | undefined;
  /** Empty store for reads before the collection exists. */
  #empty: EntryStore | undefined;
  readonly #kind: Pick<Kind<unknown, unknown, unknown>, 'type' | 'convert'>;
  readonly #commandLimits: CollectionHandleOptions['commandLimits'];
  readonly #workers: Live['workers'];
  readonly process: Writer['process'];
  readonly runtime: Runtime;
  #live: Live | undefined;
  #endError: ClosedError | undefined;
  /** Number of writes that wait before they are sent. Later ones must not overtake them. */
  #waiting = 0;

  constructor(
    { replica, in: name, closed, isClosed, process, commandLimits, workers }: SourceOptions,
    kind: Pick<Kind<unknown, unknown, unknown>, 'type' | 'convert'>,
  ) {
    this.process = process;
    this.runtime = replica.runtime;
    this.#replica = replica;
    this.#name = name;
    this.closed = closed;
    this.#isClosed = isClosed;
    this.#kind = kind;
    this.#commandLimits = commandLimits;
    this.#workers = workers;
  }

  get live(): Live {
    const replica = this.#replica;
    this.#live ??= {
      ...signalsOf(this.closed, replica),
      group: replica.group.id,
      label: metricLabelOf(replica.name, this.#name),
      get batchesPerRoundTrip() {
        return batchesPerRoundTrip(replica.group);
      },
      get isLeader() {
        return replica.group.stats.role === 'leader';
      },
      get failure() {
        return replica.failure;
      },
      get epoch() {
        return replica.group.stats.epoch;
      },
      ...this.#commandLimits,
      workers: this.#workers,
      metrics: replica.metrics,
      requireOutsideTransaction: () => this.#replica.guard.requireOutside(),
      areCurrent: (reads, options) =>
        areCurrent(
          replica,
          reads.map((read) => ({ in: this.#name, ...read })),
          options,
        ),
      // The key separates these turns from those of transactions that read the whole collection.
      takeTurn: (signal) => replica.conflicts.takeInOrder({ in: this.#name, key: '\0turn' }, signal),
      subscribe: (listener) => replica.subscribe(listener, this.#name),
      observe: (observer) => replica.feed.observe(this.#name, observer),
      shared: (create) => replica.shared.get(this.#name, create, () => this.#withoutHandle()),
    };
    return this.#live;
  }

  #withoutHandle(): SharedSource {
    const [replica, commandLimits, workers] = [this.#replica, this.#commandLimits, this.#workers];
    const { closed } = replica;
    const own = { in: this.#name, process: this.process, closed, isClosed: () => closed.aborted };
    return new LiveSource({ ...own, replica, commandLimits, workers }, this.#kind);
  }

  get space(): object {
    return this.#replica;
  }

  get store(): EntryStore {
    const collection = this.#collection;
    if (collection !== undefined) return collection.store;
    this.#empty ??= createStore(this.#kind.type);
    return this.#empty;
  }

  /** The collection. It stays the same object until the state is replaced, so reads do not have to look it up by its name. */
  get #collection(): StoredCollection | undefined {
    const { state } = this.#replica;
    if (state === this.#state && this.#found !== undefined) return this.#found;
    this.#state = state;
    this.#found = state.collections.get(this.#name);
    return this.#found;
  }

  get changedAt(): number {
    return this.#collection?.changedAt ?? 0;
  }

  get dataVersion(): number {
    return this.#replica.state.dataVersion;
  }

  get lastWrite(): Source['lastWrite'] {
    return lastWriteOf(this.#collection);
  }

  get lineage(): string {
    return this.#replica.state.lineage;
  }

  until(description: string, check: (store: EntryStore) => boolean, options: WaitOptions): Promise<void> {
    const isMet = (): boolean => check(this.store);
    return this.#replica.condition(description, isMet, { in: this.#name, owner: this }).wait(options);
  }

  run(
    operations: readonly (LeaseOperation | StoreOperation)[],
    options: WaitOptions = NO_OPTIONS,
    conditions: readonly WriteCondition[] = [],
  ): Promise<Written> {
    try {
      if (options !== NO_OPTIONS) requireWaitOptions(options);
      this.requireOpen();
      if (operations.every(isEmpty)) return Promise.resolve(nothingWritten(this.#replica.state));
      return this.#run(new WriteRequest(this.#name, operations, conditions), options);
    } catch (thrown) {
      return throwLater(this.runtime, thrown);
    }
  }

  retry<T>(key: CollectionKey, attempt: () => Promise<T | undefined>, options?: WaitOptions): Promise<T> {
    this.#replica.guard.requireOutside();
    return this.#replica.conflicts.retry({ in: this.#name, key }, attempt, [options?.signal, this.closed]);
  }

  async #run(unsent: UnsentCommand, options: WaitOptions): Promise<Written> {
    let command = unsent;
    try {
      if (this.#waiting > 0 || !this.#exists() || this.#mustMigrate(command)) {
        requireRoom(
          { length: this.#waiting, waitingBytes: 0 },
          [command],
          this.#commandLimits.maxPendingCommands,
        );
        // The positions in the conditions belong to this lineage, which may be replaced during the wait.
        if (command.if.some(({ at }) => at !== undefined)) command = { ...command, lineage: this.lineage };
        try {
          await this.#ready(command, options, this.#waiting++ > 0);
        } finally {
          // No `await` may follow before the command is sent. Otherwise a new write could overtake it.
          this.#waiting--;
        }
      }
      return new WrittenCommand(await this.#replica.execute(this.#marked(command), options));
    } catch (thrown) {
      return await throwLater(this.runtime, thrown);
    }
  }

  /** Keeps converted values out of another log with an earlier version, see `hasNewValues`. Deletions before a migration need no mark. */
  #marked(command: UnsentCommand): UnsentCommand {
    if (this.#kind.convert === undefined) return command;
    const isConverted = this.#replica.isMigrated || this.#mustMigrate(command);
    return isConverted ? { lineage: this.lineage, ...command } : command;
  }

  /** @throws {ClosedError} when the handle is closed, and an `InvalidArgumentError` inside a transaction. */
  requireOpen(): void {
    this.#replica.guard.requireOutside();
    if (this.#isClosed()) throw closedError('the collection', this.closed);
  }

  /**
   * Waits until a command can be sent. All waiting commands wait for the same conditions, so they are sent in the order of the calls. Only
   * deletions overtake the others if the migration is waiting for them.
   */
  async #ready(command: UnsentCommand, options: WaitOptions, isBehind: boolean): Promise<void> {
    await this.until('the collection exists', () => this.#exists(), { signal: options.signal });
    const mustFollow = isBehind && this.#kind.convert !== undefined && !this.#replica.isMigrationStuck;
    if (mustFollow || this.#mustMigrate(command)) await this.#replica.migrated(options, this);
  }

  /** Whether a command contains values that the group cannot store yet. */
  #mustMigrate(command: UnsentCommand): boolean {
    const { type, convert } = this.#kind;
    const { isMigrated, state, dataVersion } = this.#replica;
    if (convert === undefined || isMigrated) return false;
    return type === 'set' ? hasSetValues(command, { state, convert, dataVersion }) : hasValues(command);
  }

  #exists(): boolean {
    return this.#collection !== undefined;
  }

  end(): ClosedError | undefined {
    if (this.#isClosed()) this.#endError ??= closedError('the collection', this.closed);
    return this.#endError;
  }
}

/** Creates the error for the use of a closed handle. The message contains the reason if the definition does not fit the collection. */
export function closedError(what: string, { reason }: AbortSignal): ClosedError {
  if (!(reason instanceof MosaikError)) return new ClosedError(`${what} is closed`);
  return new ClosedError(`${what} is closed: ${reason.message}`, { cause: reason });
}

/** Explains why a handle was closed. Undefined if it is open. */
export function whyClosed(closed: AbortSignal): CollectionReason | undefined {
  if (!closed.aborted) return undefined;
  const { message, cause } = closedError('the collection', closed);
  const remedy = `${cause === undefined ? '' : 'remove the cause, and '}open the collection again`;
  return { code: 'closed', text: message, remedy };
}

/** The newest state for the reads of a handle, which fail once the handle is closed. */
class OpenSource extends LiveSource {
  override get store(): EntryStore {
    this.requireOpen();
    return super.store;
  }
}
