import type { Discovery, PeerInfo, TicketCheck, TicketRules } from '@mosaik/discovery';
import { ITEMS_PER_TURN, type PeerId, type Scope, TurnBudget } from '@mosaik/primitives';
import { safeCall } from '@mosaik/streams';
import type { Link } from '@mosaik/transport';
import { StoreCode } from '../codes.ts';
import type { LogIdentity } from '../log/log-storage.ts';
import { encodeOutdated } from '../wire/messages.ts';
import type { ServedLog } from './served-log.ts';

/** Interval at which the lists that readers have received are compared with the logs. */
const COMPARE_EVERY_MS = 5_000;
const NOT_ACCEPTED = 'not allowed by acceptIf';

/** Something to which `acceptIf` and ticket rules limit the access. */
export interface Guarded {
  readonly acceptIf: (peer: PeerInfo) => boolean;
  readonly ticketRules: readonly TicketRules[];
}

/** The logs of one stream on this node. */
export interface Served extends Guarded {
  readonly servedLogs: readonly ServedLog[];
  /** Pending while `servedLogs` is incomplete. */
  readonly reopened: Promise<unknown> | undefined;
  servedLog(identity: Pick<LogIdentity, 'producer' | 'log'>): ServedLog | undefined;
}

/** A list of logs that a reader has received. */
interface Listing {
  readonly served: Served;
  /** Result of {@link summaryOf} before the list was made. */
  readonly summary: number;
}

interface AdmittedLink {
  /** The stream or view that is read. */
  readonly guarded: Guarded;
  /** The last known catalog entry of the reader. */
  info: PeerInfo;
  readonly unwatch: () => void;
}

interface AdmittedLinksOptions {
  readonly scope: Scope;
  readonly discovery: Discovery;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
}

/** The links of admitted readers. Closes them when they may no longer read, and notifies them when their list of logs is outdated. */
export class AdmittedLinks {
  readonly #options: AdmittedLinksOptions;
  readonly #links = new Map<Link<Uint8Array>, AdmittedLink>();
  readonly #byGuarded = new WeakMap<Guarded, Set<Link<Uint8Array>>>();
  readonly #tickets = new WeakMap<Guarded, TicketCheck>();
  readonly #listings = new Map<Link<Uint8Array>, Listing>();
  readonly #budget: TurnBudget;
  #isComparisonDue = false;

  constructor(options: AdmittedLinksOptions) {
    this.#options = options;
    this.#budget = new TurnBudget(options.scope.runtime, ITEMS_PER_TURN);
  }

  get size(): number {
    return this.#links.size;
  }

  add(link: Link<Uint8Array>, guarded: Guarded, info: PeerInfo): void {
    if (this.#links.get(link)?.guarded !== guarded) this.delete(link);
    const { discovery } = this.#options;
    const unwatch =
      this.#links.get(link)?.unwatch ?? discovery.watchPeers(link.peer, () => this.#reconsider(link));
    this.#links.set(link, { guarded, info, unwatch });
    this.#byGuarded.set(guarded, (this.#byGuarded.get(guarded) ?? new Set()).add(link));
  }

  delete(link: Link<Uint8Array>): void {
    const { guarded, unwatch } = this.#links.get(link) ?? {};
    unwatch?.();
    if (guarded !== undefined) this.#byGuarded.get(guarded)?.delete(link);
    this.#links.delete(link);
    this.#listings.delete(link);
  }

  /** Returns why a peer may not read, or undefined if it may. An `acceptIf` that throws refuses the peer. */
  refusalOf(guarded: Guarded, info: PeerInfo): string | undefined {
    const call = (): boolean => guarded.acceptIf(info);
    return (
      this.ticketsOf(guarded).refusalOf(info) ??
      (safeCall(this.#options.scope, 'acceptIf', { call, otherwise: false }) ? undefined : NOT_ACCEPTED)
    );
  }

  /** Returns the ticket check of something that is served. It ends with `withdraw`. */
  ticketsOf(guarded: Guarded): TicketCheck {
    const known = this.#tickets.get(guarded);
    if (known !== undefined) return known;
    const check: TicketCheck = this.#options.discovery.checkTickets(guarded.ticketRules, () => {
      void check.inSlices([...(this.#byGuarded.get(guarded) ?? [])], (link) => this.#reconsider(link));
    });
    this.#tickets.set(guarded, check);
    return check;
  }

  /** Closes a link if its peer is no longer allowed. */
  #reconsider(link: Link<Uint8Array>): void {
    const admitted = this.#links.get(link);
    if (admitted === undefined) return;
    // A peer that is missing from the catalog may only be partitioned from other nodes. Its link stays open until its tickets expire.
    const info = this.#options.lookUp(link.peer) ?? admitted.info;
    admitted.info = info;
    const reason = this.refusalOf(admitted.guarded, info);
    if (reason === undefined) return;
    this.delete(link);
    void this.#budget.admit().then(() => void link.close(StoreCode.NotAllowed, reason));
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

  /** Records the list that was sent over a link. Without a listing, the link is not notified until its next list. */
  setListing(link: Link<Uint8Array>, listing: Listing | undefined): void {
    if (listing === undefined) this.#listings.delete(link);
    else this.#listings.set(link, listing);
    this.#compareLater();
  }

  #compareLater(): void {
    if (this.#isComparisonDue || this.#listings.size === 0) return;
    this.#isComparisonDue = true;
    const { scope } = this.#options;
    scope.after(COMPARE_EVERY_MS, () => scope.spawn('compare lists', () => this.#compare()));
  }

  async #compare(): Promise<void> {
    const summaries = new Map<Served, number>();
    await this.#budget.forEach([...this.#listings], ([link, listing]) => {
      // A link that is being closed stays listed until the reader has finished too.
      if (this.#listings.get(link) !== listing || link.end !== undefined) return;
      const summary = summaries.get(listing.served) ?? summaryOf(listing.served);
      summaries.set(listing.served, summary);
      if (summary !== listing.summary && link.trySendEncoded(encodeOutdated())) this.#listings.delete(link);
    });
    this.#isComparisonDue = false;
    this.#compareLater();
  }
}

/** Returns a hash of the logs of a stream and their bounds. A change of one bound always changes it. After a collision, the reader is notified of the next change. */
export function summaryOf({ servedLogs }: Served): number {
  let hash = 0;
  for (const { identity, extent } of servedLogs)
    for (const part of [Number.parseInt(identity.log.slice(0, 8), 16), extent.first, extent.next])
      hash = Math.imul(hash ^ part, 0x0100_0193);
  return hash;
}
