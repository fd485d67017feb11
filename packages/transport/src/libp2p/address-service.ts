import type {
  ConnectionProtector,
  Connection as Libp2pConnection,
  PeerId as Libp2pPeerId,
  MultiaddrConnection,
  Transport,
  Upgrader,
} from '@libp2p/interface';
import type { Multiaddr } from '@multiformats/multiaddr';
import type { Address } from '../transport.ts';
import type { ProtectOptions } from './admission/greeting.ts';
import type { DialOptions } from './dialling/dial-options.ts';

/** The libp2p components that are used here. */
interface AddressComponents {
  readonly peerId: Libp2pPeerId;
  readonly upgrader: Upgrader;
  readonly connectionProtector?: ConnectionProtector;
  readonly transportManager: {
    getAddrs(): Multiaddr[];
    dialTransportForMultiaddr(address: Multiaddr): Transport | undefined;
    dial(
      address: Multiaddr,
      options: DialOptions & { readonly signal: AbortSignal },
    ): Promise<Libp2pConnection>;
  };
  readonly connectionManager: {
    openConnection(
      address: Multiaddr,
      options: { readonly signal: AbortSignal; readonly force: boolean },
    ): Promise<Libp2pConnection>;
  };
}

/**
 * Access to addresses without the policies of libp2p, which announces a public address only after another node has confirmed it, and
 * dials the addresses of a peer one after the other.
 */
export interface AddressService {
  /** Returns the current addresses of this node, with its peer id. They change with the machine's network interfaces. */
  own(): readonly Address[];
  /** Connects to one address. */
  dial(address: Multiaddr, signal: AbortSignal, options?: DialOptions): Promise<Libp2pConnection>;
  /** Connects to an address, sends a greeting with this nonce, and disconnects. */
  greet(address: Multiaddr, nonce: Uint8Array, signal: AbortSignal): Promise<void>;
  /** Performs the handshake on a connection that does not belong to one of libp2p's transports. */
  readonly upgrader: Upgrader;
}

/** @param announced addresses to announce instead of those that the node listens on. */
export function addressService(
  announced: readonly Address[] | undefined,
): (components: AddressComponents) => AddressService {
  return ({ peerId, upgrader, transportManager, connectionManager, connectionProtector }) => ({
    upgrader,
    greet: async (address, nonce, signal) => {
      const upgradeOutbound = async (connection: MultiaddrConnection): Promise<never> => {
        await connectionProtector?.protect(connection, { signal, nonce } as ProtectOptions);
        await connection.close({ signal });
        return undefined as never;
      };
      const own = { ...upgrader, upgradeOutbound } as Upgrader;
      await transportManager.dialTransportForMultiaddr(address)?.dial(address, { signal, upgrader: own });
    },
    own: () => {
      const name = `/p2p/${peerId}`;
      const addresses = announced ?? transportManager.getAddrs().map(String);
      return [...new Set(addresses.map((one) => (one.endsWith(name) ? one : `${one}${name}`)))];
    },
    dial: (address, signal, options) =>
      // Only libp2p's dial queue resolves `dnsaddr` names.
      `${address}`.startsWith('/dnsaddr/')
        ? connectionManager.openConnection(address, { signal, force: true })
        : transportManager.dial(address, { ...options, signal }),
  });
}
