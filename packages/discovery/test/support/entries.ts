import { idToBytes, type NetworkId, networkId, type PeerId, uniqueId } from '@mosaik/primitives';
import { blake3 } from '@noble/hashes/blake3.js';
import { concatBytes, utf8ToBytes } from '@noble/hashes/utils.js';
import type { EntryVersion, PeerEntry, SignedEntry } from '../../src/entry/peer-entry.ts';
import { type Sign, signEntry, type Verify } from '../../src/entry/signed-entry.ts';

export const NETWORK: NetworkId = networkId('tests');

/** Id of a test peer. */
export function peerId(name: string | number): PeerId {
  return uniqueId(`peer ${name}`);
}

export function entryOf(
  peer: PeerId,
  version: EntryVersion,
  fields: Partial<Omit<PeerEntry, 'peer' | 'version'>> = {},
): PeerEntry {
  return {
    format: 1,
    network: NETWORK,
    peer,
    version,
    process: 1,
    addresses: [],
    tags: [],
    streams: [],
    groups: [],
    stores: [],
    functions: [],
    tickets: [],
    others: new Uint8Array(0),
    observed: new Uint8Array(0),
    heldInMemory: new Uint8Array(0),
    heldOnDisk: new Uint8Array(0),
    isOrigin: false,
    names: {},
    isDeparted: false,
    ...fields,
  };
}

/** A signature for tests, which {@link verify} checks. Anyone with the id of the peer can create it. */
export function signerOf(peer: PeerId): Sign {
  return async (data) => signatureOf(peer, data);
}

export const verify: Verify = async (peer, data, signature) => {
  const right = signatureOf(peer, data);
  return right.every((byte, index) => byte === signature[index]);
};

function signatureOf(peer: PeerId, data: Uint8Array): Uint8Array {
  return blake3(concatBytes(utf8ToBytes('key of '), idToBytes(peer), data), { dkLen: 64 });
}

export function signed(entry: PeerEntry): Promise<SignedEntry> {
  return signEntry(entry, signerOf(entry.peer));
}

/** A signed entry with the signature of another peer. */
export function forged(entry: PeerEntry): Promise<SignedEntry> {
  return signEntry(entry, signerOf(peerId('forger')));
}
