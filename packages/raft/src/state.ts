import { emptyConfiguration, membersOf } from './configuration.ts';
import { type Configurations, createConfigurations } from './configurations.ts';
import { invariant } from './invariant.ts';
import { createLog, type RaftLog } from './log.ts';
import type { Message } from './messages.ts';
import { checkStored, type Options, type TestOptions, withDefaults } from './options.ts';
import { createPersistenceTracker, type PersistenceTracker } from './persistence-tracker.ts';
import type { Progress } from './progress.ts';
import { majority, type Quorum } from './quorum.ts';
import type { CatchUpNeed, ConfirmedRead, RaftOptions, Role } from './raft.ts';
import type { LogIndex, LogPosition, MemberId, SnapshotMeta, Term } from './types.ts';

/** A read that waits until a quorum has answered a heartbeat sent after the read arrived. */
export interface WaitingRead {
  readonly context: number;
  /** The member that requested the read, or undefined for this member. */
  readonly requester: { readonly id: MemberId; readonly epoch: number } | undefined;
  readonly index: LogIndex;
  /** Heartbeat round that confirms the read. Assigned when the heartbeats are sent. */
  readonly round: number;
}

/** A leadership transfer in progress (dissertation §3.10). */
export interface Transfer {
  readonly to: MemberId;
  ticks: number;
  isAsked: boolean;
}

/** State that only a leader has. */
export interface Lead {
  /**
   * The members to replicate to, sorted: all others in the configuration, and removed ones until their removal is
   * committed.
   */
  followers: Progress[];
  /** Index of the leader's first entry. The leader is established once it is committed. */
  readonly firstOwn: LogIndex;
  heartbeatTicks: number;
  isHeartbeatDue: boolean;
  /** Number of the last heartbeat round. */
  round: number;
  /** Reads that arrived before an entry of the leader's own term was committed. */
  postponed: Omit<WaitingRead, 'index' | 'round'>[];
  /** Reads that wait for the heartbeats of the next output. */
  fresh: Omit<WaitingRead, 'round'>[];
  waiting: WaitingRead[];
  /** Number of reads in these three lists, by the member that requested them. */
  readonly readsOf: Map<MemberId, number>;
  transfer: Transfer | undefined;
  /** Ticks for which another voter has had entries after `lastIndexAtSync`. */
  aheadTicks: number;
}

/** The complete state of a member. Only functions of this folder change it, and each input runs to completion. */
export interface State {
  readonly options: Options;
  readonly id: MemberId;
  /** Random number that distinguishes responses to this process's reads from responses to those before a restart. */
  readonly epoch: number;
  term: Term;
  vote: MemberId | undefined;
  role: Role;
  leader: MemberId | undefined;
  readonly log: RaftLog;
  readonly configurations: Configurations;
  readonly writes: PersistenceTracker;
  /** Invariant: never decreases. */
  commit: LogIndex;
  /** Invariant: `applied <= handedOut <= commit`, except while a snapshot waits to become durable. */
  applied: LogIndex;
  delivered: LogIndex;
  applyingBytes: number;
  /**
   * The follower's log equals the log of this term's leader up to this index.
   *
   * Invariant: `commit <= matched` in a term that has a leader, because that leader has all committed entries.
   */
  matched: LogIndex;
  /** The index that was last acknowledged to the leader. */
  acknowledged: LogIndex;
  isAckDue: boolean;
  /** Ticks since the last message from a leader, or since this member last started an election. */
  electionTicks: number;
  electionTimeout: number;
  /** Ticks without a message after which a member is considered unreachable: `electionTicks`, or more on slow networks. */
  silenceTicks: number;
  votes: Map<MemberId, boolean>;
  /** Number of terms in which this member has voted since it last knew a leader. */
  openElections: number;
  /** Ticks by which the current election timeout is extended because of these terms. */
  backoffTicks: number;
  /** Ticks since the last write became durable, while others are pending. */
  stalledTicks: number;
  /** The last index of the log when the last write became durable. */
  lastIndexAtSync: LogIndex;
  lead: Lead | undefined;
  readonly outbox: PendingOutput;
}

/** What the next output will contain. */
export interface PendingOutput {
  messages: Message[];
  reads: ConfirmedRead[];
  refusedReads: number[];
  restore: SnapshotMeta | undefined;
  catchUp: CatchUpNeed | undefined;
  hasConfigurationChanged: boolean;
}

const zero: LogIndex = 0 as LogIndex;

export function createState(given: RaftOptions & TestOptions): State {
  const { hardState, snapshot, entries = [] } = given.stored ?? {};
  checkStored(given.stored ?? {});
  const options = withDefaults(given);
  const base: LogPosition = { index: snapshot?.index ?? zero, term: snapshot?.term ?? (0 as Term) };
  const { retainedBytesMax, recentEntries } = options;
  const log = createLog({ base, entries, retainedBytesMax, recentEntries });
  const configuration = snapshot?.configuration ?? emptyConfiguration;
  const commit = Math.max(base.index, Math.min(given.stored?.commit ?? zero, log.last.index)) as LogIndex;
  return {
    options,
    id: options.id,
    epoch: Math.floor(options.random() * 2 ** 32),
    term: hardState?.term ?? (0 as Term),
    vote: hardState?.vote,
    role: 'follower',
    leader: undefined,
    log,
    configurations: createConfigurations({ index: base.index, configuration }, entries),
    writes: createPersistenceTracker(log.last.index),
    commit,
    applied: base.index,
    delivered: base.index,
    applyingBytes: 0,
    matched: commit,
    acknowledged: commit,
    isAckDue: false,
    electionTicks: 0,
    electionTimeout: 0,
    silenceTicks: options.electionTicks,
    votes: new Map(),
    openElections: 0,
    backoffTicks: 0,
    stalledTicks: 0,
    lastIndexAtSync: log.last.index,
    lead: undefined,
    outbox: {
      messages: [],
      reads: [],
      refusedReads: [],
      restore: undefined,
      catchUp: undefined,
      hasConfigurationChanged: true,
    },
  };
}

/** Sends a message with the next output. Only for messages that reveal nothing that is not durable. */
export function send(s: State, message: Message): void {
  invariant(message.to !== s.id, 'a member cannot send a message to itself');
  s.outbox.messages.push(message);
}

/** Sends a message once the term and vote are durable. A message to this member itself is then processed. */
export function sendDurably(s: State, message: Message): void {
  if (s.writes.isHardStateDurable) send(s, message);
  else s.writes.sendWhenHardStateDurable(message);
}

/** The last index that counts as stored on this member. */
export function storedIndex(s: State): LogIndex {
  return s.options.rules.stored(s.writes.durable, s.log.last.index);
}

/** The last index that a follower may acknowledge: it matches the leader's log, and is stored. */
export function acknowledgeable(s: State): LogIndex {
  return Math.min(s.matched, storedIndex(s)) as LogIndex;
}

/** Whether this member leads and its first entry is committed. Reads and configuration changes wait for that. */
export function isEstablished(s: State): boolean {
  return s.lead !== undefined && s.commit >= s.lead.firstOwn;
}

export function isConfigurationCommitted(s: State): boolean {
  return s.configurations.current.index <= s.commit;
}

export function isVoter(s: State): boolean {
  return s.configurations.current.configuration.voters.includes(s.id);
}

/** The voters of an election: always a majority of the current ones is needed. */
export function electorate(s: State): Quorum {
  const { voters } = s.configurations.current.configuration;
  return { members: voters, size: majority(voters.length) };
}

export function progressOf(lead: Lead, member: MemberId): Progress | undefined {
  return lead.followers.find((each) => each.id === member);
}

/** All members of the current configuration except this one, sorted. */
export function othersInForce(s: State): MemberId[] {
  return membersOf(s.configurations.current.configuration).filter((id) => id !== s.id);
}

/** Whether the disk has not responded for an election timeout. */
export function isDiskStalled(s: State): boolean {
  return s.stalledTicks >= s.options.electionTicks;
}
