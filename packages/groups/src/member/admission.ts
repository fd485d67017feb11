import { type Catalog, clockText, type PeerInfo, TICKET_PENDING } from '@mosaik/discovery';
import { createLog, type PeerId, setNewest, shortId, toError } from '@mosaik/primitives';
import type { BondRefusal } from '../bonds/bond.ts';
import { GroupCode } from '../codes.ts';
import type { MemberContext } from './context.ts';

const log = createLog('groups:member');

/** Maximum number of peers whose refusals are remembered. */
const REFUSALS_MAX = 64;

/** Why a peer that could be a member has no bond with this one. */
interface Obstacle {
  readonly code: 'refused' | 'otherGroup';
  readonly text: string;
  readonly remedy: string;
}

/** Decides which peers this member accepts, and records which peers refuse it. */
export class MemberAdmission {
  readonly #member: MemberContext;
  /** Refusals by peer, oldest first. */
  readonly #refusals = new Map<PeerId, BondRefusal>();

  constructor(member: MemberContext) {
    this.#member = member;
  }

  /** Returns why a peer may not be a member, or undefined if it may. A check that throws refuses the peer. */
  refusalOf(peer: PeerInfo): string | undefined {
    try {
      return this.#member.options.refusalOf?.(peer);
    } catch (thrown) {
      const { message } = toError(thrown);
      log.error('%s: the check of %s failed: %s', this.#member.label, shortId(peer.peer), message);
      return `the check failed: ${message}`;
    }
  }

  refused(peer: PeerId, refusal: BondRefusal): void {
    const { label } = this.#member;
    log('%s: no bond with %s: %s (%d)', label, shortId(peer), refusal.reason, refusal.code);
    // A node that has left the group does not reject this member.
    if (refusal.by === 'self' || refusal.code === GroupCode.GroupNotFound) return;
    setNewest(this.#refusals, peer, refusal, REFUSALS_MAX);
  }

  /** Whether this member accepts a peer, or still checks its tickets. */
  admits(info: PeerInfo): boolean {
    return [undefined, TICKET_PENDING].includes(this.refusalOf(info));
  }

  /** Whether this member admits a peer, and the peer has not refused this member. */
  mayBond(info: PeerInfo): boolean {
    return !this.#refusals.has(info.peer) && this.admits(info);
  }

  bonded(peer: PeerId): void {
    this.#refusals.delete(peer);
  }

  /** Returns what prevents a bond between this member and another one, for `why()`. */
  obstacle(): Obstacle | undefined {
    return this.#refusalOfOthers() ?? this.#ownRefusal() ?? this.#otherGroup();
  }

  #refusalOfOthers(): Obstacle | undefined {
    const { options, id } = this.#member;
    for (const [peer, { reason }] of this.#refusals) {
      if (options.discovery.catalog.get(peer)?.offers(id) !== true) continue;
      return {
        code: 'refused',
        text: `${shortId(peer)} does not accept this member: ${reason}${this.#clockNote(peer)}`,
        remedy: 'add a ticket to this node that the rules accept, or change acceptIf at the other members',
      };
    }
    return undefined;
  }

  #ownRefusal(): Obstacle | undefined {
    const { options, id } = this.#member;
    if (options.refusalOf === undefined) return undefined;
    for (const peer of options.discovery.catalog.offering(id)) {
      const reason = this.refusalOf(peer);
      if (reason === undefined) continue;
      return {
        code: 'refused',
        text: `this member does not accept ${shortId(peer.peer)}: ${reason}${this.#clockNote(peer.peer)}`,
        remedy: 'add a ticket to that node that the rules accept, or change acceptIf here',
      };
    }
    return undefined;
  }

  /** Finds nodes in a group of the same name that has another id. A member without bonds may have been meant to join them. */
  #otherGroup(): Obstacle | undefined {
    const { options, id, peers } = this.#member;
    const { name, discovery } = options;
    if (name === undefined || peers.size > 0) return undefined;
    const others = peersNaming(discovery.catalog, name).filter(({ groups, names }) =>
      groups.some((group) => group !== id && names[group] === name),
    );
    if (others.length === 0) return undefined;
    return {
      code: 'otherGroup',
      text: `${others.map(({ peer }) => shortId(peer)).join(', ')} have a group "${name}" with another key, state machine or ticket rules`,
      remedy:
        'join with the same key, machine and ticketRules on all nodes, or give the groups different names',
    };
  }

  /** If the clocks of two nodes differ, a ticket may have expired for only one of them. */
  #clockNote(peer: PeerId): string {
    const { wrongClocks } = this.#member.options.discovery.stats;
    const clock = wrongClocks.find((wrong) => wrong.peer === peer);
    return clock === undefined ? '' : `; ${clockText(clock)}`;
  }
}

/** The peers of a catalog by the names of their groups. Metrics and readiness probes examine all groups at once. */
const indexes = new WeakMap<Catalog, ReadonlyMap<string, readonly { readonly info: PeerInfo }[]>>();

function peersNaming(catalog: Catalog, name: string): PeerInfo[] {
  let index = indexes.get(catalog);
  if (index === undefined) {
    const named = [...catalog].flatMap((info) =>
      [...new Set(Object.values(info.names))].map((name) => ({ name, info })),
    );
    index = Map.groupBy(named, (each) => each.name);
    indexes.set(catalog, index);
  }
  return index.get(name)?.map(({ info }) => info) ?? [];
}
