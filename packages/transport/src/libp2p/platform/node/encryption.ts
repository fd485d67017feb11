import { getCiphers } from 'node:crypto';
import type { Encryption } from '../../options.ts';

export { freeNoiseBuffers } from '../../heap/noise-buffers.ts';
export { tlsWithCredentials } from '../../tls/encrypter.ts';
export { limitMessages } from '../../tls/secure-connection.ts';

/** Supported encryptions, the preferred one first. */
export const DEFAULT_ENCRYPTION: readonly Encryption[] = canSecureUsedSockets(process.versions['bun'])
  ? ['tls', 'noise']
  : ['noise'];

/** Whether TLS can be added to a socket that has already received data. Bun before 1.5 cannot do this. */
function canSecureUsedSockets(bunVersion: string | undefined): boolean {
  const [major = 0, minor = 0] = (bunVersion ?? '').split('.').map(Number);
  return bunVersion === undefined || major > 1 || minor >= 5;
}

/** Whether `node:crypto` has the cipher of Noise. Bun lacks it. */
export function hasNoiseCipher(): boolean {
  return getCiphers().includes('chacha20-poly1305');
}
