import { sha256 } from '@noble/hashes/sha2.js';

/** The part of `node:crypto` that is used here. */
interface NodeCrypto {
  hash(algorithm: 'sha256', bytes: Uint8Array, encoding: 'buffer'): Uint8Array;
}

interface BuiltinModuleLoader {
  getBuiltinModule?(id: string): object | undefined;
}

const { process } = globalThis as { process?: BuiltinModuleLoader };
const native = process?.getBuiltinModule?.('node:crypto') as NodeCrypto | undefined;

/**
 * Computes SHA-256. On Node the native implementation is used, which is 10 to 100 times as fast as JavaScript. States
 * of 100 MB are hashed on the thread that must also send heartbeats on time.
 */
export function sha256Of(bytes: Uint8Array): Uint8Array {
  return native === undefined ? sha256(bytes) : new Uint8Array(native.hash('sha256', bytes, 'buffer'));
}
