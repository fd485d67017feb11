import type { Durability, GroupKey, GroupStats } from '@mosaik/groups';
import type { Condition, GroupId, WaitOptions } from '@mosaik/primitives';
import type { Version } from './version.ts';

/** Options for closing a collection. */
export interface CloseCollectionOptions {
  /**
   * Whether this node gives up its vote when its last handle closes, because it will not return. Otherwise a writer with its copy on disk still
   * counts for the majority until another one replaces it. Default false.
   */
  readonly forGood?: boolean | undefined;
}

/** The reason why a collection does not work, as a code and as text. */
export interface CollectionReason {
  /**
   * `otherGroup`: other nodes use this name with a different key or different ticket rules. `otherKind`: other nodes use it for another kind
   * of collection. `noWorkers`, `paused`: the jobs of a queue wait. `held`: processes wait for a lock. `version` also means that writes wait
   * for processes with an earlier definition. All other codes are those of groups.
   */
  readonly code: string;
  readonly text: string;
  /** Suggested solution. */
  readonly remedy: string;
}

export interface CollectionStats {
  readonly entries: number;
  /** Total size of all keys and values in bytes. */
  readonly bytes: number;
  /** Statistics of the consensus group that replicates the collection. */
  readonly group: GroupStats;
}

/** Conditions of a collection that a program can wait for. */
export interface CollectionConditions {
  /** Met while a leader is known and reachable, so that writes can be sent. */
  online(): Condition;
  offline(): Condition;
  /**
   * Met when the collection has changed since a version. Default: since the call of `when()`. Pass the version of the last read or write, as
   * the collection may change before this call.
   *
   * @example
   * const { value, version } = await jobs.shift();
   * if (value === undefined) await jobs.when().changed(version);
   */
  changed(since?: Version): Condition;
  /**
   * Met when reads on this node show the given version. Rejects with {@link VersionRevertedError} if the log lineage of the version was
   * discarded.
   */
  reaches(version: Version): Condition;
}

export interface ChangesOptions extends WaitOptions {
  /** The first change follows this version. Default: the current version. */
  readonly from?: Version | undefined;
}

/** An item of `changes()` that is not a change. */
export type Notice =
  /**
   * Some changes were skipped, because the consumer fell behind or the node received a snapshot. The differences to the current state
   * follow. If `includesAll` is true, the changes since `from` are no longer available. All entries follow, and replace the consumer's state.
   */
  | { readonly type: 'reset'; readonly includesAll: boolean }
  /**
   * The log lineage of this node was discarded, because another group with the same key is older, or was recovered. The differences to the
   * surviving state follow, or a `reset` with all entries if its data has another version. Entries that this node had written and that the
   * surviving state lacks are then written again.
   */
  | { readonly type: 'reverted' }
  /** The schema of this node rejects the value of a change. */
  | { readonly type: 'invalid'; readonly error: Error; readonly version: Version };

/** A replicated collection, opened on this node. Closing the last handle leaves the group. */
export interface Collection<Reads, Change> extends AsyncDisposable {
  readonly name: string;
  readonly id: GroupId;
  readonly durability: Durability;
  readonly isWriter: boolean;
  /** Number of entries. A cell has one if it has a value. */
  readonly size: number;
  readonly stats: CollectionStats;
  /** Version of the state that reads show. Undefined until the state has been received. */
  readonly version: Version | undefined;
  /** Returns an immutable view of the current state, in O(1). */
  at(): Reads;
  /**
   * Resolves when reads show every write that was acknowledged to any node before the call. Needs a quorum.
   *
   * @throws {AbortedError} when `signal` fires first.
   */
  fresh(options?: WaitOptions): Promise<void>;
  /**
   * Yields all further changes in order. Ends when the handle is closed or `signal` fires.
   *
   * @throws {GroupFailedError} after the last change, when this node's member has failed.
   */
  changes(options?: ChangesOptions): AsyncIterableIterator<Change | Notice, undefined>;
  when(): CollectionConditions;
  /** Explains whether the collection works, and if not, why. */
  why(): CollectionReason;
  /**
   * Founds the group again from the state of this node, after a majority of the writers has permanently lost its data. `key` is the write key of the
   * collection; it can be omitted if this node has it. This node then writes and votes, and the others join it.
   *
   * Use it only if the missing writers will not return: writes that this node lacks are lost. Writes of this node that are pending, or
   * start before the call resolves, may reject with `ERR_GROUP_CLOSED`. They may have been applied.
   *
   * @throws {RecoveryError} when the collection still has a leader.
   */
  recover(key?: GroupKey | Uint8Array | string): Promise<void>;
  /** Closes this handle. If it is the last handle on this node, pending writes are cancelled. */
  close(options?: CloseCollectionOptions): Promise<void>;
}
