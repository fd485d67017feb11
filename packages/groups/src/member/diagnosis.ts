import { durationText, shortId } from '@mosaik/primitives';
import { type MemberId, majority } from '@mosaik/raft';
import { MachineVersionError } from '@mosaik/state-machine';
import { isCandidate } from '../founding/bootstrap.ts';
import { diagnoseFounding } from '../founding/diagnosis.ts';
import type { GroupReason } from '../group.ts';
import { describeCount } from './integrity/discarded-lineage.ts';
import { DISK_STALL_MS } from './integrity/stalled-disk.ts';
import type { Member } from './member.ts';

/** Returns the most important reason why a group does not work normally, from the view of one member. */
export function diagnose(member: Member): GroupReason {
  const cause =
    explainState(member) ??
    explainDamage(member) ??
    explainFullDisk(member) ??
    explainStalledDisk(member) ??
    explainReversion(member) ??
    explainFounding(member) ??
    explainLeader(member) ??
    explainMigration(member);
  const obstacle = explainObstacle(member, cause);
  if (obstacle !== undefined) return reported(member, obstacle);
  return cause === undefined ? (explainMissingVoters(member) ?? WORKS) : reported(member, cause);
}

/** Time after its start during which a member reports missing voters as `connecting`. Connections usually take less than a second. */
const CONNECTING_MS = 5_000;

/** Codes of conditions that connections to other members could end. */
const LACKS_MEMBERS: readonly GroupReason['code'][] = [
  'founding',
  'connecting',
  'noQuorum',
  'electing',
  'leaderUnreachable',
];

/**
 * Reports an admission rule that keeps other members away, instead of the missing members. If everything else works, it is only reported
 * when this member has no bond at all, because it may then be alone in a group of its own.
 */
function explainObstacle(member: Member, cause: Cause | undefined): Cause | undefined {
  const lacksMembers = cause === undefined ? member.peers.size === 0 : LACKS_MEMBERS.includes(cause.code);
  const obstacle = lacksMembers ? member.admission.obstacle() : undefined;
  return obstacle && { ...obstacle, sinceMs: cause?.sinceMs ?? member.lineages.startedAtMs };
}

const WORKS: GroupReason = { code: 'ok', text: 'the group works', remedy: '', sinceMs: undefined };

/** Reports unreachable voters while the others are still a majority. */
function explainMissingVoters({ peers, works, lineages, runtime }: Member): GroupReason | undefined {
  const voters = works?.replica.status.configuration.configuration.voters ?? [];
  const missing = peers.unreachable(voters);
  if (missing.length === 0 || runtime.now() - lineages.startedAtMs < CONNECTING_MS) return undefined;
  const names = missing.map((id) => shortId(peers.peerOf(id))).join(', ');
  const canLoseMore = voters.length - missing.length > majority(voters.length);
  return {
    ...WORKS,
    text: `the group works, but ${missing.length} of ${voters.length} voters ${missing.length === 1 ? 'is' : 'are'} unreachable: ${names}`,
    remedy: `start them again, or other members that may vote${canLoseMore ? '' : '; if another voter fails, the group stops'}`,
  };
}

/** A reason whose time is measured by the monotonic clock. */
interface Cause extends GroupReason {
  readonly sinceMs: number;
}

/** Converts the time to the wall clock and adds the duration to the text. */
function reported({ runtime }: Member, { code, text, remedy, sinceMs }: Cause): GroupReason {
  const forMs = runtime.now() - sinceMs;
  return {
    code,
    text: `${text} (for ${durationText(forMs)})`,
    remedy,
    sinceMs: Math.round(runtime.wallNow() - forMs),
  };
}

function explainState(member: Member): Cause | undefined {
  const { state, failure, divergence } = member;
  const { sinceMs } = member.standing;
  if (state === 'closed' || state === 'leaving')
    return { code: 'closed', text: 'this member has left the group', remedy: 'join again', sinceMs };
  if (failure instanceof MachineVersionError) {
    const remedy = `start this node with a program that has version ${failure.version}; its log is unchanged`;
    return { code: 'version', text: failure.message, remedy, sinceMs };
  }
  if (failure !== undefined) {
    const text = `this member has failed: ${failure.message}`;
    return { code: 'failed', text, remedy: 'fix the cause, and join again', sinceMs };
  }
  if (divergence !== undefined) {
    const text = `the state at entry ${divergence.index} differs from that of ${shortId(member.peers.peerOf(divergence.member))}`;
    return {
      code: 'diverged',
      text,
      remedy: 'apply must be deterministic: join with guardDeterminism to find where it is not',
      sinceMs: divergence.noticedAtMs,
    };
  }
  return explainIdentity(member);
}

function explainIdentity({ options }: Member): Cause | undefined {
  const sinceMs = options.identityConflictSinceMs();
  if (sinceMs === undefined) return undefined;
  const text = 'another process runs with the key of this node, and the members reach only one of the two';
  return { code: 'identityConflict', text, remedy: 'give each node its own secretKey', sinceMs };
}

/** Reports a damaged log from its detection until the member has applied everything again. */
function explainDamage({ damage, incarnation, replacement }: Member): Cause | undefined {
  const damaged = damage.found ?? (replacement.isRunning ? undefined : incarnation?.damaged);
  if (damaged !== undefined)
    return {
      code: 'damaged',
      text: `${damaged.damage.message}; it is kept until the other members have a majority without it`,
      remedy: 'start the other members; if a majority of the disks is lost, see "mosaik group --help"',
      sinceMs: damaged.foundAtMs,
    };
  if (damage.loss === undefined) return undefined;
  const { detail, foundAtMs } = damage.loss;
  const now = replacement.isRunning
    ? 'the log is being quarantined'
    : `catching up, the log is at ${damage.where}`;
  return {
    code: 'damaged',
    text: `${detail}; ${now}`,
    remedy: 'wait, and check the disk',
    sinceMs: foundAtMs,
  };
}

/** Reports that this member waits for room on its disk. Without a majority, this can also be why the group has no leader. */
function explainFullDisk({ incarnation, options, runtime }: Member): Cause | undefined {
  const fullForMs = incarnation?.opened.log.fullForMs;
  if (fullForMs === undefined) return undefined;
  return {
    code: 'diskFull',
    text: `the disk is full, and this member waits until it has room: ${options.storage.description}`,
    remedy:
      'free some space, up to the size of the state for an unfinished snapshot; the member then continues without a restart',
    sinceMs: runtime.now() - fullForMs,
  };
}

function explainStalledDisk({ works, options, runtime }: Member): Cause | undefined {
  const stalledForMs = works?.replica.diskStalledForMs ?? 0;
  if (stalledForMs < DISK_STALL_MS) return undefined;
  return {
    code: 'diskStalled',
    text: `the disk does not respond: ${options.storage.description}`,
    remedy: 'check the disk; the member continues when it responds',
    sinceMs: runtime.now() - stalledForMs,
  };
}

/** Reports a discarded lineage until `reverted()` is called. */
function explainReversion({ reversions }: Member): Cause | undefined {
  if (reversions.unread === undefined) return undefined;
  const { report, sinceMs } = reversions.unread;
  const lost = describeCount(report);
  const text =
    report.lost.id === report.kept.id
      ? `the other members have lost ${lost} acknowledged commands, because files were lost or replaced by earlier copies`
      : `this member was in a second group with the same key, whose ${lost} acknowledged commands are lost`;
  return {
    code: 'reverted',
    text,
    remedy:
      'repeat the writes that you still need. reverted() of a group lists them, and ends this report. For a collection or queue, it ends when the process restarts',
    sinceMs,
  };
}

function explainFounding(member: Member): Cause | undefined {
  if (member.works !== undefined) return undefined;
  const { peers, settings, lineages } = member;
  const code = 'founding';
  const sinceMs = lineages.startedAtMs;
  const { decision, claim } = lineages;
  if (decision?.kind !== 'wait') return { code, text: 'the log is being opened', remedy: 'wait', sinceMs };
  if (lineages.expectsFounders)
    return { code, text: 'connecting to the other members', remedy: 'wait', sinceMs };
  const present = 1 + peers.all().filter(({ status }) => isCandidate(status)).length;
  const { founders, maxVoters, mayVote } = settings;
  const waiting = { group: member.id, for: decision.for, claim: claim.state, founders, mayVote, present };
  return {
    code,
    ...diagnoseFounding({ ...waiting, majority: majority(maxVoters), isInMemory: member.isEphemeral() }),
    sinceMs,
  };
}

function explainLeader(member: Member): Cause | undefined {
  const { leader, peers } = member;
  if (leader === undefined) return explainQuorum(member) ?? explainElection(member);
  if (member.isLeader) return explainQuorum(member) ?? explainLag(member);
  if (!peers.isReachable(leader)) return explainQuorum(member) ?? explainSilence(member, leader);
  // A leader that has lost its quorum takes a while to notice, and its followers even longer.
  const cutOffSinceMs = peers.of(leader)?.cutOffSinceMs;
  if (cutOffSinceMs === undefined) return explainLag(member);
  return explainQuorum(member) ?? explainCutOff(member, leader, cutOffSinceMs);
}

function explainSilence(member: Member, leader: MemberId): Cause {
  const peer = member.peers.peerOf(leader);
  return {
    code: 'leaderUnreachable',
    text: `${shortId(peer)} leads, and this member cannot reach it`,
    remedy: 'check the network between the two nodes',
    sinceMs: Math.max(goneAtMs(member, leader), member.leading.sinceMs),
  };
}

function explainCutOff({ peers }: Member, leader: MemberId, sinceMs: number): Cause {
  return {
    code: 'noQuorum',
    text: `${shortId(peers.peerOf(leader))} leads, and cannot reach a majority of the voters`,
    remedy: 'wait for a new leader, and check the network of that node',
    sinceMs,
  };
}

/** Reports that this member cannot reach a majority of the voters. */
function explainQuorum(member: Member): Cause | undefined {
  const { peers, works } = member;
  const voters = works?.replica.status.configuration.configuration.voters ?? [];
  if (voters.length === 0) return explainCutOffPeer(member);
  const missing = peers.missingForQuorum(voters);
  if (missing.length === 0) return undefined;
  const names = missing.map((id) => shortId(peers.peerOf(id))).join(', ');
  const { startedAtMs } = member.lineages;
  const nowMs = member.runtime.now();
  const isNew = missing.every((id) => peers.goneAtMs(id, nowMs) === undefined);
  if (isNew && nowMs - startedAtMs < CONNECTING_MS)
    return {
      code: 'connecting',
      text: `connecting to ${missing.length} of ${voters.length} voters: ${names}`,
      remedy: 'wait',
      sinceMs: startedAtMs,
    };
  const sinceMs = lostAtMs(member, missing, Math.ceil(voters.length / 2) - 1);
  const withoutLog = missing.filter((id) => peers.isReplaced(id));
  if (2 * withoutLog.length >= voters.length)
    return {
      code: 'noQuorum',
      text: `${withoutLog.length} of ${voters.length} voters have returned without their logs: ${names}`,
      remedy: 'restart the group from the log of a remaining voter, see "mosaik group recover --help"',
      sinceMs,
    };
  const inMemory = missing.filter((id) => peers.lastStatusOf(id)?.isEphemeral ?? member.isEphemeral());
  const remedy = quorumRemedy(member, { isInMemory: 2 * inMemory.length >= voters.length });
  // The others may still have a majority, and a recovery would then lose their commands.
  const mayBeCutOff = member.options.discovery.catalog.size === 0 && 2 * missing.length > voters.length;
  return {
    code: 'noQuorum',
    text: `${missing.length} of ${voters.length} voters unreachable: ${names}${describeNewGroup(member)}`,
    remedy: mayBeCutOff
      ? `this node reaches no other one, so check its own network first: the voters may still be working. Otherwise ${remedy}`
      : remedy,
    sinceMs,
  };
}

/** Describes a working group that was founded later. This member does not join it, because its own log may be the last copy of the old one. */
function describeNewGroup(member: Member): string {
  const { foundedAtMs = Number.POSITIVE_INFINITY } = member.works?.lineage ?? {};
  const newer = member.peers
    .writers()
    .find(
      ({ status }) =>
        status.isEstablished && !status.isCutOff && (status.lineage?.foundedAtMs ?? 0) > foundedAtMs,
    );
  if (newer === undefined) return '';
  return `. ${shortId(newer.bond.peer)} belongs to a newer group, which loses its data if this one is restored. To join it, start this member with an empty log`;
}

/** Reports that the group has no quorum to a new member, which does not know the voters yet. */
function explainCutOffPeer(member: Member): Cause | undefined {
  const peer = member.peers.all().find(({ cutOffSinceMs }) => cutOffSinceMs !== undefined);
  if (peer?.cutOffSinceMs === undefined) return undefined;
  const role = peer.status.preference === 'observer' ? ' has a copy of the state but no vote, and' : '';
  const text = `${shortId(peer.bond.peer)}${role} cannot reach a majority of the voters`;
  const remedy = quorumRemedy(member, { isInMemory: peer.status.isEphemeral });
  return { code: 'noQuorum', text, remedy, sinceMs: peer.cutOffSinceMs };
}

/** Returns how to restore the quorum. Voters that have their log in memory cannot return after a crash. */
function quorumRemedy(member: Member, { isInMemory }: { readonly isInMemory: boolean }): string {
  const { works } = member;
  const recover = 'restart the group from a log on disk, see "mosaik group recover --help"';
  // After a restart, a member does not know which voters had their logs in memory.
  if (!isInMemory)
    return `bring back enough of them for a majority; if their logs are lost or were in memory, ${recover}`;
  if (!member.isEphemeral() && works?.applier.isUnused === false)
    return `restore the connection; if these voters have ended, their logs in memory are lost: ${recover}`;
  const restart =
    'restore the connection; if the processes of these voters have ended, end all members and start again';
  // A new group has no state that could be lost.
  if (works === undefined || works.applier.isUnused) return restart;
  return `${restart}. The group then starts empty, because its state is in memory. To keep the state after a crash, use sqlite storage or at least three members that may vote`;
}

/** Returns when the quorum was lost: the time at which one more voter than the group can spare was disconnected. */
function lostAtMs(member: Member, missing: readonly MemberId[], spare: number): number {
  const gone = missing.map((id) => goneAtMs(member, id)).sort((a, b) => a - b);
  return gone[spare] ?? member.standing.sinceMs;
}

/** Returns the time since which a member is unreachable. A member that was never connected counts as missing since this incarnation started. */
function goneAtMs({ peers, lineages, runtime }: Member, id: MemberId): number {
  return peers.goneAtMs(id, runtime.now()) ?? lineages.startedAtMs;
}

/** Reports a failed migration. The group still works with the earlier version. */
function explainMigration({ works, standing }: Member): Cause | undefined {
  const failure = works?.upgrades.failure;
  if (failure === undefined) return undefined;
  const text = `${failure.message}; the group continues with the earlier version`;
  const remedy = 'correct the function migrate, and restart this member';
  return { code: 'migration', text, remedy, sinceMs: standing.sinceMs };
}

/** A member that is cut off from the leader alone cannot distinguish this from an election. */
function explainElection(member: Member): Cause {
  const { leading, peers, works, leaders } = member;
  const { voters = [] } = works?.replica.status.configuration.configuration ?? {};
  // The transport needs seconds to notice that only the connection to the leader has failed.
  const isSilent = (id: MemberId): boolean => id === leaders.last || !peers.isReachable(id);
  const missing = voters.filter((id) => id !== peers.self?.member && isSilent(id));
  const names = missing.map((id) => shortId(peers.peerOf(id))).join(', ');
  const remedy =
    missing.length === 0
      ? 'wait for the election'
      : `wait for the election; if it does not end, an unreachable voter may lead: check the network between this node and ${names}`;
  return withObservers(member, voters, {
    code: 'electing',
    text: 'no leader is known',
    remedy,
    sinceMs: leading.sinceMs,
  });
}

/** Adds the voters that have restarted as observers. They never campaign, and reject candidates with a shorter log. */
function withObservers({ peers, incarnation }: Member, voters: readonly MemberId[], cause: Cause): Cause {
  const observers = voters.filter(
    (id) => (id === incarnation?.member ? incarnation : peers.of(id)?.status)?.preference === 'observer',
  );
  if (observers.length === 0) return cause;
  const names = observers.map((id) => shortId(peers.peerOf(id))).join(', ');
  return {
    ...cause,
    text: `${cause.text}, and voters that run as observers cannot lead: ${names}`,
    remedy: `${cause.remedy}. These observers may have the only complete logs: if no leader is elected, restart them as members that may vote`,
  };
}

/** Number of entries that may wait for a slow state machine before this is reported. The commands of a single burst take fewer. */
const LAG_ENTRIES = 512;

/** Reports how far this member is behind. The numbers show whether it makes progress. */
function explainLag(member: Member): Cause | undefined {
  const { startup, lineages, works } = member;
  const behindSinceMs =
    works?.lag.sinceMs ?? works?.fetcher.activeSinceMs ?? works?.replica.behindSinceMs(LAG_ENTRIES);
  const sinceMs = startup.isCaughtUp ? behindSinceMs : lineages.startedAtMs;
  if (sinceMs === undefined) return undefined;
  const { applied = 0, commit = 0 } = works?.replica ?? {};
  const known = Math.max(commit, works?.lag.commit ?? 0);
  const rest =
    known > applied ? `committed at least ${known}` : 'waiting for the leader to confirm that this is all';
  const text = `catching up: applied ${applied}, ${rest}`;
  return { code: 'catchingUp', text, remedy: 'wait', sinceMs };
}
