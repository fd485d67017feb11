import { jitter, type PeerId, type Scope, sample, type Timer, withTimeout } from '@mosaik/primitives';
import { type Address, type Connection, isAtRelay, type Transport } from '@mosaik/transport';
import type { PeerEntry } from '../entry/peer-entry.ts';
import type { Bootstrap } from './bootstrap.ts';
import { isRefusal, LostContacts } from './lost-contacts.ts';

/** Interval between checks of the number of connections while it is too low or too high. */
const TICK_MS = 1_000;
/** The same interval otherwise. All relevant changes cause a check, too. */
const BALANCED_TICK_MS = 10_000;
/** Delay before reacting to a change of the connections or the catalog, so that several changes are handled together. */
const SETTLE_MS = 100;
/** Maximum number of simultaneous dials. */
const MAX_DIALS = 4;
const DIAL_TIMEOUT_MS = 3_000;
/** Time for which a peer is not dialled again after a failed dial. Other peers serve as well. */
const FAILED_DIAL_MS = 5_000;
/** Connections beyond this multiple of the wanted number, plus two, are closed. The margin is for dials from other nodes. */
const EXCESS = 1.5;
/** Number of connections that a node keeps for discovery alone. This suffices for the neighbours that it watches. */
const DISCOVERY_ONLY_MIN = 4;
/** Number of relayed connections that a node dials for discovery. They cost their relays much, but a node needs other clocks to check its own. */
const RELAYED_MAX = 2;
/** Number of direct connections that a node wants even if it has enough relayed ones. Its relays are among them. With more, all clients would compete for the connections of a few servers. */
const DIRECT_MIN = 2;
/** Time for which a node with enough relayed connections does not dial a peer again after either side has closed their connection as superfluous. */
const RELEASED_MS = 600_000;
/** Share of the excess that is closed at once. A bootstrap node has to close connections as fast as new nodes arrive. */
const PRUNED_SHARE = 1 / 8;
/** Interval between checks of one random peer to which there is no connection. */
const LOOK_AFTER_MS = 30_000;
/** Minimum age of a connection that may be closed. A node that has just joined may have no other connection. */
const NEWCOMER_MS = 5_000;

interface OverlayOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly bootstrap: Bootstrap;
  readonly degree: number | undefined;
  /** Number of peers in the catalog. */
  readonly count: () => number;
  /** The peers in the catalog. */
  readonly peers: () => readonly PeerId[];
  /** Whether the failure detector probes a neighbour in each interval. */
  readonly isWatched: (peer: PeerId) => boolean;
  /** See `Detector.isOverloaded`. */
  readonly isOverloaded: () => boolean;
  /** Whether the clock of a neighbour differs from this one. A few neighbours are then too few for a reliable majority. */
  readonly needsClocks: () => boolean;
  readonly isKnown: (peer: PeerId) => boolean;
  /** Returns the addresses in the entry of a peer. */
  readonly addressesOf: (peer: PeerId) => readonly Address[];
  /** Connects to a peer through the addresses that the transport has of it, and waits for an answer. */
  readonly reach: (peer: PeerId, signal: AbortSignal) => Promise<unknown>;
  /** Asks another peer to probe a peer to which there is no connection. */
  readonly reachThrough: (helper: PeerId, peer: PeerId, signal: AbortSignal) => Promise<boolean>;
  /** Called when the overlay has made a connection, to compare catalogs. */
  readonly onReached: (peer: PeerId) => void;
  /** Returns the peers to which links are open that do not belong to discovery. */
  readonly used: () => ReadonlySet<PeerId>;
  /** Closes a connection that is not needed. */
  readonly prune: (peer: PeerId) => Promise<void>;
  /** Called when a peer did not answer. */
  readonly onUnreachable: (peer: PeerId) => void;
}

/**
 * Returns the number of connections that a node maintains in a network of `peers` other nodes. A random graph is connected when its degree
 * is above ln n (Erdős and Rényi, 1959). This number is higher, so that the graph stays connected when some nodes fail, but small enough
 * for thousands of nodes.
 */
export function degreeFor(peers: number): number {
  return Math.min(peers, 4 + Math.ceil(Math.log2(peers + 1)));
}

function withMargin(wanted: number): number {
  return Math.ceil(wanted * EXCESS) + 2;
}

/**
 * Maintains connections to a random sample of the catalog. With too few connections it dials more peers. With too many it closes some that
 * are neither protected nor used by other links. It also dials the bootstrap addresses, and peers that were lost.
 */
export class Overlay {
  readonly #options: OverlayOptions;
  readonly #lost: LostContacts;
  readonly #bootstrap: Bootstrap;
  readonly #pins = new Map<PeerId, number>();
  readonly #dialling = new Set<PeerId>();
  /** The dials that add connections, as opposed to those of lost peers. */
  readonly #growing = new Set<PeerId>();
  readonly #failedAtMs = new Map<PeerId, number>();
  readonly #releasedAtMs = new Map<PeerId, number>();
  /** The last peer that has announced itself after a failed dial. A firewall may divide the overlay, which stays divided unless nodes dial again. */
  #outOfReach: PeerId | undefined;
  #isSettling = false;
  #nextCheck: Timer | undefined;

  constructor(options: OverlayOptions) {
    this.#options = options;
    this.#lost = new LostContacts({
      ...options,
      isDialling: (peer) => this.#dialling.has(peer),
      dial: (peer, addresses) => {
        options.transport.setAddresses(peer, addresses);
        this.#dial(peer);
      },
      onForgotten: (peer) => {
        if (!options.isKnown(peer)) options.transport.setAddresses(peer, []);
      },
    });
    this.#bootstrap = options.bootstrap;
  }

  get bootstrapProblems(): ReadonlyMap<Address, string> {
    return this.#bootstrap.problems;
  }

  start(): void {
    const { scope } = this.#options;
    this.#balance();
    scope.every(
      () => jitter(scope.runtime, LOOK_AFTER_MS, 0.3),
      () => {
        this.#dialOutOfReach();
        this.#probeRandomPeer();
      },
    );
  }

  /** Schedules a check after a change. */
  wake(): void {
    const { scope } = this.#options;
    if (this.#isSettling || scope.isClosing) return;
    this.#isSettling = true;
    scope.after(jitter(scope.runtime, SETTLE_MS, 0.5), () => {
      this.#isSettling = false;
      this.#balance();
    });
  }

  /**
   * Chooses a neighbour for a regular exchange. With a uniform choice, a node to which all others are connected would serve a fixed share of the
   * whole network. So this usually chooses a watched neighbour, because only a few nodes watch each one. The other neighbours together get
   * this node's share of the catalog, so that each node is chosen about equally often.
   */
  chooseNeighbour(): PeerId | undefined {
    const { transport, scope, count, isWatched } = this.#options;
    const connected = [...transport.connections.value.keys()].sort();
    const mayBeAny = connected.length >= count() || scope.runtime.random() < connected.length / count();
    const watched = mayBeAny ? [] : connected.filter(isWatched);
    return sample(scope.runtime, watched.length > 0 ? watched : connected, 1)[0];
  }

  /** Protects the connection to a peer from being closed, until disposed. */
  pin(peer: PeerId): Disposable {
    this.#pins.set(peer, (this.#pins.get(peer) ?? 0) + 1);
    let isHeld = true;
    return {
      [Symbol.dispose]: () => {
        if (!isHeld) return;
        isHeld = false;
        const left = (this.#pins.get(peer) ?? 1) - 1;
        if (left > 0) this.#pins.set(peer, left);
        else this.#pins.delete(peer);
      },
    };
  }

  /** Closes a connection that has served its purpose, unless it is needed. */
  spare(peer: PeerId): void {
    const { transport, scope, used, prune, count } = this.#options;
    const { size } = transport.connections.value;
    const { direction, relay } = transport.connections.value.get(peer) ?? {};
    // A peer that has dialled this node may be about to open its first link.
    const isInbound = direction === 'inbound';
    // A peer that has just returned is not in the catalog yet, but a small network wants connections to all of its nodes.
    const wanted = this.#wanted(Math.max(count(), size));
    const isWanted = size <= wanted && (relay === undefined || this.#mayDialRelayed(0));
    const isNeeded = this.#pins.has(peer) || isInbound || isWanted || used().has(peer);
    if (!isNeeded && !scope.isClosing) scope.spawn('overlay prune', () => prune(peer));
  }

  /** Records that this node or the peer closes their connection because it has too many. */
  released(peer: PeerId): void {
    const { transport, scope } = this.#options;
    const hasRelayed = transport.connections.value.values().some(({ relay }) => relay !== undefined);
    if (hasRelayed || !this.#mayDialRelayed()) this.#releasedAtMs.set(peer, scope.runtime.now());
  }

  /** Records a peer that disconnected without announcing it. It may only be out of reach. */
  lost({ peer, addresses, isOrigin }: Pick<PeerEntry, 'peer' | 'addresses' | 'isOrigin'>): void {
    this.#lost.add(peer, addresses, isOrigin);
    // In a divided overlay, many peers can fail together with all of their neighbours.
    if (this.#outOfReach !== undefined) this.#probeRandomPeer();
  }

  /** Handles an entry of a peer. A failed dial is repeated at once only if the entry has changed, because each failure causes a refutation. */
  found(peer: PeerId, hasChanged: boolean): void {
    this.#lost.delete(peer);
    if (this.#failedAtMs.has(peer)) this.#outOfReach = peer;
    if (hasChanged) this.#failedAtMs.delete(peer);
  }

  #balance(): void {
    const { transport, count } = this.#options;
    const connected = transport.connections.value;
    const { wanted, most } = this.#bounds();
    this.#bootstrap.wake();
    this.#forgetFailures();
    const missingOfAny = Math.min(wanted, count()) - connected.size - this.#dialling.size;
    const mayDialRelayed = missingOfAny > 0 && this.#mayDialRelayed();
    const missing = mayDialRelayed
      ? missingOfAny
      : Math.min(wanted, DIRECT_MIN) -
        [...connected.values()].filter(({ relay }) => relay === undefined).length -
        this.#growing.size;
    const candidates = missing > 0 ? this.#candidates(mayDialRelayed) : [];
    this.#grow(candidates, missing);
    if (connected.size > most) this.#shrink(connected.size - most);
    const isBalanced = candidates.length === 0 && connected.size <= most;
    this.#nextCheck?.cancel();
    this.#nextCheck = this.#options.scope.after(
      jitter(this.#options.scope.runtime, isBalanced ? BALANCED_TICK_MS : TICK_MS),
      () => this.#balance(),
    );
  }

  /**
   * Returns the range for the number of connections. A client of many servers needs further ones. Otherwise it could only watch these servers,
   * like all other clients. A node that uses most of the network needs none, because all such nodes would dial the same few others.
   * It keeps those that the others dial. Otherwise they would dial again and again.
   */
  #bounds(): { readonly wanted: number; readonly most: number } {
    const { count, used } = this.#options;
    const degree = this.#wanted();
    const inUse = count() > degree ? used().size : 0;
    const servers = 2 * inUse < count() ? inUse : 0;
    const further = Math.min(DISCOVERY_ONLY_MIN, degree);
    return {
      wanted: Math.max(degree, servers + further),
      most: Math.max(withMargin(degree), inUse + withMargin(further)),
    };
  }

  #wanted(peers: number = this.#options.count()): number {
    return this.#options.degree ?? degreeFor(peers);
  }

  #usesRelay(peer: PeerId): boolean {
    return this.#options.addressesOf(peer).some(isAtRelay);
  }

  /** Whether this node may dial `further` relayed connections. Pending dials count, and connections that hole punching has replaced do not. */
  #mayDialRelayed(further = 1): boolean {
    const { transport, needsClocks } = this.#options;
    const peers = new Set(this.#growing.values().filter((peer) => this.#usesRelay(peer)));
    for (const { peer, direction, relay } of transport.connections.value.values())
      if (direction === 'outbound' && relay !== undefined) peers.add(peer);
    return peers.size + further <= RELAYED_MAX || needsClocks();
  }

  /** Returns the peers to which this node could add a connection. */
  #candidates(mayDialRelayed: boolean): readonly PeerId[] {
    const { transport, peers } = this.#options;
    return peers().filter(
      (peer) =>
        !transport.connections.value.has(peer) &&
        !this.#dialling.has(peer) &&
        (mayDialRelayed || !(this.#usesRelay(peer) || this.#releasedAtMs.has(peer))),
    );
  }

  #grow(candidates: readonly PeerId[], missing: number): void {
    const { scope } = this.#options;
    const ready = candidates.filter((peer) => !this.#failedAtMs.has(peer));
    const room = Math.min(missing, MAX_DIALS - this.#dialling.size, this.#dialsAtOnce() - this.#growing.size);
    for (const peer of sample(scope.runtime, ready, room)) {
      if (this.#usesRelay(peer) && !this.#mayDialRelayed()) continue;
      this.#growing.add(peer);
      this.#dial(peer);
    }
  }

  /**
   * A node that has half of its connections makes the others one after the other. Nodes that start at the same time dial it meanwhile, so it
   * would otherwise get a third more than it needs.
   */
  #dialsAtOnce(): number {
    const { transport, count } = this.#options;
    const wanted = this.#wanted();
    if (count() <= wanted) return MAX_DIALS;
    return Math.max(1, Math.ceil(wanted / 2) - transport.connections.value.size);
  }

  #dial(peer: PeerId): void {
    const { reach, scope, onReached } = this.#options;
    this.#dialling.add(peer);
    scope.spawn('overlay dial', async (signal) => {
      const options = { what: 'dialling', timeoutMs: DIAL_TIMEOUT_MS, signal };
      try {
        await withTimeout(scope.runtime, options, (until) => reach(peer, until));
        this.#failedAtMs.delete(peer);
        onReached(peer);
      } catch (thrown) {
        this.#failedAtMs.set(peer, scope.runtime.now());
        // A peer that restarts cannot find the network while its bootstrap nodes are down.
        if (isRefusal(thrown) && this.bootstrapProblems.size === 0) this.#lost.refused(peer);
        if (!signal.aborted) this.#onUnreachable(peer);
      } finally {
        this.#dialling.delete(peer);
        this.#growing.delete(peer);
        this.wake();
      }
    });
  }

  #onUnreachable(peer: PeerId): void {
    const { transport, isKnown, onUnreachable } = this.#options;
    if (isKnown(peer) && !transport.connections.value.has(peer)) onUnreachable(peer);
  }

  #dialOutOfReach(): void {
    const { transport, isKnown, isOverloaded } = this.#options;
    const peer = this.#outOfReach;
    if (peer === undefined || !isKnown(peer) || transport.connections.value.has(peer))
      this.#outOfReach = undefined;
    else if (!this.#dialling.has(peer) && !isOverloaded()) this.#dial(peer);
  }

  /**
   * Has a random neighbour probe a random peer to which this node has no connection. Neighbours are probed all the time, but a peer whose
   * neighbours all failed with it would otherwise go unnoticed. The indirect probe costs this node no connection.
   */
  #probeRandomPeer(): void {
    const { transport, scope, peers, reachThrough } = this.#options;
    const connected = transport.connections.value;
    const [peer] = sample(
      scope.runtime,
      peers().filter((other) => !connected.has(other)),
      1,
    );
    const helper = this.chooseNeighbour();
    if (peer === undefined || helper === undefined || this.#options.isOverloaded()) return;
    scope.spawn('look after', async (signal) => {
      const options = { what: 'looking after a member', timeoutMs: DIAL_TIMEOUT_MS, signal };
      const isThere = await withTimeout(scope.runtime, options, (until) =>
        reachThrough(helper, peer, until),
      ).catch(
        // The helper did not answer, so the state of the other peer is unknown.
        () => true,
      );
      // The helper also gives up on a distant peer, because connecting takes several round trips.
      if (!isThere && !this.#dialling.has(peer)) this.#dial(peer);
    });
  }

  #shrink(excess: number): void {
    const { transport, scope, used, prune } = this.#options;
    const joinedBeforeMs = scope.runtime.now() - NEWCOMER_MS;
    const inUse = used();
    const isUnused = ({ peer }: Connection): boolean => !this.#pins.has(peer) && !inUse.has(peer);
    const unused = [...transport.connections.value.values()].filter(isUnused);
    const idle = unused
      .filter(({ openedAtMs }) => openedAtMs < joinedBeforeMs)
      .map(({ peer }) => peer)
      .sort();
    // Otherwise a burst of new nodes would displace all others, which they may be unable to reach.
    const kept = idle.length < unused.length ? this.#wanted() : 0;
    const count = Math.min(excess, idle.length - kept, Math.max(MAX_DIALS, Math.ceil(excess * PRUNED_SHARE)));
    for (const peer of sample(scope.runtime, idle, count)) {
      scope.spawn('overlay prune', () => prune(peer));
    }
  }

  /** Whether a peer has disconnected without announcing it, and has not returned to the catalog. */
  isLost(peer: PeerId): boolean {
    return this.#lost.has(peer);
  }

  #forgetFailures(): void {
    const nowMs = this.#options.scope.runtime.now();
    for (const [peer, atMs] of this.#failedAtMs)
      if (nowMs - atMs > FAILED_DIAL_MS) this.#failedAtMs.delete(peer);
    for (const [peer, atMs] of this.#releasedAtMs)
      if (nowMs - atMs > RELEASED_MS) this.#releasedAtMs.delete(peer);
  }
}
