import type { Catalog } from '@mosaik/discovery';
import { type PeerId, type Timer, withTimeout } from '@mosaik/primitives';
import { type Configuration, type LogIndex, type MemberId, membersOf } from '@mosaik/raft';
import type { LogStorage } from '@mosaik/raft-log';
import { withoutPeerId } from '@mosaik/transport';
import type { MemberContext } from './context.ts';
import { neverVotes } from './options.ts';

/** Maximum number of addresses that are stored for each member. */
const ADDRESSES_PER_MEMBER = 4;
const DIAL_TIMEOUT_MS = 3_000;
/** Time after which a resting member stores its commit index, in ms. It is longer than the default interval between renewals of a lease. */
const RESTED_MS = 5_000;

/**
 * Stores the last known addresses of the other members in the log. A restarted member dials them while it knows no leader, so that the members
 * find each other when no bootstrap node runs. The commit index of an idle group is stored with them.
 */
export class MemberAddresses {
  readonly #member: MemberContext;
  readonly #known = new Map<MemberId, readonly string[]>();
  /** The log to which the addresses were written last, with these addresses and the commit index. */
  #stored:
    | { readonly log: LogStorage; readonly addresses: readonly string[]; readonly commit: LogIndex }
    | undefined;
  /** The commit index that a timer stores. */
  #due: { readonly log: LogStorage; readonly commit: LogIndex; readonly timer: Timer } | undefined;
  /** The commit index at the last review. */
  #commit: LogIndex | undefined;
  #addresses: readonly string[] | undefined;
  /** The values from which `#addresses` was computed. That takes long in a large group. */
  #sources: readonly unknown[] = [];
  #isDialling = false;

  constructor(member: MemberContext) {
    this.#member = member;
  }

  /** Called regularly, and after changes of the members. */
  review(log: LogStorage, configuration: Configuration): void {
    const { peers, leader, options } = this.#member;
    const announced = peers.all().map(({ bond }) => options.discovery.catalog.get(bond.peer)?.addresses);
    const sources = [peers.all(), configuration, ...announced];
    if (sources.some((source, index) => source !== this.#sources[index]))
      this.#addresses = this.#collect(configuration);
    this.#sources = sources;
    if (this.#addresses !== undefined) this.#store(log, this.#addresses);
    else if (leader === undefined) this.#dial(log.recovered.addresses ?? []);
  }

  /** Returns undefined until each member that needs a bond has been seen since the start. The stored addresses stay until then. */
  #collect(configuration: Configuration): readonly string[] | undefined {
    const { peers, options } = this.#member;
    const others = new Set(membersOf(configuration).filter((id) => id !== peers.self?.member));
    for (const { status, bond } of peers.all()) {
      const info = options.discovery.catalog.get(bond.peer);
      const addresses = info?.addresses.slice(0, ADDRESSES_PER_MEMBER);
      if (addresses !== undefined)
        this.#known.set(
          status.member,
          addresses.map((address) => `${bond.peer} ${address}`),
        );
    }
    for (const id of this.#known.keys()) if (!others.has(id)) this.#known.delete(id);
    const isSkipped = (id: MemberId): boolean => {
      const info = options.discovery.catalog.get(peers.peerOf(id));
      if (info?.offers(options.id) === true) return this.#member.needsNoBondWith(info);
      // An observer may never have met a learner that has left.
      return neverVotes(options) && !configuration.voters.includes(id);
    };
    const isComplete = others.values().every((id) => this.#known.has(id) || isSkipped(id));
    if (this.#known.size === 0 || !isComplete) return undefined;
    return [...new Set([...this.#known.values()].flat())].sort();
  }

  /** Called when the group begins to rest. No review follows that could store the commit index. */
  rested(): void {
    const { incarnation, works, options } = this.#member;
    const log = incarnation?.opened.log;
    const commit = works?.replica.commit;
    // Strong reads wake the group without changing the index.
    if (log === this.#due?.log && commit === this.#due?.commit) return;
    this.#due?.timer.cancel();
    this.#due = undefined;
    if (log === undefined || commit === undefined || log.durability === 'memory' || options.scope.isClosing)
      return;
    if (log === this.#stored?.log && commit === this.#stored.commit) return;
    const timer = options.scope.after(RESTED_MS, () => {
      const addresses = log === this.#stored?.log ? this.#stored.addresses : (log.recovered.addresses ?? []);
      if (works?.replica.isOver === false && works.replica.commit === commit)
        this.#write(log, addresses, commit);
    });
    this.#due = { log, commit, timer };
  }

  #store(log: LogStorage, addresses: readonly string[]): void {
    const { commit } = this.#member.works?.replica ?? {};
    // Entries are written before they are committed. When no more follow, the log would not show that the last ones are.
    const isIdle = commit === this.#commit;
    this.#commit = commit;
    const stored = log === this.#stored?.log ? this.#stored.addresses : undefined;
    const isStored = addresses === stored || addresses.join() === stored?.join();
    if (commit === undefined || (isStored && (!isIdle || commit === this.#stored?.commit))) return;
    this.#write(log, addresses, commit);
  }

  #write(log: LogStorage, addresses: readonly string[], commit: LogIndex): void {
    if (addresses.length === 0) return;
    this.#stored = { log, addresses, commit };
    // A failed disk fails the next write of the replica as well, which reports it.
    log.append({ addresses, commit }).catch(() => {});
  }

  /** Dials stored addresses. Each has the form `peer address`, because the limits for addresses that a peer has announced apply to them. */
  #dial(stored: readonly string[]): void {
    if (this.#isDialling || stored.length === 0) return;
    const { options, runtime } = this.#member;
    const reached = addressesIn(options.discovery.catalog);
    const addresses = stored.map((text) => text.split(' ') as [PeerId, string]);
    const unknown = addresses.filter(([, address]) => !reached.has(withoutPeerId(address)));
    this.#isDialling = true;
    options.scope.spawn('dial members', async (signal) => {
      const dials = unknown.map(([claimedBy, address]) =>
        withTimeout(
          runtime,
          { what: `connecting to ${address}`, timeoutMs: DIAL_TIMEOUT_MS, signal },
          (until) => options.connect(withoutPeerId(address), { signal: until, claimedBy }),
        ),
      );
      await Promise.allSettled(dials);
      this.#isDialling = false;
    });
  }
}

/** All groups of a node that has restarted look at the same catalog. */
const addressesByCatalog = new WeakMap<Catalog, ReadonlySet<string>>();

function addressesIn(catalog: Catalog): ReadonlySet<string> {
  const addresses =
    addressesByCatalog.get(catalog) ??
    new Set([...catalog].flatMap((peer) => peer.addresses.map(withoutPeerId)));
  addressesByCatalog.set(catalog, addresses);
  return addresses;
}
