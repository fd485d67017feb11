import { createSecretKey, generateKeyPairSync } from 'node:crypto';
import { explainTicket, type Ticket } from '@mosaik/discovery';
import { describe, expect, it } from 'vitest';
import { type JwtKey, type JwtRulesOptions, jwtIssuer, jwtRules, jwtTicket } from '../../src/index.ts';
import { readKey } from '../../src/jwt/keys.ts';
import { audienceOf } from '../../src/jwt/rules.ts';
import { signToken } from '../../src/jwt/token.ts';
import { keyPairs } from '../support/keys.ts';
import { NETWORK, peerId, peerOf } from '../support/peers.ts';

const NOW_S = 1_800_000_000;
const { privateKey, publicKey } = keyPairs.EdDSA;
const holder = peerOf('holder');

const valid = {
  iss: 'ops',
  sub: holder.peer,
  aud: audienceOf(holder.network),
  iat: NOW_S,
  exp: NOW_S + 3_600,
  jti: '1',
};

function rulesWith(options: Partial<JwtRulesOptions> = {}) {
  return jwtRules({ signature: 'test/1', keys: publicKey, issuers: ['ops'], ...options });
}

function tokenOf(claims: object, key: JwtKey = privateKey): string {
  return signToken(readKey('key', key, 'sign'), { ...claims });
}

const ticketOf = (token: string): Ticket => ({ class: rulesWith().class, data: Buffer.from(token) });

function explain(
  ticket: Ticket,
  options?: Partial<JwtRulesOptions>,
  atS = NOW_S,
): Promise<string | undefined> {
  return explainTicket(rulesWith(options), ticket, holder, { nowMs: atS * 1_000 });
}

const part = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const stranger = generateKeyPairSync('ed25519').privateKey;

describe('jwtRules refuses', () => {
  it.each<[string, string, string, Partial<JwtRulesOptions>?]>([
    ['text', 'abc', 'not a JSON Web Token'],
    ['a token with padding', tokenOf(valid).replace('.', '=.'), 'not a JSON Web Token'],
    ['a payload that is a list', `${part({ alg: 'EdDSA' })}.${part([])}.AAAA`, 'not a JSON Web Token'],
    ['a fourth part', `${tokenOf(valid)}.AAAA`, 'not a JSON Web Token'],
    ['critical extensions', `${part({ alg: 'EdDSA', crit: ['b64'] })}.${part(valid)}.AAAA`, '(crit)'],
    ['an object as the algorithm', `${part({ alg: { toString: 1 } })}.${part(valid)}.`, 'not a string'],
    ['the algorithm none', `${part({ alg: 'none' })}.${part(valid)}.`, '(alg), none'],
    [
      'a public key that was used as a secret',
      tokenOf(valid, createSecretKey(publicKey.export({ type: 'spki', format: 'der' }))),
      '(alg), HS256',
    ],
    [
      'a key id of no trusted key',
      tokenOf(valid, { key: privateKey, kid: 'b' }),
      '(kid), b',
      { keys: { key: publicKey, kid: 'a' } },
    ],
    ['a token of a stranger', tokenOf(valid, stranger), 'no trusted key verifies its signature'],
    ['another issuer', tokenOf({ ...valid, iss: 'stranger' }), '(iss) is not accepted: stranger'],
    ['a token without an issuer', tokenOf({ ...valid, iss: undefined }), '(iss)'],
    ['a copied token', tokenOf({ ...valid, sub: peerId('another') }), 'another peer (sub)'],
    [
      'a token that another claim binds to another peer',
      tokenOf({ ...valid, cnf: { peer: peerId('another') } }),
      'another peer (cnf.peer)',
    ],
    ['a token without exp', tokenOf({ ...valid, exp: undefined }), '(exp)'],
    ['a beginning that is no number', tokenOf({ ...valid, nbf: 'now' }), '(nbf)'],
    ['a time of issue that is no number', tokenOf({ ...valid, iat: null }), '(iat)'],
    [
      'a token that is valid too long',
      tokenOf({ ...valid, exp: NOW_S + 86_401 }),
      'longer than maxLifetimeMs',
    ],
    [
      'a token without iat that is valid too long',
      tokenOf({ ...valid, iat: undefined, exp: NOW_S + 86_431 }),
      'not valid before',
    ],
    [
      'a token for another network',
      tokenOf({ ...valid, aud: audienceOf(peerOf('a', 'production').network) }),
      '(aud)',
    ],
    ['a list of other audiences', tokenOf({ ...valid, aud: ['a', 'b'] }), '(aud)'],
    [
      'a claim with another value',
      tokenOf({ ...valid, roles: ['a,b'] }),
      'roles',
      { claims: { roles: ['a', 'b'] } },
    ],
    ['claims that the predicate rejects', tokenOf(valid), 'claims are not accepted', { claims: () => false }],
    ['a revoked token', tokenOf(valid), 'it was revoked', { isRevoked: ({ jti }) => jti === '1' }],
    ['an asynchronously revoked token', tokenOf(valid), 'revoked', { isRevoked: async () => true }],
  ])('%s', async (_, token, reason, options) => {
    const ticket = ticketOf(token);
    expect(await explain(ticket, options)).toContain(reason);
    if (!reason.includes('not valid before'))
      expect(await rulesWith(options).isValid(ticket, holder)).toBe(false);
  });
});

describe('jwtRules accepts', () => {
  it.each<[string, string, Partial<JwtRulesOptions>?]>([
    [
      'a token that is bound by cnf.peer',
      tokenOf({ ...valid, sub: 'account 7', cnf: { peer: holder.peer } }),
    ],
    ['one of several audiences', tokenOf({ ...valid, aud: ['another', audienceOf(holder.network)] })],
    ['times with fractions', tokenOf({ ...valid, iat: NOW_S - 0.5, exp: NOW_S + 0.5 })],
    ['a token without iat', tokenOf({ ...valid, iat: undefined })],
    ['required claims', tokenOf({ ...valid, roles: ['a', 'b'] }), { claims: { roles: ['a', 'b'] } }],
    ['an audience that was set', tokenOf({ ...valid, aud: 'shop' }), { audience: 'shop' }],
    ['a token that is not revoked', tokenOf(valid), { isRevoked: async () => false }],
    ['a token of the second key', tokenOf(valid), { keys: () => [keyPairs.ES256.publicKey, publicKey] }],
  ])('%s', async (_, token, options) => {
    expect(await explain(ticketOf(token), options)).toBeUndefined();
  });

  it('tokens of an issuer whose clock differs by 29 s, but not by 31 s', async () => {
    const ticket = jwtTicket(tokenOf(valid));
    expect(await explain(ticket, {}, NOW_S - 29)).toBeUndefined();
    expect(await explain(ticket, {}, NOW_S - 31)).toContain('not valid before');
    expect(await explain(ticket, {}, NOW_S + 3_629)).toBeUndefined();
    expect(await explain(ticket, {}, NOW_S + 3_631)).toContain('expired');
    expect(await explain({ ...ticket, expiresAtMs: NOW_S * 1_000 }, {}, NOW_S + 31)).toContain('expired');
  });
});

it('an issuer binds tokens to the peer, even if they name another subject', async () => {
  const issuer = jwtIssuer({
    key: privateKey,
    issuer: 'ops',
    network: NETWORK,
    claims: { sub: 'account 7' },
  });
  const ticket = issuer.issue(holder.peer);
  expect(await explainTicket(rulesWith(), ticket, holder)).toBeUndefined();
  expect(await explainTicket(rulesWith(), ticket, peerOf('another'))).toContain('(cnf.peer)');
});

const offCurve = { kty: 'EC', crv: 'P-256', x: 'AAAA', y: 'AAAA' };

it.each<[string, () => unknown, string]>([
  [
    'a short secret',
    () => rulesWith({ keys: Buffer.alloc(31) }),
    'keys must fit a supported algorithm, got secret 31 bytes',
  ],
  ['a point that is not on its curve', () => rulesWith({ keys: offCurve }), 'keys must be a valid key'],
  [
    'a key that does not fit its algorithm',
    () => rulesWith({ keys: { key: publicKey, alg: 'RS256' } }),
    'with the algorithm RS256',
  ],
  ['no key', () => rulesWith({ keys: [] }), 'keys must contain a key, got none'],
  ['an unknown option', () => rulesWith({ issuer: 'ops' } as never), 'Did you mean issuers?'],
  [
    'a public key as the key of an issuer',
    () => jwtIssuer({ key: publicKey, network: NETWORK }),
    'key must be a private key',
  ],
  [
    'an issuer without a network',
    () => jwtIssuer({ key: privateKey }),
    'network must be the name of a network',
  ],
  [
    'a claim that the issuer sets',
    () => jwtIssuer({ key: privateKey, network: NETWORK, claims: { exp: 1 } }).issue(holder.peer),
    'claims must not contain',
  ],
])('%s is an error at once', (_, create, message) => {
  expect(create).toThrow(message);
});

it.each([
  ['PEM', Buffer.from(publicKey.export({ type: 'spki', format: 'pem' }))],
  ['DER', publicKey.export({ type: 'spki', format: 'der' })],
  ['JWK', Buffer.from(JSON.stringify(publicKey.export({ format: 'jwk' })))],
  ['JWK with a byte order mark', Buffer.from(`\ufeff${JSON.stringify(publicKey.export({ format: 'jwk' }))}`)],
  ['PEM in UTF-16', Buffer.from(`\ufeff${publicKey.export({ type: 'spki', format: 'pem' })}`, 'utf16le')],
  ['base64', Buffer.from(publicKey.export({ type: 'spki', format: 'der' }).toString('base64'))],
])('a public key in a file in %s format is not used as a secret, with which anyone could sign', (_, file) => {
  expect(readKey('key', file, 'verify').alg).toBe('EdDSA');
});

it('a public key in PKCS #1 is not used as a secret', () => {
  const file = keyPairs.RS256.publicKey.export({ type: 'pkcs1', format: 'der' });
  expect(readKey('key', file, 'verify').alg).toBe('RS256');
});

it.each([
  ['the format of SSH', `ssh-ed25519 ${'A'.repeat(68)} operator`],
  ['PEM in base64', btoa(`${publicKey.export({ type: 'spki', format: 'pem' })}`)],
  ['a list of JSON Web Keys', JSON.stringify([publicKey.export({ format: 'jwk' })])],
])('a file with a public key in %s is refused', (_, text) => {
  expect(() => readKey('key', Buffer.from(text), 'verify')).toThrow('convert it to PEM');
});

it('rules whose keys have not arrived yet fail, so that the ticket is checked again', () => {
  const rules = rulesWith({ keys: () => [] });
  expect(() => rules.isValid(ticketOf(tokenOf(valid)), holder)).toThrow('keys returned no key');
});
