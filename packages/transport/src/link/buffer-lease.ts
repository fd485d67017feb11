import { freeMemory } from '@mosaik/primitives';

/** Leases by their memory. The references are weak: a lease that never ends is collected together with its memory. */
const leases = new WeakMap<ArrayBufferLike, BufferLease>();

/**
 * Memory whose parts are passed to links, and that can be reused when all of them have been sent.
 *
 * A link keeps a message until it has been written to a socket, and the sender is not notified. Without leases, memory for bulk data
 * would be allocated for each message, and the garbage collector would have to scan the heap to free it. A transport that has
 * copied bytes out calls {@link releaseBuffer} instead. Some transports never call it, such as that of a browser or one that passes the bytes to the
 * other side by reference. The lease then does not end, and the garbage collector frees the memory.
 */
export interface BufferLease {
  /** Counts bytes that are passed to a link. Call it once for each link. */
  give(bytes: number): void;
  /** Counts bytes that a link no longer uses. */
  returned(bytes: number): void;
  /** Declares that no more bytes will be passed on. The lease ends when all bytes have been returned. */
  close(): void;
}

/** Starts a lease of `memory`. `onEnd` is called when the lease is closed and all bytes have been returned. */
export function leaseBuffer(memory: Uint8Array, onEnd: () => void): BufferLease {
  let givenBytes = 0;
  let isClosed = false;
  const endIfDone = (): void => {
    if (!isClosed || givenBytes !== 0) return;
    leases.delete(memory.buffer);
    onEnd();
  };
  const lease: BufferLease = {
    give: (bytes) => {
      givenBytes += bytes;
    },
    returned: (bytes) => {
      givenBytes -= bytes;
      endIfDone();
    },
    close: () => {
      isClosed = true;
      endIfDone();
    },
  };
  leases.set(memory.buffer, lease);
  return lease;
}

/** Frees the memory of a message when it has been sent. Pass it to only one link, and do not use any part of its buffer afterwards. */
export function freeWhenSent(message: Uint8Array): void {
  // A browser returns no memory, and the lease would keep it until a full garbage collection.
  if (!('process' in globalThis)) return;
  const lease = leaseBuffer(message, () => freeMemory(message));
  lease.give(message.length);
  lease.close();
}

/** Whether the bytes belong to leased memory. */
export function isLeased(bytes: Uint8Array): boolean {
  return leases.has(bytes.buffer);
}

/** Returns bytes to their lease, if they have one. A transport calls it once it has written the bytes and keeps no reference to them. */
export function releaseBuffer(bytes: Uint8Array): void {
  leases.get(bytes.buffer)?.returned(bytes.length);
}
