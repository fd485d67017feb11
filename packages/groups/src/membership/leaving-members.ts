import type { Runtime } from '@mosaik/primitives';
import type { MemberId } from '@mosaik/raft';
import type { Replica } from '../driver/replica.ts';
import type { Peers } from '../member/peers.ts';
import type { MembershipRules } from './reconfiguration.ts';

interface LeavingMembersOptions {
  readonly runtime: Pick<Runtime, 'now'>;
  /** Duration of a tick of the core, in ms. */
  readonly tickMs: number;
  readonly self: MemberId;
  readonly replica: Replica;
  readonly peers: Peers;
  readonly rules: MembershipRules;
}

/** Decides for a leader when a voter that wants to leave can be removed. */
export class LeavingMembers {
  readonly #options: LeavingMembersOptions;
  /** Monotonic time since which the leader knows that a voter wants to leave, in ms. */
  readonly #sinceMs = new Map<MemberId, number>();

  constructor(options: LeavingMembersOptions) {
    this.#options = options;
  }

  /** Number of voters that are known to be leaving. */
  get size(): number {
    return this.#sinceMs.size;
  }

  /** Whether a member with a bond reports that it is leaving. */
  has(id: MemberId): boolean {
    return this.#options.peers.of(id)?.status.isLeaving === true;
  }

  clear(): void {
    this.#sinceMs.clear();
  }

  /**
   * Whether a leaving member can be removed. This requires current knowledge of which voters are reachable: all remaining voters have
   * responded since this member learned of the departure, or had enough time to. Otherwise a voter that became silent just before would be
   * counted, and without it the remaining voters might be no quorum.
   */
  mayGo(id: MemberId): boolean {
    const { runtime, rules, tickMs } = this.#options;
    if (!this.has(id)) {
      this.#sinceMs.delete(id);
      return false;
    }
    const nowMs = runtime.now();
    const sinceMs = this.#sinceMs.get(id) ?? nowMs;
    this.#sinceMs.set(id, sinceMs);
    const sinceTicks = (nowMs - sinceMs) / tickMs;
    return sinceTicks > rules.respondedWithinTicks || sinceTicks >= this.#respondedWithinTicks();
  }

  /** A voter that has handed over its vote stays among the `members` as a learner, also after it has closed or restarted. */
  forgetEnded(members: readonly MemberId[]): void {
    for (const id of this.#sinceMs.keys())
      if (!members.includes(id) || !this.has(id)) this.#sinceMs.delete(id);
  }

  /**
   * Returns the maximum number of ticks since a remaining voter responded. One tick is added, because the last message may have arrived up
   * to a tick earlier.
   */
  #respondedWithinTicks(): number {
    const { self, replica } = this.#options;
    const { configuration, followers } = replica.status;
    const { voters } = configuration.configuration;
    const silent = followers
      .filter(({ id }) => id !== self && voters.includes(id) && !this.has(id))
      .map(({ silentTicks }) => silentTicks);
    return 1 + Math.max(0, ...silent);
  }
}
