import { bytesToHex } from '@noble/hashes/utils.js';

/** Identifies a signed entry or revocation by the end of its signature. */
export function signatureKeyOf(signed: Uint8Array): string {
  return bytesToHex(signed.subarray(-8));
}
