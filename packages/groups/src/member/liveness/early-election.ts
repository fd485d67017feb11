import type { Leadership, MemberId } from '@mosaik/raft';
import type { MemberContext } from '../context.ts';

/**
 * Minimum delay before an early election, as a share of the configured election timeout. It leaves time to restore a lost connection on a
 * fast network. On long paths that takes as long as an election, so the delay does not grow with the round trip.
 */
const SHARE = 0.15;

/** Starts an election before the election timeout, because the connection to the leader was lost. */
export function campaignEarly(member: MemberContext, leader: MemberId): void {
  member.options.scope.after(randomDelayMs(member, SHARE * member.settings.electionTimeoutMs), () => {
    if (member.leader === leader && member.peers.of(leader) === undefined) member.incarnation?.stopWaiting();
  });
}

/**
 * Minimum delay before a candidate starts another election, as a share of the election timeout. Votes can be stored and received in this
 * time on any healthy disk.
 */
const AGAIN_SHARE = 0.25;
/** Maximum number of early retries until a leader is elected. Without a limit, no election would ever complete on a slow disk. */
const TRIES_MAX = 2;

/**
 * Starts another election early after a split vote. Candidates know that there is no leader, so they need not wait for the election
 * timeout. The member that starts first wins. It sends pre-votes as in any election.
 */
export class EarlyElection {
  readonly #member: MemberContext;
  /** Remaining retries. 0 until there has been a leader, because votes can take longer when many groups are founded at once. */
  #left = 0;

  constructor(member: MemberContext) {
    this.#member = member;
  }

  onLeadership({ role, term, leader }: Leadership): void {
    if (leader !== undefined) this.#left = TRIES_MAX;
    if (role !== 'candidate' || this.#left === 0) return;
    this.#left--;
    const { incarnation: current, settings, options } = this.#member;
    // With the configured timeout, a candidate on a long path would give up before its votes arrive.
    const timeoutMs = current?.electionTimeoutMs('shortest') ?? settings.electionTimeoutMs;
    options.scope.after(randomDelayMs(this.#member, AGAIN_SHARE * timeoutMs), () => {
      const { incarnation } = this.#member;
      const now = incarnation?.works?.replica.status;
      if (now?.role === 'candidate' && now.term === term) incarnation?.stopWaiting();
    });
  }
}

/** Returns one to three times a minimum delay. */
function randomDelayMs({ runtime }: MemberContext, minMs: number): number {
  return minMs * (1 + 2 * runtime.random());
}
