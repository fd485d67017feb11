import type { ByteSpan, Codec, Sliced } from '@mosaik/primitives';
import type { LogIndex, Term } from '@mosaik/raft';

/**
 * Whether a member should become leader.
 *
 * - `reluctant`: multiplies the election timeout by this factor, which must be above 1, so that other members are elected first.
 * - `observer`: the member never votes and never leads.
 */
export type LeadershipPreference = 'normal' | 'observer' | { readonly reluctant: number };

/**
 * Deterministic inputs of `apply` besides the command. They are the same on all members. Do not keep the object: it may be reused for the
 * next command.
 */
export interface ApplyContext {
  /** Index of the log entry that contains the command. Commands that are sent together can share it. Use `sequence` to order commands. */
  readonly index: LogIndex;
  /**
   * Number of the command in its group. It is unique and greater than the number of every earlier command. Some numbers may be skipped, and
   * after `mosaik group recover` many are.
   */
  readonly sequence: number;
  /** Raft term of the log entry that contains the command. */
  readonly term: Term;
  /**
   * Wall clock of the leader that accepted the command, in ms since the Unix epoch. Use it instead of the machine's clock. It goes back only
   * when a leader's clock was ahead by more than 10 s and is right again.
   */
  readonly now: number;
  /** Returns a number in [0, 1) that is the same on all members. Use it instead of `Math.random`, but not for secrets. */
  random(): number;
}

/** Inputs of `query` besides the query itself. */
export interface QueryContext {
  /** Index of the last log entry that the state includes. */
  readonly index: LogIndex;
}

/** The chunks of a captured state. */
export type SnapshotChunks = (AsyncIterable<Uint8Array> | Iterable<Uint8Array>) & {
  /** Called when a chunk has been copied. Freeing its memory saves garbage collections while a large state is written. */
  freeChunk?(chunk: Uint8Array): void;
  /**
   * Estimated number of steps of 10 ms that creating the chunks takes. From 16 on, snapshots are rarer. Compute it from the state, so that the
   * members take their snapshots at the same indices. Default 0.
   */
  readonly steps?: number;
};

/** The chunks from which a state is restored. */
export interface StateChunks extends AsyncIterable<Uint8Array> {
  /** Frees the memory of a chunk that the state does not refer to. This saves garbage collections while a large state is restored. */
  free?(chunk: Uint8Array): void;
}

/**
 * One member's copy of the state.
 *
 * `apply` must be deterministic: the same commands in the same order must produce the same state and the same results on every machine, at
 * any time, and in every release with the same signature and version. It must not use the clock, randomness, I/O, global state or promises.
 * Its context provides the time and random numbers.
 *
 * If `apply` throws, the sender of the command receives the error, and changes that were made before the error remain. Therefore check
 * first and change afterwards. Throw a `CommandRejectedError` to send the caller the reason.
 */
export interface MachineInstance<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /** Applies a command to the state and returns its result. Must be deterministic. */
  apply(command: Command, context: ApplyContext): Result;
  /**
   * Like `apply`, but takes an encoded command and returns a result that is only encoded or decoded if needed. If defined, it is used
   * instead of `apply` and must give the same results. It is meant for machines that store most of a command unchanged. The command is the
   * part of `bytes` from `start` up to `end`. These are bytes of the log, so copy what you keep.
   *
   * @throws {DecodeError} when the command is malformed. Nothing may have changed then.
   */
  applyEncoded?(command: ByteSpan, context: ApplyContext): EncodedResult<Result>;
  /**
   * Whether other events may run between the commands of a slow log entry. Queries wait for the end of the entry, but other code that
   * reads the state sees the earlier commands. Default false. The helper `machine` sets it.
   */
  readonly allowsPauses?: boolean;
  /**
   * Replaces `apply` for a command that takes long, and must have the same effect. Returns undefined for other commands, without changing the
   * state. With `allowsPauses`, other events may run wherever the generator yields. It is abandoned if a snapshot replaces the state.
   */
  applyInSlices?(command: Command, context: ApplyContext): Sliced<Result> | undefined;
  /** Called before other events run within a log entry. Must not change the state. */
  onPause?(): void;
  /** Reads the state. Must not change it. */
  query(query: Query, context: QueryContext): Answer;
  /** Whether `query` returns only new objects and byte arrays. Otherwise the member copies each answer with its codec. Default false. */
  readonly copiesAnswers?: boolean;
  /**
   * Returns the state at the time of the call, in chunks of at most 2 GiB. Large chunks block the event loop. The chunks are read while further commands are applied, which
   * must not affect them: copy a small state, and keep a large one in a structure that can be cloned cheaply. Equal states must produce
   * equal bytes on all members, so that a member can fetch one snapshot from several others.
   */
  snapshot(): SnapshotChunks;
  /** Replaces the state by one that `snapshot` returned, in the same chunks. */
  restore(chunks: StateChunks): Promise<void>;
  /** Returns a hash of the state, for the comparison with other members. Default: a hash of the snapshot. */
  hash?(): Uint8Array;
  /**
   * Estimates the size of the state in bytes. If a state of at least 8 MiB falls below a quarter of its size, the member takes an early snapshot
   * and removes the old entries. Called at each snapshot, and every few seconds while a large state changes. Need not be deterministic.
   */
  estimateBytes?(): number;
}

/** An immutable result that is only encoded or decoded if needed. */
export interface EncodedResult<Result> {
  /** Length of the encoded result, in bytes. */
  readonly byteLength: number;
  /** Encodes the result like the result codec of the state machine. */
  encode(): Uint8Array;
  /** Returns the result as `apply` would have returned it. */
  value(): Result;
}

/** Codecs for the values of a state machine. The helper `machine` uses CBOR by default. */
export interface MachineCodecs<Command, Result, Query, Answer> {
  readonly command: Codec<Command>;
  readonly result: Codec<Result>;
  readonly query: Codec<Query>;
  readonly answer: Codec<Answer>;
}

/** Describes how a version of a state machine follows the previous one. Created by the helper `machine`. */
export interface VersionUpgrade<Command, Query> {
  /** The previous version. A group applies it until all members have the new one. */
  readonly from: StateMachine;
  /** Creates an instance of the new version from one of the previous version, which is not used afterwards. Must be deterministic. */
  migrate(previous: MachineInstance): MachineInstance;
  /**
   * Replaces `migrate` of this and all earlier versions, for a large state. Other events run wherever it yields. `earlier` is an instance of
   * any earlier version. It answers queries meanwhile, so it must not change before the last slice.
   */
  migrateInSlices?(earlier: MachineInstance): Sliced<MachineInstance>;
  /**
   * Whether commands continue while the leader tries the migration for the last time. Set it only if no command that a program with this version
   * sends can make the migration fail. Commands still wait if a member with another version was connected during that trial. Default false.
   */
  readonly allowsCommandsDuringTrial?: boolean | undefined;
  /** Translates a command to the previous version. Returns undefined if that version has no such command. */
  command(command: Command): unknown;
  /** Translates a query to the previous version. Returns undefined if that version has no such query. */
  query(query: Query): unknown;
}

/**
 * Definition of the state that a group replicates, for `groups.join({ machine })`. Each member creates its own instance. Use the helper
 * `machine` to create a definition, or implement this interface.
 */
export interface StateMachine<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /** Name of the state machine, such as `shop.stock`. Part of the group's id. */
  readonly signature: string;
  /** Version of the rules, from 1. Not part of the group's id. Default 1. */
  readonly version?: number | undefined;
  /** Upgrade from the previous version. Required from version 2 on for as long as a group may still apply the previous version. */
  readonly upgrade?: VersionUpgrade<Command, Query> | undefined;
  /** Codecs for commands, results, queries and answers. */
  readonly codecs: MachineCodecs<Command, Result, Query, Answer>;
  /**
   * Returns a result of `apply` in a form that is only encoded if needed, or undefined to encode it at once. It is meant for results with
   * large parts that never change.
   */
  deferResult?(result: Result): EncodedResult<Result> | undefined;
  /** Whether members with this machine should become leader. Default `normal`. */
  readonly leadership?: LeadershipPreference | undefined;
  /**
   * Creates an instance with an empty state.
   *
   * @param use `temporary` for an instance that is not this member's copy of the state and is soon dropped, for example to test a
   * migration.
   */
  create(use?: 'temporary'): MachineInstance<Command, Result, Query, Answer>;
}
