import { Buffer } from 'node:buffer';
import {
  type PeerInfo,
  type Ticket,
  type TicketPeriod,
  type TicketRules,
  ticketRules,
} from '@mosaik/discovery';
import {
  checkedPredicate,
  encodeCanonical,
  InvalidArgumentError,
  isUniqueId,
  type NetworkId,
  requireAtLeast,
  requireBoolean,
  requireKnownOptions,
  requirePositive,
  type UniqueId,
} from '@mosaik/primitives';
import { canonicalAlgorithm, verifyBytes } from './algorithms.ts';
import { type JwtKey, readKey, type UsableKey } from './keys.ts';
import { JWT_CLASS } from './ticket.ts';
import { type DecodedToken, decodeToken } from './token.ts';

const DAY_MS = 86_400_000;

/** The claims of a verified token. */
export type JwtClaims = Readonly<Record<string, unknown>>;

/** What identifies a token for its revocation. */
export interface IssuedToken {
  readonly jti: string | undefined;
  readonly sub: string | undefined;
  readonly iss: string | undefined;
}

/** Options of {@link jwtRules}. */
export interface JwtRulesOptions {
  /** Name and version of the rules, such as `licence/1`. Part of the id of a group, so do not change it when you replace a key. */
  readonly signature: string;
  /** Class of the tickets. Default: {@link JWT_CLASS}, which is also the default of the issuer. */
  readonly class?: UniqueId | undefined;
  /**
   * Keys of the issuers: public keys, or secrets for HS256 to HS512. Every node that has a secret can also issue tokens. To replace keys while the
   * node runs, pass a function that returns the current ones, and call `recheck()` whenever they have changed.
   */
  readonly keys: JwtKey | readonly JwtKey[] | (() => readonly JwtKey[]);
  /** Accepted values of `iss`. Default: all. */
  readonly issuers?: readonly string[] | undefined;
  /** Value that `aud` must contain. Default: `mosaik:` and the id of the peer's network. */
  readonly audience?: string | undefined;
  /** Values that claims must have, or a function that decides. Default none. */
  readonly claims?: JwtClaims | ((claims: JwtClaims) => boolean) | undefined;
  /** Maximum lifetime of a token, in ms. Default one day. */
  readonly maxLifetimeMs?: number | undefined;
  /** Tolerated difference between the clocks of the issuer and of this node, in ms. Default 30,000. */
  readonly clockToleranceMs?: number | undefined;
  /** Whether a token was revoked. The answer is remembered until `recheck()` is called. */
  readonly isRevoked?: ((token: IssuedToken) => boolean | Promise<boolean>) | undefined;
}

type JwtSettings = Required<{ [Name in keyof JwtRulesOptions]: JwtRulesOptions[Name] }> & {
  readonly clockToleranceMs: number;
  readonly maxLifetimeMs: number;
  readonly currentKeys: () => readonly UsableKey[];
};

/**
 * Creates ticket rules that require a JSON Web Token. The token must be issued to the peer that carries it, because tickets are public.
 *
 * @throws {InvalidArgumentError} when a key cannot be used, or an option is missing, out of range or does not exist.
 */
export function jwtRules(options: JwtRulesOptions): TicketRules & { recheck(): void } {
  const settings = settingsOf(options);
  const { signature, isRevoked } = settings;
  return ticketRules({
    signature,
    class: settings.class ?? JWT_CLASS,
    isValid: (ticket, peer) => {
      const token = decodeToken(textOf(ticket));
      if (token === undefined || failedCheck(token, peer, settings) !== undefined) return false;
      const period = periodOf(token, ticket, settings);
      const revoked = isRevoked?.(issuedToken(token)) ?? false;
      if (revoked instanceof Promise)
        return revoked.then((answer) => !requireBoolean('isRevoked', answer) && period);
      return !requireBoolean('isRevoked', revoked) && period;
    },
    explain: async (ticket, peer) => {
      const token = decodeToken(textOf(ticket));
      if (token === undefined) return 'it is not a JSON Web Token';
      const failed = failedCheck(token, peer, settings);
      if (failed !== undefined) return failed;
      return (await isRevoked?.(issuedToken(token))) === true ? 'it was revoked' : undefined;
    },
  });
}

function settingsOf(options: JwtRulesOptions): JwtSettings {
  const { signature, keys, issuers, audience, claims, isRevoked, clockToleranceMs = 30_000 } = options;
  if (typeof signature !== 'string' || signature === '')
    throw new InvalidArgumentError('signature', 'must be a string such as licence/1', signature || 'nothing');
  const listed = typeof keys === 'function' ? keys : () => [keys ?? []].flat() as readonly JwtKey[];
  const currentKeys = (): readonly UsableKey[] => listed().map((key) => readKey('keys', key, 'verify'));
  // Reports unusable keys now. A function may return none before its first refresh.
  if (currentKeys().length === 0 && typeof keys !== 'function')
    throw new InvalidArgumentError('keys', 'must contain a key', 'none');
  if (options.class !== undefined && !isUniqueId(options.class))
    throw new InvalidArgumentError('class', 'must be an id', options.class, {
      remedy: 'Create it with uniqueId()',
    });
  if (issuers !== undefined && !Array.isArray(issuers))
    throw new InvalidArgumentError('issuers', 'must be a list of strings', issuers);
  const settings = {
    signature,
    class: options.class,
    keys,
    issuers,
    audience,
    claims: typeof claims === 'function' ? checkedPredicate('claims', claims) : claims,
    maxLifetimeMs: requirePositive('maxLifetimeMs', options.maxLifetimeMs ?? DAY_MS),
    clockToleranceMs: requireAtLeast('clockToleranceMs', 0, clockToleranceMs),
    isRevoked,
  };
  requireKnownOptions(options, settings);
  return { ...settings, currentKeys };
}

function textOf({ data }: Ticket): string {
  return Buffer.from(data).toString('latin1');
}

/** Returns the first check that a token fails, apart from those that depend on the current time. */
function failedCheck(token: DecodedToken, peer: PeerInfo, settings: JwtSettings): string | undefined {
  return (
    failedSignature(token, settings) ??
    failedIssuer(token, settings) ??
    failedBinding(token, peer) ??
    failedTimes(token, settings) ??
    failedAudience(token, peer.network, settings) ??
    failedClaims(token, settings)
  );
}

/** The key determines the algorithm. The header only selects among the trusted keys. */
function failedSignature(
  { header, signed, signature }: DecodedToken,
  { currentKeys }: JwtSettings,
): string | undefined {
  const { alg, kid, crit } = header;
  if (crit !== undefined) return 'its header has critical extensions (crit)';
  if (typeof alg !== 'string' || (kid !== undefined && typeof kid !== 'string'))
    return 'its algorithm (alg) or key id (kid) is not a string';
  const trusted = currentKeys();
  // The ticket is checked again later.
  if (trusted.length === 0) throw new Error('keys returned no key');
  const ofAlgorithm = trusted.filter((key) => key.alg === canonicalAlgorithm(alg));
  if (ofAlgorithm.length === 0) return `no trusted key has its algorithm (alg), ${alg}`;
  const keys = ofAlgorithm.filter((key) => kid === undefined || key.kid === undefined || key.kid === kid);
  if (keys.length === 0) return `no trusted key has its key id (kid), ${kid}`;
  return keys.some((key) => verifyBytes(key, signed, signature))
    ? undefined
    : 'no trusted key verifies its signature';
}

function failedIssuer({ claims }: DecodedToken, { issuers }: JwtSettings): string | undefined {
  const { iss } = claims;
  if (issuers === undefined || (typeof iss === 'string' && issuers.includes(iss))) return undefined;
  return `its issuer (iss) is not accepted: ${iss}`;
}

function failedBinding({ claims: { cnf, sub } }: DecodedToken, { peer }: PeerInfo): string | undefined {
  const confirmed = (cnf as { readonly peer?: unknown } | null | undefined)?.peer;
  if ((confirmed === undefined ? sub : confirmed) === peer) return undefined;
  return confirmed === undefined
    ? `it is issued to another peer (sub), ${sub}`
    : `it is issued to another peer (cnf.peer), ${confirmed}`;
}

function failedTimes({ claims }: DecodedToken, { maxLifetimeMs }: JwtSettings): string | undefined {
  const { exp, iat, nbf } = claims;
  if (!isTime(exp)) return 'it has no time of expiry (exp)';
  if (nbf !== undefined && !isTime(nbf)) return 'its beginning (nbf) is no number';
  if (iat === undefined) return undefined;
  if (!isTime(iat)) return 'its time of issue (iat) is no number';
  return (exp - iat) * 1_000 <= maxLifetimeMs
    ? undefined
    : `it is valid for ${exp - iat} s (exp - iat), longer than maxLifetimeMs`;
}

function isTime(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value);
}

function failedAudience(
  { claims: { aud } }: DecodedToken,
  network: NetworkId,
  { audience = audienceOf(network) }: JwtSettings,
): string | undefined {
  const isFor = Array.isArray(aud) ? aud.includes(audience) : aud === audience;
  return isFor ? undefined : `its audience (aud) is not ${audience}`;
}

/** Returns the audience of the tokens for a network. */
export function audienceOf(network: NetworkId): string {
  return `mosaik:${network}`;
}

function failedClaims({ claims }: DecodedToken, { claims: required }: JwtSettings): string | undefined {
  if (typeof required === 'function') return required(claims) ? undefined : 'its claims are not accepted';
  const wrong = Object.entries(required ?? {}).find(
    ([name, value]) => claims[name] === undefined || !isEqual(claims[name], value),
  );
  return wrong && `its claim ${wrong[0]} does not have the required value`;
}

function isEqual(a: unknown, b: unknown): boolean {
  return Buffer.compare(encodeCanonical(a), encodeCanonical(b)) === 0;
}

/** Returns the time during which a token is valid. A token without `iat` is valid from `maxLifetimeMs` before its end. */
function periodOf(
  { claims }: DecodedToken,
  { expiresAtMs = Number.POSITIVE_INFINITY }: Ticket,
  { clockToleranceMs, maxLifetimeMs }: JwtSettings,
): TicketPeriod {
  const { exp, iat, nbf } = claims as { readonly exp: number; readonly iat?: number; readonly nbf?: number };
  const issuedMs = iat === undefined ? exp * 1_000 - maxLifetimeMs : iat * 1_000;
  const fromMs = nbf === undefined ? issuedMs : Math.max(issuedMs, nbf * 1_000);
  return {
    fromMs: fromMs - clockToleranceMs,
    untilMs: Math.min(exp * 1_000, expiresAtMs) + clockToleranceMs,
  };
}

function issuedToken({ claims }: DecodedToken): IssuedToken {
  const text = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);
  return { jti: text(claims['jti']), sub: text(claims['sub']), iss: text(claims['iss']) };
}
