import type { Connection as Libp2pConnection } from '@libp2p/interface';
import {
  jitter,
  type PeerId,
  type Scope,
  setNewest,
  sleep,
  type Timer,
  withTimeout,
} from '@mosaik/primitives';
import { isLoopback } from '../../../address.ts';
import { type DialBack, encodeRequest, NONCE_BYTES, relayProtocol } from '../../../relay/protocol.ts';
import { Reservations } from '../../../relay/reservations.ts';
import type { Address, Reachability, Transport } from '../../../transport.ts';
import { nameAddress } from '../../address.ts';
import { localPortOf, peerOf } from '../../connection.ts';
import { isAllowedFromRelay } from '../../dialling/claimed-addresses.ts';
import { toLibp2pPeerId } from '../../keys.ts';
import type { Libp2pNode } from '../../node.ts';
import type { Libp2pTransportOptions } from '../../options.ts';
import { isRelayed, relayedAddress } from '../../relay/address.ts';
import { forwardPort, machineAddresses } from './network.ts';

const HOST = /^\/ip[46]\/([^/]+)/;
const MAPPED = /^::ffff:([0-9a-f]+):([0-9a-f]+)$/;

/**
 * Returns the IP address at which a peer sees this node, if it is none of this machine's addresses. A NAT has then replaced it.
 *
 * @param seenAt the address in the notation of libp2p.
 */
export function natAddressIn(seenAt: Address, ofMachine: readonly string[]): string | undefined {
  const [, host] = HOST.exec(seenAt) ?? [];
  if (host === undefined) return undefined;
  const address = canonicalIp(host);
  return ofMachine.some((own) => canonicalIp(own) === address) ? undefined : address;
}

/** Returns the usual notation of an IP address. A peer that listens on `::` sees IPv4 addresses as part of IPv6. */
export function canonicalIp(ip: string): string {
  if (!ip.includes(':')) return ip;
  const address = new URL(`http://[${ip.replace(/%.*/, '')}]`).hostname.slice(1, -1);
  const [, ...halves] = MAPPED.exec(address) ?? [];
  if (halves.length === 0) return address;
  return halves
    .flatMap((half) => [Number.parseInt(half, 16) >> 8, Number.parseInt(half, 16) & 255])
    .join('.');
}

/** Time after which a node stops using relays, if no peer sees it behind a NAT any more. */
const LEFT_NAT_MS = 30_000;
/** Interval at which a node behind a NAT checks whether its port is forwarded. */
const CONFIRM_EVERY_MS = 600_000;
/** Time within which a relay must connect to this node to confirm its public address. */
const CONFIRM_TIMEOUT_MS = 15_000;
/** Delay of the request to confirm a forwarded port if there is no relay yet. */
const ASK_AGAIN_MS = 5_000;
/**
 * Time before each check whether a firewall blocks the port, in ms. Two must fail, because a busy peer may not connect in time. Connections from other
 * machines prove nothing, as hole punching can open them.
 */
const CHECK_DELAYS_MS = [4_000, 1_000];
/** Maximum number of requests to confirm an address that are remembered. */
const MAX_REQUESTS = 16;

/** An address of a listener for plain TCP. */
const LISTENER = /^\/ip[46]\/[^/]+\/tcp\/(\d+)(\/p2p\/[^/]+)?$/;

export interface OwnReachabilityOptions {
  readonly node: Pick<Libp2pNode, 'addEventListener' | 'getConnections' | 'services'>;
  readonly scope: Scope;
  readonly transport: Pick<Transport, 'local' | 'open' | 'connections'>;
  /** If the user has set the addresses to announce, other nodes connect to these. */
  readonly settings: Pick<Libp2pTransportOptions, 'announce' | 'portForwarder'>;
  /** Called when the addresses of this node have changed. */
  readonly onChange: () => void;
}

/** How a peer that this node has dialled sees it. */
interface PeerObservation {
  readonly peer: PeerId;
  /** IP address at which the peer sees this node. */
  readonly host: string | undefined;
  /** Undefined if there is no NAT between the two nodes. */
  readonly natAddress: string | undefined;
}

/**
 * Determines whether other nodes can connect to this one. If they cannot, because it has no listener or is behind a NAT, relays make it
 * reachable.
 *
 * Some NATs forward the port on which this node listens, for example those of cloud providers. Each relay therefore tries to connect to this port. If a
 * relay succeeds, the node announces the address, and needs no relays.
 */
export class OwnReachability {
  readonly #options: OwnReachabilityOptions;
  /** The views of connected peers by connection id. */
  readonly #views = new Map<string, PeerObservation>();
  /** Addresses that relays have been asked to confirm, by the nonce of the expected greeting. */
  readonly #requests = new Map<string, Address>();
  #natAddress: string | undefined;
  #publicAddress: Address | undefined;
  #relays: readonly PeerId[] = [];
  /** Scope of the reservations at relays. Undefined while none are needed. */
  #relaying: Scope | undefined;
  #leaving: Timer | undefined;
  #forwarded: ReturnType<typeof forwardPort>;
  #isChecking = false;
  #isBlocked = false;

  constructor(options: OwnReachabilityOptions) {
    this.#options = options;
    options.node.addEventListener('connection:close', ({ detail }) => {
      const natAddress = this.#views.get(detail.id)?.natAddress;
      if (this.#views.delete(detail.id) && natAddress !== undefined) this.#review();
    });
  }

  get current(): Reachability {
    const needsRelays = this.#relaying !== undefined && this.#publicAddress === undefined;
    return {
      relays: needsRelays ? this.#relays : undefined,
      natAddress: this.#natAddress,
      isBlocked: this.#isBlocked,
      forwarding: needsRelays || this.#forwarded?.hasFailed ? this.#forwarded?.state : undefined,
    };
  }

  /** The addresses at which this node listens, its public address, and those at its relays. */
  get addresses(): readonly Address[] {
    const { peerId } = this.#options.transport.local;
    const atRelays = (this.current.relays ?? []).map((relay) => relayedAddress(relay, peerId));
    const atNat = this.#publicAddress && nameAddress(this.#publicAddress, peerId);
    return [...this.#own, ...(atNat === undefined ? [] : [atNat]), ...atRelays];
  }

  get #own(): readonly Address[] {
    return this.#options.node.services.addresses.own();
  }

  /** Call it when the node listens. */
  start(): void {
    if (this.#own.length === 0) this.#useRelays();
    const { scope, settings } = this.#options;
    const port = this.#port;
    if (settings.portForwarder === undefined) return;
    const onForwarded = (host: string): void => this.#onForwarded(`/ip4/${host}/tcp/${port}`);
    this.#forwarded = forwardPort({ scope, port, forwarder: settings.portForwarder, onForwarded });
  }

  /** Handles a greeting that this node has received. If a relay has sent it on request, other nodes can connect to this one. */
  onGreeting(nonce: Uint8Array): void {
    const address = this.#requests.get(nonce.join());
    // Behind a NAT, a connection to a private address of this node only proves that the peer is in the same network.
    if (address === undefined || (this.#natAddress !== undefined && this.#isOwn(address))) return;
    this.#requests.clear();
    this.#isBlocked = false;
    if (this.#natAddress !== undefined) this.#publicAddress = address;
    this.#stopRelays();
    this.#options.scope.after(CONFIRM_EVERY_MS, () => {
      if (this.#publicAddress !== undefined) this.#useRelays();
    });
  }

  /** Handles the address at which the peer of a connection sees this node. */
  onSeen(connection: Libp2pConnection, seenAt: Address): void {
    const isDialled = connection.direction === 'outbound' && !isRelayed(`${connection.remoteAddr}`);
    if (!isDialled || connection.status !== 'open' || this.#options.settings.announce !== undefined) return;
    const peer = peerOf(connection);
    const [, host] = HOST.exec(seenAt) ?? [];
    const natAddress = natAddressIn(seenAt, machineAddresses());
    this.#views.set(connection.id, { peer, host: host && canonicalIp(host), natAddress });
    this.#review();
    if (this.#isChecking || natAddress !== undefined || this.#requestTo(peer) === undefined) return;
    this.#isChecking = true;
    this.#options.scope.spawn('port check', (signal) => this.#checkPort(signal));
  }

  /** Checks whether a firewall blocks the port of this node, although there is no NAT. It then uses relays. */
  async #checkPort(signal: AbortSignal): Promise<void> {
    const { runtime } = this.#options.scope;
    for (const delayMs of CHECK_DELAYS_MS) {
      await sleep(runtime, jitter(runtime, delayMs), { signal });
      const view = this.#views.values().find(({ peer }) => this.#requestTo(peer) !== undefined);
      const isReachable =
        view && this.#natAddress === undefined ? await this.#canBeReachedBy(view.peer, signal) : undefined;
      // Without a result, the next connection begins another check.
      if (isReachable === undefined) this.#isChecking = false;
      if (isReachable !== false) return;
    }
    this.#isBlocked = true;
    this.#useRelays();
  }

  /** Asks a peer to connect to this node. Resolves with false only if the peer reports that it cannot, and with undefined if the request fails. */
  async #canBeReachedBy(peer: PeerId, signal: AbortSignal): Promise<boolean | undefined> {
    const { scope, transport } = this.#options;
    const dialBack = this.#requestTo(peer);
    if (dialBack === undefined) return undefined;
    const limit = { what: 'a port check', timeoutMs: CONFIRM_TIMEOUT_MS, signal };
    try {
      return await withTimeout(scope.runtime, limit, async (until) => {
        const link = await transport.open(peer, relayProtocol, { signal: until });
        try {
          await link.send(encodeRequest({ kind: 'reserve', localPort: 0, dialBack }));
          await link.receive({ signal: until });
          const answer = await link.receive({ signal: until });
          return answer === undefined || !this.#requests.has(dialBack.nonce.join());
        } finally {
          void link.close();
        }
      });
    } catch {
      return undefined;
    }
  }

  #review(): void {
    if (this.#own.length === 0) return;
    const seen = [...this.#views.values()].flatMap(({ natAddress }) => natAddress ?? []);
    const current = this.#natAddress;
    const natAddress = current !== undefined && seen.includes(current) ? current : seen.at(-1);
    if (natAddress === undefined) {
      this.#leaveLater();
      return;
    }
    this.#leaving?.cancel();
    this.#leaving = undefined;
    if (natAddress === current) return;
    this.#natAddress = natAddress;
    this.#publicAddress = undefined;
    this.#useRelays();
    this.#options.onChange();
  }

  /** Connections to peers outside can be interrupted for a moment, so this node waits before it stops using relays. */
  #leaveLater(): void {
    if (this.#natAddress === undefined || this.#leaving !== undefined) return;
    this.#leaving = this.#options.scope.after(LEFT_NAT_MS, () => {
      this.#leaving = undefined;
      // Without any connection, nothing is known.
      if (this.#views.size === 0) return;
      this.#natAddress = undefined;
      this.#publicAddress = undefined;
      // A firewall does not depend on the peers that saw a NAT.
      if (this.#isBlocked) this.#options.onChange();
      else this.#stopRelays();
    });
  }

  #useRelays(): void {
    const { scope, transport, onChange } = this.#options;
    if (this.#relaying !== undefined || scope.isClosing) return;
    const relaying = scope.child('relays');
    this.#relaying = relaying;
    relaying.every(
      () => jitter(scope.runtime, CONFIRM_EVERY_MS),
      () => relaying.spawn('confirmation', (signal) => this.#askAgain(signal)),
    );
    let isRequested = false;
    new Reservations({
      scope: relaying,
      transport,
      localPortTo: (relay) => this.#localPortTo(relay),
      dialBackOf: (relay) => this.#requestTo(relay),
      onChange: (relays) => {
        if (this.#relaying !== relaying) return;
        this.#relays = relays;
        onChange();
        if (relays.length === 0 || isRequested) return;
        isRequested = true;
        relaying.after(CONFIRM_TIMEOUT_MS, () => {
          this.#publicAddress = undefined;
          onChange();
        });
      },
    });
  }

  /** Repeats the request to a relay to connect to this node, because the port may be forwarded now. */
  async #askAgain(signal: AbortSignal): Promise<void> {
    const [relay] = this.#relays;
    const dialBack = relay && this.#requestTo(relay);
    if (relay === undefined || dialBack === undefined) return;
    try {
      const link = await this.#options.transport.open(relay, relayProtocol, { signal });
      const localPort = this.#localPortTo(relay) ?? 0;
      await link.send(encodeRequest({ kind: 'reserve', localPort, dialBack }));
      await link.receive({ signal });
      await link.close();
    } catch {
      // The next attempt may use another relay.
    }
  }

  #stopRelays(): void {
    void this.#relaying?.close();
    this.#relaying = undefined;
    this.#relays = [];
    this.#options.onChange();
  }

  /** The port of the first listener for plain TCP to which other machines can connect. */
  get #port(): number | undefined {
    const outside = this.#own.filter((address) => !isLoopback(address));
    const [port] = outside.flatMap((address) => LISTENER.exec(address)?.[1] ?? []);
    return port === undefined ? undefined : Number(port);
  }

  /**
   * A relay checks the forwarded port. The first node of a network knows no relay, and announces the address unconfirmed, because other nodes could not
   * find it otherwise.
   */
  #onForwarded(address: Address): void {
    // Without a relay, this node may still be connecting to the first one.
    const delayMs = this.#relays.length > 0 ? 0 : ASK_AGAIN_MS;
    this.#options.scope.after(delayMs, () => {
      if (this.#relaying !== undefined)
        this.#relaying.spawn('confirmation', (signal) => this.#askAgain(signal));
      else if (this.#views.size === 0 && isAllowedFromRelay(address)) {
        this.#publicAddress = address;
        this.#options.onChange();
      }
    });
  }

  #localPortTo(relay: PeerId): number | undefined {
    const connections = this.#options.node.getConnections(toLibp2pPeerId(relay));
    return connections.map(localPortOf).find((port) => port !== undefined);
  }

  /** Asks a relay to connect to the port on which this node listens, at the address of the NAT. */
  #requestTo(relay: PeerId): DialBack | undefined {
    const { host, natAddress } = [...this.#views.values()].findLast(({ peer }) => peer === relay) ?? {};
    const port = this.#port;
    if (host === undefined || port === undefined) return undefined;
    const nonce = this.#options.scope.runtime.randomBytes(NONCE_BYTES);
    const address = `/${host.includes(':') ? 'ip6' : 'ip4'}/${host}/tcp/${port}`;
    if (!isAllowedFromRelay(address) || (natAddress === undefined && !this.#isOwn(address))) return undefined;
    setNewest(this.#requests, nonce.join(), address, MAX_REQUESTS);
    return { port, nonce };
  }

  #isOwn(address: Address): boolean {
    return this.#own.some((own) => own.startsWith(`${address}/`));
  }
}
