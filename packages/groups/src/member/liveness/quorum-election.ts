import { type MemberId, majority } from '@mosaik/raft';
import { incarnationOf } from '../../wire/member.ts';
import type { MemberStatus } from '../../wire/status.ts';
import type { MemberContext } from '../context.ts';
import type { LogIncarnation } from '../incarnation/log-incarnation.ts';
import type { LogReplacement } from '../integrity/log-replacement.ts';
import { endsOf } from '../status.ts';

/** Number of election timeouts after the start of a node in which running members may still connect to it. It is the longest regular wait. */
const START_TIMEOUTS = 2;

type Candidate = Pick<MemberStatus, 'member' | 'preference' | 'ends'>;

/**
 * Starts an election as soon as a member without a leader reaches a majority of the voters. A program that opens its groups one after the other
 * would otherwise wait for an election timeout in each, at each start. Members that have a leader ignore the pre-votes.
 */
export class QuorumElection {
  readonly #member: MemberContext;
  readonly #replacement: LogReplacement;
  /** False from an election or a leader until the majority is missing again. */
  #isDue = true;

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
    const hasMajority = voters.includes(incarnation.member) && others.length + 1 >= majority(voters.length);
    this.#isDue = role !== 'candidate' && (this.#isDue || !hasMajority);
    if (!this.#isDue || !hasMajority || !this.#isChosen(incarnation, others)) return;
    // Before the first term, no log can be outdated.
    if (term > 0 && !this.#knowsAllLogs) return;
    this.#isDue = false;
    incarnation.stopWaiting();
  }

  #isChosen(incarnation: LogIncarnation, others: readonly MemberId[]): boolean {
    const own = { member: incarnation.member, preference: incarnation.preference, ends: endsOf(incarnation) };
    const statuses = others.flatMap((id) => this.#member.peers.of(id)?.status ?? []);
    return !statuses.some((other) => mayCampaign(other) && precedes(other, own));
  }

  /**
   * Whether all running members have reported their logs, and none has another lineage. Their status would show that this log is an old copy,
   * with which the member must not be elected.
   */
  get #knowsAllLogs(): boolean {
    const { id, options, settings, runtime, peers } = this.#member;
    const isStarting = runtime.now() - options.startedAtMs < START_TIMEOUTS * settings.electionTimeoutMs;
    if (isStarting || options.discovery.pendingCatalog !== undefined) return false;
    const isCompatible = ({ lineage, member }: MemberStatus): boolean =>
      lineage === undefined || this.#member.isOurs(member);
    return (
      options.discovery.catalog.offering(id).every(({ peer }) => peers.get(peer) !== undefined) &&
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
  const [endOfA, endOfB] = [a.ends.at(-1), b.ends.at(-1)];
  const order =
    (endOfA?.term ?? 0) - (endOfB?.term ?? 0) ||
    (endOfA?.index ?? 0) - (endOfB?.index ?? 0) ||
    Number(b.preference === 'reluctant') - Number(a.preference === 'reluctant');
  return order === 0 ? incarnationOf(a.member) < incarnationOf(b.member) : order > 0;
}
