import { type PeerInfo, peerInfo } from '@mosaik/discovery';
import { networkId, type PeerId, uniqueId } from '@mosaik/primitives';

export const NETWORK = 'tests';

/** The id of a peer. */
export function peerId(name: string): PeerId {
  return uniqueId(`peer ${name}`);
}

/** A peer without offers. */
export function peerOf(name: string, network: string = NETWORK): PeerInfo {
  const entry = {
    format: 2,
    network: networkId(network),
    peer: peerId(name),
    version: { start: 0, update: 0 },
    process: 1,
    addresses: [],
    tags: [],
    streams: [],
    groups: [],
    stores: [],
    functions: [],
    others: new Uint8Array(0),
    observed: new Uint8Array(0),
    tickets: [],
    heldInMemory: new Uint8Array(0),
    heldOnDisk: new Uint8Array(0),
    isOrigin: false,
    names: {},
    isDeparted: false,
  };
  return peerInfo(entry, undefined);
}
