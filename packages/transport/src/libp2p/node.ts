import type { Libp2p, ServiceMap } from '@libp2p/interface';
import { type PeerId, systemRuntime } from '@mosaik/primitives';
import { createLibp2p, type Libp2pOptions } from 'libp2p';
import { LOGGER } from '#platform/logger';
import { defaultListen, transportsOf } from '#platform/network';
import { type AddressService, addressService } from './address-service.ts';
import { HandshakeLimiter } from './admission/handshake-limits.ts';
import { type AdmissionOptions, admissionSettings } from './admission/settings.ts';
import { EMPTY_PEER_STORE } from './empty-peer-store.ts';
import { toLibp2pKey } from './keys.ts';
import type { Libp2pTransportOptions, TransportLimits } from './options.ts';
import { parseAddress, parseListenAddress } from './parse-address.ts';
import { createMuxers } from './yamux/muxer.ts';

interface Services extends ServiceMap {
  readonly addresses: AddressService;
}

interface WithComponents {
  readonly components: {
    readonly connectionManager: Pick<Libp2p, 'getConnections'> & {
      getConnectionsMap(): Pick<Map<unknown, ReturnType<Libp2p['getConnections']>>, 'values'>;
    };
  };
}

export type Libp2pNode = Libp2p<Services>;

/** Maximum number of streams of one protocol per connection. `maxLinks` is much lower, and refuses links with a close code. */
export const MAX_STREAMS_PER_PROTOCOL = 4_096;

interface NodeOptions {
  readonly options: Libp2pTransportOptions &
    Pick<AdmissionOptions, 'onStranger' | 'onIdentityConflict' | 'onGreeting' | 'membership'>;
  readonly limits: TransportLimits;
  /** The id of this node. */
  readonly self: PeerId;
  /** Whether anyone who reaches a port can join the network. */
  readonly isOpen: boolean;
}

/**
 * Creates a libp2p node without starting it. Each setting that differs from libp2p's default has a reason, stated next to it.
 */
export async function createNode({ options, limits, self, isOpen }: NodeOptions): Promise<Libp2pNode> {
  const listen = (options.listen ?? defaultListen()).map(parseListenAddress);
  const announced = options.announce?.map(parseAddress);
  const { runtime = systemRuntime, certificate } = options;
  const node = await createLibp2p<Services>({
    // Started only after the protocol handlers are registered. Otherwise early connections would find none.
    start: false,
    ...(LOGGER === undefined ? {} : { logger: LOGGER }),
    privateKey: toLibp2pKey(options.secretKey, self),
    addresses: {
      listen,
      ...(announced ? { announce: announced } : {}),
    },
    transports: await transportsOf({ runtime, isOpen, listen, certificate }),
    ...admissionSettings(options),
    streamMuxers: [
      createMuxers(
        {
          maxInboundStreams: MAX_STREAMS_PER_PROTOCOL,
          maxOutboundStreams: MAX_STREAMS_PER_PROTOCOL,
          // With the default of 10, the connection of a peer that opens many links at once is reset.
          maxEarlyStreams: 256,
          // The liveness link of each connection sends heartbeats.
          enableKeepAlive: false,
          streamOptions: { maxStreamWindowSize: limits.streamWindowBytes },
        },
        runtime,
      ),
    ],
    connectionGater: new HandshakeLimiter(limits.maxHandshakes).gater,
    connectionManager: {
      maxConnections: limits.maxConnections,
      dialTimeout: limits.dialTimeoutMs,
      // `HandshakeLimiter` limits handshakes. libp2p's limits would refuse new connections and keep silent ones.
      inboundConnectionThreshold: Number.MAX_SAFE_INTEGER,
      maxIncomingPendingConnections: Number.MAX_SAFE_INTEGER,
      // Discovery and groups redial the peers that they need. libp2p would stop after some retries and forget the peer.
      reconnectRetries: 0,
    },
    // mosaik has its own liveness check. libp2p's closes a connection after a single late ping.
    connectionMonitor: { enabled: false },
    services: { addresses: addressService(announced) },
  } satisfies Libp2pOptions<Services>);
  Object.assign(node.peerStore, EMPTY_PEER_STORE);
  const { connectionManager } = (node as unknown as WithComponents).components;
  const ofPeer = connectionManager.getConnections.bind(connectionManager);
  // libp2p lists all connections twice for each new one, and copies the list for each peer.
  connectionManager.getConnections = (peer) =>
    peer === undefined ? [...connectionManager.getConnectionsMap().values()].flat() : ofPeer(peer);
  return node;
}
