import { NotFoundError, type Peer, type PeerId, type PeerStore } from '@libp2p/interface';

const ignore = async (id: PeerId): Promise<Peer> => ({
  id,
  addresses: [],
  protocols: [],
  metadata: new Map(),
  tags: new Map(),
});

/**
 * Replaces the methods of its peer store that libp2p calls. mosaik takes addresses from the catalog and never reads the store. libp2p would lock,
 * decode and encode a record for each connection and each stream, and keep up to 80 KiB for each peer.
 */
export const EMPTY_PEER_STORE: Pick<PeerStore, 'get' | 'merge' | 'patch'> = {
  get: () => Promise.reject(new NotFoundError()),
  merge: ignore,
  patch: ignore,
};
