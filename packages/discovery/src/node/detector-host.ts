import type { PeerId, Scope } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { CatalogState } from '../catalog/catalog-state.ts';
import type { DetectorHost } from '../detector/contract.ts';
import type { Probes } from '../detector/probes.ts';
import type { EntryVersion } from '../entry/peer-entry.ts';
import type { PlannedDisconnects } from './planned-disconnects.ts';

interface DetectorHostOptions
  extends Pick<DetectorHost, 'scope' | 'spread' | 'declareDead' | 'refute' | 'spare' | 'report'> {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly state: CatalogState;
  readonly probes: Probes;
  readonly releases: PlannedDisconnects;
  readonly ownVersion: () => EntryVersion;
}

/** Creates the interface through which the failure detector uses the rest of discovery. */
export function detectorHost(options: DetectorHostOptions): DetectorHost {
  const { scope, transport, state, probes, releases, ownVersion } = options;
  const self = transport.local.peerId;
  return {
    runtime: scope.runtime,
    scope,
    self,
    neighbours: neighboursOf(transport, state, releases),
    members: () => state.peers(),
    versionOf: (peer) => (peer === self ? ownVersion() : state.get(peer)?.entry.version),
    ping: (peer, signal) => probes.ping(peer, signal),
    pingThrough: (helper, target, signal) => probes.pingThrough(helper, target, signal),
    spread: options.spread,
    declareDead: options.declareDead,
    refute: options.refute,
    spare: options.spare,
    report: options.report,
  };
}

/** Returns the connected members, ascending by id. The list is cached, because it is read many times a second but rarely changes. */
function neighboursOf(
  { connections }: Transport,
  state: CatalogState,
  releases: PlannedDisconnects,
): () => readonly PeerId[] {
  let peers: readonly PeerId[] = [];
  let madeOf: readonly unknown[] = [];
  const isNeighbour = (peer: PeerId): boolean => state.get(peer) !== undefined && !releases.has(peer);
  return () => {
    const { value } = connections;
    const parts = [value, state.memberships, releases.changes];
    if (parts.some((part, index) => part !== madeOf[index])) {
      peers = [...value.keys()].filter(isNeighbour).sort();
      madeOf = parts;
    }
    return peers;
  };
}
