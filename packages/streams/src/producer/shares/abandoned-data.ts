import { encodeLost, type Sequence } from '../../wire/messages.ts';
import type { ShareMember } from './share-member.ts';

/** The members that were sent a gap, each with the number of blocks that it was sent before. */
type Notified = Map<ShareMember, number>;

/** Data of a share that no further member gets. Each member receives its gap, until one of them has processed a later block. */
export class AbandonedData {
  readonly #gaps = new Map<Sequence, Notified>();

  /** The data whose gap no current member was sent. */
  get unreported(): Sequence[] {
    return [...this.#gaps].flatMap(([sequence, notified]) => (notified.size === 0 ? sequence : []));
  }

  add(sequence: Sequence): void {
    this.#gaps.set(sequence, new Map());
  }

  /** Sends the gaps to all members that lack them, because any member may be lost or leave before it reads them. */
  report(members: ReadonlySet<ShareMember>): void {
    this.#dropRead();
    for (const [sequence, notified] of this.#gaps)
      for (const member of members) {
        if (notified.has(member)) continue;
        notified.set(member, member.sentBlocks);
        member.link.sendEncoded(encodeLost(sequence)).catch(() => {});
      }
  }

  remove(member: ShareMember): void {
    this.#dropRead();
    for (const notified of this.#gaps.values()) notified.delete(member);
  }

  #dropRead(): void {
    for (const [sequence, notified] of this.#gaps)
      if (notified.entries().some(([member, blocks]) => member.readBlocks > blocks))
        this.#gaps.delete(sequence);
  }
}
