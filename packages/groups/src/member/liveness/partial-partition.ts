import type { MemberContext } from '../context.ts';
import type { BondedPeer } from '../peers.ts';

/**
 * Number of election timeouts after which a member reports that it has no leader. Elections end earlier, and so does the longest backoff of
 * a connection that was only lost.
 */
const LEADERLESS_TIMEOUTS = 5;

/**
 * Detects a member that is cut off only from its leader, so that leadership can move to a voter that reaches it:
 *
 * 1. The member reports in its status that it has no leader.
 * 2. Voters that receive this report and have a leader report how many members they reach.
 * 3. The leader transfers leadership to a voter that reaches more members than itself (`membership/manager.ts`).
 *
 * See docs/internals/raft.md, "Partial partitions".
 */
export class PartialPartition {
  readonly #member: MemberContext;
  /** Monotonic time since which this member lacks a leader that should exist, in ms. */
  #sinceMs: number | undefined;
  /** The fields of this member's status. */
  report = { isLeaderless: false, reach: 0 };

  constructor(member: MemberContext) {
    this.#member = member;
  }

  /** Must be called regularly while the member is awake. */
  review(): void {
    const { runtime, incarnation, settings } = this.#member;
    const nowMs = runtime.now();
    this.#sinceMs = this.#lacksLeader() ? (this.#sinceMs ?? nowMs) : undefined;
    const isLeaderless =
      this.#sinceMs !== undefined &&
      nowMs - this.#sinceMs >
        LEADERLESS_TIMEOUTS * (incarnation?.electionTimeoutMs() ?? settings.electionTimeoutMs);
    const reach = this.#reach();
    if (isLeaderless === this.report.isLeaderless && reach === this.report.reach) return;
    this.report = { isLeaderless, reach };
    this.#member.onStatusChanged();
  }

  get #followsLeader(): boolean {
    const { leader, peers } = this.#member;
    return leader !== undefined && peers.isReachable(leader);
  }

  /** Whether this member has no leader, although it is connected with a member that reaches a majority of the voters. */
  #lacksLeader(): boolean {
    if (this.#member.isLeader || this.#followsLeader) return false;
    return this.#reachable().some(({ status }) => !status.isCutOff);
  }

  /** Returns the number of reachable members if one of them has no leader and this member could take over, otherwise 0. */
  #reach(): number {
    const { peers, works } = this.#member;
    if (works === undefined || peers.isCutOff || !this.#followsLeader) return 0;
    const { id, configuration } = works.replica.status;
    if (!configuration.configuration.voters.includes(id)) return 0;
    const reachable = this.#reachable();
    return reachable.some(({ status }) => status.isLeaderless) ? reachable.length : 0;
  }

  #reachable(): BondedPeer[] {
    return this.#member.peers
      .all()
      .filter(({ bond, status }) => bond.suspectedAtMs === undefined && this.#member.isOurs(status.member));
  }
}
