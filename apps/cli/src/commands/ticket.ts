import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { decodeToken, type JwtClaims, jwtIssuer, jwtRules, jwtTicket } from '@mosaik/tickets';
import type { PeerId, PeerInfo } from 'mosaik';
import { explainTicket } from 'mosaik/discovery';
import { isUniqueId, networkId } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { usage } from '../failure.ts';
import { readInput } from '../input-file.ts';
import { parseJson } from '../json.ts';
import { fieldText } from '../output/format.ts';
import { table } from '../output/table.ts';
import { readSecret } from '../settings/secret.ts';

const HOUR_MS = 3_600_000;
/** Default of `maxLifetimeMs` in the rules of nodes, in hours. */
export const DEFAULT_MAX_HOURS = 24;
/** An RSA key of 16,384 bits fits. */
const KEY_BYTES_MAX = 16_384;

/** Options of the commands that issue or check a ticket. */
export interface TicketOptions {
  /** Peer id of the node that carries the ticket. */
  readonly peer: string;
  /** File with a key in PEM form: private to issue, private or public to check. */
  readonly signingKey: string;
  readonly issuer?: string;
}

/** Prints a ticket for a node. */
export async function issueTicket(
  context: Context,
  options: TicketOptions & { readonly hours: number; readonly claim?: readonly string[] },
): Promise<void> {
  const { console, io } = context;
  const issuer = jwtIssuer({
    key: readSecret(resolve(io.folder, options.signingKey), {
      env: io.env,
      warn: (text) => console.warn(text),
      bytesMax: KEY_BYTES_MAX,
      hint: 'to create a key, see: mosaik ticket --help',
    }),
    issuer: options.issuer,
    network: context.settings.network,
    lifetimeMs: options.hours * HOUR_MS,
    claims: claimsOf(options.claim ?? []),
  });
  const { data, expiresAtMs = 0 } = issuer.issue(peerOf(options.peer));
  const token = new TextDecoder().decode(data);
  const expiresAt = new Date(expiresAtMs).toISOString();
  console.note(`valid until ${expiresAt}, for this node only`);
  if (options.hours > DEFAULT_MAX_HOURS)
    console.warn(
      `nodes refuse tickets for more than ${DEFAULT_MAX_HOURS} hours unless their rules set maxLifetimeMs`,
    );
  await console.show({ token, expiresAt }, () => token);
}

/** Prints the content of a ticket, without a check of its signature. */
export async function showTicket(context: Context, { file }: { readonly file: string }): Promise<void> {
  const decoded = decodeToken((await read(context, file)).trim());
  if (decoded === undefined) throw usage(`${file} contains no JSON Web Token`);
  const { header, claims } = decoded;
  const rows = [header, claims]
    .flatMap(Object.entries)
    .map(([name, value]) => [fieldText(name), textOf(name, value)]);
  await context.console.show({ header, claims }, () => table(['field', 'value'], rows));
}

/** Checks a ticket as a node with these rules would. Names the first check that fails. */
export async function checkTicket(
  context: Context,
  options: TicketOptions & { readonly file: string; readonly maxHours: number },
): Promise<ExitCode> {
  const rules = jwtRules({
    signature: 'mosaik ticket check',
    keys: await read(context, options.signingKey),
    issuers: options.issuer === undefined ? undefined : [options.issuer],
    maxLifetimeMs: options.maxHours * HOUR_MS,
  });
  const ticket = jwtTicket((await read(context, options.file)).trim());
  // These rules read nothing else of a peer.
  const peer = { peer: peerOf(options.peer), network: networkId(context.settings.network) } as PeerInfo;
  const problem = await explainTicket(rules, ticket, peer);
  await context.console.show({ isValid: problem === undefined, problem }, () =>
    problem === undefined ? 'the ticket is valid' : `the ticket is refused: ${problem}`,
  );
  return problem === undefined ? ExitCode.Ok : ExitCode.Failed;
}

async function read(context: Context, file: string): Promise<string> {
  return String(await readInput(context, file));
}

function peerOf(text: string): PeerId {
  if (isUniqueId(text)) return text as PeerId;
  throw usage(
    `${text} is not a peer id`,
    'a peer id has 64 hexadecimal digits; mosaik keygen prints it, and programs find it in node.local.peerId',
  );
}

/** Parses `name=value`. The value is JSON if it can be parsed, and otherwise a string. */
function claimsOf(all: readonly string[]): JwtClaims {
  return Object.fromEntries(
    all.map((text) => {
      const [name = '', ...value] = text.split('=');
      if (name === '' || value.length === 0) throw usage(`--claim must be name=value, got ${text}`);
      return [name, parsed(value.join('='))];
    }),
  );
}

function parsed(text: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return text;
  }
  if (isDeepStrictEqual(value, parseJson(text))) return value;
  throw usage(
    `the claim ${text} has an integer that nodes cannot read exactly`,
    'put it in quotes, as a string',
  );
}

function textOf(name: string, value: unknown): string {
  const isTime = ['exp', 'iat', 'nbf'].includes(name) && typeof value === 'number';
  // `toJSON` returns null for a time that no date can represent.
  return (isTime ? new Date(value * 1_000).toJSON() : null) ?? fieldText(value);
}
