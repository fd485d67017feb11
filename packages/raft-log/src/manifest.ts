import { invariant } from '@mosaik/primitives';
import { sha256Of } from '@mosaik/primitives/sha256';

/** Length of a SHA-256 hash in bytes. */
export const HASH_BYTES = 32;

/** Prefix of the hashed data, which separates these hashes from all others. */
const ROOT_CONTEXT = new TextEncoder().encode('mosaik snapshot root 2');

/**
 * The hashes of a snapshot's chunks. With it, each chunk can be verified on its own, whichever member it comes from. If
 * two members have the same root at the same log position, their snapshots have identical chunks, so either member can
 * serve any chunk.
 */
export interface SnapshotManifest {
  /** Total size of all chunks. */
  readonly bytes: number;
  /** SHA-256 of each chunk, in order. */
  readonly chunkHashes: readonly Uint8Array[];
  /** SHA-256 over the total size and all chunk hashes. It identifies the content of the snapshot. */
  readonly root: Uint8Array;
}

/** Computes the hash of a chunk for {@link SnapshotManifest.chunkHashes}. */
export function hashChunk(chunk: Uint8Array): Uint8Array {
  return sha256Of(chunk);
}

/** Creates the manifest of chunks with these hashes. */
export function manifestOf(bytes: number, chunkHashes: readonly Uint8Array[]): SnapshotManifest {
  return { bytes, chunkHashes, root: rootOf(bytes, chunkHashes) };
}

/** Computes the root: SHA-256 of a context string, the total size (8 bytes, big-endian) and the chunk hashes. */
export function rootOf(bytes: number, chunkHashes: readonly Uint8Array[]): Uint8Array {
  const start = ROOT_CONTEXT.length + 8;
  const material = new Uint8Array(start + HASH_BYTES * chunkHashes.length);
  material.set(ROOT_CONTEXT);
  new DataView(material.buffer).setBigUint64(ROOT_CONTEXT.length, BigInt(bytes));
  for (const [position, hash] of chunkHashes.entries()) {
    invariant(hash.length === HASH_BYTES, 'the hash of a chunk has 32 bytes');
    material.set(hash, start + HASH_BYTES * position);
  }
  return sha256Of(material);
}
