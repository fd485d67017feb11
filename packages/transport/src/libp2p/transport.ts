import {
  Closable,
  ClosedError,
  createLog,
  createMetrics,
  createScope,
  createWatch,
  type ErrorHandler,
  type EventStream,
  jitter,
  type Metrics,
  networkId,
  type PeerId,
  type Runtime,
  type Scope,
  safeListener,
  shortId,
  systemRuntime,
  toError,
  type WaitOptions,
  type Watch,
  type WatchSource,
} from '@mosaik/primitives';
import { identityOf } from '#platform/identity';
import { OwnReachability } from '#platform/reachability';
import { requireSupportedRuntime } from '#platform/runtime-support';
import { AcceptLimiter } from '../adapter/accept-limiter.ts';
import { rendezvousIds } from '../adapter/network-keys.ts';
import type { Link } from '../link/link.ts';
import type { Membership } from '../membership/membership.ts';
import { type Protocol, protocolId } from '../protocol.ts';
import type {
  AcceptLimits,
  Address,
  Connection,
  ConnectOptions,
  LinkHandler,
  LocalPeer,
  Reachability,
  Transport,
  TransportEvent,
} from '../transport.ts';
import { type OpenedMembership, openMembership } from './admission/membership.ts';
import { disconnectNonMembers } from './admission/non-members.ts';
import { StreamLimiter } from './admission/stream-limits.ts';
import { BulkScheduler } from './channels/bulk-scheduler.ts';
import { atMost } from './connection.ts';
import { Connections } from './connections/connections.ts';
import { Links } from './connections/links.ts';
import { livenessProtocol } from './connections/liveness-protocol.ts';
import { NetworkHandshake } from './connections/network-handshake.ts';
import { Dialler } from './dialling/dialler.ts';
import type { Identity } from './identity.ts';
import { verifySignature } from './keys.ts';
import { listenErrorOf } from './listen-error.ts';
import { createNode, type Libp2pNode } from './node.ts';
import {
  iceServersOf,
  type Libp2pTransportOptions,
  limitsOf,
  relayLimitsOf,
  type TransportLimits,
} from './options.ts';
import { followsInterfaces, hasOnlyFreePorts, hasOnlyLoopback, parseAddress } from './parse-address.ts';
import { RelayedConnections, type RelayedConnectionsOptions } from './relay/relayed-connections.ts';
import { stopNode } from './stop.ts';

/** Maximum time for closing the links of a connection before it is closed. */
const CLOSE_MESSAGE_MS = 500;
/** Interval at which the addresses of this machine are read. A peer takes as long to detect that the old address is unresponsive. */
const ADDRESSES_EVERY_MS = 3_000;

const log = createLog('transport');

/**
 * Starts a transport over libp2p: TCP, TLS or Noise, and Yamux.
 *
 * @throws {InvalidArgumentError} when an option is out of range or an address is invalid.
 * @throws {ListenError} when an address cannot be listened on.
 * @throws {UnsupportedRuntimeError} when this version of Node is too old.
 */
export async function createLibp2pTransport(options: Libp2pTransportOptions): Promise<Transport> {
  requireSupportedRuntime();
  const limits = limitsOf(options);
  const relaying = { limits: relayLimitsOf(options), iceServers: iceServersOf(options) };
  const identity = await identityOf(options.secretKey);
  // Nodes in one process share an OpenTelemetry meter. Without these attributes, they would overwrite each other's values.
  const attributes = { network: options.network, peer: shortId(identity.peerId) };
  const { runtime = systemRuntime } = options;
  const metrics = options.metrics ?? createMetrics({ attributes, runtime });
  const network = networkId(options.network);
  const opened = await openMembership({ options, runtime, network, identity });
  const { membership } = opened;
  const isOpen = !options.secrets?.length && !membership.isRequired;
  const node = await createNode({
    options: {
      ...options,
      membership,
      onStranger: () => metrics.counter('mosaik.transport.strangers').add(1),
      onIdentityConflict: () => transport.onIdentityConflict(),
      onGreeting: (nonce) => transport.onGreeting(nonce),
    },
    limits,
    self: identity.peerId,
    isOpen,
  });
  const transport = new Libp2pTransport({
    options,
    metrics,
    limits,
    relaying,
    identity,
    membership,
    isOpen,
    node,
  });
  await transport.start(opened, options);
  return transport;
}

interface Parts {
  readonly options: Libp2pTransportOptions;
  readonly metrics: Metrics;
  readonly limits: TransportLimits;
  readonly relaying: Pick<RelayedConnectionsOptions, 'limits' | 'iceServers'>;
  readonly identity: Identity;
  readonly membership: Membership;
  readonly isOpen: boolean;
  readonly node: Libp2pNode;
}

class Libp2pTransport extends Closable implements Transport {
  readonly local: LocalPeer;
  readonly runtime: Runtime;
  readonly metrics: Metrics;
  readonly membership: Membership;
  readonly #node: Libp2pNode;
  readonly #limits: TransportLimits;
  readonly #onError: ErrorHandler;
  readonly #scope: Scope;
  readonly #addresses: WatchSource<readonly Address[]>;
  readonly #members: Connections;
  readonly #joins: NetworkHandshake;
  readonly #dialler: Dialler;
  readonly #links: Links;
  readonly #relayed: RelayedConnections;
  readonly #reachability: OwnReachability;

  constructor({ options, metrics, limits, relaying, identity, membership, isOpen, node }: Parts) {
    super();
    const network = networkId(options.network);
    const self = identity.peerId;
    this.runtime = options.runtime ?? systemRuntime;
    this.metrics = metrics;
    this.membership = membership;
    this.#node = node;
    this.#limits = limits;
    this.#onError = safeListener(options.onError ?? ((error, where) => log.error('%s: %s', where, error)));
    const scope = createScope({ runtime: this.runtime, name: 'transport', onError: this.#onError });
    this.#scope = scope;
    this.#addresses = createWatch<readonly Address[]>([], { equals: sameItems });
    this.#reachability = new OwnReachability({
      node,
      scope,
      transport: this,
      settings: options,
      onChange: () => this.#readAddresses(),
    });
    this.local = this.#describe(identity, options, isOpen);
    membership.start(scope);
    const { dialTimeoutMs } = limits;
    const liveness = protocolId(network, livenessProtocol);
    const onError = this.#reporter('stream');
    const flow = { ...limits, scheduler: new BulkScheduler(this.runtime) };
    const onSeen = this.#reachability.onSeen.bind(this.#reachability);
    const members = new Connections({ ...flow, scope, self, protocolId: liveness, onSeen, onError });
    this.#members = members;
    const parts = { node, members, scope, dialTimeoutMs, reachability: this.#reachability };
    const joins = new NetworkHandshake({
      ...parts,
      membership,
      protocolId: liveness,
      timeoutMs: dialTimeoutMs,
    });
    this.#joins = joins;
    this.#links = new Links({
      node,
      members,
      network,
      openTimeoutMs: dialTimeoutMs,
      maxUnfinishedBytes: limits.maxUnfinishedBytes,
      runtime: this.runtime,
      metrics: this.metrics,
      onError: (thrown, where) => this.#report(thrown, where),
    });
    this.#relayed = new RelayedConnections({
      ...parts,
      transport: this,
      links: this.#links,
      dialDirectly: (peer, signal) => this.#dialler.dialDirectly(peer, signal),
      mayDial: (peer, address) => this.#dialler.mayDial(peer, address),
      ...relaying,
    });
    this.#dialler = new Dialler({ ...parts, joins, self, relayed: this.#relayed });
  }

  get connections(): Watch<ReadonlyMap<PeerId, Connection>> {
    return this.#members.connections;
  }

  get events(): EventStream<TransportEvent> {
    return this.#members.events;
  }

  async start({ followFiles }: OpenedMembership, options: Libp2pTransportOptions): Promise<void> {
    await followFiles(this.#scope);
    const streams = new StreamLimiter(this.runtime, this.#limits.maxStreamsPerSecond);
    this.#node.addEventListener('connection:open', ({ detail }) => streams.watch(detail));
    disconnectNonMembers(this.#node, this.membership);
    await this.#joins.start();
    this.#relayed.start();
    this.#node.addEventListener('transport:listening', () => this.#readAddresses());
    try {
      await this.#node.start();
    } catch (error) {
      await this.close();
      throw listenErrorOf(error);
    }
    this.#reachability.start();
    this.#readAddresses();
    if (!followsInterfaces(options)) return;
    // Node has no event for changes of network interfaces.
    this.#scope.every(
      () => jitter(this.runtime, ADDRESSES_EVERY_MS),
      () => this.#readAddresses(),
    );
  }

  #describe({ peerId, sign }: Identity, options: Libp2pTransportOptions, isOpen: boolean): LocalPeer {
    const network = networkId(options.network);
    const reachability = (): Reachability => ({
      ...this.#reachability.current,
      blocked: this.#relayed.blocked,
    });
    return {
      network,
      isOpen,
      rendezvous: rendezvousIds(network, options.secrets),
      hasNewAddresses: hasOnlyFreePorts(options),
      listensOnLoopback: hasOnlyLoopback(options),
      peerId,
      addresses: this.#addresses,
      get reachability() {
        return reachability();
      },
      sign: async (data) => sign(data),
    };
  }

  onIdentityConflict(): void {
    this.#members.events.emit({ type: 'identityConflict' });
  }

  onGreeting(nonce: Uint8Array): void {
    this.#reachability.onGreeting(nonce);
  }

  #readAddresses(): void {
    // libp2p still reports its own addresses while it stops.
    if (!this.isClosing) this.#addresses.set(this.#reachability.addresses);
  }

  parseAddress(text: string): Address {
    return parseAddress(text);
  }

  resolve(address: Address, options: WaitOptions = {}): Promise<readonly Address[]> | undefined {
    return this.#dialler.resolve(parseAddress(address), options);
  }

  async connect(address: Address, options: ConnectOptions = {}): Promise<PeerId> {
    this.#requireOpen();
    return this.#dialler.connect(address, options);
  }

  async disconnect(peer: PeerId): Promise<void> {
    await atMost(this.runtime, CLOSE_MESSAGE_MS, this.#links.close(peer, 'the connection is closing'));
    await this.#members.disconnect(peer);
  }

  setAddresses(peer: PeerId, addresses: readonly Address[]): void {
    this.#dialler.addresses.report(peer, addresses);
  }

  async open<M>(peer: PeerId, protocol: Protocol<M>, options: WaitOptions = {}): Promise<Link<M>> {
    this.#requireOpen();
    const raw = this.#members.connectionTo(peer) ?? (await this.#dialler.dial(peer, options.signal));
    // Discovery does not wait. Its links are short, and it suspects peers that do not answer in time.
    if (!protocol.isBackground) await this.#relayed.settled(raw, peer, options);
    return this.#links.open(this.#members.connectionTo(peer) ?? raw, protocol, options.signal);
  }

  links(): readonly Link<unknown>[] {
    return this.#links.all;
  }

  accept<M>(protocol: Protocol<M>, handler: LinkHandler<M>, limits?: AcceptLimits): Disposable {
    this.#requireOpen();
    return this.#links.accept({ protocol, handler, limiter: new AcceptLimiter(this.runtime, limits) });
  }

  verify(peer: PeerId, data: Uint8Array, signature: Uint8Array): Promise<boolean> {
    return verifySignature(peer, data, signature);
  }

  rtt(peer: PeerId, kind?: 'shortest'): number | undefined {
    return this.#members.rtt(peer, kind);
  }

  protected override async onClose(): Promise<void> {
    await atMost(this.runtime, CLOSE_MESSAGE_MS, this.#links.close(undefined, 'the node is closing'));
    await this.#members.close();
    await this.#scope.close();
    await stopNode(this.#node);
    this.#addresses.close();
  }

  #reporter(where: string): (thrown: unknown) => void {
    return (thrown) => this.#report(thrown, where);
  }

  #report(thrown: unknown, where: string): void {
    this.metrics.counter('mosaik.transport.errors').add(1, { where });
    this.#onError(toError(thrown), `transport/${where}`);
  }

  #requireOpen(): void {
    if (this.isClosing) throw new ClosedError('the transport is closed');
  }
}

function sameItems<T>(a: readonly T[], b: readonly T[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index]);
}
