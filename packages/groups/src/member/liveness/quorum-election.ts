import { type MemberId, majority } from '@mosaik/raft';
import { incarnationOf } from '../../wire/member.ts';
import type { MemberStatus } from '../../wire/status.ts';
import type { MemberContext } from '../context.ts';
import type { LogIncarnation } from '../incarnation/log-incarnation.ts';
import type { LogReplacement } from '../integrity/log-replacement.ts';
import { endsOf } from '../status.ts';

/** Number of election timeouts after the first join of a node in which running members may still connect to it. It is the longest regular wait. */
const START_TIMEOUTS = 2;
/** Number of election timeouts for which the only voter lets members with a newer log elect a leader. They may need a second election. */
const NEWER_LOG_TIMEOUTS = 6;

type Candidate = Pick<MemberStatus, 'member' | 'preference' | 'ends'>;

/**
 * Starts an election as soon as a member without a leader reaches the other voters. A program that opens its groups one after the other
 * would otherwise wait for an election timeout in each, at each start. Members that have a leader ignore the pre-votes.
 * Also delays the election of an only voter whose log may be an old copy.
 */
export class QuorumElection {
  readonly #member: MemberContext;
  readonly #replacement: LogReplacement;
  /** False from an election or a leader until voters are missing again. */
  #isDue = true;
  /** Monotonic time since which this member, as the only voter, knows of a newer log, in ms. */
  #outdatedSinceMs: number | undefined;

  constructor(member: MemberContext, replacement: LogReplacement) {
    this.#member = member;
    this.#replacement = replacement;
  }

  /** Must be called after the status of another member was checked, and periodically. */
  review(): void {
    const { incarnation, leader, state } = this.#member;
    if (leader !== undefined) this.#isDue = false;
    if (leader !== undefined || incarnation?.works === undefined) return;
    if (state !== 'running' || this.#replacement.isRunning) return;
    const { role, term, configuration } = incarnation.works.replica.status;
    const { voters } = configuration.configuration;
    const others = voters.filter((id) => this.#member.isOurs(id));
    // A stored lineage can be outdated even before its first term, because the others may have founded the group again.
    const isFounding = term === 0 && incarnation.opened.lineage === undefined;
    // A missing voter may be about to open a recovered log, or to report an old copy.
    const needed = isFounding ? majority(voters.length) : voters.length;
    const hasVoters = voters.includes(incarnation.member) && others.length + 1 >= needed;
    this.#isDue = role !== 'candidate' && (this.#isDue || !hasVoters);
    if (!this.#isDue || !hasVoters || !this.#isChosen(incarnation, others)) return;
    if (!isFounding && !this.#hasNewestLog(incarnation, voters.length === 1)) return;
    this.#isDue = false;
    incarnation.stopWaiting();
  }

  /**
   * Whether the election timer must stand still, because this member is the only voter in its log and another member has a newer log. No vote
   * would then stop an old copy. The wait is limited, because a learner can also have entries that the voter had not stored before a crash.
   */
  isDeferred(): boolean {
    const { incarnation, leader, peers, runtime, settings } = this.#member;
    if (leader !== undefined) this.#outdatedSinceMs = undefined;
    if (leader !== undefined || incarnation?.works === undefined) return false;
    const { voters } = incarnation.works.replica.status.configuration.configuration;
    if (voters.length !== 1 || voters[0] !== incarnation.member) return false;
    const own = endsOf(incarnation);
    // Members in memory have not restarted, so they report an old copy with their status. Observers elect no leader.
    const isNewer = ({ member, ends, isEphemeral, preference }: MemberStatus): boolean =>
      this.#member.isOurs(member) && !isEphemeral && preference !== 'observer' && compareLogs(ends, own) > 0;
    if (!peers.writers().some(({ status }) => isNewer(status))) return false;
    this.#outdatedSinceMs ??= runtime.now();
    return runtime.now() - this.#outdatedSinceMs < NEWER_LOG_TIMEOUTS * settings.electionTimeoutMs;
  }

  #isChosen(incarnation: LogIncarnation, others: readonly MemberId[]): boolean {
    const own = { member: incarnation.member, preference: incarnation.preference, ends: endsOf(incarnation) };
    const statuses = others.flatMap((id) => this.#member.peers.of(id)?.status ?? []);
    return !statuses.some((other) => mayCampaign(other) && precedes(other, own));
  }

  /**
   * Whether all running members have reported their logs, and none has a newer one or another lineage. The member must not be elected with an
   * old copy of its log before the others have detected that.
   */
  #hasNewestLog(incarnation: LogIncarnation, isOnlyVoter: boolean): boolean {
    const { id, options, settings, runtime, peers } = this.#member;
    const { discovery, firstJoinAtMs } = options;
    const isStarting = runtime.now() - firstJoinAtMs < START_TIMEOUTS * settings.electionTimeoutMs;
    if (isStarting || discovery.pendingCatalog !== undefined) return false;
    // The only voter needs no other member, and any node may be about to open a newer log.
    if (isOnlyVoter && discovery.catalog.size > peers.size) return false;
    const own = endsOf(incarnation);
    const isCompatible = ({ lineage, member, ends }: MemberStatus): boolean =>
      lineage === undefined || (this.#member.isOurs(member) && compareLogs(ends, own) <= 0);
    return (
      discovery.catalog.offering(id).every(({ peer }) => peers.get(peer) !== undefined) &&
      peers.writers().every(({ status }) => isCompatible(status))
    );
  }
}

function mayCampaign({ knowsVoters, preference, isLeaving, isDiskStalled }: MemberStatus): boolean {
  return knowsVoters && preference !== 'observer' && !isLeaving && !isDiskStalled;
}

/**
 * Chooses the one that campaigns, so that no vote is split: the member with the newer log, and then one that is not reluctant. The random
 * incarnations decide a tie. By peer ids, one node would lead all groups.
 */
function precedes(a: Candidate, b: Candidate): boolean {
  const order =
    compareLogs(a.ends, b.ends) ||
    Number(b.preference === 'reluctant') - Number(a.preference === 'reluctant');
  return order === 0 ? incarnationOf(a.member) < incarnationOf(b.member) : order > 0;
}

/** Returns a positive number if the first log is newer (Raft §5.4.1). */
function compareLogs(a: MemberStatus['ends'], b: MemberStatus['ends']): number {
  const [endOfA, endOfB] = [a.at(-1), b.at(-1)];
  return (endOfA?.term ?? 0) - (endOfB?.term ?? 0) || (endOfA?.index ?? 0) - (endOfB?.index ?? 0);
}
