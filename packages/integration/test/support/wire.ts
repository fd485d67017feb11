import { randomBytes } from 'node:crypto';
import {
  bytesCodec,
  cborCodec,
  encodeCanonical,
  encodeCbor,
  idToBytes,
  type NetworkId,
  type PeerId,
} from '@mosaik/primitives';
import { type Protocol, protocol, type Transport } from '@mosaik/transport';

/** Messages of discovery as documented in docs/wire.md, for nodes that violate the protocol. */

/** Catalog sync with a codec that accepts any message. */
export const RawSync: Protocol<unknown> = protocol({
  name: 'discovery/sync',
  version: 4,
  codec: cborCodec({ int64: 'number' }),
  maxFrameBytes: 4 * 1024 * 1024,
});

/** Gossip with any content. */
export const RawGossip: Protocol<Uint8Array> = protocol({ name: 'discovery/gossip', codec: bytesCodec });

export interface RawEntry {
  readonly peer: PeerId;
  readonly network: NetworkId;
  readonly start: number;
  readonly update: number;
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** A signed entry with any content, signed by the key of `by`. */
export async function signedEntry(by: Transport, entry: RawEntry): Promise<Uint8Array> {
  const payload = encodeCanonical({
    v: 2,
    n: idToBytes(entry.network),
    p: idToBytes(entry.peer),
    s: entry.start,
    u: entry.update,
    i: 1,
    a: [],
    t: [],
    st: [],
    g: [],
    so: [],
    k: [],
    nm: {},
    d: false,
    ...entry.fields,
  });
  const context = new TextEncoder().encode('mosaik peer entry 2\n');
  const data = new Uint8Array([...context, ...payload]);
  return encodeCanonical([payload, await by.local.sign(data)]);
}

/** A new gossip message with this content. */
export function gossip(content: Uint8Array): Uint8Array {
  return new Uint8Array([...randomBytes(8), ...content]);
}

/** A gossiped announcement. */
export function announcement(entry: Uint8Array): Uint8Array {
  return gossip(encodeCbor([1, entry]));
}

/** A gossiped rumour of a death. */
export function death(peer: PeerId, version: { start: number; update: number }, by: PeerId): Uint8Array {
  return gossip(encodeCbor([3, idToBytes(peer), version.start, version.update, idToBytes(by)]));
}
