import type { Connection as Libp2pConnection } from '@libp2p/interface';
import type { PeerId } from '@mosaik/primitives';
import type { Membership } from '../../membership/membership.ts';
import { dropConnection, peerOf } from '../connection.ts';
import { toLibp2pPeerId } from '../keys.ts';
import type { Libp2pNode } from '../node.ts';

/** Closes connections to peers whose pass expires or is revoked, including connections that are still being set up. */
export function disconnectNonMembers(
  node: Pick<Libp2pNode, 'getConnections' | 'addEventListener'>,
  membership: Membership,
): void {
  if (!membership.isRequired) return;
  const reason = 'the peer is not a member any more';
  membership.onEnded((peer: PeerId) => {
    for (const raw of node.getConnections(toLibp2pPeerId(peer))) dropConnection(raw, reason);
  });
  // The pass may have expired or been revoked since the handshake.
  node.addEventListener('connection:open', ({ detail: raw }: CustomEvent<Libp2pConnection>) => {
    if (membership.passOf(peerOf(raw)) === undefined) dropConnection(raw, reason);
  });
}
