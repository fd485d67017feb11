import { DecodeError, decodeCbor, encodeCanonical, type PeerId } from '@mosaik/primitives';
import { decodeEntry, encodeEntry } from './entry-codec.ts';
import type { PeerEntry, SignedEntry } from './peer-entry.ts';

/** Maximum size of a signed entry in bytes. Larger ones are refused without being decoded. */
export const MAX_ENTRY_BYTES = 65_536;

const SIGNATURE_BYTES = 64;

/** Decoding options of the outer array. Its bytes are only read here, so they are not copied. */
const ENVELOPE = { maxBytes: MAX_ENTRY_BYTES, maxDepth: 2, maxItems: 8, copyBytes: false } as const;

/** Prefix of the signed bytes. It prevents that a signature over an entry is valid for anything else. */
const CONTEXT = new TextEncoder().encode('mosaik peer entry 2\n');

/** Signs bytes with the key of this node. */
export type Sign = (data: Uint8Array) => Promise<Uint8Array>;

/** Checks a signature of a peer. */
export type Verify = (peer: PeerId, data: Uint8Array, signature: Uint8Array) => Promise<boolean>;

/** A decoded entry whose signature has not been checked yet. */
export interface UnverifiedEntry extends SignedEntry {
  /** Checks the signature. */
  readonly verify: (verify: Verify) => Promise<boolean>;
}

/** Signs an entry of this node. */
export async function signEntry(entry: PeerEntry, sign: Sign): Promise<SignedEntry> {
  const payload = encodeEntry(entry);
  const signature = await sign(withContext(payload));
  return { entry, bytes: encodeCanonical([payload, signature]) };
}

/**
 * Decodes a signed entry without checking its signature. Checking costs about a hundred times as much, so it should come last.
 * The byte fields of the entry are views of `bytes`.
 *
 * @throws {DecodeError} when the bytes are too large, cannot be decoded, or are not an entry.
 */
export function readSignedEntry(bytes: Uint8Array): UnverifiedEntry {
  const envelope = decodeCbor(bytes, ENVELOPE);
  if (!Array.isArray(envelope) || envelope.length !== 2) throw malformed('an array of entry and signature');
  const [payload, signature] = envelope;
  if (!(payload instanceof Uint8Array)) throw malformed('the entry as bytes');
  if (!(signature instanceof Uint8Array) || signature.length !== SIGNATURE_BYTES) {
    throw malformed(`a signature of ${SIGNATURE_BYTES} bytes`);
  }
  const entry = decodeEntry(payload);
  return { entry, bytes, verify: (verify) => verify(entry.peer, withContext(payload), signature) };
}

function withContext(payload: Uint8Array): Uint8Array {
  const data = new Uint8Array(CONTEXT.length + payload.length);
  data.set(CONTEXT);
  data.set(payload, CONTEXT.length);
  return data;
}

function malformed(expected: string): DecodeError {
  return new DecodeError('schema', `a signed entry is ${expected}`);
}
