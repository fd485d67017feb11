import { type PeerId, shortId } from '@mosaik/primitives';
import type { DirectObstacle, Reachability } from './transport.ts';

/** Maximum number of peers that are named. */
const PEERS_MAX = 5;

/**
 * Describes why other nodes cannot connect directly to this one, why the router has not forwarded its port, and which connections are relayed. Returns
 * undefined if all connections are direct.
 */
export function describeReachability(reachability: Reachability): string | undefined {
  const parts = [describeRelays(reachability), reachability.forwarding, ...describeBlocked(reachability)];
  return parts.filter((part) => part !== undefined).join('; ') || undefined;
}

function describeRelays({ relays, natAddress, isBlocked }: Reachability): string | undefined {
  if (relays === undefined) return undefined;
  const nat = natAddress === undefined ? '' : `, because it is behind a NAT with the address ${natAddress}`;
  const cause = isBlocked ? ', because a firewall blocks connections to its port' : nat;
  const way =
    relays.length === 0
      ? 'no member relays its connections'
      : `other nodes reach it through ${relays.length === 1 ? 'relay' : 'relays'} ${relays.map(shortId).join(' and ')}`;
  return `this node is not reachable from outside${cause}: ${way}`;
}

/** Why a connection is relayed, and what to do. */
const OBSTACLES: Readonly<Record<DirectObstacle, string>> = {
  ownNat:
    'the NAT of this node assigns a new port to each connection (to connect directly, forward the port of this node on its router)',
  peerNat:
    'the NAT on the other side assigns a new port to each connection (to connect directly, forward the port of one of the nodes on its router)',
  firewall:
    'a firewall blocks direct connections (allow outgoing TCP connections to all ports on both sides, or open the port of one of the nodes)',
  webRtc:
    'the tabs have not reached each other by WebRTC (if they are in different networks, set the option transport.iceServers, or check its servers and passwords)',
};

function describeBlocked({ blocked = new Map() }: Reachability): readonly string[] {
  return Object.entries(OBSTACLES).flatMap(([obstacle, reason]) => {
    const peers = [...blocked].filter(([, each]) => each === obstacle).map(([peer]) => peer);
    return peers.length === 0 ? [] : [`data for ${namesOf(peers)} is relayed, because ${reason}`];
  });
}

function namesOf(peers: readonly PeerId[]): string {
  const others = peers.length > PEERS_MAX ? ` and ${peers.length - PEERS_MAX} more` : '';
  return `${peers.slice(0, PEERS_MAX).map(shortId).join(', ')}${others}`;
}
