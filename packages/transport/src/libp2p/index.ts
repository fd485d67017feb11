/**
 * `@mosaik/transport/libp2p`: the transport over libp2p, for Node and browsers. It uses TCP or WebSockets, TLS or Noise, and Yamux.
 */
import { stateFile as openStateFile } from '#platform/files';
import { identityOf as deriveIdentity } from '#platform/identity';
import { LOOPBACK as loopback } from '#platform/network';
import { requireSupportedRuntime as requireRuntime } from '#platform/runtime-support';
import type { SecretKey } from '../secret-key.ts';
import type { Address } from '../transport.ts';
import type { Identity } from './identity.ts';
import type { StateFile } from './state-file.ts';

export type { RelayLimits } from '../relay/relay.ts';
export type { Identity } from './identity.ts';
export type { CertificateFiles, Encryption, IceServer, Libp2pTransportOptions } from './options.ts';
export { parseAddress, parseListenAddress } from './parse-address.ts';
export type { StateFile } from './state-file.ts';
export { createLibp2pTransport } from './transport.ts';

// The types are repeated here, because declarations of published files must not refer to `#platform`.

/** Derives the identity of a secret key: the public key of its Ed25519 seed (RFC 8032). */
export const identityOf: (secret: SecretKey | Uint8Array | string) => Promise<Identity> = deriveIdentity;

/** Stores a text in a file that only its owner can read. The folder must exist. Browsers have no files. */
export const stateFile: (path: string) => StateFile = openStateFile;

/**
 * Checks the runtime, as each transport does when it starts. Call it before you start other processes.
 *
 * @throws {UnsupportedRuntimeError} when this version of Node, Bun, Deno or the browser is too old.
 */
export const requireSupportedRuntime: () => void = requireRuntime;

/** Addresses to listen on by default in a network that must not reach other machines. Browsers cannot listen, so there are none. */
export const LOOPBACK: readonly Address[] = loopback;
