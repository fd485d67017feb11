import { Buffer, isUtf8 } from 'node:buffer';
import {
  createPrivateKey,
  createPublicKey,
  createSecretKey,
  KeyObject,
  type webcrypto,
  X509Certificate,
} from 'node:crypto';
import { InvalidArgumentError, toError } from '@mosaik/primitives';
import { algorithmNames, canonicalAlgorithm, fits, type JwtAlgorithm } from './algorithms.ts';

/** Matches keys in PEM, as JSON Web Keys, and in the formats of SSH. */
const KEY_TEXT = /---- ?BEGIN |"kty"|^\s*(ssh-(rsa|ed25519)|ecdsa-sha2-)/;
const DER_SEQUENCE = 0x30;

/** A JSON Web Key, with its id and algorithm if it has them. */
export type Jwk = webcrypto.JsonWebKey & { readonly kid?: string; readonly alg?: string };

/** The material of a key: a `KeyObject`, a JSON Web Key, a key in PEM form, or the bytes of a secret. */
export type JwtKeyMaterial = KeyObject | Jwk | string | Uint8Array;

/** A key, or a key with an id and an algorithm. */
export type JwtKey =
  | JwtKeyMaterial
  | {
      readonly key: JwtKeyMaterial;
      /** Default: the algorithm of a JSON Web Key, RS256 for RSA, HS256 for secrets, and otherwise the only one that fits. */
      readonly alg?: JwtAlgorithm | undefined;
      /** Id of the key. A token that names another id is not checked with this key. */
      readonly kid?: string | undefined;
    };

/** A key that can be used with one algorithm. */
export interface UsableKey {
  readonly key: KeyObject;
  readonly alg: JwtAlgorithm;
  readonly kid: string | undefined;
}

/**
 * Reads a key.
 *
 * @param use Public keys are derived from private ones for `verify`.
 * @throws {InvalidArgumentError} when the key is malformed, too short, or does not fit its algorithm. The message never contains the key.
 */
export function readKey(name: string, given: JwtKey, use: 'sign' | 'verify'): UsableKey {
  const options = isWithOptions(given) ? given : { key: given };
  const jwk = isJwk(options.key) ? options.key : undefined;
  const key = keyObjectOf(name, options.key, use);
  if (use === 'sign' && key.type === 'public')
    throw new InvalidArgumentError(name, 'must be a private key or a secret', 'a public key');
  const wanted = canonicalAlgorithm(options.alg ?? jwk?.alg);
  const alg = algorithmNames.find((one) => (wanted === undefined || one === wanted) && fits(one, key));
  if (alg === undefined)
    throw new InvalidArgumentError(name, 'must fit a supported algorithm', describe(key, wanted), {
      remedy:
        'Use a secret of 32 bytes or more, RSA with 2048 bits or more, P-256, P-384, P-521, secp256k1 or Ed25519',
    });
  return { key, alg, kid: options.kid ?? jwk?.kid };
}

/** Sets the algorithm of a key. */
export function withAlgorithm(given: JwtKey, alg: JwtAlgorithm): JwtKey {
  return isWithOptions(given) ? { ...given, alg } : { key: given, alg };
}

function isWithOptions(given: JwtKey): given is Exclude<JwtKey, JwtKeyMaterial> {
  return typeof given === 'object' && given !== null && 'key' in given;
}

function isJwk(key: JwtKeyMaterial): key is Jwk {
  return typeof key === 'object' && key !== null && 'kty' in key;
}

function keyObjectOf(name: string, material: JwtKeyMaterial, use: 'sign' | 'verify'): KeyObject {
  try {
    if (material instanceof KeyObject)
      return use === 'verify' && material.type === 'private' ? createPublicKey(material) : material;
    if (isJwk(material)) {
      if (material.kty === 'oct') return createSecretKey(Buffer.from(material.k ?? '', 'base64url'));
      const input = { key: material, format: 'jwk' } as const;
      return use === 'sign' ? createPrivateKey(input) : createPublicKey(input);
    }
    const content = typeof material === 'string' ? material : contentOf(material);
    if (content === undefined) return createSecretKey(material as Uint8Array);
    if (typeof content !== 'string') return keyObjectOf(name, content, use);
    return use === 'sign' ? createPrivateKey(content) : createPublicKey(content);
  } catch (thrown) {
    const cause = toError(thrown);
    throw new InvalidArgumentError(name, 'must be a valid key', `one that cannot be read: ${cause.message}`, {
      cause,
    });
  }
}

/**
 * Returns the key in a file that was read as bytes, or undefined if the bytes are a secret. A public key must never become a secret, because anyone
 * could sign with it.
 */
function contentOf(bytes: Uint8Array): string | Jwk | KeyObject | undefined {
  const buffer = Buffer.from(bytes);
  // Windows tools write UTF-16 or a byte order mark, which the decoder removes.
  const isUtf16 = buffer[0] === 0xff && buffer[1] === 0xfe;
  const text = new TextDecoder(isUtf16 ? 'utf-16le' : 'utf-8').decode(buffer);
  if (text.includes('-----BEGIN ')) return text;
  // One in 256 random secrets begins with a brace, too.
  if (/^\s*\{/.test(text) && (isUtf8(buffer) || text.includes('"kty"'))) return JSON.parse(text) as Jwk;
  const decoded = Buffer.from(text, 'base64');
  if ([buffer, decoded].some((one) => KEY_TEXT.test(one.toString('latin1').replaceAll('\0', ''))))
    throw new Error('it contains a key in another format; convert it to PEM');
  return publicKeyOf(buffer) ?? publicKeyOf(decoded);
}

/** Returns the public key in DER, alone or in a certificate, or undefined if the bytes contain none. */
function publicKeyOf(der: Buffer): KeyObject | undefined {
  if (der[0] !== DER_SEQUENCE) return undefined;
  const readers = [
    () => createPublicKey({ key: der, format: 'der', type: 'spki' }),
    () => createPublicKey({ key: der, format: 'der', type: 'pkcs1' }),
    () => new X509Certificate(der).publicKey,
  ];
  for (const read of readers)
    try {
      return read();
    } catch {
      // The next format may fit.
    }
  return undefined;
}

function describe(key: KeyObject, alg: string | undefined): string {
  const { namedCurve, modulusLength } = key.asymmetricKeyDetails ?? {};
  const size = key.symmetricKeySize === undefined ? modulusLength : `${key.symmetricKeySize} bytes`;
  const parts = [key.asymmetricKeyType ?? 'secret', namedCurve, size, alg && `with the algorithm ${alg}`];
  return parts.filter((part) => part !== undefined).join(' ');
}
