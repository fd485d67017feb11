import type { MemberId } from '@mosaik/raft';
import type { FailureDetector } from '../bonds/bond.ts';
import type { MemberContext } from './context.ts';

/**
 * Chooses the cheapest failure detector that suffices for each bond of a member. All members have bonds with each other, so heartbeats on
 * all of them would make each idle member pay for the size of its group. See docs/internals/raft.md, "Failure detectors".
 */
export function chooseDetectors(member: MemberContext, { isResting }: { readonly isResting: boolean }): void {
  const { voters = [] } = member.works?.replica.status.configuration.configuration ?? {};
  const choose = member.isLeader ? forLeader : forFollower;
  // A leaving voter waits for a learner to replace it, and has to notice if that one has failed.
  const watchesAll = voters.length === 0 || member.state === 'leaving';
  const detectorOf = watchesAll ? () => 'heartbeats' as const : choose(member, voters, isResting);
  for (const { bond, status } of member.peers.all()) bond.detectBy(detectorOf(status.member));
}

type Choice = (other: MemberId) => FailureDetector;

/**
 * A leader watches all voters, so that it can replace one before the next one fails. If it rests and has no replacement, it only has to
 * notice the loss of its quorum, and watches as many voters as form a majority with it.
 */
function forLeader({ peers }: MemberContext, voters: readonly MemberId[], isResting: boolean): Choice {
  const connected = voters.filter((id) => peers.of(id) !== undefined);
  const hasReplacement = peers
    .all()
    .some(({ status }) => status.preference !== 'observer' && !voters.includes(status.member));
  const watched =
    isResting && !hasReplacement ? connected.slice(0, Math.floor(voters.length / 2)) : connected;
  return (other) => (watched.includes(other) ? 'heartbeats' : 'discovery');
}

/** A resting learner does not watch its leader, because it takes no part in elections. */
function forFollower(member: MemberContext, voters: readonly MemberId[], isResting: boolean): Choice {
  const { leader, peers, incarnation } = member;
  const isVoter = voters.some((id) => id === incarnation?.member);
  const hasLeader = leader !== undefined && peers.isReachable(leader) && !peers.of(leader)?.status.isCutOff;
  return (other) => {
    const isWatched =
      other === leader ? isVoter || !isResting : !hasLeader && voters.includes(other) && member.isOurs(other);
    return isWatched ? 'heartbeats' : 'discovery';
  };
}
