import { freeMemory } from '@mosaik/primitives';

/** Length of the header that Yamux puts before the data of a frame. */
const FRAME_HEADER_BYTES = 12;

/** Minimum size of a buffer that is freed at once. For smaller ones it costs more than garbage collection. */
const RETURNED_BYTES_MIN = 4_096;

/** Buffers that contain only the data of one read from a socket. */
const reads = new WeakSet<ArrayBufferLike>();

/**
 * Declares that the memory of `bytes` contains nothing else, and that no other code writes to it.
 *
 * Node allocates memory outside of V8's heap for each read from a socket. V8 collects its whole heap after about 30 MB of such
 * allocations, which is many times per second while bulk data arrives. {@link releaseBuffer} frees this memory earlier.
 */
export function ownBuffer(bytes: Uint8Array): void {
  if (bytes.length >= RETURNED_BYTES_MIN && bytes.length === bytes.buffer.byteLength) reads.add(bytes.buffer);
}

/**
 * Frees the memory of a read at once. The caller has received `bytes` as the data of a Yamux frame, and keeps no view of them. The memory
 * is freed only if it contains nothing but this frame. Otherwise other code may still use it, and nothing happens.
 */
export function releaseBuffer(bytes: Uint8Array): void {
  const { buffer, byteOffset, length } = bytes;
  if (byteOffset > FRAME_HEADER_BYTES || byteOffset + length !== buffer.byteLength || !reads.has(buffer))
    return;
  reads.delete(buffer);
  freeMemory(bytes);
}
