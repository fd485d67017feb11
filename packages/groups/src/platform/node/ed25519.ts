import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';

/** The bytes before an Ed25519 key in PKCS #8 and in SPKI (RFC 8410). */
const SECRET_HEAD = Buffer.from('302e020100300506032b657004220420', 'hex');
const PUBLIC_HEAD = Buffer.from('302a300506032b6570032100', 'hex');

/** The part of `@noble/curves` that groups use. */
interface Signatures {
  getPublicKey(secret: Uint8Array): Uint8Array;
  sign(message: Uint8Array, secret: Uint8Array): Uint8Array;
  verify(signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean;
}

/** Signatures by OpenSSL. Loading an implementation in JavaScript takes an eighth of the time in which the package is loaded. */
export const ed25519: Signatures = {
  getPublicKey: (secret) => {
    const exported = createPublicKey(secretKeyOf(secret)).export({ format: 'der', type: 'spki' });
    return new Uint8Array(exported.subarray(PUBLIC_HEAD.length));
  },
  sign: (message, secret) => new Uint8Array(sign(null, message, secretKeyOf(secret))),
  verify: (signature, message, publicKey) => {
    const key = Buffer.concat([PUBLIC_HEAD, publicKey]);
    return verify(null, message, { key, format: 'der', type: 'spki' }, signature);
  },
};

function secretKeyOf(secret: Uint8Array): KeyObject {
  return createPrivateKey({ key: Buffer.concat([SECRET_HEAD, secret]), format: 'der', type: 'pkcs8' });
}
