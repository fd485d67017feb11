// These rules decide whether a voter has to wait for other members before it leaves. Most concern voters in memory, which do not return.

import type { PeerInfo } from '@mosaik/discovery';
import { createLog, type PeerId } from '@mosaik/primitives';
import { type MemberId, majority } from '@mosaik/raft';
import type { VoterState } from '../../membership/reconfiguration.ts';
import type { MemberStatus } from '../../wire/status.ts';
import type { MemberContext } from '../context.ts';

const log = createLog('groups:member');

/** Time for which a node that has left is asked whether it has joined again, in ms. By default, a connection without bonds lasts as long. */
const RECENTLY_LEFT_MS = 5_000;

/** Returns what a leaving member knows about a voter. Like the leader, it assumes that a voter without a bond stays. */
export function voterState(member: MemberContext, id: MemberId): VoterState {
  const { peers, incarnation } = member;
  if (id === incarnation?.member)
    return { isLeaving: true, isEphemeral: member.isEphemeral(), preference: incarnation.preference };
  const isEphemeral = peers.isEphemeral(id);
  return peers.of(id)?.status ?? { isLeaving: false, isEphemeral, preference: 'normal' };
}

/** Whether a member that is about to leave has bonds, or may get one with a node that can take over. */
export function hasOthers(member: MemberContext): boolean {
  if (member.works === undefined) return false;
  if (member.peers.size > 0) return true;
  return awaitsReconnect(member) || awaitsNewcomer(member) || recentLeavers(member).length > 0;
}

/**
 * Whether a voter that does not return has just lost its connection to a member that stays. A reset looks like the end of that member's
 * process, so the voter allows one election timeout for a new bond. If the group would end with it, it waits as long as discovery lists the peer.
 */
export function awaitsReconnect(member: MemberContext): boolean {
  return reconnecting(member).length > 0;
}

/** Whether the group would end with this member, and discovery lists a node that is joining it and has no bond with this member as a writer yet. */
export function awaitsNewcomer(member: MemberContext): boolean {
  const { id, options, peers } = member;
  const isJoining = (info: PeerInfo): boolean => {
    const bond = peers.get(info.peer)?.bond;
    if (bond !== undefined) return bond.isSigned && !bond.isWriter && options.mayHaveWriterTicket(info);
    // A process that has left may still be listed with the group, but its next entry only lists it if it has joined again.
    const isBack =
      peers.hasRestarted(info) || (peers.hasAnnouncedSinceLeaving(info) && reachesQuorum(member));
    // An observer cannot take over, and may return again and again.
    const isNew = !peers.hasMet(info.peer) || (isBack && !info.observes(id));
    return isNew && member.admission.mayBond(info);
  };
  return isIndispensable(member) && options.discovery.catalog.offering(id).some(isJoining);
}

/**
 * Returns the nodes that could take over a group which would end with this member, if they have closed it and joined it again just now. The
 * `close()` of a member without a vote may resolve before its bond ends here.
 */
export function recentLeavers(member: MemberContext): readonly PeerId[] {
  const { peers, options, runtime, admission } = member;
  if (!isIndispensable(member) || !reachesQuorum(member)) return [];
  const voters = votersOf(member);
  const leaving = peers
    .all()
    .map(({ status }) => status)
    .filter((status) => status.isLeaving && !voters.includes(status.member));
  return [...leaving, ...peers.leftAfter(runtime.now() - RECENTLY_LEFT_MS)]
    .filter(({ preference }) => preference !== 'observer')
    .flatMap((status) => options.discovery.catalog.get(peers.peerOf(status.member)) ?? [])
    .filter((info) => !peers.hasRestarted(info) && admission.mayBond(info))
    .map(({ peer }) => peer);
}

/** Whether the group would end with this member, and a member that stays can still take over. That needs a quorum of the current voters. */
export function canHandOver(member: MemberContext): boolean {
  if (!isIndispensable(member)) return false;
  const expected = reconnecting(member);
  const voters = votersOf(member);
  const isPresent = (id: MemberId): boolean =>
    id === member.incarnation?.member ||
    member.peers.of(id)?.status.isDiskStalled === false ||
    expected.includes(id);
  const hasQuorum = voters.filter(isPresent).length >= majority(voters.length);
  return hasQuorum && (expected.length > 0 || successors(member).some(({ isDiskStalled }) => !isDiskStalled));
}

/**
 * Whether this member votes, and the voters that stay are only a majority together with learners on disk. This happens when the oldest nodes of
 * a fleet are stopped.
 *
 * @param lost members without a bond that count as well.
 */
export function quorumNeedsLearners(member: MemberContext, lost: readonly MemberStatus[] = []): boolean {
  if (!hasVote(member)) return false;
  const stay = [...successors(member), ...lost.filter(mayTakeOver)];
  return recentVoters(member).some((voters) => {
    const missing = majority(voters.length) - stay.filter((status) => voters.includes(status.member)).length;
    const learners = stay.filter((status) => !voters.includes(status.member) && mayTakeVote(status));
    return missing > 0 && missing <= learners.length;
  });
}

/** A member with a log in memory does not replace a voter that returns. */
export function mayTakeVote(status: MemberStatus | undefined): boolean {
  return status !== undefined && mayTakeOver(status) && !status.isEphemeral;
}

/** Prints an alert if the group ends or stops with this member, although another writer has wanted to stay since a monotonic time. */
export function reportFailedHandover(member: MemberContext, sinceMs: number): void {
  if (member.state !== 'leaving') return;
  if (!member.isEphemeral() && quorumNeedsLearners(member, member.peers.lostAfter(sinceMs)))
    log.alert(
      '%s leaves before a learner has taken over its vote. The group has no quorum until enough voters return. Remedy: keep their files, start them again, and stop them one at a time, or increase leaveTimeoutMs',
      member.label,
    );
  if (!isIndispensable(member)) return;
  const hadSuccessor = successors(member).length > 0 || member.peers.lostAfter(sinceMs).some(mayTakeOver);
  if (!hadSuccessor && !awaitsNewcomer(member)) return;
  log.alert(
    '%s leaves before another writer has taken over its vote. The group loses its quorum, and its state if only this member has it in memory. Remedy: check the other writers and their connections, or increase leaveTimeoutMs',
    member.label,
  );
}

/** Prints an alert if a member that was asked to leave for good keeps its vote, and other voters stay or return. */
export function reportKeptVote(member: MemberContext): void {
  const { incarnation, peers } = member;
  if (!hasVote(member)) return;
  const staysOrReturns = (id: MemberId): boolean =>
    !(peers.isLeaving(id) && voterState(member, id).isEphemeral);
  if (!votersOf(member).some((id) => id !== incarnation?.member && staysOrReturns(id))) return;
  log.alert(
    '%s was closed for good, but keeps its vote, so the group tolerates fewer failures. Remedy: keep its file, start it again while the other voters run, and close it for good once more',
    member.label,
  );
}

/** Returns the members for which {@link awaitsReconnect} holds. */
function reconnecting(member: MemberContext): readonly MemberId[] {
  const { incarnation, works, peers, runtime, options } = member;
  if (incarnation === undefined || works === undefined || !member.isEphemeral()) return [];
  const { voters, learners } = works.replica.status.configuration.configuration;
  if (!voters.includes(incarnation.member)) return [];
  const isListed = ({ member: id }: MemberStatus): boolean =>
    options.discovery.catalog.get(peers.peerOf(id))?.offers(member.id) === true;
  const recent = peers.lostAfter(runtime.now() - incarnation.electionTimeoutMs());
  const listed = isIndispensable(member) ? peers.lostAfter(Number.NEGATIVE_INFINITY).filter(isListed) : [];
  return [...recent, ...listed]
    .filter(mayTakeOver)
    .map(({ member: id }) => id)
    .filter((id) => voters.includes(id) || learners.includes(id));
}

/** Whether this member leaves for good with a vote, and the voters that stay or return are no majority. */
function isIndispensable(member: MemberContext): boolean {
  if (!member.isEphemeral() || !hasVote(member)) return false;
  const isStaying = (id: MemberId): boolean => {
    const { isLeaving, isEphemeral } = voterState(member, id);
    return !(isLeaving || member.peers.isLeaving(id)) || !isEphemeral;
  };
  return recentVoters(member).some((ids) => ids.filter(isStaying).length < majority(ids.length));
}

/** Returns the newest and the applied voters. During a change, the other members may only know the latter. */
function recentVoters(member: MemberContext): readonly (readonly MemberId[])[] {
  const replica = member.works?.replica;
  const applied = replica?.snapshotAt(replica.applied)?.configuration.voters ?? [];
  return [votersOf(member), applied].filter(({ length }) => length > 0);
}

function reachesQuorum(member: MemberContext): boolean {
  return member.peers.missingForQuorum(votersOf(member)).length === 0;
}

function hasVote(member: MemberContext): boolean {
  return votersOf(member).some((id) => id === member.incarnation?.member);
}

/** Returns the writers that stay, and could take over from a leaving member. */
export function successors(member: MemberContext): readonly MemberStatus[] {
  return member.peers
    .writers()
    .map(({ status }) => status)
    .filter((status) => mayTakeOver(status) && member.isOurs(status.member));
}

function mayTakeOver({ isLeaving, preference }: MemberStatus): boolean {
  return !isLeaving && preference !== 'observer';
}

export function votersOf({ works }: MemberContext): readonly MemberId[] {
  return works?.replica.status.configuration.configuration.voters ?? [];
}
