import { majority, type Quorum } from './quorum.ts';
import type { Configuration, LogIndex, MemberId, Term } from './types.ts';

/**
 * The rules on which safety depends, each as a small predicate. The simulator replaces them one at a time by plausible
 * wrong versions, to prove that it detects the resulting violations.
 */
export interface Rules {
  /** The vote that is stored with the term. It must be durable before it is sent (Raft §5.2). */
  readonly storedVote: (vote: MemberId | undefined) => MemberId | undefined;
  /**
   * The last index that counts as stored on a member, for its acknowledgements and its own vote on commitment: the
   * durable one.
   */
  readonly stored: (durable: LogIndex, last: LogIndex) => LogIndex;
  /**
   * Whether an entry that a quorum has stored is committed by counting replicas: only if it is of the leader's own term
   * (Raft §5.4.2).
   */
  readonly isCommittedByCounting: (entry: Term, current: Term) => boolean;
  /**
   * The members that count for commitment, reads and check-quorum, and how many are needed: a majority of all voters,
   * reachable or not.
   */
  readonly quorum: (configuration: Configuration, isReachable: (member: MemberId) => boolean) => Quorum;
  /** Whether the configuration may change: only after the leader has committed an entry of its own term (see decision 6). */
  readonly mayReconfigure: (isEstablished: boolean) => boolean;
  /** Whether an entry from the leader replaces the one at the same index: only if their terms differ (Raft §5.3). */
  readonly isConflict: (own: Term, leaders: Term) => boolean;
  /** Whether entries from an index on may be removed: only if none of them is committed (Raft §5.4, leader completeness). */
  readonly mayTruncate: (from: LogIndex, commit: LogIndex) => boolean;
  /** Whether a leader steps down if it has received no messages from a quorum (dissertation §6.2). */
  readonly checksQuorum: boolean;
  /**
   * The acknowledged index that a heartbeat repeats to its follower: the last one. It shows a restarted follower
   * what is committed, and whether its log has lost acknowledged entries.
   */
  readonly remindedOf: (match: LogIndex) => LogIndex;
  /** Whether a removed member receives the entry of its removal if it was committed without it. Otherwise it never receives the confirmation that it has left. */
  readonly sendsRemoval: boolean;
  /** Whether one of two pre-candidates with the same log withdraws. */
  readonly breaksTies: boolean;
  /** The heartbeat round up to which reads are confirmed: the last one that a quorum has answered (dissertation §6.4). */
  readonly confirmedRound: (answered: number, sent: number) => number;
}

export const safeRules: Rules = {
  storedVote: (vote) => vote,
  stored: (durable) => durable,
  isCommittedByCounting: (entry, current) => entry === current,
  quorum: ({ voters }) => ({ members: voters, size: majority(voters.length) }),
  mayReconfigure: (isEstablished) => isEstablished,
  isConflict: (own, leaders) => own !== leaders,
  mayTruncate: (from, commit) => from > commit,
  checksQuorum: true,
  remindedOf: (match) => match,
  sendsRemoval: true,
  breaksTies: true,
  confirmedRound: (answered) => answered,
};
