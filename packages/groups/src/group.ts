import type { Condition, GroupId, PeerId, WaitOptions, Watch } from '@mosaik/primitives';
import type { Configuration, LogIndex, MemberId, Term } from '@mosaik/raft';
import type { Durability } from '@mosaik/raft-log';
import type { Direction } from '@mosaik/transport';
import type { ExecuteOptions } from './client/execute-options.ts';
import type { Reverted } from './member/integrity/discarded-lineage.ts';

export type { Reverted, RevertedCommand } from './member/integrity/discarded-lineage.ts';

/** The result of an applied command. */
export interface Executed<Result> {
  /** Index of the log entry that contains the command. Commands that are sent together can share it. */
  readonly index: LogIndex;
  /**
   * Number of the command in its group, which `apply` received as `context.sequence`. It is unique, and greater than the number of every
   * command that was applied before.
   */
  readonly sequence: number;
  readonly result: Result;
}

/** A range of log indices. Both ends are included. */
export interface IndexRange {
  readonly from: LogIndex;
  readonly to: LogIndex;
}

/** The answer to a query, and the index of the last log entry that was applied when it was computed. */
export interface Queried<Answer> {
  readonly result: Answer;
  readonly at: LogIndex;
}

/**
 * Consistency of a query.
 *
 * - `strong`: linearizable. The answer includes every command that was acknowledged to any member before the query began. Needs a quorum.
 * - `weak`: the answer is computed from what this member has applied, after the entry that it is applying. Right after a start, a weak query
 *   waits until this member has caught up. A member that still has its state from an earlier run waits at most two election timeouts.
 */
export type Consistency = 'weak' | 'strong';

/** A bond with another member, as reported by {@link Group.bonds}. */
export interface BondView {
  /** The node that runs the other member. */
  readonly peer: PeerId;
  /** Id of the other member. */
  readonly member: MemberId;
  /** Which node opened the connection. */
  readonly direction: Direction;
  /** Monotonic time at which the bond was established, in ms. */
  readonly bondedAtMs: number;
  /** Smoothed round trip in ms. Undefined until it is measured. */
  readonly rttMs: number | undefined;
  readonly role: MemberRole;
  /** Whether the other member is leaving the group. */
  readonly isLeaving: boolean;
}

/** Role of a member. `new`: not yet part of the group's configuration. */
export type MemberRole = 'leader' | 'voter' | 'learner' | 'new';

/** Positions in the log of this member: its last entry, and how far it is committed, applied and covered by a snapshot. */
export interface LogView {
  readonly term: Term;
  readonly lastIndex: LogIndex;
  readonly committed: LogIndex;
  readonly applied: LogIndex;
  readonly snapshot: LogIndex;
}

/** The most important reason why a group does not work normally, as a code and as text. */
export interface GroupReason {
  readonly code:
    | 'ok'
    | 'closed'
    | 'failed'
    | 'diverged'
    | 'identityConflict'
    | 'founding'
    | 'otherGroup'
    | 'connecting'
    | 'reverted'
    | 'damaged'
    | 'diskFull'
    | 'diskStalled'
    | 'catchingUp'
    | 'noQuorum'
    | 'electing'
    | 'leaderUnreachable'
    | 'refused'
    | 'version'
    | 'migration';
  readonly text: string;
  /** What an operator can do about it. With the code `ok`, it is set if the group works with fewer voters than it should have. */
  readonly remedy: string;
  /**
   * Since when this is the case, in ms since the Unix epoch by this node's wall clock. `text` contains the duration. Undefined for `ok`.
   */
  readonly sinceMs: number | undefined;
}

/** The version of its state machine that a group applies, as far as this member knows. */
export interface VersionView {
  readonly active: number;
  /** The newest version that this program contains. */
  readonly own: number;
  /** Members that have to start a newer program before the group switches to `own`. */
  readonly awaited: readonly PeerId[];
}

/** Statistics of a group on this node. */
export interface GroupStats {
  readonly member: MemberId | undefined;
  readonly role: MemberRole;
  /** Number of times that the group was recovered from a surviving log. */
  readonly epoch: number;
  readonly leader: PeerId | undefined;
  /** Term of Raft. It does not count elections: the first one after a restart skips many terms, so that an old copy of a log reuses none. */
  readonly term: Term;
  readonly bonds: number;
  readonly voters: readonly MemberId[];
  readonly learners: readonly MemberId[];
  readonly log: LogView;
  /** Commands of this member that have no outcome yet. */
  readonly pendingCommands: number;
  readonly pendingReads: number;
  readonly leaderChanges: number;
  readonly snapshotsTaken: number;
  readonly snapshotsFetched: number;
  /** Snapshot chunks that this member has sent to other members. */
  readonly snapshotChunksServed: number;
  readonly entriesFetched: number;
  /** The group is idle: it sends no messages and only monitors its connections. Any command or query wakes it. */
  readonly isResting: boolean;
  /** Versions of the state machine. */
  readonly version: VersionView;
  readonly divergence: { readonly index: LogIndex; readonly member: MemberId } | undefined;
  /** Where the most recent damaged log of this member was quarantined. Undefined if no damage was found. */
  readonly damagedLog: string | undefined;
}

/** Conditions of a group that can be awaited. Each can be awaited several times and inverted with `unmet()`. */
export interface GroupConditions {
  /** Met while this member leads. */
  isLeader(): Condition;
  /** Met while another member leads. */
  isFollower(): Condition;
  /** Met while a leader is known. */
  leaderElected(): Condition;
  /** Met when the leader has changed since this method was called. */
  leaderChanged(): Condition;
  /** Met while the given node leads. */
  leaderIs(peer: PeerId): Condition;
  /** Met while commands can be sent: a leader is known and reachable. */
  online(): Condition;
  /** Met while commands have to wait, because no leader is known or reachable. */
  offline(): Condition;
  /**
   * Met when this member has applied everything that was committed when it joined, or when its log had to be replaced. Weak queries can
   * fall behind again later: `why()` reports `catchingUp` while this member fetches entries, or is more than 5 s behind its leader.
   */
  caughtUp(): Condition;
  /** Met when the group applies the newest version of the state machine that this program has, and the log no longer needs an earlier one. */
  upgraded(): Condition;
  /**
   * Met when this member has stopped because of its disk or its state machine. It must join again; the other members continue. `why()`
   * reports the cause.
   */
  failed(): Condition;
  /**
   * Met when a log lineage of this member was discarded in favour of an older one: see {@link Group.reverted}. The condition stays met. To
   * wait for the next report, pass the number of reports already seen as `after`. Default 0.
   */
  reverted(options?: { readonly after?: number | undefined }): Condition;
  committed(): {
    /** Met when this member has applied everything up to an index, or up to the end of a range. */
    reaches(position: number | IndexRange): Condition;
  };
}

/** Options of {@link Group.close}. */
export interface CloseOptions extends WaitOptions {
  /** Removes this member from the group, as it will not return. Default false. */
  readonly forGood?: boolean | undefined;
}

/** This node's membership in a group. */
export interface Group<Command, Result, Query, Answer> extends AsyncDisposable {
  /** Id of the group, derived from its key, name, state machine signature and ticket rules. */
  readonly id: GroupId;
  /** Where this member keeps its log: `memory`, or `fsync` for a log that is synced to disk. */
  readonly durability: Durability;
  /** Current statistics. */
  readonly stats: GroupStats;
  /** Shortest round trip from this member to a majority of the voters, in ms. 0 if no other voter is connected. */
  readonly roundTripMs: number;
  /**
   * Runs a command. Resolves when a quorum has committed it and this member has applied it, exactly once. Commands of one member are
   * applied in the order of the calls.
   *
   * Every error below has an `effect`: `applied`, `notApplied` or `unknown`. It also contains the command: a {@link CommandError} as
   * `command`, a {@link CommandsError} in `outcomes`.
   *
   * @throws {CommandRejectedError} when the state machine rejects it. Not applied.
   * @throws {VersionNotActiveError} when the group still applies an earlier version that does not know the command. Not applied.
   * @throws {CommandFailedError} when the state machine throws while it applies the command. Changes made before that are kept.
   * @throws {CommandMalformedError} when the members cannot decode it. Not applied.
   * @throws {CommandInvalidError} when the codec cannot encode it. Not applied.
   * @throws {CommandTooLargeError} when it is larger than `maxCommandBytes`. Not applied.
   * @throws {GroupOverloadedError} when `maxPendingCommands` or 64 MiB of commands are already waiting. Not applied.
   * @throws {CommandAbortedError} when `signal` is aborted first. Not applied if the command had not been sent, otherwise unknown: the
   * error's `resolved()` returns the final outcome.
   * @throws {ReadOnlyError} when the key of this member permits only reading. Not applied.
   * @throws {GroupClosedError} when this member closes. Not applied if the command had not been sent, otherwise unknown.
   * @throws {GroupFailedError} when this member fails. Not applied if the command had not been sent, otherwise unknown.
   * @throws {SessionExpiredError} when the group no longer has this member's session. Unknown.
   * @throws {ResultForgottenError} when the group no longer has the result. Applied.
   */
  execute(command: Command, options?: ExecuteOptions): Promise<Executed<Result>>;
  /**
   * Runs several commands in order, in as few messages as possible. Resolves when all are applied here.
   *
   * If one command cannot be sent, none of them is. Once sent, each command is independent: a failed one does not stop the others.
   *
   * @throws {CommandsFailedError} when the outcome of every command is known and some have no result. `outcomes` lists all commands in call
   * order.
   * @throws {CommandsError} in the same cases as {@link Group.execute}. `outcomes` lists all commands in call order.
   */
  executeMany(commands: readonly Command[], options?: ExecuteOptions): Promise<readonly Executed<Result>[]>;
  /** Like {@link Group.execute}, but resolves with the command's log index instead of its result. */
  feed(command: Command, options?: WaitOptions): Promise<LogIndex>;
  /**
   * Like {@link Group.executeMany}, with the same errors, but resolves with the indices of the first and the last command. Commands of
   * other members may be between them.
   */
  feedMany(commands: readonly Command[], options?: WaitOptions): Promise<IndexRange>;
  /**
   * Queries the state machine. A strong query waits for a leader until `signal` is aborted. Do not change `query` until the promise has settled.
   *
   * @throws {InvalidArgumentError} when `consistency` is neither `weak` nor `strong`.
   * @throws {GroupClosedError} when this member is closed.
   * @throws {GroupFailedError} when this member has failed.
   * @throws {AbortedError} when `signal` is aborted.
   * @throws {GroupOverloadedError} when `maxPendingCommands` strong queries are already waiting.
   * @throws {VersionNotActiveError} when the group still applies an earlier version that does not know the query.
   */
  query(query: Query, consistency: Consistency, options?: WaitOptions): Promise<Queried<Answer>>;
  /** Returns conditions to wait for, such as `when().online()`. */
  when(): GroupConditions;
  /** The members that this node has a bond with. Ends when this member closes or fails. */
  bonds(): Watch<readonly BondView[]>;
  /** The positions in this member's log, updated after each change. Ends when this member closes or fails. */
  log(): Watch<LogView>;
  /** Explains why the group does not work normally. The code is `ok` if it does. */
  why(): GroupReason;
  /**
   * Log lineages of this member that were discarded in favour of older ones, with their commands. The newest is last. The list starts when
   * this member joins and is lost when the process ends; the quarantined logs remain. `why()` reports `reverted` until this method is
   * called.
   */
  reverted(): readonly Reverted<Command>[];
  /** The current configuration, as far as this member knows. */
  readonly configuration: Configuration;
  /**
   * Transfers leadership to another voter: to the node `to`, or to the one with the best chances. Resolves when that voter leads. A signal does
   * not stop a transfer that has begun.
   *
   * @throws {LeadershipError} when this member is not the leader, `to` is not a voter, another voter has won, or the transfer took longer
   * than two election timeouts. In the last case, a slow target may still take over later.
   */
  transferLeadership(to?: PeerId, options?: WaitOptions): Promise<void>;
  /**
   * Closes this member. It waits up to two election timeouts for its pending commands, unless the group has no quorum, and longer
   * while they wait for a snapshot. The remaining ones fail with {@link GroupClosedError}. Then it transfers leadership.
   *
   * A member with its log on disk keeps its vote, so that it can return without a change of configuration. With `forGood`, or with a log in
   * memory, the other members first remove it from the group. Each of these waits is limited by `leaveTimeoutMs`, and ends when `signal` is
   * aborted. After that the member ends as if its process had crashed, which is not an error.
   */
  close(options?: CloseOptions): Promise<void>;
}
