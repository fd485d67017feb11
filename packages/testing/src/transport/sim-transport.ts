import {
  ClosedError,
  createEventStream,
  createMetrics,
  createScope,
  createWatch,
  type EventSource,
  type Metrics,
  networkId,
  type PeerId,
  type Runtime,
  type Scope,
  shortId,
  sleep,
  toError,
  type UniqueId,
  type WaitOptions,
  type WatchSource,
} from '@mosaik/primitives';
import {
  type AcceptLimits,
  type Address,
  type Connection,
  type DisconnectReason,
  type Link,
  type LinkHandler,
  type LocalPeer,
  Membership,
  PeerUnreachableError,
  type Protocol,
  type Reachability,
  type Transport,
  type TransportEvent,
} from '@mosaik/transport';
import {
  AcceptLimiter,
  acceptRelayRequests,
  DEFAULT_RELAY_LIMITS,
  networkKeys,
  Relay,
  Reservations,
  relayProtocol,
  rendezvousIds,
} from '@mosaik/transport/link';
import { EventKind } from '../clock/event-kind.ts';
import {
  formatAddress,
  formatRelayed,
  parseAddress,
  parseRelayed,
  type RelayedAddress,
} from '../network/address.ts';
import type { ConnectionListener, ConnectionSide, Machine, OpenRequest } from '../network/connection.ts';
import { dial } from '../network/dial.ts';
import type { SimulatedNetwork } from '../network/network.ts';
import type { Process } from '../world/process.ts';
import type { SimIdentities } from './identity.ts';
import { SimLinks } from './links.ts';
import { DEFAULT_DIAL_TIMEOUT_MS, DEFAULT_SILENCE_MS, type SimTransportOptions } from './options.ts';

/** Maximum time for closing the links when the transport closes. */
const CLOSE_MESSAGE_MS = 500;

/** The parts of a world that a transport needs. */
export interface SimTransportContext {
  readonly process: Process;
  readonly machine: Machine;
  readonly port: number;
  readonly network: SimulatedNetwork;
  readonly identities: SimIdentities;
  readonly onClosed: () => void;
}

/** Options of a transport, including those whose defaults depend on the host. */
interface CompleteOptions extends Omit<SimTransportOptions, 'network' | 'secretKey' | 'onError'> {
  readonly network: NonNullable<SimTransportOptions['network']>;
  readonly secretKey: NonNullable<SimTransportOptions['secretKey']>;
  readonly onError: NonNullable<SimTransportOptions['onError']>;
}

/** Returned to code of a dead process, which must not continue. */
function never<T>(): Promise<T> {
  return new Promise<T>(() => undefined);
}

/** The transport of one simulated process. After the process has ended, its methods have no effect. */
export class SimTransport implements Transport, ConnectionListener {
  readonly local: LocalPeer;
  readonly runtime: Runtime;
  readonly metrics: Metrics;
  readonly membership: Membership;
  readonly connections: WatchSource<ReadonlyMap<PeerId, Connection>> = createWatch(new Map());
  readonly events: EventSource<TransportEvent> = createEventStream<TransportEvent>();
  readonly process: Process;
  readonly machine: Machine;
  readonly networkKeys: readonly UniqueId[];
  readonly address: Address;
  readonly silenceTimeoutMs: number;
  readonly #context: SimTransportContext;
  readonly #onError: (error: Error, where: string) => void;
  readonly #dialTimeoutMs: number;
  readonly #scope: Scope;
  readonly #addresses: WatchSource<readonly Address[]>;
  readonly #addressBook = new Map<PeerId, readonly Address[]>();
  readonly #sides = new Map<PeerId, ConnectionSide>();
  readonly #links: SimLinks;
  #relays: readonly PeerId[] | undefined;
  #closing: Promise<void> | undefined;

  constructor(context: SimTransportContext, options: CompleteOptions) {
    const { process, identities } = context;
    this.#context = context;
    this.process = process;
    this.machine = context.machine;
    this.runtime = process.runtime;
    this.metrics = options.metrics ?? createMetrics();
    const network = networkId(options.network);
    this.networkKeys = networkKeys(network, options.secrets);
    this.silenceTimeoutMs = options.silenceMs ?? DEFAULT_SILENCE_MS;
    this.#dialTimeoutMs = options.dialTimeoutMs ?? DEFAULT_DIAL_TIMEOUT_MS;
    this.#onError = options.onError;
    const peerId = identities.peerIdOf(options.secretKey);
    this.address = formatAddress({ host: context.machine.name, port: context.port, peer: peerId });
    this.#addresses = createWatch<readonly Address[]>(this.machine.isReachable ? [this.address] : []);
    const reachability = (): Reachability => ({ relays: this.#relays });
    this.local = {
      peerId,
      network,
      isOpen: !options.secrets?.length && !options.authorities?.length,
      rendezvous: rendezvousIds(network, options.secrets),
      addresses: this.#addresses,
      hasNewAddresses: process.isFirst,
      listensOnLoopback: false,
      get reachability() {
        return reachability();
      },
      sign: async (data) => identities.sign(peerId, data),
    };
    this.#scope = createScope({ runtime: this.runtime, name: 'transport', onError: options.onError });
    this.membership = new Membership({
      runtime: this.runtime,
      network,
      self: peerId,
      authorities: options.authorities,
      pass: options.pass,
      verify: (peer, data, signature) => this.verify(peer, data, signature),
    });
    this.membership.start(this.#scope);
    this.membership.onEnded((peer) => this.#hangUp(peer));
    this.#links = new SimLinks({
      process,
      network,
      openTimeoutMs: this.#dialTimeoutMs,
      metrics: this.metrics,
      emit: (event) => this.events.emit(event),
      onError: (thrown, where) => this.#report(thrown, where),
    });
    this.#useRelays();
  }

  /** Relays connections for others, or is reachable through others. */
  #useRelays(): void {
    const { isReachable } = this.machine;
    const open = (peer: PeerId): Promise<Link<Uint8Array>> => this.open(peer, relayProtocol);
    const relay = new Relay({
      transport: this,
      open,
      limits: DEFAULT_RELAY_LIMITS,
      isReachable: () => isReachable,
    });
    acceptRelayRequests({ transport: this, relay });
    if (isReachable) return;
    this.#relays = [];
    const onChange = (relays: readonly PeerId[]): void => {
      this.#relays = relays;
      this.#addresses.set(relays.map((relay) => formatRelayed({ relay, peer: this.peerId })));
    };
    new Reservations({ scope: this.#scope, transport: this, onChange });
  }

  get peerId(): PeerId {
    return this.local.peerId;
  }

  get isOpen(): boolean {
    return this.#closing === undefined;
  }

  /** Describes the open and pending work, for the message of a deadlock. */
  get activity(): readonly string[] {
    return [...this.#links.activity, ...this.#scope.running];
  }

  sideTo(peer: PeerId): ConnectionSide | undefined {
    return this.#sides.get(peer);
  }

  parseAddress(text: string): Address {
    return parseRelayed(text) === undefined ? formatAddress(parseAddress(text)) : text;
  }

  /** Addresses of the simulation contain no host names. */
  resolve(): undefined {
    return undefined;
  }

  async connect(address: Address, options: WaitOptions = {}): Promise<PeerId> {
    this.#requireOpen();
    if (!this.process.isAlive) return never();
    const { peer } = parseRelayed(address) ?? parseAddress(address);
    if (peer !== undefined && this.#sides.has(peer)) return peer;
    const side = await this.#dialAddress(address, peer, options.signal);
    return side.peer;
  }

  async disconnect(peer: PeerId): Promise<void> {
    if (!this.process.isAlive) return never();
    if (!this.#sides.has(peer)) return;
    await this.#closeLinks(peer, 'the connection is closing');
    this.#hangUp(peer);
  }

  setAddresses(peer: PeerId, addresses: readonly Address[]): void {
    if (addresses.length === 0) this.#addressBook.delete(peer);
    else this.#addressBook.set(peer, addresses);
  }

  async open<M>(peer: PeerId, protocol: Protocol<M>, options: WaitOptions = {}): Promise<Link<M>> {
    this.#requireOpen();
    if (!this.process.isAlive) return never();
    const side = this.#sides.get(peer) ?? (await this.#dialPeer(peer, options.signal));
    return this.#links.open(side, protocol, options.signal);
  }

  links(): readonly Link<unknown>[] {
    return this.#links.all;
  }

  accept<M>(protocol: Protocol<M>, handler: LinkHandler<M>, limits?: AcceptLimits): Disposable {
    this.#requireOpen();
    return this.#links.accept({ protocol, handler, limiter: new AcceptLimiter(this.runtime, limits) });
  }

  async verify(peer: PeerId, data: Uint8Array, signature: Uint8Array): Promise<boolean> {
    return this.#context.identities.verify(peer, data, signature);
  }

  /** Returns the mean round-trip time that heartbeats would measure. Known one round trip after the connection was made. */
  rtt(peer: PeerId): number | undefined {
    const side = this.#sides.get(peer);
    if (side === undefined) return undefined;
    const paths = [side.route.path, side.other.route.path];
    const meanMs = paths.reduce((sum, path) => sum + path.latencyMs + path.jitterMs / 2, 0);
    return this.runtime.now() - side.openedAtMs >= meanMs ? meanMs : undefined;
  }

  /** Closes the transport. Resolves at once if the process is dead. */
  async close(): Promise<void> {
    if (!this.process.isAlive) return;
    this.#closing ??= this.#close();
    await this.#closing;
  }

  async #close(): Promise<void> {
    this.#context.onClosed();
    await this.#closeLinks(undefined, 'the node is closing');
    for (const peer of [...this.#sides.keys()]) this.#hangUp(peer);
    await this.#scope.close();
    this.connections.close();
    this.events.close();
    this.#addresses.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  connected(side: ConnectionSide): void {
    const { peer, direction, openedAtMs } = side;
    const { address } = side.other.endpoint;
    const relay = side.connection.relay?.peerId;
    this.#sides.set(peer, side);
    this.process.scheduler.trace.event(this.process.scheduler.nowMs, this.process, EventKind.connected);
    this.#publish((live) => live.set(peer, { peer, direction, address, relay, openedAtMs }));
    this.events.emit({ type: 'connected', peer, direction, address });
  }

  disconnected(side: ConnectionSide, reason: DisconnectReason): void {
    this.#context.network.forget(side.connection);
    if (this.#sides.get(side.peer) !== side) return;
    this.#sides.delete(side.peer);
    this.#links.lost(side);
    this.#publish((live) => live.delete(side.peer));
    this.events.emit({ type: 'disconnected', peer: side.peer, reason });
    for (const { connection } of this.#sides.values())
      if (connection.relay?.peerId === side.peer) connection.lose();
  }

  asked(side: ConnectionSide, request: OpenRequest): void {
    this.#links.asked(side, request);
  }

  /** Tries the known addresses one after the other. If all fail, the error contains the cause of the last failure. */
  async #dialPeer(peer: PeerId, signal: AbortSignal | undefined): Promise<ConnectionSide> {
    const addresses = this.#addressBook.get(peer) ?? [];
    let cause: unknown;
    let isRefused = addresses.length > 0;
    for (const text of addresses) {
      try {
        return await this.#dialAddress(text, peer, signal);
      } catch (error) {
        if (!(error instanceof PeerUnreachableError)) throw error;
        cause = error.cause;
        isRefused &&= error.reason === 'refused';
      }
    }
    throw new PeerUnreachableError(shortId(peer), addresses, {
      cause,
      reason: isRefused ? 'refused' : undefined,
    });
  }

  #dialAddress(
    text: Address,
    peer: PeerId | undefined,
    signal: AbortSignal | undefined,
  ): Promise<ConnectionSide> {
    const relayed = parseRelayed(text);
    if (relayed !== undefined) return this.#dialRelayed(text, relayed, signal);
    const address = { ...parseAddress(text), peer };
    return dial(this.#context.network, this, { address, text, timeoutMs: this.#dialTimeoutMs, signal });
  }

  /** Connects to a peer through a relay, which must have a direct connection to it. */
  async #dialRelayed(
    text: Address,
    { relay, peer }: RelayedAddress,
    signal: AbortSignal | undefined,
  ): Promise<ConnectionSide> {
    const isDirect = (address: Address): boolean => parseRelayed(address) === undefined;
    const [direct] = this.#addressBook.get(relay)?.filter(isDirect) ?? [];
    if (!this.#sides.has(relay) && direct === undefined)
      throw new PeerUnreachableError(shortId(peer), [text]);
    const near = this.#sides.get(relay) ?? (await this.#dialAddress(direct as Address, relay, signal));
    const far = near.other.endpoint.sideTo(peer);
    if (far === undefined || far.connection.relay !== undefined) {
      await sleep(this.runtime, 2 * near.route.path.latencyMs, { signal });
      const cause = new Error('the relay is not connected to the peer');
      throw new PeerUnreachableError(shortId(peer), [text], { cause });
    }
    const address = parseAddress(far.other.endpoint.address);
    const context = this.#context.network.via(near.other.endpoint);
    return dial(context, this, { address, text, timeoutMs: this.#dialTimeoutMs, signal });
  }

  /** Closes links, but waits only a limited time for the other sides. */
  async #closeLinks(peer: PeerId | undefined, reason: string): Promise<void> {
    const timeout = new AbortController();
    const limit = sleep(this.runtime, CLOSE_MESSAGE_MS, { signal: timeout.signal }).catch(() => undefined);
    await Promise.race([this.#links.close(peer, reason), limit]);
    timeout.abort();
  }

  #hangUp(peer: PeerId): void {
    const side = this.#sides.get(peer);
    side?.sendEnd('closed');
    side?.finish('closed');
  }

  #publish(change: (live: Map<PeerId, Connection>) => void): void {
    const live = new Map(this.connections.value);
    change(live);
    this.connections.set(live);
  }

  #report(thrown: unknown, where: string): void {
    this.metrics.counter('mosaik.transport.errors').add(1, { where });
    this.#onError(toError(thrown), `transport/${where}`);
  }

  #requireOpen(): void {
    if (!this.isOpen) throw new ClosedError('the transport is closed');
  }
}
