import type { UnusedCode } from './unused-modules.ts';

const ED25519_ONLY = 'mosaik supports only Ed25519 keys';

/** The unused code of the libraries for keys, curves and their encodings. */
export const UNUSED_CRYPTO: readonly UnusedCode[] = [
  { module: '@libp2p/crypto/dist/src/keys/ecdsa/utils.js', reason: ED25519_ONLY },
  { module: '@libp2p/crypto/dist/src/keys/rsa/der.js', isWholeModule: true, reason: ED25519_ONLY },
  { module: '@libp2p/crypto/dist/src/keys/rsa/utils.js', reason: ED25519_ONLY },
  { module: '@libp2p/crypto/dist/src/keys/secp256k1/utils.js', reason: ED25519_ONLY },
  {
    module: '@libp2p/crypto/dist/src/keys/index.js',
    names: ['generateKeyPair'],
    pattern: /^ {4}const message = decodeDer\(buf\);.*?(?=^ {4}throw )/gms,
    reason: 'mosaik passes its own Ed25519 key',
  },
  {
    module: '@libp2p/crypto/dist/src/keys/keys.js',
    pattern: /, function\* \(reader.*?^ {12}\}|^\(function \(PrivateKey\).*?^\}\)\(PrivateKey.*?;/gms,
    onlyInBrowsers: true,
    reason: 'libp2p decodes whole messages, and mosaik has its own format for secret keys',
  },
  {
    module: '@libp2p/peer-id/dist/src/index.js',
    names: ['peerIdFromCID'],
    pattern: /^( +)else if \(publicKey\.type.*?^\1\}|const url = .*?URL\(url\)\);/gms,
    onlyInBrowsers: true,
    reason: ED25519_ONLY,
  },
  {
    module: '@libp2p/peer-id/dist/src/peer-id.js',
    pattern: /(?<=^export class URLPeerId \{).*?(?=^\})/gms,
    onlyInBrowsers: true,
    reason: ED25519_ONLY,
  },
  {
    module: 'multiformats/dist/src/hashes/sha2-browser.js',
    replacement: 'export const sha256 = { code: 0x12 };',
    onlyInBrowsers: true,
    reason: 'the peer id of an Ed25519 key contains the key, and not its hash',
  },
  {
    module: '@chainsafe/as-sha256/lib/index.js',
    replacement: "export function digest() { throw new Error('Noise uses the hash of Node'); }",
    reason: 'Noise imports this WebAssembly, but uses the hash of Node',
  },
  {
    module: '@noble/curves/abstract/modular.js',
    names: ['FpSqrt', 'tonelliShanks', 'fromBytes', 'invertBatch', 'cmov'],
    onlyInBrowsers: true,
    reason: 'Ed25519 has its own functions for square roots and for decoding',
  },
  {
    module: '@noble/curves/abstract/edwards.js',
    pattern:
      /^ {8}(assertValidity|isTorsionFree|toHex|toString)\(.*?^ {8}\}|(?<=^ {4}const utils = \{).*?(?=^ {4}\};)/gms,
    onlyInBrowsers: true,
    reason: 'signing and verifying call none of these methods. Points are validated while they are decoded',
  },
  {
    module: '@noble/curves/ed25519.js',
    names: ['toMontgomery', 'toMontgomerySecret'],
    onlyInBrowsers: true,
    reason: 'Noise has its own keys, so mosaik converts none',
  },
  {
    module: '@scure/base/index.js',
    pattern:
      /^ {8}(encodeFromBytes|decodeToBytes|decodeUnsafe|fromWordsUnsafe),$|^ {4}(const \w+ = unsafeWrapper.*?;|if \(aliases .*?^ {4}\})/gms,
    onlyInBrowsers: true,
    reason: 'invitations use the other functions of Bech32, whose alphabet has no aliases',
  },
];
