import type { Discovery, PeerInfo, TicketCheck, TicketRules } from '@mosaik/discovery';
import { ITEMS_PER_TURN, type PeerId, type Scope, TurnBudget } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { StoreCode } from '../codes.ts';
import type { ServedLog } from './served-log.ts';

export const NOT_ACCEPTED = 'not allowed by acceptIf';

/** Something to which `acceptIf` and ticket rules limit the access. */
export interface Guarded {
  readonly acceptIf: (peer: PeerInfo) => boolean;
  readonly ticketRules: readonly TicketRules[];
}

/** The logs of one stream on this node. */
export interface Served extends Guarded {
  readonly servedLogs: readonly ServedLog[];
}

interface AdmittedLinksOptions {
  readonly scope: Scope;
  readonly discovery: Discovery;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
}

/** The links of admitted readers. Closes them when they may no longer read. */
export class AdmittedLinks {
  readonly #options: AdmittedLinksOptions;
  /** Stream or view that is read over each link, and the last known catalog entry of the reader. */
  readonly #links = new Map<Link<Uint8Array>, { readonly guarded: Guarded; info: PeerInfo }>();
  readonly #byGuarded = new WeakMap<Guarded, Set<Link<Uint8Array>>>();
  readonly #tickets = new WeakMap<Guarded, TicketCheck>();
  readonly #budget: TurnBudget;

  constructor(options: AdmittedLinksOptions) {
    this.#options = options;
    this.#budget = new TurnBudget(options.scope.runtime, ITEMS_PER_TURN);
  }

  get size(): number {
    return this.#links.size;
  }

  add(link: Link<Uint8Array>, guarded: Guarded, info: PeerInfo): void {
    if (this.#links.get(link)?.guarded !== guarded) this.delete(link);
    this.#links.set(link, { guarded, info });
    this.#byGuarded.set(guarded, (this.#byGuarded.get(guarded) ?? new Set()).add(link));
  }

  delete(link: Link<Uint8Array>): void {
    const guarded = this.#links.get(link)?.guarded;
    if (guarded !== undefined) this.#byGuarded.get(guarded)?.delete(link);
    this.#links.delete(link);
  }

  /** Returns the ticket check of something that is served. It ends with `withdraw`. */
  ticketsOf(guarded: Guarded): TicketCheck {
    const known = this.#tickets.get(guarded);
    if (known !== undefined) return known;
    const check = this.#options.discovery.checkTickets(guarded.ticketRules, () => this.reconsider());
    this.#tickets.set(guarded, check);
    return check;
  }

  /** Closes the links of peers that are no longer allowed. Call this when the catalog has changed. */
  reconsider(): void {
    const refused: [Link<Uint8Array>, string][] = [];
    for (const [link, admitted] of this.#links) {
      // A peer that is missing from the catalog may only be partitioned from other nodes. Its link stays open until its tickets expire.
      const info = this.#options.lookUp(link.peer) ?? admitted.info;
      admitted.info = info;
      const reason = this.ticketsOf(admitted.guarded).refusalOf(info) ?? rejectionOf(admitted.guarded, info);
      if (reason === undefined) continue;
      this.delete(link);
      refused.push([link, reason]);
    }
    void this.#budget.forEach(refused, ([link, reason]) => void link.close(StoreCode.NotAllowed, reason));
  }

  /** Closes all links that read something that this node no longer retains. The readers continue with other replicas. */
  withdraw(guarded: Guarded): void {
    this.#tickets.get(guarded)?.[Symbol.dispose]();
    const links = [...(this.#byGuarded.get(guarded) ?? [])];
    for (const link of links) this.delete(link);
    void this.#budget.forEach(
      links,
      (link) => void link.close(StoreCode.NotFound, 'no longer retained here'),
    );
  }
}

/** Refuses a peer for which `acceptIf` throws. The peer's next request reports the error. */
function rejectionOf({ acceptIf }: Guarded, info: PeerInfo): string | undefined {
  try {
    return acceptIf(info) ? undefined : NOT_ACCEPTED;
  } catch {
    return NOT_ACCEPTED;
  }
}
