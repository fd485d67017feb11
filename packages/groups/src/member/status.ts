import type { LogPosition } from '@mosaik/raft';
import { versionOf } from '@mosaik/state-machine/applier';
import { endsOfTerms } from '../wire/lineage.ts';
import type { MemberStatus } from '../wire/status.ts';
import { encodeStatus } from '../wire/status.ts';
import type { MemberContext } from './context.ts';
import type { LogIncarnation } from './incarnation/log-incarnation.ts';

/** Returns the ends of the latest terms in a log. */
export function endsOf({ works, opened }: LogIncarnation): readonly LogPosition[] {
  if (works === undefined) return [];
  return endsOfTerms(works.replica.status.lastIndex, (index) => opened.log.termAt(index));
}

/** Returns the status that a member sends to the other members. */
export function statusOf(
  member: MemberContext,
  { acknowledged, isLeaderless, reach }: Pick<MemberStatus, 'acknowledged' | 'isLeaderless' | 'reach'>,
): Uint8Array {
  const { incarnation } = member;
  if (incarnation === undefined) return new Uint8Array(0);
  const { lineage, isEstablished, preference } = incarnation;
  return encodeStatus({
    member: incarnation.member,
    lineage,
    isEstablished: lineage !== undefined && isEstablished,
    knowsVoters: (incarnation.works?.replica.status.configuration.configuration.voters.length ?? 0) > 0,
    preference,
    isLeaving: member.state === 'leaving',
    isEphemeral: member.isEphemeral(),
    isCutOff: member.peers.isCutOff,
    isLeaderless,
    isDiskStalled: member.isDiskStalled,
    hasBacklog: incarnation.works?.replica.backlog.exists === true,
    cannotMigrate: incarnation.works?.upgrades.failure !== undefined,
    reach,
    version: incarnation.works?.upgrades.ready ?? versionOf(member.machine),
    activeVersion: incarnation.works?.applier.version ?? 1,
    ends: endsOf(incarnation),
    acknowledged: member.options.rules?.remindsMembers === false ? [] : acknowledged,
    maxVoters: member.settings.maxVoters,
  });
}
