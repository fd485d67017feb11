import type { Runtime } from '@mosaik/primitives';
import type { FollowerStatus, MemberId } from '@mosaik/raft';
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
  /** For each leaving voter, the index of the first entry that the leader has sent since it knows that. */
  readonly #laterIndex = new Map<MemberId, number>();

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

  /** Call this when the leadership changes. A new leader has just appended its first entry. */
  reset(): void {
    this.#sinceMs.clear();
    this.#laterIndex.clear();
    const { configuration, lastIndex } = this.#options.replica.status;
    for (const id of configuration.configuration.voters) this.note(id, lastIndex);
  }

  /** Records whether a member is a leaving voter. An acknowledgement of `laterIndex` must not be older than this call. */
  note(id: MemberId, laterIndex: number): void {
    if (!this.has(id) || this.#options.replica.status.role !== 'leader') return;
    if (this.#isVoter(id) && !this.#laterIndex.has(id)) this.#laterIndex.set(id, laterIndex);
  }

  /** Whether a voter can be removed without waiting for a review. */
  get isRemovalDue(): boolean {
    return this.#laterIndex.size > 0 && [...this.#laterIndex.keys()].some((id) => this.#isConfirmed(id));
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
    if (sinceTicks > rules.respondedWithinTicks || this.#isConfirmed(id)) return true;
    // The last message of a voter may have arrived up to a tick earlier.
    return sinceTicks >= 1 + Math.max(0, ...this.#remaining().map(({ silentTicks }) => silentTicks));
  }

  /** A voter that has handed over its vote stays among the `members` as a learner, also after it has closed or restarted. */
  forgetEnded(members: readonly MemberId[]): void {
    for (const known of [this.#sinceMs, this.#laterIndex])
      for (const id of known.keys()) if (!members.includes(id) || !this.has(id)) known.delete(id);
  }

  /**
   * Whether all remaining voters have acknowledged a later entry, and none of them can restart. A voter on disk may be about to restart in the
   * same deployment, and the group then needs the leaving one until it is back.
   */
  #isConfirmed(id: MemberId): boolean {
    const { replica, peers } = this.#options;
    const { voters } = replica.status.configuration.configuration;
    const index = this.#laterIndex.get(id);
    if (index === undefined || !this.has(id) || !voters.includes(id)) return false;
    if (!voters.every((voter) => peers.isEphemeral(voter))) return false;
    return this.#remaining().every(({ match }) => match >= index);
  }

  /** Returns the other voters that stay. */
  #remaining(): FollowerStatus[] {
    const { self, replica } = this.#options;
    return replica.status.followers.filter(({ id }) => id !== self && this.#isVoter(id) && !this.has(id));
  }

  #isVoter(id: MemberId): boolean {
    return this.#options.replica.status.configuration.configuration.voters.includes(id);
  }
}
