import type { Runtime } from '@mosaik/primitives';
import type { Entry, LogIndex, LogPosition } from '@mosaik/raft';
import type { CommandError } from './errors.ts';
import type { StateMachine } from './machine.ts';

/** The outcome of a command. It is the same on all members. */
export type Outcome<Result> =
  /**
   * Applied, now or by an earlier copy of the same command. `index` is the index of the log entry with which it was applied, `sequence` the
   * number that it had as `ApplyContext.sequence`.
   */
  | {
      readonly kind: 'applied';
      readonly index: LogIndex;
      readonly sequence: number;
      readonly result: Result;
    }
  /** The command failed with a {@link CommandRejectedError}, {@link CommandFailedError} or {@link CommandMalformedError}. */
  | { readonly kind: 'failed'; readonly index: LogIndex; readonly error: CommandError }
  /** Not applied, because the previous command of the session is missing. Send all commands from `expected` on again, in order. */
  | { readonly kind: 'gap'; readonly expected: number }
  /** Not applied now, because the session has expired: {@link SessionExpiredError}. */
  | { readonly kind: 'expired' }
  /** Applied before, but the result is no longer stored: {@link ResultForgottenError}. */
  | { readonly kind: 'forgotten' };

/** Receives the effects of applied entries. Methods are called synchronously, in log order, and must not throw. */
export interface ApplyObserver<Result> {
  /**
   * Called when a session was opened. `nonce` (32 hexadecimal digits) identifies the request. A nonce that is sent twice opens two
   * sessions.
   */
  opened?(nonce: string, session: number): void;
  /** Returns whether this member needs the outcomes of a session. Called once for each run of commands. */
  wants?(session: number): boolean;
  /** Called for each command of the sessions for which `wants` returns true. For an empty run, called for the command before it. */
  outcome?(session: number, sequence: number, outcome: Outcome<Result>): void;
  /**
   * Called with a state hash at an agreed index, some time after the index was applied. If the hashes of two members differ, their states
   * have diverged.
   */
  hashed?(index: LogIndex, hash: Uint8Array): void;
  /** Called for a malformed entry, and for a command that failed with an error other than a rejection. For logs and metrics. */
  fault?(index: LogIndex, error: Error): void;
}

/** The state at one moment, as it is written to a snapshot. */
export interface AppliedSnapshot {
  readonly position: LogPosition;
  /** Chunks of equal size, except for the last one. Equal states produce equal chunks. Can be read once. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** Options of an applier. */
export interface ApplierOptions<Command, Result, Query, Answer> {
  readonly machine: StateMachine<Command, Result, Query, Answer>;
  readonly observer?: ApplyObserver<Result> | undefined;
  /**
   * Whether nondeterministic calls inside `apply` throw, for development and tests. Costs a few microseconds per run of commands. Default
   * false.
   */
  readonly guard?: boolean | undefined;
  /**
   * The state is hashed at each index that is a multiple of this number, unless two earlier hashes are still being computed. Default never.
   */
  readonly hashEvery?: number | undefined;
  /** Lets other events run between the chunks of a state that is hashed. Without it, a large state blocks the event loop. */
  readonly runtime?: Runtime | undefined;
  /** Size of snapshot chunks, in bytes. Members with different sizes cannot serve the same snapshot together. Default 256 KiB. */
  readonly chunkBytes?: number | undefined;
}

/** Applies committed entries to a state machine. Each command is applied exactly once. */
export interface Applier<Result, Query, Answer> {
  /** Position of the last entry that the state includes. */
  readonly applied: LogPosition;
  /** Largest leader timestamp in the log so far, in ms since the Unix epoch. */
  readonly nowMs: number;
  /** Number of open sessions. */
  readonly sessions: number;
  /** The version of the state machine that the group applies. */
  readonly version: number;
  /** Index of the entry that switched to this version. 0 for version 1. */
  readonly versionSince: LogIndex;
  /** Whether no command was ever applied. */
  readonly isUnused: boolean;
  /** Whether a large state is being read for a snapshot or a hash. Nothing may be applied in the meantime. */
  readonly isCapturing: boolean;
  /** Number of steps of about 10 ms in which the state was read last, or the estimate of its state machine. */
  readonly captureSteps: number;
  /** Whether the state includes only some commands of the entry after `applied`. It must not be queried or captured in the meantime. */
  readonly isMidEntry: boolean;
  /** If the state is large, runs of entries should not cross multiples of this index, so that the state can be hashed in steps there. */
  readonly pauseEvery: number | undefined;
  /**
   * Runs one slice of the migration for a version switch that directly follows `applied`. Returns true if it was the last one. The entry must
   * then be applied at once. Without this method, `apply` runs all slices. Both throw the same errors.
   */
  prepareSwitch(entry: Entry): boolean;
  /**
   * Applies committed entries. The first one must directly follow `applied`. Entries that only concern the Raft core advance the position.
   *
   * Stops early when `isLate` returns true, possibly within an entry. The next call must then begin with the entry after `applied`.
   *
   * After an error, the state must not be used any more.
   *
   * @throws {NondeterminismError} when the guard detects a nondeterministic call.
   * @throws {StateNotRestorableError} when a snapshot could not restore the state.
   * @throws {MachineVersionError} when this program does not have the version that the group applies from here on.
   * @throws {MigrationError} when the migration to another version fails.
   */
  apply(entries: readonly Entry[], isLate?: () => boolean): void;
  /**
   * Answers a query. The answer is a copy.
   *
   * @throws {EncodeError} when the answer cannot be copied, for example because it is a function.
   * @throws {VersionNotActiveError} when the version that the group applies does not know the query.
   */
  query(query: Query): Answer;
  /** Returns the stored outcome of a command. Undefined if it was not applied yet. */
  outcomeOf(session: number, sequence: number): Outcome<Result> | undefined;
  /** Returns the size of the outcomes that are stored for a session, in bytes. */
  outcomeBytesOf(session: number): number;
  /** Returns the state machine's estimate of its size in bytes, or 0 if it has none. */
  estimateBytes(): number;
  /** Captures the current state. Its chunks can be read while further entries are applied, once `isCapturing` is false. */
  snapshot(): AppliedSnapshot;
  /**
   * Replaces the state and the sessions by those of a snapshot. A chunk is not used after the next one is requested.
   *
   * @throws {SnapshotFormatError} when it is not a snapshot of this state machine at this position. The state is undefined then.
   * @throws {MachineVersionError} when this program does not have the snapshot's version.
   */
  restore(position: LogPosition, chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /** Returns a hash of everything that is replicated: the state and the sessions. */
  hash(): Promise<Uint8Array>;
}
