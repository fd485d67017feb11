import type { PeerId, Scope } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { CatalogState } from '../catalog/catalog-state.ts';
import type { DetectorHost } from '../detector/contract.ts';
import type { Probes } from '../detector/probes.ts';
import type { EntryVersion } from '../entry/peer-entry.ts';
import type { PlannedDisconnects } from './planned-disconnects.ts';

interface DetectorHostOptions
  extends Pick<DetectorHost, 'spread' | 'declareDead' | 'refute' | 'spare' | 'report'> {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly state: CatalogState;
  readonly probes: Probes;
  readonly releases: PlannedDisconnects;
  readonly ownVersion: () => EntryVersion;
  readonly beforeSleep: () => void;
}

/** Creates the interface through which the failure detector uses the rest of discovery. */
export function detectorHost(options: DetectorHostOptions): DetectorHost {
  const { scope, transport, state, probes, releases, ownVersion } = options;
  const self = transport.local.peerId;
  const neighbours = neighboursOf(transport, state, releases);
  return {
    runtime: scope.runtime,
    scope,
    self,
    neighbours: () => neighbours().all,
    watchable: () => neighbours().watchable,
    members: () => state.peers(),
    versionOf: (peer) => (peer === self ? ownVersion() : state.get(peer)?.entry.version),
    shortestRttMs: (peer) => transport.rtt(peer, 'shortest'),
    ping: (peer, signal) => probes.ping(peer, signal),
    pingThrough: (helper, target, signal) => probes.pingThrough(helper, target, signal),
    spread: options.spread,
    declareDead: options.declareDead,
    refute: options.refute,
    spare: options.spare,
    report: options.report,
    beforeSleep: options.beforeSleep,
  };
}

interface Neighbours {
  readonly all: readonly PeerId[];
  /** Those with a direct connection, if there are any. A relay does less work if it probes a peer than if it forwards a probe. */
  readonly watchable: readonly PeerId[];
}

/** Returns the connected members, ascending by id. The lists are cached, because they are read many times a second but rarely change. */
function neighboursOf(
  { connections }: Transport,
  state: CatalogState,
  releases: PlannedDisconnects,
): () => Neighbours {
  let neighbours: Neighbours = { all: [], watchable: [] };
  let madeOf: readonly unknown[] = [];
  const isNeighbour = (peer: PeerId): boolean => state.get(peer) !== undefined && !releases.has(peer);
  return () => {
    const { value } = connections;
    const parts = [value, state.memberships, releases.changes];
    if (parts.some((part, index) => part !== madeOf[index])) {
      const all = [...value.keys()].filter(isNeighbour).sort();
      const direct = all.filter((peer) => value.get(peer)?.relay === undefined);
      neighbours = { all, watchable: direct.length > 0 ? direct : all };
      madeOf = parts;
    }
    return neighbours;
  };
}
