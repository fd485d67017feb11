import { type ConsensusSettings, ticksOf } from '../options.ts';
import type { MembershipRules } from './reconfiguration.ts';

/** Derives the limits for changes of the configuration from the options of a group. */
export function membershipRules(settings: ConsensusSettings): MembershipRules {
  return {
    maxVoters: settings.maxVoters,
    respondedWithinTicks: 2 * ticksOf(settings, settings.heartbeatMs) + 1,
    demoteAfterTicks: ticksOf(settings, settings.demoteAfterMs),
    forgetAfterTicks: ticksOf(settings, settings.forgetAfterMs),
    // Half of the lag that costs a vote, so that a member does not repeatedly lose and regain it.
    promoteWithin: Math.min(256, Math.floor(settings.demoteBehindEntries / 2)),
    demoteBeyond: settings.demoteBehindEntries,
  };
}
