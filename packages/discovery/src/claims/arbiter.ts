import {
  createLog,
  type PeerId,
  type Scope,
  shortId,
  TokenBuckets,
  toError,
  type UniqueId,
} from '@mosaik/primitives';
import {
  type Address,
  isAtRelay,
  PeerUnreachableError,
  type Transport,
  WrongPeerError,
  withoutPeerId,
} from '@mosaik/transport';
import type { CatalogState } from '../catalog/catalog-state.ts';
import type { Bootstrap } from '../overlay/bootstrap.ts';
import { type Holder, type Holders, MISSING_DISK, type NetworkOrigin, type ProcessTime } from './holders.ts';
import type { ClaimAnswer, ClaimReply, ClaimRequest, Inquiry } from './messages.ts';
import type { Recorder } from './record.ts';

/** Maximum time to wait for a sync with a connected peer, as a multiple of `settleMs`. */
const SETTLE_FACTOR_MAX = 6;
/**
 * Minimum times in ms after the start in which an arbiter with a host name among its bootstrap addresses grants no claims. Name servers add the
 * nodes of a service one after the other, and caches keep old answers: usually for 5 s, some for 30 s. If the name leads only to this node, an old
 * answer is the more likely reason.
 */
const SETTLE_NAMES_MS = 6_000;
const SETTLE_ALONE_MS = 35_000;
/** Number of timers that have to fire one after the other within `settleMs`. */
const SETTLE_STEPS = 14;
/** Minimum time in ms after which a claimant asks again. */
const LOOK_MS = 50;
/** Maximum number of simultaneous checks whether a process has ended. */
const MAX_CHECKS = 32;
/** Number of addresses of a peer that are checked. It stays within the limit of the transport, which would otherwise refuse some in each check. */
const CHECKED_ADDRESSES = { perSecond: 0.095, burst: 32 };

/** Maximum number of keys that the operator can release. */
const MAX_CONFIRMED = 10_000;

const log = createLog('discovery:claims');

interface ArbiterOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly bootstrap: Bootstrap;
  readonly holders: Holders;
  readonly settleMs: number;
  readonly ownStart: () => number;
  readonly state: CatalogState;
  readonly recorder: Recorder;
  /** Whether this node may be the arbiter when it has no bootstrap addresses. */
  readonly mayArbitrate: boolean;
}

/** The node to which a claim should be sent instead. */
export interface Redirect {
  readonly address: Address;
  readonly peer: PeerId | undefined;
}

/**
 * Grants the right to create what must exist only once in the network. Exactly one node is the arbiter: the one that was started without
 * bootstrap addresses, or else the one at the smallest of these addresses. This depends only on how the nodes were started, not on which
 * nodes can reach each other. So the two sides of a partition never have an arbiter each.
 */
export class Arbiter {
  readonly #options: ArbiterOptions;
  readonly #startedAtMs: number;
  /** Number of settling timers that have not fired yet. */
  #stepsLeft = SETTLE_STEPS;
  #hasCompared = false;
  /** The peers that have answered at bootstrap addresses since the start. */
  readonly #answered = new Map<Address, PeerId>();
  readonly #checking = new Set<PeerId>();
  readonly #checks: TokenBuckets<PeerId>;
  /** Keys that the operator has released, see `ignoresAway`. */
  readonly #confirmed = new Set<UniqueId>();
  #hasSettled = false;
  #hasAlerted = false;

  constructor(options: ArbiterOptions) {
    this.#options = options;
    this.#checks = new TokenBuckets(options.scope.runtime, CHECKED_ADDRESSES);
    this.#startedAtMs = options.scope.runtime.now();
    this.#settle();
  }

  /**
   * Counts steps of the event loop. While a process starts on a busy machine, its event loop can be blocked for longer than `settleMs`. That
   * time must not count, because this node could not receive messages.
   */
  #settle(): void {
    const { scope, settleMs } = this.#options;
    scope.after(settleMs / (SETTLE_STEPS + 1), () => {
      this.#stepsLeft--;
      if (this.#stepsLeft > 0) this.#settle();
    });
  }

  /** Records a change of the holders if this node is or was the arbiter. Otherwise its next process could wait for peers that have left. */
  changed(): void {
    const { recorder } = this.#options;
    if (recorder.isBehind && (recorder.isInUse || this.next() === undefined)) void recorder.save();
  }

  /** Handles a finished sync, after which this node knows the holders that the peer knew. */
  compared(): void {
    this.#hasCompared = true;
    if (!this.#hasSettled) this.#countMissing();
  }

  /** Returns the number of bootstrap nodes that must still answer for a majority. Several addresses of one node count once. */
  #countMissing(): number {
    const { bootstrap, state } = this.#options;
    for (const address of bootstrap.others) {
      const peer = bootstrap.peerAt(address);
      if (peer !== undefined && state.get(peer) !== undefined) this.#answered.set(address, peer);
    }
    const answers = bootstrap.others.map((address) => this.#answered.get(address));
    const reached = new Set(answers.filter((peer) => peer !== undefined)).size;
    const silent = answers.filter((peer) => peer === undefined).length;
    return Math.max(0, Math.floor((reached + silent + 1) / 2) - reached);
  }

  /** Returns the node that decides, or that knows which node does; undefined when this node decides. */
  next(): Redirect | undefined {
    const { bootstrap } = this.#options;
    const [first] = bootstrap.others;
    if (first === undefined) return this.#origin();
    if (bootstrap.own !== undefined && bootstrap.own < first) return this.#givenOrigin();
    return { address: first, peer: bootstrap.peerAt(first) };
  }

  /** Returns the bootstrap node that was started without addresses, if there is one. It decides, also if this node has a smaller address. */
  #givenOrigin(): Redirect | undefined {
    const { bootstrap, holders, state } = this.#options;
    for (const origin of holders.origins()) {
      const listed = origin.addresses.map(withoutPeerId);
      const address = bootstrap.others.find((other) => {
        const peer = bootstrap.peerAt(other);
        return peer === undefined ? listed.includes(withoutPeerId(other)) : peer === origin.peer;
      });
      if (address === undefined) continue;
      if (state.get(origin.peer) === undefined) this.#check(origin);
      return { address, peer: origin.peer };
    }
    return undefined;
  }

  /** Returns the peer that lists an address without a peer id, and has answered at another bootstrap address. */
  bootstrapPeerWith(address: Address): PeerId | undefined {
    const { bootstrap, state } = this.#options;
    const isSame = (listed: Address): boolean => withoutPeerId(listed) === address;
    return bootstrap.others
      .map((other) => bootstrap.peerAt(other))
      .find((peer) => peer !== undefined && state.get(peer)?.entry.addresses.some(isSame));
  }

  /** Whether an address is one of the bootstrap addresses that the user has configured. */
  isGiven(address: Address): boolean {
    return this.#options.bootstrap.others.includes(address);
  }

  /** Answers a request. Resolves after granted rights have been recorded. */
  async reply(claimant: PeerId, request: ClaimRequest): Promise<ClaimReply> {
    const { holders, recorder, bootstrap } = this.#options;
    for (const key of request.returned) holders.disclaimed(key, claimant, request);
    // Another node may have become the arbiter, if it appeared behind a host name.
    if (bootstrap.hasNames) await bootstrap.refresh();
    const { incomplete } = bootstrap;
    // The claimant cannot connect to this name, and reports it.
    if (incomplete !== undefined) return { kind: 'redirect', address: incomplete, peer: undefined };
    const next = request.isDesignated ? undefined : this.next();
    if (next !== undefined) return { kind: 'redirect', ...next };
    const starting = this.#starting();
    if (starting !== undefined) return { kind: 'starting', ...starting };
    const decide = (inquiry: Inquiry): ClaimAnswer => this.#decide(claimant, inquiry, request);
    const answers = request.inquiries.map(decide);
    const grants = answers.some(({ kind }) => kind === 'granted');
    if (!grants || (await recorder.save())) return { kind: 'answers', answers };
    // The claimant asks again, and receives the same right once it is recorded.
    const unrecorded = this.#unrecorded();
    return {
      kind: 'answers',
      answers: answers.map((each) => (each.kind === 'granted' ? unrecorded : each)),
    };
  }

  /**
   * Returns the oldest node that was started without bootstrap addresses, or undefined if it is this one. A node that has disappeared
   * remains the arbiter until its process has provably ended, because it may be on the other side of a partition.
   */
  #origin(): Redirect | undefined {
    const { holders, ownStart, transport, state, mayArbitrate } = this.#options;
    const self = transport.local.peerId;
    const place = placeOf(transport.local.addresses.value);
    const isOlder = ({ peer, startedAtMs }: NetworkOrigin): boolean =>
      !mayArbitrate || startedAtMs < ownStart() || (startedAtMs === ownStart() && peer < self);
    const others = holders
      .origins()
      .filter(({ peer, addresses }) => peer !== self && addresses.length > 0 && placeOf(addresses) !== place);
    for (const origin of others) if (state.get(origin.peer) === undefined) this.#check(origin);
    // With finders, only one node may be the arbiter. A running arbiter therefore replaces any that have left the catalog.
    const running = mayArbitrate ? undefined : others.find(({ peer }) => state.get(peer) !== undefined);
    const oldest = running ?? others.find(isOlder);
    return oldest && { address: oldest.addresses[0] as Address, peer: oldest.peer };
  }

  /**
   * Returns what this node waits for before it grants anything; undefined when it is ready. A restarted arbiter knows nothing, but running
   * nodes contact it within `settleMs`. An arbiter with bootstrap addresses also waits until a majority of them has answered.
   */
  #starting(): { readonly missing: number; readonly waitMs: number } | undefined {
    if (this.#hasSettled) return undefined;
    const { scope, bootstrap, transport, state } = this.#options;
    const { others } = bootstrap;
    const settleNamesMs = others.length > 0 ? SETTLE_NAMES_MS : SETTLE_ALONE_MS;
    const settleMs = Math.max(this.#options.settleMs, bootstrap.hasNames ? settleNamesMs : 0);
    const missing = this.#countMissing();
    const ageMs = scope.runtime.now() - this.#startedAtMs;
    const connected = [...transport.connections.value.keys()];
    const isComparing =
      connected.some((peer) => state.get(peer) === undefined) || (connected.length > 0 && !this.#hasCompared);
    const leftMs = Math.max(settleMs - ageMs, (this.#stepsLeft * settleMs) / (SETTLE_STEPS + 1));
    const isSettling = leftMs > 0 || (isComparing && ageMs < SETTLE_FACTOR_MAX * settleMs);
    if (missing > 0 || isSettling) return { missing, waitMs: Math.ceil(Math.max(LOOK_MS, leftMs)) };
    this.#hasSettled = true;
    return undefined;
  }

  #decide(claimant: PeerId, inquiry: Inquiry, time: ProcessTime): ClaimAnswer {
    const { key, isReady, isDurable, ignoresAway } = inquiry;
    const { holders, state, transport, bootstrap, mayArbitrate, recorder } = this.#options;
    holders.disclaimed(key, claimant, time);
    const others = holders.of(key).filter(({ peer }) => peer !== claimant);
    const present = others.filter(({ peer }) => state.get(peer) || peer === transport.local.peerId);
    // A peer whose right is not recorded has not received it yet.
    if (recorder.isFailing && present.some(({ isGranted }) => isGranted)) return this.#unrecorded();
    if (present.length > 0) return { kind: 'held', by: present.map(({ peer }) => peer) };
    const isBlocked = others.length > 0 && !(isReady && ignoresAway);
    if (isBlocked) return this.#away(others);
    if (!mayArbitrate && !ignoresAway && bootstrap.others.length === 0) return { kind: 'undecided' };
    if (!isReady) return { kind: 'free' };
    if (!this.#isNew(inquiry)) return this.#unconfirmed();
    for (const { peer } of others) holders.delete(key, peer);
    const addresses = state.get(claimant)?.entry.addresses ?? [];
    holders.grant(key, { peer: claimant, addresses, isDurable }, time);
    log('%s is granted to %s', shortId(key), shortId(claimant));
    return { kind: 'granted' };
  }

  #away(holders: readonly Holder[]): ClaimAnswer {
    for (const holder of holders) this.#check(holder);
    return { kind: 'away', by: holders.map(({ peer }) => peer).filter((peer) => peer !== MISSING_DISK) };
  }

  /** Whether no unknown node can have something that no known node has. */
  #isNew({ key, isDurable, ignoresAway, isNew }: Inquiry): boolean {
    if (ignoresAway && this.#confirmed.size < MAX_CONFIRMED) this.#confirmed.add(key);
    const isProven = isNew || this.#options.recorder.isComplete || this.#confirmed.has(key);
    return isProven || (!isDurable && this.#knowsRunningNodes());
  }

  /**
   * Whether this node knows all running nodes that may have something in memory, even if it has just restarted. Either it has recorded them,
   * or all nodes run on this machine and have contacted it.
   */
  #knowsRunningNodes(): boolean {
    const { recorder, transport } = this.#options;
    return recorder.isPersistent || transport.local.listensOnLoopback;
  }

  #unconfirmed(): ClaimAnswer {
    if (this.#options.holders.hasForgotten && !this.#hasAlerted) {
      this.#hasAlerted = true;
      log.alert(
        'this network has had more groups on disk, or members with new keys, than this node can record, and can no longer prove that a group is new. Start new groups with three members',
      );
    }
    return { kind: 'unconfirmed' };
  }

  #unrecorded(): ClaimAnswer {
    return { kind: 'unrecorded', by: [this.#options.transport.local.peerId] };
  }

  /** Checks whether the process of a peer that has disappeared has ended. */
  #check({ peer, addresses, isDurable }: Holder): void {
    const { scope, transport, holders } = this.#options;
    const isUnnecessary = isDurable || addresses.length === 0 || this.#checking.has(peer);
    if (isUnnecessary || this.#checking.size >= MAX_CHECKS || scope.isClosing) return;
    if (!this.#checks.take(peer, addresses.length)) return;
    this.#checking.add(peer);
    scope.spawn('check a holder', async (signal) => {
      const hasEnded = (address: Address): Promise<boolean | undefined> =>
        transport
          .connect(address, { signal, claimedBy: peer })
          .then((answering) => answering !== peer, isProofOfEnd)
          // A refusal at a relayed address can come from the relay, so it does not prove that the peer has ended.
          .then((proof) => proof && !isAtRelay(address));
      const ended = (await Promise.all(addresses.map(hasEnded))).filter((proof) => proof !== undefined);
      if (ended.length > 0 && ended.every((proof) => proof)) holders.ended(peer);
      this.#checking.delete(peer);
    });
  }
}

/**
 * Whether an error proves that the process at an address has ended: the connection was refused, or another process has answered. A dial
 * without any answer proves nothing.
 *
 * @returns undefined for an address that leads each node to a different machine, such as a loopback address.
 */
function isProofOfEnd(thrown: unknown): boolean | undefined {
  const error = toError(thrown);
  if (error instanceof WrongPeerError) return true;
  if (!(error instanceof PeerUnreachableError)) return false;
  return error.reason === 'local' ? undefined : error.reason !== undefined;
}

/** The addresses of a process, in a form that stays the same after a restart. */
function placeOf(addresses: readonly Address[]): string {
  return addresses.map(withoutPeerId).sort().join(' ');
}
