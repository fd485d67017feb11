import { explainTicket } from '@mosaik/discovery';
import { jwtVerify, SignJWT } from 'jose';
import { describe, expect, it } from 'vitest';
import { jwtIssuer, jwtRules, jwtTicket } from '../../src/index.ts';
import { algorithmNames, verifyBytes } from '../../src/jwt/algorithms.ts';
import { readKey } from '../../src/jwt/keys.ts';
import { audienceOf } from '../../src/jwt/rules.ts';
import { keyPairs } from '../support/keys.ts';
import { NETWORK, peerOf } from '../support/peers.ts';

const peer = peerOf('holder');

describe.each(algorithmNames)('%s', (alg) => {
  const { privateKey, publicKey } = keyPairs[alg];
  const rules = jwtRules({ signature: 'test/1', keys: { key: publicKey, alg } });

  it('the rules accept tokens of the issuer, and refuse other signatures', async () => {
    const ticket = jwtIssuer({ key: privateKey, alg, network: NETWORK }).issue(peer.peer);
    expect(await explainTicket(rules, ticket, peer)).toBeUndefined();
    const data = new Uint8Array(ticket.data);
    // Changes the first character of the signature.
    const at = Buffer.from(data).lastIndexOf('.') + 1;
    data[at] = data[at] === 65 ? 66 : 65;
    expect(await explainTicket(rules, { ...ticket, data }, peer)).toBe(
      'no trusted key verifies its signature',
    );
  });

  // jose 6 does not support secp256k1.
  it.skipIf(alg === 'ES256K')('tokens can be exchanged with jose in both directions', async () => {
    const audience = audienceOf(peer.network);
    const issued = jwtIssuer({ key: privateKey, alg, issuer: 'ops', network: NETWORK }).issue(peer.peer);
    const { payload, protectedHeader } = await jwtVerify(Buffer.from(issued.data).toString(), publicKey, {
      algorithms: [alg],
      issuer: 'ops',
      subject: peer.peer,
      audience,
    });
    expect(protectedHeader.alg).toBe(alg);
    expect((payload.exp as number) * 1_000).toBe(issued.expiresAtMs);

    const token = await new SignJWT({ roles: ['matcher'] })
      .setProtectedHeader({ alg })
      .setSubject(peer.peer)
      .setAudience([audience, 'another'])
      .setIssuedAt()
      .setExpirationTime('1h')
      .sign(privateKey);
    expect(await explainTicket(rules, jwtTicket(token), peer)).toBeUndefined();
  });
});

it('accepts keys and tokens that call EdDSA Ed25519, as WebCrypto does', async () => {
  const { privateKey, publicKey } = keyPairs.EdDSA;
  const jwkOf = (key: typeof publicKey) => ({ ...key.export({ format: 'jwk' }), alg: 'Ed25519' });
  const rules = jwtRules({ signature: 'test/1', keys: jwkOf(publicKey) });
  const issued = jwtIssuer({ key: jwkOf(privateKey), network: NETWORK }).issue(peer.peer);
  expect(await explainTicket(rules, issued, peer)).toBeUndefined();
  const token = await new SignJWT()
    .setProtectedHeader({ alg: 'Ed25519' })
    .setSubject(peer.peer)
    .setAudience(audienceOf(peer.network))
    .setIssuedAt()
    .setExpirationTime('1h')
    .sign(privateKey);
  expect(await explainTicket(rules, jwtTicket(token), peer)).toBeUndefined();
  const others = jwtRules({ signature: 'test/1', keys: keyPairs.HS256.publicKey });
  expect(await explainTicket(others, jwtTicket(token), peer)).toMatch(/no trusted key has its algorithm/);
});

const RFC_CLAIMS =
  'eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ';

it.each([
  {
    source: 'RFC 7515, A.1',
    key: {
      kty: 'oct',
      k: 'AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow',
    },
    signed: `eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9.${RFC_CLAIMS}`,
    signature: 'dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk',
  },
  {
    source: 'RFC 7515, A.2',
    key: {
      kty: 'RSA',
      n: 'ofgWCuLjybRlzo0tZWJjNiuSfb4p4fAkd_wWJcyQoTbji9k0l8W26mPddxHmfHQp-Vaw-4qPCJrcS2mJPMEzP1Pt0Bm4d4QlL-yRT-SFd2lZS-pCgNMsD1W_YpRPEwOWvG6b32690r2jZ47soMZo9wGzjb_7OMg0LOL-bSf63kpaSHSXndS5z5rexMdbBYUsLA9e-KXBdQOS-UTo7WTBEMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6_I5IhlJH7aGhyxXFvUK-DWNmoudF8NAco9_h9iaGNj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXpoQ',
      e: 'AQAB',
    },
    signed: `eyJhbGciOiJSUzI1NiJ9.${RFC_CLAIMS}`,
    signature:
      'cC4hiUPoj9Eetdgtv3hF80EGrhuB__dzERat0XF9g2VtQgr9PJbu3XOiZj5RZmh7AAuHIm4Bh-0Qc_lF5YKt_O8W2Fp5jujGbds9uJdbF9CUAr7t1dnZcAcQjbKBYNX4BAynRFdiuB--f_nZLgrnbyTyWzO75vRK5h6xBArLIARNPvkSjtQBMHlb1L07Qe7K0GarZRmB_eSN9383LcOLn6_dO--xi12jzDwusC-eOkHWEsqtFZESc6BfI7noOPqvhJ1phCnvWh6IeYI2w9QOYEUipUTI8np6LbgGY9Fs98rqVt5AXLIhWkWywlVmtVrBp0igcN_IoypGlUPQGe77Rw',
  },
  {
    source: 'RFC 7515, A.3',
    key: {
      kty: 'EC',
      crv: 'P-256',
      x: 'f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU',
      y: 'x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0',
    },
    signed: `eyJhbGciOiJFUzI1NiJ9.${RFC_CLAIMS}`,
    signature: 'DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q',
  },
  {
    source: 'RFC 8037, A.4',
    key: { kty: 'OKP', crv: 'Ed25519', x: '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo' },
    signed: 'eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc',
    signature: 'hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg',
  },
])('the signature example of $source is valid', ({ key, signed, signature }) => {
  const usable = readKey('key', key, 'verify');
  const bytes = Buffer.from(signature, 'base64url');
  expect(verifyBytes(usable, Buffer.from(signed), bytes)).toBe(true);
  expect(verifyBytes(usable, Buffer.from(`${signed}A`), bytes)).toBe(false);
  expect(verifyBytes(usable, Buffer.from(signed), bytes.subarray(1))).toBe(false);
});

it('a random secret may begin with a brace', () => {
  const key = Uint8Array.from({ length: 32 }, (_, index) => (index === 0 ? 0x7b : 0xff - index));
  expect(() => jwtIssuer({ key, alg: 'HS256', issuer: 'ops', network: NETWORK })).not.toThrow();
});
