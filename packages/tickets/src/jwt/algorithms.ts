import {
  constants,
  createHmac,
  type KeyObject,
  type SignKeyObjectInput,
  sign,
  timingSafeEqual,
  verify,
} from 'node:crypto';

interface Algorithm {
  /** Type of the key, as in `KeyObject.asymmetricKeyType`. */
  readonly keyType: 'secret' | 'rsa' | 'ec' | 'ed25519';
  /** Undefined for EdDSA, which includes its hash function. */
  readonly hash?: string;
  readonly curve?: string;
  readonly isPss?: boolean;
  /** Minimum size of the key: bytes of a secret, bits of an RSA modulus. */
  readonly minSize?: number;
}

const RSA = { keyType: 'rsa', minSize: 2_048 } as const;

/** A signature algorithm of JSON Web Tokens. */
export type JwtAlgorithm = `${'HS' | 'RS' | 'PS' | 'ES'}${'256' | '384' | '512'}` | 'ES256K' | 'EdDSA';

/** The supported signature algorithms of RFC 7518, RFC 8037 and RFC 8812. The first one that fits a key is its default. */
const ALGORITHMS: Readonly<Record<JwtAlgorithm, Algorithm>> = {
  HS256: { keyType: 'secret', hash: 'sha256', minSize: 32 },
  HS384: { keyType: 'secret', hash: 'sha384', minSize: 48 },
  HS512: { keyType: 'secret', hash: 'sha512', minSize: 64 },
  RS256: { ...RSA, hash: 'sha256' },
  RS384: { ...RSA, hash: 'sha384' },
  RS512: { ...RSA, hash: 'sha512' },
  PS256: { ...RSA, hash: 'sha256', isPss: true },
  PS384: { ...RSA, hash: 'sha384', isPss: true },
  PS512: { ...RSA, hash: 'sha512', isPss: true },
  ES256: { keyType: 'ec', hash: 'sha256', curve: 'prime256v1' },
  ES384: { keyType: 'ec', hash: 'sha384', curve: 'secp384r1' },
  ES512: { keyType: 'ec', hash: 'sha512', curve: 'secp521r1' },
  ES256K: { keyType: 'ec', hash: 'sha256', curve: 'secp256k1' },
  EdDSA: { keyType: 'ed25519' },
};

/** Names of all algorithms. */
export const algorithmNames: readonly JwtAlgorithm[] = Object.keys(ALGORITHMS) as JwtAlgorithm[];

/** Returns the name of an algorithm as in {@link JwtAlgorithm}. WebCrypto calls EdDSA `Ed25519`, as in RFC 9864. */
export function canonicalAlgorithm(name: string | undefined): string | undefined {
  return name === 'Ed25519' ? 'EdDSA' : name;
}

/** Whether a key can be used with an algorithm. */
export function fits(name: JwtAlgorithm, key: KeyObject): boolean {
  const { keyType, curve, minSize = 0 } = ALGORITHMS[name];
  if (key.type === 'secret') return keyType === 'secret' && (key.symmetricKeySize ?? 0) >= minSize;
  const { namedCurve, modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
  return key.asymmetricKeyType === keyType && namedCurve === curve && modulusLength >= minSize;
}

/** Signs bytes with a private key or secret. */
export function signBytes(name: JwtAlgorithm, key: KeyObject, data: Uint8Array): Uint8Array {
  const algorithm = ALGORITHMS[name];
  if (algorithm.keyType === 'secret')
    return createHmac(algorithm.hash ?? '', key)
      .update(data)
      .digest();
  return sign(algorithm.hash, data, inputOf(algorithm, key));
}

/** Whether a public key or secret verifies a signature. */
export function verifyBytes(
  { alg, key }: { readonly alg: JwtAlgorithm; readonly key: KeyObject },
  data: Uint8Array,
  signature: Uint8Array,
): boolean {
  const algorithm = ALGORITHMS[alg];
  if (algorithm.keyType === 'secret') {
    const expected = signBytes(alg, key, data);
    return expected.length === signature.length && timingSafeEqual(expected, signature);
  }
  return verify(algorithm.hash, data, inputOf(algorithm, key), signature);
}

function inputOf({ keyType, isPss }: Algorithm, key: KeyObject): SignKeyObjectInput {
  if (keyType === 'ec') return { key, dsaEncoding: 'ieee-p1363' };
  if (isPss !== true) return { key };
  return { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
}
