import type { AllTicketRules } from '@mosaik/discovery';
import {
  type GroupId,
  InvalidArgumentError,
  type Metrics,
  type Runtime,
  requireInteger,
  requireKnownOptions,
  type WaitOptions,
} from '@mosaik/primitives';
import type { CollectionReason } from './collection.ts';
import type { EncodedEntry, StateChange } from './state/change.ts';
import type {
  CollectionKind,
  CommandCondition,
  LeaseOperation,
  Limits,
  OperationResult,
  StoreOperation,
  WhenFull,
} from './state/command.ts';
import type { Convert } from './state/conversion.ts';
import type { JobRules } from './state/jobs/job.ts';
import type { StateEvent } from './state/machine.ts';
import type { CollectionKey, SortKey } from './state/sort-key.ts';
import type { EntryStore } from './state/store.ts';
import type { Version } from './version.ts';
import type { Workers } from './workers.ts';

/** Limits of a collection. They are replicated, and must be the same on all nodes. */
export interface CollectionLimits {
  /** Maximum number of entries. Default: no limit. */
  readonly maxEntries?: number | undefined;
  /** Maximum size of all keys and values in bytes. Default 1 GiB. */
  readonly maxBytes?: number | undefined;
  /**
   * Version of the definition, up to 1,000. Increase it to change the limits. They take effect when all nodes have the new version, and programs
   * with an earlier one are refused from then on. Default 1.
   */
  readonly version?: number | undefined;
}

/** Tickets that the nodes of a collection need, besides the key. Their rules must be the same on all nodes. */
export interface CollectionRights {
  /** Rules for all nodes. */
  readonly readersNeed?: AllTicketRules | undefined;
  /**
   * Additional rules for nodes that write. A node without such a ticket can only read, and the other nodes verify this. Renew the tickets in
   * time: without a majority of writers that have valid ones, writes wait.
   */
  readonly writersNeed?: AllTicketRules | undefined;
}

/** The state that reads use: the newest state of this node, or an immutable view. */
export interface Source {
  readonly store: EntryStore;
  /** Version of the definition in which the values are stored. Always 1 without a migration. */
  readonly dataVersion: number;
  /** The last write that changed the collection. Undefined if there was none. */
  readonly lastWrite: Pick<EncodedEntry, 'at' | 'by'> | undefined;
  /** The log lineage to which the positions of the entries belong. */
  readonly lineage: string;
  /** Resolves when `check` returns true. @throws {ClosedError} when the source is closed. */
  until(description: string, check: (store: EntryStore) => boolean, options: WaitOptions): Promise<void>;
  /** Undefined for a fixed state. */
  readonly runtime?: Runtime;
  /** Only in a transaction: whether the entry existed before it. */
  isCommitted?(key: SortKey): boolean;
}

/** Result of a write request. */
export interface Written {
  readonly version: Version;
  /** Index of the first condition that was not met. If set, nothing was written. */
  readonly failed: number | undefined;
  /** The encoded value that was compared with the failed condition. */
  readonly found: Uint8Array | undefined;
  readonly results: readonly OperationResult[];
  /** Version of the definition in which the values of the result are encoded. Default: that of the writer. */
  readonly dataVersion?: number | undefined;
}

/** A condition on the collection that a write changes. */
export type WriteCondition = Omit<CommandCondition, 'in'>;

/** Notifications about a collection, for kinds that run in the background. */
export interface Live {
  /** Id of the group that replicates the collection. */
  readonly group: GroupId;
  /** Name of the collection in metrics. */
  readonly label: string;
  /** Fires when the handle or the node is closed. */
  readonly closed: AbortSignal;
  /** Fires before the leases of the handle are ended, because the handle or the node is about to be closed. */
  readonly closing: AbortSignal;
  /** Whether this node leads the group. */
  readonly isLeader: boolean;
  /** Number of batches of a long operation that the group can apply in one round trip. At least 1. */
  readonly batchesPerRoundTrip: number;
  /** Increases with each recovery of the group. */
  readonly epoch: number;
  /** The error with which this node's member has stopped. Subscribers are notified when it is set. */
  readonly failure: Error | undefined;
  /** The option `maxCommandBytes` of the group. Undefined if it has the default. */
  readonly maxCommandBytes: number | undefined;
  /** The option `maxPendingCommands` of the group. Undefined if it has the default. */
  readonly maxPendingCommands: number | undefined;
  /** A worker is in this set until it has ended. */
  readonly workers: Workers;
  /** The metrics of this node. */
  readonly metrics: Metrics;
  /** For writes that are sent later. @throws {InvalidArgumentError} while the function of a transaction of the same space runs. */
  requireOutsideTransaction(): void;
  /** Asks the group whether reads are current. If they are not, reads show the current state afterwards. */
  areCurrent(reads: readonly WriteCondition[], options: WaitOptions): Promise<boolean>;
  /** Resolves when the earlier callers of all handles of the collection on this node have disposed their results, or when the signal fires. */
  takeTurn(signal: AbortSignal): Promise<Disposable>;
  /** Calls `listener` after each change of the collection, and when the state is replaced or the member has failed. */
  subscribe(listener: () => void): () => void;
  /** Calls `observer` with the changes of the collection, before the listeners of `subscribe`. It must only record them. */
  observe(observer: (events: readonly StateEvent[]) => void): () => void;
  /**
   * Returns the result of `create`, which is called once for all handles of the collection on this node. A server may open a handle for each
   * request, and their listeners and limits must not multiply. `create` identifies the result, and receives a source that no handle closes.
   */
  shared<Part extends object>(create: (source: SharedSource) => Part): Part;
}

/** A collection on this node, independent of its handles. */
export interface SharedSource extends Pick<Writer, 'store' | 'run' | 'until' | 'runtime'> {
  readonly live: Pick<Live, 'closed' | 'failure' | 'subscribe' | 'observe'>;
  /** The same object for all collections of a space. */
  readonly space: object;
}

/** Writes to one collection. */
export interface Writer extends Source {
  /** Undefined in a transaction. */
  readonly live: Live | undefined;
  /**
   * Applies all operations if all conditions are met.
   *
   * @throws {InvalidArgumentError} when `options` has other options than those for waiting.
   */
  run(
    operations: readonly (LeaseOperation | StoreOperation)[],
    options?: WaitOptions,
    conditions?: readonly WriteCondition[],
  ): Promise<Written>;
  /** Only in a transaction: like `run` with one `put` that has no lease and no conditions, but several times faster. */
  put?(key: SortKey, value: Uint8Array): Written;
  /** Repeats an attempt to write a key until it returns a result. After a conflict, the writes of this node to the key take turns. */
  retry<T>(key: CollectionKey, attempt: () => Promise<T | undefined>, options?: WaitOptions): Promise<T>;
  readonly runtime: Runtime;
  /** Identifies this process, as in its catalog entry, and this handle. */
  readonly process: readonly [start: number, process: number, handle: number];
}

/** Defines a kind of collection: its reads, its writes and its changes. */
export interface Kind<Reads, Writes, Change> {
  /** Part of the collection's identity. */
  readonly type: CollectionKind;
  /** Returns a new object. A transaction adds its writes to it. */
  reads(source: Source): Reads;
  writes(writer: Writer): Writes;
  /** Explains why entries wait although the group works. Undefined if none do. */
  why?(source: Source): CollectionReason | undefined;
  /** Starts work in the background, once for all handles of a node. The writer is closed with the last handle, and cannot tie entries to itself. */
  start?(writer: Writer): void;
  /** Converts values to the next version. Undefined if the definition has no migration. */
  readonly convert?: Convert | undefined;
  /** A change as subscribers see it. @throws {ValueRefusedError} */
  change(change: StateChange, version: Version): Change;
}

/** A collection that can only be opened for reading. */
export interface ReaderDefinition<Reads, Change> {
  readonly name: string;
  readonly limits: Limits;
  readonly rights: CollectionRights;
  readonly kind: Kind<Reads, unknown, Change>;
  readonly isForReaders: boolean;
}

/** Definition of a collection: its name, its kind and the types of its entries. Nodes that share a collection need the same definition. */
export interface CollectionDefinition<Reads, Writes, Change> extends ReaderDefinition<Reads, Change> {
  readonly kind: Kind<Reads, Writes, Change>;
  /**
   * Returns a read-only definition of the same collection. It prevents writes by mistake. To restrict access, use a {@link writeKey}.
   */
  forReaders(): ReaderDefinition<Reads, Change>;
}

const DEFAULT_MAX_BYTES = 1024 ** 3;
/** The values of `whenFull` that a kind supports. All other kinds only support `reject`. */
const WHEN_FULL: Partial<Record<CollectionKind, readonly WhenFull[]>> = {
  list: ['reject', 'dropFirst'],
  priorityQueue: ['reject', 'evictMin', 'evictMax'],
};
const NAME_LENGTH_MAX = 200;

/** Each version is a version of the group's state machine, which links to all earlier ones. */
const VERSION_MAX = 1_000;

/** Options that only some kinds have. */
const OPTIONS_OF_KINDS = { key: true, value: true, codec: true, migrate: true };

/** @throws {InvalidArgumentError} when the name or a limit is out of range, or an option does not exist. */
export function define<Reads, Writes, Change>(
  name: string,
  kind: Kind<Reads, Writes, Change>,
  options: CollectionLimits &
    CollectionRights & {
      readonly whenFull?: WhenFull | undefined;
      readonly jobs?: JobRules | undefined;
    } = {},
): CollectionDefinition<Reads, Writes, Change> {
  if (typeof name !== 'string' || name === '' || name.length > NAME_LENGTH_MAX)
    throw new InvalidArgumentError('name', `must have 1 to ${NAME_LENGTH_MAX} characters`, name);
  const { maxEntries = Number.MAX_SAFE_INTEGER, maxBytes = DEFAULT_MAX_BYTES } = options;
  const { version = 1, whenFull = 'reject' } = options;
  requireInteger('maxEntries', 1, maxEntries);
  requireInteger('maxBytes', 1, maxBytes);
  requireInteger('version', 1, version, VERSION_MAX);
  const supported = WHEN_FULL[kind.type] ?? ['reject'];
  if (!supported.includes(whenFull))
    throw new InvalidArgumentError('whenFull', `must be ${supported.join(' or ')}`, whenFull);
  const { readersNeed, writersNeed, jobs } = options;
  const limits = { version, maxEntries, maxBytes, whenFull, ...(jobs === undefined ? {} : { jobs }) };
  requireKnownOptions(options, { ...OPTIONS_OF_KINDS, ...limits, jobs, readersNeed, writersNeed });
  const definition = { name, kind, limits, rights: { readersNeed, writersNeed } };
  return {
    ...definition,
    isForReaders: false,
    forReaders: () => ({ ...definition, isForReaders: true }),
  };
}
