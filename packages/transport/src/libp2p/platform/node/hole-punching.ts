import type { Connection as Libp2pConnection } from '@libp2p/interface';
import { jitter, type PeerId, type Scope, sleep } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { staggeredRace } from '../../../adapter/staggered-race.ts';
import { PeerUnreachableError } from '../../../errors.ts';
import type { RelayedEndpoint } from '../../../relay/protocol.ts';
import type { Address, DirectObstacle } from '../../../transport.ts';
import { nameAddress } from '../../address.ts';
import { dropConnection, localPortOf } from '../../connection.ts';
import type { Connections } from '../../connections/connections.ts';
import { isAllowedFromRelay } from '../../dialling/claimed-addresses.ts';
import type { Libp2pNode } from '../../node.ts';
import { canonicalIp } from './reachability.ts';

/** Time within which the nodes must reach each other. It is enough if one packet is lost, because it is sent again after 1 s. */
const REACH_TIMEOUT_MS = 2_500;
/**
 * Mean interval between connection requests if the NAT of the other node refuses them. Some NATs do so unless the requests of both nodes are on
 * their way at the same time.
 */
const REDIAL_MS = 100;

const HOST_AND_PORT = /^\/ip[46]\/([^/]+)\/tcp\/(\d+)(\/p2p\/[^/]+)?$/;

interface HolePuncherOptions {
  readonly node: Libp2pNode;
  readonly scope: Scope;
  readonly members: Connections;
  readonly self: PeerId;
  /** Whether the limits permit a connection to an address that a relay has reported. Counts as an attempt. */
  readonly mayDial: (relay: PeerId, address: Address) => boolean;
}

/** A peer to connect to, and a relay to which both nodes are connected. */
interface PunchAttempt {
  readonly relay: PeerId;
  readonly peer: PeerId;
  /** What the relay has reported. */
  readonly endpoint: RelayedEndpoint;
}

/**
 * Connects two nodes behind NATs directly, by TCP hole punching.
 *
 * A NAT accepts packets from an address to which its node has sent one before. Both nodes therefore connect to each other at the same time. Each
 * uses the local port of its connection to the relay, because the relay sees the port that the NAT has assigned to it. This fails if
 * a NAT assigns another port for each destination.
 */
export class HolePuncher {
  readonly #options: HolePuncherOptions;

  constructor(options: HolePuncherOptions) {
    this.#options = options;
  }

  /** Returns the address from which a peer has connected to this node. Undefined if it cannot be used for hole punching. */
  seenAt(peer: PeerId): Address | undefined {
    const raw = this.#options.members.directConnectionTo(peer);
    const [, host, port] = HOST_AND_PORT.exec(`${raw?.remoteAddr}`) ?? [];
    if (raw?.direction !== 'inbound' || host === undefined) return undefined;
    const ip = canonicalIp(host);
    const address = `/${ip.includes(':') ? 'ip6' : 'ip4'}/${ip}/tcp/${port}`;
    return isAllowedFromRelay(address) ? address : undefined;
  }

  /**
   * Connects to a peer that does the same at this moment. Resolves with the reason if this fails.
   *
   * @throws {PeerUnreachableError} when the relay has reported too many addresses. Any member can claim to be a relay, and report those of other
   *   machines.
   */
  async connect(attempt: PunchAttempt, signal: AbortSignal): Promise<DirectObstacle | undefined> {
    const { seenAt, newPorts } = attempt.endpoint;
    const localPort = this.portTo(attempt.relay);
    if (localPort !== undefined && isAllowedFromRelay(seenAt)) {
      if (!this.#options.mayDial(attempt.relay, seenAt)) throw new PeerUnreachableError(seenAt, []);
      try {
        return void (await this.#dial(attempt, localPort, signal));
      } catch {
        signal.throwIfAborted();
      }
    }
    if (newPorts.own) return 'ownNat';
    return newPorts.peer ? 'peerNat' : 'firewall';
  }

  #dial({ peer, endpoint }: PunchAttempt, localPort: number, signal: AbortSignal): Promise<Libp2pConnection> {
    const { node, scope, self } = this.#options;
    const { runtime } = scope;
    // Exactly one side must start the handshake.
    const from = { localPort, initiator: self < peer, skipProtection: true };
    const late = new AbortController();
    const timer = runtime.setTimer(REACH_TIMEOUT_MS, () => late.abort());
    const onProgress = ({ type }: { readonly type: string }): void => {
      if (type.startsWith('upgrader:')) timer.cancel();
    };
    // Node closes the socket when the signal of its dial is aborted, even after it has connected. The race aborts only failed attempts.
    return staggeredRace({
      runtime,
      candidates: [multiaddr(nameAddress(endpoint.seenAt, peer))],
      attempt: async (address, ending) => {
        const until = AbortSignal.any([ending, late.signal]);
        for (;;) {
          try {
            return await node.services.addresses.dial(address, until, { ...from, onProgress });
          } catch (thrown) {
            if ((thrown as { readonly code?: unknown }).code !== 'ECONNREFUSED') throw thrown;
            await sleep(runtime, jitter(runtime, REDIAL_MS), { signal: until });
          }
        }
      },
      discard: (raw) => dropConnection(raw, 'hole punching has taken too long'),
      signal,
    }).finally(() => timer.cancel());
  }

  /** Returns the local port of the connection that this node has made to a relay. */
  portTo(relay: PeerId): number | undefined {
    const raw = this.#options.members.directConnectionTo(relay);
    return HOST_AND_PORT.test(`${raw?.remoteAddr}`) ? localPortOf(raw) : undefined;
  }
}
