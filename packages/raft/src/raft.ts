/**
 * The consensus core: one member of one group, as a state machine without a clock, disk, network or source of
 * randomness of its own.
 *
 * The driver calls an input, then {@link Raft.takeOutput}, and processes the output:
 *
 * 1. Send `messages`, in any order, without waiting for the disk. Messages that depend on a write are held back until
 *    `persisted` is called.
 * 2. Write `persist`, in the order of the tokens, and call `persisted(token)` once it is durable. A token also covers
 *    all earlier ones. Several writes may be in progress.
 * 3. If `restore` is set, replace the state machine's state by that snapshot. Then apply `committed` in order, and call
 *    `appliedTo`.
 * 4. Answer `reads` once the state machine has applied their index, and reject `refusedReads`.
 *
 * Every input is synchronous and changes only this object. Each output is returned once.
 */
import type { Message } from './messages.ts';
import type { Configuration, Entry, HardState, LogIndex, MemberId, SnapshotMeta, Term } from './types.ts';

/**
 * How a member takes part in elections. `normal`: it votes and can lead. `reluctant`: it votes, and waits longer before
 * it campaigns. `observer`: it never campaigns.
 */
export type Preference = 'normal' | 'reluctant' | 'observer';

/** The state that the storage held when the process started. Empty (`{}`) for a new member. */
export interface StoredState {
  /** The stored term and vote. */
  readonly hardState?: HardState;
  /**
   * The start of the log. A bootstrap member stores `{ index: 0, term: 0, configuration }` before it starts. A member
   * without a snapshot knows no configuration: it does not campaign, and waits for a leader to add it.
   */
  readonly snapshot?: SnapshotMeta;
  /** The entries after the snapshot, without gaps. */
  readonly entries?: readonly Entry[];
  /**
   * All entries up to this index are known to be committed. They are returned for application immediately, before a
   * leader is known. The true commit index may be higher. Default: the index of the snapshot.
   */
  readonly commit?: LogIndex;
}

/** Options of a member of the consensus core. */
export interface RaftOptions {
  /** Id of this member. */
  readonly id: MemberId;
  /** Returns a random number in [0, 1). The driver takes it from its `Runtime`. */
  readonly random: () => number;
  /** The state that the storage held. Default: that of a new member. */
  readonly stored?: StoredState;
  /** How this member takes part in elections. Default `normal`. */
  readonly preference?: Preference;
  /** Number of ticks between two heartbeats of a leader. Default 1. */
  readonly heartbeatTicks?: number;
  /**
   * Minimum number of ticks without a leader after which a member campaigns. The actual timeout is drawn each time from
   * `[electionTicks, 2 × electionTicks)`. A leader that has received no messages from a quorum for `electionTicks` steps down.
   * Default 10.
   */
  readonly electionTicks?: number;
  /**
   * A lower bound for `electionTicks` that may change at runtime, for example with measured round trips. It does not widen the range from
   * which the timeout is drawn. Default 0.
   */
  readonly minElectionTicks?: () => number;
  /** A lower bound for the term of the next election that this member starts. Skipping terms is always safe. Default 0. */
  readonly minTerm?: (current: Term) => number;
  /**
   * Whether the first leader writes its initial configuration as the first entry of the log. Required if only the
   * bootstrap member knows the initial voters: the other members read them from that entry. If false, all members
   * start with the same configuration and the first entry is empty. Default false.
   */
  readonly recordsFirstVoters?: boolean;
  /** Factor by which the election timeout of a reluctant member is longer. Default 3. */
  readonly reluctantFactor?: number;
  /** Maximum bytes of entries in one append message. A larger entry is sent alone. Default 1 MiB. */
  readonly appendBytesMax?: number;
  /** Maximum bytes of entries that are sent to one follower and not yet acknowledged. Default 8 MiB. */
  readonly inflightBytesMax?: number;
  /**
   * Maximum number of append messages that are sent to one follower and not yet acknowledged. Beyond it, a follower that answers heartbeats
   * gets one append per tick, up to four times as many. Default 256.
   */
  readonly inflightMessagesMax?: number;
  /**
   * Maximum bytes of entries in the log that are not yet applied on this member. Above it, a leader rejects proposals
   * (`overloaded`), and a follower accepts no entries until it has applied some. Default 64 MiB.
   */
  readonly unappliedBytesMax?: number;
  /** Maximum bytes of entries that were returned for application and not yet reported by `appliedTo`. Default 4 MiB. */
  readonly applyingBytesMax?: number;
  /**
   * Maximum bytes of entries that wait for this member's disk while committed entries are applied without waiting for it. Above it, they are
   * only applied once they are durable here. Default 4 MiB.
   */
  readonly unwrittenBytesMax?: number;
  /** Maximum bytes of applied entries that stay in memory for followers that lag behind. Default 16 MiB. */
  readonly retainedBytesMax?: number;
  /**
   * Number of applied entries that stay in memory within that limit although no follower needs them, in case the leader changes. Beyond 128 KiB,
   * an eighth of this number stays, up to 1 MiB. Default 64.
   */
  readonly recentEntries?: number;
  /** Maximum number of pending reads. Each member may use an equal share. Further ones are rejected. Default 65,536. */
  readonly readsMax?: number;
}

/** The role of a member in the current term. */
export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/** The current term, this member's role in it, and the leader it knows. */
export interface Leadership {
  readonly term: Term;
  readonly role: Role;
  /** Undefined while this member knows no leader of the term. */
  readonly leader: MemberId | undefined;
}

/** A configuration that took effect, or whose entry was committed. */
export interface ConfigurationInForce {
  /** Index of its entry in the log; 0 for the initial configuration of a bootstrap member. */
  readonly index: LogIndex;
  readonly configuration: Configuration;
  /** While false, the configuration can still be reverted by a truncation of the log. */
  readonly isCommitted: boolean;
}

/** Replication state of a follower, as the leader sees it. */
export interface FollowerStatus {
  readonly id: MemberId;
  readonly state: 'probe' | 'replicate' | 'catchingUp';
  /** The follower has durably stored the leader's log up to this index. */
  readonly match: LogIndex;
  /** The last message to the follower contained this commit index. */
  readonly reportedCommit: LogIndex;
  /** Ticks since the last message of this term from the follower. */
  readonly silentTicks: number;
}

/** The current state of a member. */
export interface Status extends Leadership {
  readonly id: MemberId;
  /** The candidate that this member voted for in the current term. */
  readonly vote: MemberId | undefined;
  /** The highest index that this member knows to be committed. */
  readonly commit: LogIndex;
  /** The highest index that the driver has reported as applied. */
  readonly applied: LogIndex;
  /** Size of the entries after `applied`. */
  readonly unappliedBytes: number;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** All entries up to this index are durable on this member. */
  readonly durable: LogIndex;
  /** Index of the first entry that is still in memory. */
  readonly firstIndex: LogIndex;
  /** The last configuration in the log, committed or not. */
  readonly configuration: ConfigurationInForce;
  /**
   * Whether this member leads and has committed an entry of its own term. Only then can it serve reads and change the
   * configuration.
   */
  readonly isEstablished: boolean;
  /** The member to which leadership is being transferred. */
  readonly transferee: MemberId | undefined;
  /** Sorted by id. Empty unless this member leads. */
  readonly followers: readonly FollowerStatus[];
}

/** Number of a write, counted from 1 by each member. */
export type WriteToken = number & { readonly __brand: 'WriteToken' };

/** One atomic write. Apply its parts in the order of the fields, and writes in the order of their tokens. */
export interface Persist {
  readonly token: WriteToken;
  /** Store this term and vote. */
  readonly hardState: HardState | undefined;
  /** Commit the staged snapshot (see `installSnapshot`) as the new start of the log, and remove the entries it covers. */
  readonly snapshot: SnapshotMeta | undefined;
  /** Remove the entries from this index on. */
  readonly truncateFrom: LogIndex | undefined;
  /** Append these entries. The first one follows the last remaining entry. */
  readonly entries: readonly Entry[];
}

/** A read whose index is confirmed. */
export interface ConfirmedRead {
  readonly context: number;
  /** Index that the state machine must have applied for the answer to be linearizable. */
  readonly index: LogIndex;
}

/**
 * Committed entries that this member lacks and that its leader no longer has in memory. Fetch them, or a snapshot, from
 * any members.
 */
export interface CatchUpNeed {
  /** Index of the first missing entry. */
  readonly from: LogIndex;
  /** Index of the last entry to fetch, inclusive. It is known to be committed. */
  readonly to: LogIndex;
  readonly leader: MemberId;
  /** Set if this member has too little room for further entries. It then requests a single one, so that the others keep theirs. */
  readonly lacksRoom?: true;
}

/** Everything that resulted from the inputs since the previous output. */
export interface Output {
  /**
   * Messages to send now. They include a leader's appends before its own fsync, because its own acknowledgement counts
   * only once the entries are durable. Votes, acknowledgements and messages that reveal a new term are held back until
   * `persisted`.
   */
  readonly messages: readonly Message[];
  /** The next write, or undefined if there is nothing to write. */
  readonly persist: Persist | undefined;
  /** Replace the state machine's state by this durable snapshot before applying `committed`. */
  readonly restore: SnapshotMeta | undefined;
  /**
   * Entries to apply, in order. A quorum has stored them, but this member may still be writing them. A snapshot of the state machine must
   * therefore not become durable before the writes that were returned earlier.
   */
  readonly committed: readonly Entry[];
  /** Reads to answer once the state machine has applied their index. */
  readonly reads: readonly ConfirmedRead[];
  /** Contexts of reads that this member can no longer confirm. Request them again from the current leader. */
  readonly refusedReads: readonly number[];
  /** Set if any of its fields changed. */
  readonly leadership: Leadership | undefined;
  /** Set if the configuration changed or was committed. */
  readonly configuration: ConfigurationInForce | undefined;
  /** Set each time the leader requests it, once per heartbeat, until this member has caught up. */
  readonly catchUp: CatchUpNeed | undefined;
  /** Whether `withholdsCommit` kept a new commit index from followers. Take another output without this option soon. */
  readonly isCommitWithheld: boolean;
}

/** Options of {@link Raft.takeOutput}. */
export interface OutputOptions {
  /**
   * Sends no message only to announce a new commit index. The index is sent with the next entries, the next heartbeat,
   * or the next output without this option. Useful if the driver is about to propose more commands. Default false.
   */
  readonly withholdsCommit?: boolean | undefined;
  /**
   * Returns whether a learner receives no append in this output. `knowsCommit` is true if it was already sent the current commit index. The
   * function is not asked about a learner that lacks entries it knows to be committed, reads, or is due for a heartbeat.
   */
  readonly defersLearner?: ((learner: LearnerProgress, knowsCommit: boolean) => boolean) | undefined;
}

/** What a leader knows of a learner. */
export interface LearnerProgress {
  readonly id: MemberId;
  /** Number of appends with entries that it has not acknowledged. */
  readonly appendsInFlight: number;
}

/** Why a request was rejected. `leader` is the member to ask instead, if known. */
export interface Refusal<Reason extends string> {
  readonly ok: false;
  readonly reason: Reason;
  readonly leader: MemberId | undefined;
}

/** The request was accepted. */
export interface Accepted {
  readonly ok: true;
}

/**
 * Position of accepted proposals: `count` entries from `index` on. They are lost if an entry of another term appears at
 * their index.
 */
export interface Proposed extends Accepted {
  readonly term: Term;
  readonly index: LogIndex;
  readonly count: number;
}

/** Result of proposed commands. `overloaded`: too many entries are not applied yet. */
export type ProposeResult = Proposed | Refusal<'notLeader' | 'transferring' | 'overloaded'>;

/**
 * Result of a proposed configuration. It is rejected with:
 * - `notEstablished`: the leader has not yet committed an entry of its own term (the fix for single-server changes, see
 *   decision 6).
 * - `pending`: the current configuration is not committed yet.
 * - `notOneVoter`: more than one voter would be added or removed.
 * - `noVoters`: the configuration has no voters.
 * - `malformed`: the lists are not sorted, or contain a member twice.
 */
export type ConfigurationResult =
  | Proposed
  | Refusal<
      'notLeader' | 'transferring' | 'notEstablished' | 'pending' | 'notOneVoter' | 'noVoters' | 'malformed'
    >;

/** Result of a read request. `tooMany`: this member's share of `readsMax` is used up. */
export type ReadResult = Accepted | Refusal<'noLeader' | 'tooMany'>;

/**
 * Result of a transfer request. `notVoter`: the target is not a voter, or is the leader itself. `transferring`: a
 * transfer to another member is in progress.
 */
export type TransferResult = Accepted | Refusal<'notLeader' | 'notVoter' | 'transferring'>;

/** Committed entries that were fetched from other members. */
export interface CommittedRange {
  /**
   * Consecutive entries. The first index must be at most `status.commit + 1`. Entries that are already committed on
   * this member are skipped.
   */
  readonly entries: readonly Entry[];
  /** The highest term that the serving members were in when they reported these entries as committed. */
  readonly term: Term;
}

/** One member of a group. Synchronous and not reentrant. Only persisted state survives a restart. */
export interface Raft {
  readonly id: MemberId;
  readonly status: Status;

  /** Processes a message from another member. The driver must only pass messages that are addressed to this member. */
  step(message: Message): void;

  /** Advances time by one tick. Call it at a fixed interval, which the driver chooses. */
  tick(): void;

  /** Advances only the election timer by one tick, for a driver that knows that there is no leader. Pending writes do not look slower. */
  hastenElection(): void;

  /** Appends commands to the log if this member leads. The data is not copied, so do not modify it afterwards. */
  propose(commands: readonly Uint8Array[]): ProposeResult;

  /**
   * Appends a configuration, which takes effect immediately. It may add, remove or demote one voter, and add or remove
   * any number of learners. A leader that is not a voter in it steps down once it is committed (dissertation §4.2.2).
   */
  proposeConfiguration(configuration: Configuration): ConfigurationResult;

  /**
   * Requests the index that must be applied before a strong read. The answer appears in `reads` or `refusedReads` with
   * the same context. If messages are lost, there is no answer: retry after a timeout, with a new context.
   */
  requestRead(context: number): ReadResult;

  /**
   * Transfers leadership to a voter. Proposals are rejected until that voter has started an election, or an election
   * timeout has passed.
   */
  transferLeadership(to: MemberId): TransferResult;

  /**
   * Ends a transfer at once. Call this only if its target has stopped. A live target may still depose the leader, and cannot win after the
   * leader has appended further entries.
   */
  cancelTransfer(): void;

  /** Reports that all writes up to this token are durable. */
  persisted(token: WriteToken): void;

  /** Reports that the state machine has applied all entries up to this index. */
  appliedTo(index: LogIndex): void;

  /**
   * Position and configuration for a snapshot of the state machine at `index`. Undefined if they are no longer known. Store the snapshot after
   * all writes that were returned before.
   */
  snapshotAt(index: LogIndex): SnapshotMeta | undefined;

  /** Reports that the storage removed the entries up to this index, which a durable snapshot covers. */
  compacted(upTo: LogIndex): void;

  /**
   * Offers a snapshot that was fetched from other members and is durably staged next to the log. If it returns true,
   * the next output contains the write that commits the snapshot, and a later one contains `restore`. If it returns
   * false, discard the snapshot.
   *
   * @param term The highest term that the serving members were in when they reported the snapshot as committed.
   */
  installSnapshot(meta: SnapshotMeta, term: Term): boolean;

  /** Accepts committed entries that the driver fetched from other members. Returns false if they do not follow the log. */
  catchUp(range: CommittedRange): boolean;

  /** Reports that the connection to a member broke. Unacknowledged messages are sent again when the member answers. */
  reportUnreachable(member: MemberId): void;

  /** Reports a new connection to a member. A leader sends it a heartbeat at once. */
  reportReachable(member: MemberId): void;

  /** Returns everything that has to be done since the last call. */
  takeOutput(options?: OutputOptions): Output;
}
