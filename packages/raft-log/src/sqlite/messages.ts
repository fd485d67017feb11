/** Messages between a log and the worker that writes it. Buffers are transferred, not copied. */
import type { GroupId, PeerId } from '@mosaik/primitives';
import type { HardState, LogIndex, LogPosition } from '@mosaik/raft';
import type { TermRun } from '../log-metadata.ts';
import type { Incarnation } from '../storage.ts';
import type { LogKillFailpoint, LogPauseFailpoint, WriteOperation } from './failpoints.ts';

/** An operation and the number of the log that it applies to. */
export type WorkerWork = { readonly log: number } & Work;

export type Work = OpenWork | QuarantineWork | LogWork;

export interface OpenWork {
  readonly kind: 'open';
  readonly path: string;
  readonly group: GroupId;
  /** Peer id of the node that opens the log. */
  readonly peer: PeerId | undefined;
  /** Whether the operator has confirmed that the original of a copied log is no longer in use. */
  readonly isMoved: boolean;
  /** The incarnation to use if the log does not exist yet. */
  readonly incarnation: Incarnation;
  /** Memory that the worker shares with the log: the wall-clock time since which the disk is full, in ms, or 0. */
  readonly fullSince: BigInt64Array<SharedArrayBuffer>;
  readonly killAt: LogKillFailpoint | undefined;
  readonly pauseAt: LogPauseFailpoint | undefined;
}

export interface QuarantineWork {
  readonly kind: 'quarantine';
  readonly path: string;
  readonly suffix: string;
  readonly killAt: LogKillFailpoint | undefined;
}

/** An operation on an open log. */
export type LogWork = WriteWork | ReadWork | { readonly kind: 'close'; readonly commit: LogIndex };

export interface AppendWork {
  readonly kind: 'append';
  readonly hardState: HardState | undefined;
  readonly truncateFrom: LogIndex | undefined;
  /** Entries `first` to `last`, encoded with {@link encodeEntries}. */
  readonly run: { readonly first: LogIndex; readonly last: LogIndex; readonly bytes: Uint8Array } | undefined;
  readonly commit: LogIndex;
  readonly addresses: readonly string[] | undefined;
}

export interface CommitWork {
  readonly kind: 'commit';
  readonly snapshot: number;
  readonly record: Uint8Array;
  readonly position: LogPosition;
  /** Whether the log contains the snapshot's position, so that its entries stay. */
  readonly holdsLog: boolean;
}

export type WriteWork =
  | AppendWork
  | CommitWork
  | {
      readonly kind: 'chunk';
      readonly snapshot: number;
      readonly position: number;
      readonly bytes: Uint8Array;
    }
  /** Removes chunks of a snapshot that is not current, a few at a time. */
  | { readonly kind: 'drop'; readonly snapshot: number }
  /** Removes entries up to a base, a few at a time. */
  | { readonly kind: 'prune'; readonly base: LogPosition };

export type ReadWork =
  ReadEntriesWork | { readonly kind: 'readChunk'; readonly snapshot: number; readonly position: number };

export interface ReadEntriesWork {
  readonly kind: 'read';
  readonly from: LogIndex;
  readonly to: LogIndex;
  readonly maxBytes: number;
  /** The rows before `from`, if the worker has already done a part of this read. */
  readonly rows?: Uint8Array[];
}

export function isRead(work: Work): work is ReadWork {
  return work.kind === 'read' || work.kind === 'readChunk';
}

/** The state of a log when it was opened. */
export interface OpenedState {
  readonly incarnation: Incarnation;
  readonly hardState: HardState;
  readonly base: LogPosition;
  readonly lastIndex: LogIndex;
  readonly runs: readonly TermRun[];
  readonly commit: LogIndex;
  readonly addresses: readonly string[] | undefined;
  /** The current snapshot: its number and its encoded record. */
  readonly snapshot: { readonly number: number; readonly record: Uint8Array } | undefined;
  /** A number greater than those of all existing snapshots. */
  readonly nextSnapshot: number;
}

/** Result of an operation. Writes return `undefined`, except that a partial removal returns `more`. */
export type Value = OpenedState | readonly Uint8Array[] | string | undefined;

/** The kind of change that an operation makes, if any. */
export function operationOf(work: LogWork): WriteOperation | undefined {
  switch (work.kind) {
    case 'append':
      return work.truncateFrom === undefined ? 'append' : 'truncate';
    case 'chunk':
    case 'commit':
    case 'drop':
    case 'prune':
      return work.kind;
    default:
      return undefined;
  }
}
