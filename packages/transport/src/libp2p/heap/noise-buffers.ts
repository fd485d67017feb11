import type { MessageStream } from '@libp2p/interface';
import type { Uint8ArrayList } from 'uint8arraylist';
import { isLeased, releaseBuffer } from '../../link/buffer-lease.ts';
import { scavenges } from './scavenge-trigger.ts';

/** Number of new buffers through which each byte passes, in the cipher, the WebSocket and the socket. */
const COPIES = 3;

/** The members of a Noise connection that are used here. Both return new memory. */
interface NoiseCipher {
  encrypt(plaintext: Uint8ArrayList): Uint8ArrayList;
  decrypt(ciphertext: Uint8ArrayList): Uint8ArrayList;
}

/** Frees the buffers of a Noise connection early, as a TLS connection does. Bulk data would otherwise cause one full garbage collection after the other. */
export function freeNoiseBuffers(connection: MessageStream): void {
  const cipher = connection as unknown as NoiseCipher;
  const { encrypt, decrypt } = cipher;
  cipher.encrypt = (plaintext) => {
    scavenges?.count(COPIES * plaintext.byteLength);
    const leased = [...plaintext].filter(isLeased);
    // Write buffers read the lengths of their pieces after this call, and released memory is empty.
    if (leased.length > 0) queueMicrotask(() => leased.forEach(releaseBuffer));
    return encrypt.call(cipher, plaintext);
  };
  cipher.decrypt = (ciphertext) => {
    scavenges?.count(COPIES * ciphertext.byteLength);
    return decrypt.call(cipher, ciphertext);
  };
}
