import { jitter, type PeerId, type Scope } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { Announcer } from '../announce/announcer.ts';
import type { CatalogState } from '../catalog/catalog-state.ts';
import type { Overlay } from '../overlay/overlay.ts';
import type { Syncer } from '../sync/syncer.ts';

/** Number of failed peers that can announce newer entries at little cost. */
const FEW_FAILED = 2;
/** A part of a network is small if it has lost this many peers for each one that it knows. The nodes of a larger part are not all contacted at once. */
const LOST_PER_KNOWN = 4;
/** Time in which syncs usually restore the catalog on a local network, in ms. Announcements of all nodes would cost several times as much. */
const ANNOUNCE_AFTER_MS = 1_000;

interface ReturnParts {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly state: CatalogState;
  readonly overlay: Overlay;
  readonly syncer: Syncer;
  readonly announcer: Announcer;
}

/**
 * Notices that this node is back after it was cut off, alone or with a few others. It then forgets the failures of other peers, and fetches the
 * catalog like a new node. Otherwise it would refuse their entries, and each sync would bring them again.
 */
export function watchReturns({ scope, transport, state, overlay, syncer, announcer }: ReturnParts): void {
  let before = transport.connections.value;
  const isNewAndLost = (peer: PeerId): boolean => !before.has(peer) && overlay.isLost(peer);
  const unsubscribe = transport.connections.subscribe((connections) => {
    const wasAlone = before.size === 0;
    const hasMetLost = connections.keys().some(isNewAndLost);
    before = connections;
    if (!wasAlone && !hasMetLost) return;
    const failed = state.failed();
    const wasCutOff = failed.length > Math.max(FEW_FAILED, wasAlone ? 0 : LOST_PER_KNOWN * state.size);
    if (wasCutOff) {
      for (const peer of failed) state.forgetTombstone(peer);
      // The others may have been cut off, too, and then ask for no newer entry. Gossip does not spread the old one again.
      scope.after(jitter(scope.runtime, ANNOUNCE_AFTER_MS), () => {
        if (failed.some((peer) => state.signed(peer) === undefined)) announcer.announce();
      });
    }
    // After a long outage, the tombstones have expired.
    if (wasCutOff || (hasMetLost && state.size === 0)) syncer.expectFetch();
  });
  scope.onClose(unsubscribe);
}
