import type { Connection as Libp2pConnection } from '@libp2p/interface';
import {
  AbortedError,
  type PeerId,
  type Scope,
  SingleFlight,
  shortId,
  TokenBuckets,
  toError,
  type WaitOptions,
  withTimeout,
} from '@mosaik/primitives';
import { NameResolver } from '#platform/names';
import type { OwnReachability } from '#platform/reachability';
import { PeerUnreachableError, WrongPeerError } from '../../errors.ts';
import type { Address, AddressSource, ConnectOptions } from '../../transport.ts';
import { dialError, nameAddress, peerNamedIn } from '../address.ts';
import { dropConnection, peerOf } from '../connection.ts';
import type { Connections } from '../connections/connections.ts';
import type { NetworkHandshake } from '../connections/network-handshake.ts';
import { toLibp2pPeerId } from '../keys.ts';
import type { Libp2pNode } from '../node.ts';
import { parseAddress } from '../parse-address.ts';
import { isRelayed, relayedAddress } from '../relay/address.ts';
import type { RelayedConnections } from '../relay/relayed-connections.ts';
import { AddressBook } from './address-book.ts';
import { isAllowedFromStranger } from './claimed-addresses.ts';
import { hasHostName } from './host-names.ts';
import { raceAddresses } from './race-addresses.ts';
import { Stagger } from './stagger.ts';

/** Number of unproven addresses of one peer that may be dialled. */
const UNPROVEN_DIALS = { perSecond: 0.1, burst: 32 };

interface DiallerOptions {
  readonly node: Libp2pNode;
  readonly members: Connections;
  readonly joins: NetworkHandshake;
  readonly scope: Scope;
  readonly self: PeerId;
  readonly dialTimeoutMs: number;
  readonly relayed: Pick<RelayedConnections, 'dial'>;
  readonly reachability: OwnReachability;
}

/** What to dial, and its name in error messages. */
interface Target extends Pick<ConnectOptions, 'onStep'> {
  readonly who: string;
  /** The expected peer, or undefined to accept any. */
  readonly peer: PeerId | undefined;
  readonly addresses: readonly Address[];
  /** The source of the addresses, unless the user provided them. */
  readonly claimedBy: AddressSource | undefined;
  /** Returns the addresses for an attempt that starts now. Default: `addresses`. */
  readonly permitted?: () => readonly Address[];
}

/** Dials addresses, and peers whose addresses are known. */
export class Dialler {
  readonly addresses: AddressBook;
  readonly #options: DiallerOptions;
  readonly #dials = new SingleFlight<Libp2pConnection>();
  /**
   * Limits how often this node dials addresses that a peer has announced but at which it has never answered. Any member can announce addresses of
   * other machines. Without the limit, all nodes of the network would connect to those machines again and again.
   */
  readonly #unproven: TokenBuckets<AddressSource>;
  /** The same for addresses at relays. A peer behind a firewall uses up the other limit before it announces them. */
  readonly #unprovenRelayed: TokenBuckets<AddressSource>;
  /** The same for single addresses, such as in a check whether a process has ended. Attempts to reach that process use up the first limit. */
  readonly #unprovenSingle: TokenBuckets<AddressSource>;
  readonly #names: NameResolver;
  readonly #stagger: Stagger;

  constructor(options: DiallerOptions) {
    this.#options = options;
    this.#names = new NameResolver(options.scope.runtime);
    this.#stagger = new Stagger(options.scope.runtime);
    this.#unproven = new TokenBuckets(options.scope.runtime, UNPROVEN_DIALS);
    this.#unprovenRelayed = new TokenBuckets(options.scope.runtime, UNPROVEN_DIALS);
    this.#unprovenSingle = new TokenBuckets(options.scope.runtime, UNPROVEN_DIALS);
    this.addresses = new AddressBook(() => options.node.services.addresses.own());
  }

  /** Returns the addresses of the nodes behind a host name, see {@link Transport.resolve}. */
  resolve(address: Address, { signal }: WaitOptions): Promise<readonly Address[]> | undefined {
    if (!hasHostName(address)) return undefined;
    this.#names.trust(address);
    return this.#names.nodesAt(
      address,
      AbortSignal.any([this.#options.scope.signal, ...(signal ? [signal] : [])]),
    );
  }

  /** Connects to the node at an address. */
  async connect(text: Address, { claimedBy, signal, onStep }: ConnectOptions): Promise<PeerId> {
    const address = parseAddress(text);
    if (claimedBy === undefined) this.#names.trust(address);
    else this.#requireDialable(address, claimedBy);
    const target = { who: text, peer: peerNamedIn(address), addresses: [address], claimedBy, onStep };
    return peerOf(await this.#stagger.run(target.peer, signal, () => this.#dial(target, signal)));
  }

  /** @throws {PeerUnreachableError} when the address must not be dialled, because the user did not provide it. */
  #requireDialable(address: Address, claimedBy: AddressSource): void {
    const isAllowed =
      claimedBy === 'stranger'
        ? isAllowedFromStranger(address) && this.addresses.dialable([address]).length > 0
        : this.addresses.mayDial(claimedBy, address);
    if (!isAllowed) throw new PeerUnreachableError(address, [], { reason: 'local' });
    if (!this.mayDial(claimedBy, address)) throw new PeerUnreachableError(address, [], { isLimited: true });
  }

  /** Whether the limits permit a connection now to an address that another host has chosen. Counts as an attempt. */
  mayDial(claimedBy: AddressSource, address: Address): boolean {
    return this.addresses.hasAnswered(address) || this.#unprovenSingle.take(claimedBy);
  }

  /**
   * Connects to a peer without a relay. Fails at once for a peer that uses relays itself, because it is probably unreachable. So a relay never
   * leads to another one.
   */
  dialDirectly(peer: PeerId, signal: AbortSignal): Promise<Libp2pConnection> {
    return this.#dialAt(peer, signal, (known) => (known.some(isRelayed) ? [] : known));
  }

  /**
   * Connects to a peer at its known addresses. If this node can dial none of them, its relays connect to the peer. A browser needs this for
   * nodes that do not accept WebSockets. A connection that the peer makes in the meantime ends the wait, too.
   */
  dial(peer: PeerId, signal: AbortSignal | undefined): Promise<Libp2pConnection> {
    const { members, reachability } = this.#options;
    const { relays = [] } = reachability.current;
    const atRelays = relays.map((relay) => relayedAddress(relay, peer));
    return new Promise((resolve, reject) => {
      const unsubscribe = members.connections.subscribe((all) => {
        const raw = all.has(peer) && members.connectionTo(peer);
        if (raw) resolve(raw);
      });
      void this.#dialAt(peer, signal, (known) => (known.length > 0 ? known : atRelays))
        .then(resolve, reject)
        .finally(unsubscribe);
    });
  }

  /** @param choose Returns the addresses to dial, given those that are known at the start of an attempt. */
  async #dialAt(
    peer: PeerId,
    signal: AbortSignal | undefined,
    choose: (known: readonly Address[]) => readonly Address[],
  ): Promise<Libp2pConnection> {
    const who = shortId(peer);
    const chosen = (): readonly Address[] => choose(this.addresses.of(peer));
    const named = (some: readonly Address[]): readonly Address[] =>
      some.flatMap((one) => nameAddress(one, peer) ?? []);
    const known = chosen();
    if (known.length === 0) throw new PeerUnreachableError(who, known);
    const addresses = named(known);
    if (addresses.length === 0) throw new WrongPeerError(known.join(', '));
    const permitted = (): readonly Address[] => this.#permitted(peer, named(chosen()));
    return this.#dial({ who, peer, addresses, claimedBy: peer, permitted }, signal);
  }

  /** Dials, and waits until the liveness link is open. Simultaneous calls for a peer share one attempt, and so do those for an address. */
  async #dial(target: Target, signal: AbortSignal | undefined): Promise<Libp2pConnection> {
    const { scope, self, dialTimeoutMs } = this.#options;
    const { who, peer, addresses } = target;
    if (peer === self) throw new PeerUnreachableError(who, addresses, { reason: 'self' });
    const limits = { what: `connecting to ${who}`, timeoutMs: dialTimeoutMs };
    // Each explicit address gets its own attempt, because other addresses of the same peer can have other results.
    const key = target.permitted === undefined ? who : (peer as PeerId);
    const dials = target.onStep === undefined ? this.#dials : new SingleFlight<Libp2pConnection>();
    // The attempt has its own timeout. Otherwise overlapping calls would keep one with outdated addresses running.
    const attempt = (wanted?: AbortSignal): Promise<Libp2pConnection> =>
      dials.run(key, { signal: wanted }, (ending) =>
        withTimeout(scope.runtime, { ...limits, signal: ending }, (until) =>
          this.#join(target, until, () => {
            // Callers give up early, because a machine may be off. This one is on, so the attempt continues without them.
            if (!until.aborted) attempt().catch(() => {});
          }),
        ),
      );
    try {
      return await withTimeout(scope.runtime, { ...limits, signal }, (until) =>
        attempt(until).catch((thrown) => {
          // A call that has joined an earlier attempt uses the rest of its time for another one.
          if (until.aborted || toError(thrown).name !== 'TimeoutError') throw thrown;
          return attempt(until);
        }),
      );
    } catch (thrown) {
      const error = toError(thrown);
      if (error.name !== 'TimeoutError') throw error;
      throw new PeerUnreachableError(who, addresses, { cause: error });
    }
  }

  async #join(target: Target, signal: AbortSignal, onAnswer: () => void): Promise<Libp2pConnection> {
    const { joins, scope } = this.#options;
    const known = await this.#existing(target.peer);
    if (known !== undefined) return this.#reuse(known);
    const addresses = target.permitted?.() ?? target.addresses;
    if (addresses.length === 0) throw new PeerUnreachableError(target.who, target.addresses);
    const until = AbortSignal.any([signal, scope.signal]);
    const raw = await this.#connect({ ...target, addresses }, until, onAnswer);
    await joins.joined(raw);
    return raw;
  }

  /** Starts a check of a connection that takes the place of a new one. Otherwise a dead one could stay listed for a minute. */
  #reuse(known: Libp2pConnection): Libp2pConnection {
    this.#options.members.check(peerOf(known));
    return known;
  }

  /** Returns the addresses that the limits permit now. */
  #permitted(peer: PeerId, addresses: readonly Address[]): readonly Address[] {
    // Each new token is for another address. Otherwise the first one would get all of them.
    const turn = Math.floor((this.#options.scope.runtime.now() * UNPROVEN_DIALS.perSecond) / 1_000);
    const deny = (some: readonly Address[], buckets: TokenBuckets<AddressSource>): readonly Address[] =>
      [...some.slice(turn % some.length), ...some.slice(0, turn % some.length)].filter(
        () => !buckets.take(peer),
      );
    const unproven = addresses.filter((address) => !this.addresses.isProven(peer, address));
    const direct = unproven.filter((address) => !isRelayed(address));
    const denied = [
      ...deny(direct, this.#unproven),
      ...deny(unproven.filter(isRelayed), this.#unprovenRelayed),
    ];
    return addresses.filter((address) => !denied.includes(address));
  }

  /** Returns a connection that either side has already made, once its liveness link is open. */
  async #existing(peer: PeerId | undefined): Promise<Libp2pConnection | undefined> {
    const { node, joins } = this.#options;
    if (peer === undefined) return undefined;
    for (const raw of node.getConnections(toLibp2pPeerId(peer)))
      if (raw.status === 'open' && (await isJoined(joins, raw))) return raw;
    return undefined;
  }

  async #connect(
    { who, peer, addresses, claimedBy, permitted, onStep }: Target,
    signal: AbortSignal,
    onAnswer: () => void,
  ): Promise<Libp2pConnection> {
    const { node, members, scope, relayed } = this.#options;
    // A connection that was made with the help of a relay may be direct. Its remote address then belongs to a NAT, and cannot be dialled again.
    const atRelays = new Map<Libp2pConnection, Address>();
    try {
      const raw = await raceAddresses(addresses, {
        node,
        runtime: scope.runtime,
        names: this.#names,
        signal,
        claimedBy,
        onStep: (step) => {
          onStep?.(step);
          if (step === 'answered') onAnswer();
        },
        dialRelayed: async (address, until) => {
          const connection = await relayed.dial(address, until);
          atRelays.set(connection, address);
          return connection;
        },
        // A host name may resolve to an address that would not be dialled if the peer had announced it directly.
        mayDial: (address) => peer === undefined || this.addresses.mayDial(peer, address),
      });
      const found = peerOf(raw);
      this.addresses.answered(found, atRelays.get(raw) ?? raw.remoteAddr.toString());
      // Remembers an explicit host name in addition to the address that it resolved to.
      if (permitted === undefined) this.addresses.answered(found, addresses[0] as Address);
      const known = members.connectionTo(found);
      if (known === undefined || known === raw) return raw;
      dropConnection(raw, 'there is a connection to this peer already');
      return this.#reuse(known);
    } catch (cause) {
      if (signal.aborted) throw new AbortedError(`connecting to ${who} was aborted`, { cause });
      throw dialError(who, addresses, toError(cause));
    }
  }
}

function isJoined(joins: NetworkHandshake, raw: Libp2pConnection): Promise<boolean> {
  return joins.joined(raw).then(
    () => true,
    () => false,
  );
}
