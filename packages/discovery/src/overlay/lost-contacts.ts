import { jitter, type PeerId, randomInt, type Scope, type Timer } from '@mosaik/primitives';
import {
  type Address,
  isAtRelay,
  NotAdmittedError,
  PeerUnreachableError,
  withoutPeerId,
} from '@mosaik/transport';

/** Maximum number of remembered peers. The one that was lost first is removed first. */
const MAX_CONTACTS = 1_024;
const REMEMBERED_MS = 24 * 3_600_000;
/** Interval in which a node dials at most one lost peer. */
const INTERVAL_MS = 1_500;
/** Mean number of nodes that dial the same lost peer in an interval, however large the network is. */
const DIALLERS = 8;
/** After a refused dial, a peer is not dialled for this share of the time since its loss, up to a limit in ms. */
const REFUSED_SHARE = 1 / 20;
const REFUSED_MS_MAX = 30_000;

interface Contact {
  /** Addresses at relays are omitted. A peer that connects to a relay syncs with it, and a lost relay is dialled itself. */
  readonly addresses: readonly Address[];
  /** Whether the peer has no bootstrap address. After a restart, it must be contacted before it decides which node may found a group. */
  readonly isOrigin: boolean;
  readonly lostAtMs: number;
  /** The peer is not dialled before this time. */
  dueAtMs: number;
}

interface LostContactsOptions {
  readonly scope: Scope;
  /** Number of peers in the catalog. */
  readonly count: () => number;
  readonly peers: () => readonly PeerId[];
  /** Returns the addresses of a peer in the catalog. */
  readonly addressesOf: (peer: PeerId) => readonly Address[];
  readonly isDialling: (peer: PeerId) => boolean;
  readonly dial: (peer: PeerId, addresses: readonly Address[]) => void;
  readonly onForgotten: (peer: PeerId) => void;
}

/** Whether a dial has failed because the process of the peer has ended, or because a pass is not valid. A partition causes neither. */
export function isRefusal(thrown: unknown): boolean {
  if (thrown instanceof NotAdmittedError) return thrown.problem !== undefined;
  return thrown instanceof PeerUnreachableError && thrown.reason === 'refused';
}

/** Dials the peers that disconnected without announcing it, so that the network reunites after a partition. */
export class LostContacts {
  readonly #options: LostContactsOptions;
  readonly #contacts = new Map<PeerId, Contact>();
  #timer: Timer | undefined;
  /** Whether the timer waits for longer than an interval, because no peer is due. */
  #isSleeping = false;

  constructor(options: LostContactsOptions) {
    this.#options = options;
  }

  add(peer: PeerId, announced: readonly Address[], isOrigin = false): void {
    if (announced.length === 0) return;
    const addresses = announced.filter((address) => !isAtRelay(address));
    this.#contacts.delete(peer);
    this.#contacts.set(peer, {
      addresses,
      isOrigin,
      lostAtMs: this.#options.scope.runtime.now(),
      dueAtMs: 0,
    });
    if (this.#contacts.size > MAX_CONTACTS) this.#forget(this.#contacts.keys().next().value as PeerId);
    this.#dialLater();
  }

  delete(peer: PeerId): void {
    this.#contacts.delete(peer);
  }

  has(peer: PeerId): boolean {
    return this.#contacts.has(peer);
  }

  /** Reports a dial that has failed with a refusal. A node that restarts or gets a new pass is alone, so it dials the others itself. */
  refused(peer: PeerId): void {
    const { scope, count } = this.#options;
    const contact = this.#contacts.get(peer);
    if (contact === undefined || contact.isOrigin || count() === 0) return;
    const nowMs = scope.runtime.now();
    contact.dueAtMs = nowMs + Math.min(REFUSED_MS_MAX, REFUSED_SHARE * (nowMs - contact.lostAtMs));
  }

  #dialLater(): void {
    const { scope } = this.#options;
    if ((this.#timer !== undefined && !this.#isSleeping) || this.#contacts.size === 0) return;
    const dueInMs = Math.min(...this.#contacts.values().map(({ dueAtMs }) => dueAtMs)) - scope.runtime.now();
    this.#isSleeping = dueInMs > 0;
    this.#timer?.cancel();
    this.#timer = scope.after(Math.max(0, dueInMs) + jitter(scope.runtime, INTERVAL_MS, 0.3), () => {
      this.#timer = undefined;
      this.#forgetOld();
      this.#dialOne();
      this.#dialLater();
    });
  }

  /** The nodes of the smaller part of a partitioned network dial in each interval. Those of a much larger part skip most intervals. */
  #dialOne(): void {
    const { scope, count, isDialling, dial } = this.#options;
    const nowMs = scope.runtime.now();
    const candidates = [...this.#contacts].filter(
      ([peer, { addresses, dueAtMs }]) => addresses.length > 0 && dueAtMs <= nowMs && !isDialling(peer),
    );
    const slots = Math.max(candidates.length, Math.ceil(count() / DIALLERS));
    const chosen = candidates[randomInt(scope.runtime, slots)];
    if (chosen === undefined) return;
    const [peer, { addresses }] = chosen;
    if (this.#areReused(addresses)) this.#forget(peer);
    else dial(peer, addresses);
  }

  /** Whether one peer in the catalog has all of these addresses now, as after a restart with a new key. Each dial would cost it a handshake. */
  #areReused(addresses: readonly Address[]): boolean {
    const { peers, addressesOf } = this.#options;
    const places = addresses.map(withoutPeerId);
    const isAt = (peer: PeerId, place: Address): boolean =>
      addressesOf(peer).some((address) => address.startsWith(place) && withoutPeerId(address) === place);
    // Nodes behind different NATs can have the same private addresses.
    return peers().some(
      (peer) => places.every((place) => isAt(peer, place)) && !addressesOf(peer).some(isAtRelay),
    );
  }

  /** A node that is alone forgets no peer. */
  #forgetOld(): void {
    const { scope, count } = this.#options;
    const beforeMs = scope.runtime.now() - REMEMBERED_MS;
    for (const [peer, { lostAtMs }] of this.#contacts) {
      if (lostAtMs >= beforeMs || count() === 0) break;
      this.#forget(peer);
    }
  }

  #forget(peer: PeerId): void {
    this.#contacts.delete(peer);
    this.#options.onForgotten(peer);
  }
}
