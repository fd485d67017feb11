import { advanceCommit } from './commit.ts';
import { hastenElection, tickElection } from './election.ts';
import { takeCommitted, takeSnapshot } from './follower.ts';
import { invariant } from './invariant.ts';
import { sendDeferred, tickLead } from './leader.ts';
import type { TestOptions } from './options.ts';
import { type Reported, takeOutput } from './output.ts';
import { propose, proposeConfiguration } from './propose.ts';
import type { Raft, RaftOptions, WriteToken } from './raft.ts';
import { requestRead } from './reads.ts';
import { restartElectionTimer } from './roles.ts';
import { createState, progressOf, type State, send } from './state.ts';
import { LiveStatus } from './status.ts';
import { step } from './step.ts';
import { cancelTransfer, transferLeadership } from './transfer.ts';
import type { LogIndex, MemberId, SnapshotMeta } from './types.ts';

/**
 * Creates a member of a group from the state that its storage held. See {@link Raft} for how to drive it.
 *
 * @throws {RaftInvariantError} if the options contradict each other, or the stored log is inconsistent.
 */
export function createRaft(options: RaftOptions & TestOptions): Raft {
  const s = createState(options);
  const reported: Reported = { leadership: undefined };
  restartElectionTimer(s);
  return {
    id: s.id,
    status: new LiveStatus(s),
    step: (message) => step(s, message),
    tick: () => tick(s),
    hastenElection: () => hastenElection(s),
    propose: (commands) => propose(s, commands),
    proposeConfiguration: (configuration) => proposeConfiguration(s, configuration),
    requestRead: (context) => requestRead(s, context),
    transferLeadership: (to) => transferLeadership(s, to),
    persisted: (token) => persisted(s, token),
    appliedTo: (index) => appliedTo(s, index),
    snapshotAt: (index) => snapshotAt(s, index),
    compacted(upTo) {
      sendDeferred(s, upTo);
      s.configurations.forgetBefore(upTo);
      // New members must begin with the snapshot. Earlier entries may need code that their program no longer has.
      const term = s.log.termAt(upTo);
      if (term !== undefined) s.log.restart({ index: upTo, term });
    },
    installSnapshot: (meta, term) => takeSnapshot(s, meta, term),
    catchUp: (range) => takeCommitted(s, range),
    cancelTransfer: () => cancelTransfer(s),
    reportUnreachable: (member) => reportUnreachable(s, member),
    reportReachable(member) {
      const follower = s.lead && progressOf(s.lead, member);
      if (follower !== undefined) follower.isHeartbeatDue = true;
    },
    takeOutput: (options) => takeOutput(s, reported, options),
  };
}

function tick(s: State): void {
  s.silenceTicks = Math.max(s.options.electionTicks, s.options.minElectionTicks());
  s.stalledTicks = s.writes.isUnderWay ? s.stalledTicks + 1 : 0;
  if (s.lead) tickLead(s, s.lead);
  else tickElection(s);
}

/** Releases the messages that waited for this write, including this member's vote for itself. */
function persisted(s: State, token: WriteToken): void {
  const { messages, snapshot } = s.writes.persisted(token);
  s.stalledTicks = 0;
  s.lastIndexAtSync = s.log.last.index;
  if (snapshot) {
    s.outbox.restore = snapshot;
    s.delivered = snapshot.index;
  }
  for (const message of messages) {
    if (message.to === s.id) step(s, message);
    else send(s, message);
  }
  advanceCommit(s);
}

function appliedTo(s: State, index: LogIndex): void {
  invariant(index <= s.delivered, `index ${index} was reported as applied, but was never returned`);
  if (index <= s.applied) return;
  s.applied = index;
  s.applyingBytes = Math.max(0, s.applyingBytes - s.log.applied(index, lastUnneeded(s)));
}

/** Returns the last applied entry that no follower lacks. */
function lastUnneeded(s: State): LogIndex {
  let last: number = s.applied;
  for (const { match } of s.lead?.followers ?? []) last = Math.min(last, match);
  return last as LogIndex;
}

function snapshotAt(s: State, index: LogIndex): SnapshotMeta | undefined {
  const term = index <= s.applied ? s.log.termAt(index) : undefined;
  const configuration = s.configurations.at(index);
  return term === undefined || configuration === undefined ? undefined : { index, term, configuration };
}

function reportUnreachable(s: State, member: MemberId): void {
  const follower = s.lead && progressOf(s.lead, member);
  follower?.forgetProbe();
  if (follower?.state !== 'replicate') return;
  follower.becomeProbe((follower.match + 1) as LogIndex);
  follower.isPaused = true;
}
