import { setNewest } from '@mosaik/primitives';
import { type MemberId, RaftRollbackError } from '@mosaik/raft';
import type { Acknowledged } from '../../wire/status.ts';
import type { MemberContext } from '../context.ts';
import type { BondedPeer } from '../peers.ts';

/** Maximum number of members whose acknowledgements are stored: all voters, and some that have been replaced. */
const KNOWN_MAX = 32;

/**
 * Knows what each voter has acknowledged. The status of each member contains it, and is exchanged before the first message. A voter whose
 * files were replaced by an earlier copy thus detects this before it can vote, even if the leader that received its acknowledgements is
 * unavailable.
 */
export class Acknowledgements {
  readonly #member: MemberContext;
  readonly #all = new Map<MemberId, Acknowledged>();
  /** Id of the lineage to which they belong. */
  #lineage: string | undefined;

  constructor(member: MemberContext) {
    this.#member = member;
  }

  /** Those of another lineage do not count. A member that was restored from a backup may have continued the group with fewer entries. */
  get #known(): Map<MemberId, Acknowledged> {
    const { id = this.#lineage } = this.#member.works?.lineage ?? {};
    if (id !== this.#lineage) this.#all.clear();
    this.#lineage = id;
    return this.#all;
  }

  /** The last acknowledgement of each voter. */
  get known(): readonly Acknowledged[] {
    return [...this.#known.values()];
  }

  /** Sends the changes since the last call to all voters, if this member leads. */
  report(): void {
    const { incarnation } = this.#member;
    // The member learns of a new role only with the next output. Until then, the core can have a term that is not durable.
    if (incarnation?.works === undefined || !incarnation.isLeader) return;
    const { term, durable, followers, configuration } = incarnation.works.replica.status;
    const { voters } = configuration.configuration;
    const all = [{ id: incarnation.member, match: durable }, ...followers];
    for (const { id: member, match: index } of all) {
      const before = this.#known.get(member);
      const isNew = index > 0 && (before?.term !== term || before.index !== index);
      if (!isNew || !voters.includes(member)) continue;
      this.#learn({ member, term, index });
      for (const other of voters)
        if (other !== incarnation.member && other !== member)
          this.#member.send(other, { kind: 'acknowledged', member, term, index });
    }
  }

  /** Handles the status of another member. Only writers of the same lineage know what this member has acknowledged. */
  reported({ bond, status }: BondedPeer): void {
    if (!bond.isWriter || !this.#member.isOurs(status.member)) return;
    for (const each of status.acknowledged) this.received(each);
  }

  received(acknowledged: Acknowledged): void {
    const { incarnation } = this.#member;
    if (acknowledged.member === incarnation?.member) this.#requireOwn(acknowledged);
    else this.#learn(acknowledged);
  }

  #requireOwn({ term, index }: Acknowledged): void {
    const { incarnation } = this.#member;
    const replica = incarnation?.works?.replica;
    // A damaged log does not vote or acknowledge. It stays in place until the other members have a majority without it.
    if (replica === undefined || incarnation?.damaged !== undefined) return;
    const { status } = replica;
    if (status.term > term || (status.term === term && status.lastIndex >= index)) return;
    replica.fail(new RaftRollbackError(status, { term, index }));
  }

  #learn(acknowledged: Acknowledged): void {
    const { member, term, index } = acknowledged;
    const before = this.#known.get(member);
    if (before !== undefined && (before.term > term || (before.term === term && before.index >= index)))
      return;
    setNewest(this.#known, member, acknowledged, KNOWN_MAX);
  }
}
