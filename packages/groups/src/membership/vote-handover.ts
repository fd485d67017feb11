import { type MemberId, majority } from '@mosaik/raft';
import { type MembershipRules, type MembershipView, type MemberView, seatsOf } from './reconfiguration.ts';

interface HandoverView extends Pick<MembershipView, 'configuration' | 'members'> {
  /** Whether another member stays and can lead. */
  readonly mayLead: (id: MemberId) => boolean;
}

/**
 * Returns the views with which a leaving leader gives votes to learners on disk. Silent members count as away in them, because the leader cannot
 * wait for their return. Returns undefined if the voters that stay are a majority, or if the learners cannot complete one.
 */
export function viewsForHandover(
  { configuration, members, mayLead }: HandoverView,
  { respondedWithinTicks }: MembershipRules,
): MemberView[] | undefined {
  const { voters, learners } = configuration;
  const isSilent = ({ isBonded, silentTicks }: MemberView): boolean =>
    !isBonded || silentTicks > respondedWithinTicks;
  const successors = members.filter((member) => mayLead(member.id) && !isSilent(member));
  const staying = successors.filter(({ id }) => voters.includes(id)).length;
  const spare = successors.filter(({ id, isEphemeral }) => learners.includes(id) && !isEphemeral).length;
  if (staying >= majority(voters.length) || staying + spare < majority(seatsOf(configuration)))
    return undefined;
  return members.map((member) =>
    isSilent(member) ? { ...member, silentTicks: Number.POSITIVE_INFINITY } : member,
  );
}
