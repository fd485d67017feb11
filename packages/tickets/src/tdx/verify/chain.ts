import { X509Certificate } from 'node:crypto';
import { ensure } from '../errors.ts';
import type { Validity } from './validity.ts';

/** Public key of the Intel SGX Root CA, as SPKI in DER. Intel signs everything about SGX and TDX with keys below it. */
const INTEL_ROOT_KEY = Buffer.from(
  'MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEC6nEwMDIYZOj/iPWsCzaEKi71OiOSLRFhWGjbnBVJfVnkY4u3IjkDYYL0MxO4mqsyYjlBalTVYxFP2sJBK5zlA==',
  'base64',
);

/** Trusted root certificate and time of a verification. */
export interface Trust {
  readonly validity: Validity;
  /** Public keys of the accepted roots, as SPKI in DER. */
  readonly rootKeys: readonly Buffer[];
}

/** Returns the public keys of root certificates in PEM, by default that of Intel's root. */
export function rootKeysOf(certificates: readonly string[] | undefined): readonly Buffer[] {
  return certificates?.map((pem) => keyOf(new X509Certificate(pem))) ?? [INTEL_ROOT_KEY];
}

function keyOf(certificate: X509Certificate): Buffer {
  return certificate.publicKey.export({ type: 'spki', format: 'der' });
}

/** Limits the time for parsing a chain of a peer. Valid chains have up to three certificates. */
const MAX_CERTIFICATES = 8;

/**
 * Parses certificates in PEM, which a zero byte may follow, as in quotes of real machines. Line breaks do not matter, and any other changed
 * bit is an error.
 *
 * @throws {Error} when the text contains anything else.
 */
export function parseChain(pem: string): readonly X509Certificate[] {
  const blocks = pem
    .replace(/\0$/, '')
    .replace(/[\r\n]/g, '')
    .split('-----END CERTIFICATE-----');
  ensure(blocks.pop() === '', 'the certificates are not in PEM');
  ensure(blocks.length <= MAX_CERTIFICATES, `a chain has more than ${MAX_CERTIFICATES} certificates`);
  return blocks.map((block) => {
    const [before, base64 = ''] = block.split('-----BEGIN CERTIFICATE-----');
    const certificate = new X509Certificate(Buffer.from(base64, 'base64'));
    ensure(before === '' && certificate.raw.toString('base64') === base64, 'data surrounds a certificate');
    return certificate;
  });
}

/**
 * Checks a chain from an accepted root to its leaf: signatures, periods of validity, and that all certificates except the leaf belong to
 * authorities.
 *
 * @param length Number of certificates. CPUs have a chain of three. Intel signs collateral with the leaf of a chain of two.
 * @throws {Error} when a check fails.
 */
export function verifyChain(chain: readonly X509Certificate[], length: number, trust: Trust): void {
  ensure(chain.length === length, `a chain of ${length} certificates is needed, not of ${chain.length}`);
  // The root has signed itself.
  let issuer = chain.at(-1) as X509Certificate;
  const rootKey = keyOf(issuer);
  ensure(
    trust.rootKeys.some((key) => key.equals(rootKey)),
    "the certificates do not end in Intel's root",
  );
  for (const certificate of chain.toReversed()) {
    const name = nameOf(certificate);
    ensure(
      certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey),
      `the certificate "${name}" was not signed by "${nameOf(issuer)}"`,
    );
    const isLeaf = certificate === chain[0];
    ensure(
      certificate.ca !== isLeaf,
      `the certificate "${name}" ${isLeaf ? 'belongs' : 'does not belong'} to an authority`,
    );
    trust.validity.check(
      `the certificate "${name}"`,
      certificate.validFromDate.getTime(),
      certificate.validToDate.getTime(),
    );
    issuer = certificate;
  }
}

function nameOf({ subject }: X509Certificate): string {
  return /^CN=(.*)$/m.exec(subject)?.[1] ?? subject;
}
