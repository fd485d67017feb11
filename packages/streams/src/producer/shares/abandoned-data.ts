import { encodeLost, type Sequence } from '../../wire/messages.ts';
import type { ShareMember } from './share-member.ts';

/** The members that were sent a gap, each with the number of blocks that it was sent before. */
type Notified = Map<ShareMember, number>;

/** Data of a share that no further member gets. Its gap is sent again if all notified members are lost before they are known to have read it. */
export class AbandonedData {
  readonly #gaps = new Map<Sequence, Notified>();

  /** The data whose gap no current member was sent. */
  get unreported(): Sequence[] {
    return [...this.#gaps].flatMap(([sequence, notified]) => (notified.size === 0 ? sequence : []));
  }

  add(sequence: Sequence): void {
    this.#gaps.set(sequence, new Map());
  }

  /** Sends the unreported gaps to all members, because any of them may be lost before it reads them. */
  report(members: ReadonlySet<ShareMember>): void {
    for (const sequence of this.unreported)
      for (const member of members) {
        this.#gaps.get(sequence)?.set(member, member.sentBlocks);
        member.link.sendEncoded(encodeLost(sequence)).catch(() => {});
      }
  }

  /** Removes a member. A gap has arrived if a notified member has processed a later block, or has closed its link itself. */
  remove(member: ShareMember): void {
    for (const [sequence, notified] of this.#gaps) {
      const hasLeft = notified.has(member) && member.link.end?.kind === 'closed';
      if (hasLeft || notified.entries().some(([one, blocks]) => one.readBlocks > blocks))
        this.#gaps.delete(sequence);
      notified.delete(member);
    }
  }
}
