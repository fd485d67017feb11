import { fileURLToPath } from 'node:url';
import type { Plugin } from 'rolldown';

const GLOBAL_PROCESS = '\0global-process';
const ED25519 = fileURLToPath(new URL('./ed25519.ts', import.meta.url));

/**
 * Replaces modules that take long to load in Node, and of which bundled packages use little.
 *
 * - `node:process`, by the global object. Importing the module reads all of its properties, which also opens the standard streams.
 * - The elliptic curve of libp2p's keys, by OpenSSL. libp2p needs it only to derive a public key.
 */
export const fastStart: Plugin = {
  name: 'fast-start',
  resolveId(id, importer = '') {
    if (id === 'node:process') return GLOBAL_PROCESS;
    return id === '@noble/curves/ed25519.js' && importer.includes('/@libp2p/crypto/') ? ED25519 : null;
  },
  load: (id) =>
    id === GLOBAL_PROCESS
      ? 'export default globalThis.process; export const { version } = globalThis.process;'
      : null,
};
