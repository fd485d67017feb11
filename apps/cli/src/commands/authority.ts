import { existsSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { PeerId } from 'mosaik';
import { isUniqueId, safeText, shortId, systemRuntime } from 'mosaik/primitives';
import {
  formatPass,
  isPass,
  issuePass,
  issueRevocation,
  type MembershipPass,
  randomSecretKey,
} from 'mosaik/transport';
import { identityOf } from 'mosaik/transport/libp2p';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { Failure, usage } from '../failure.ts';
import { joinToInspect } from '../node/join.ts';
import { plural } from '../output/format.ts';
import { table } from '../output/table.ts';
import {
  type Authority,
  authorityFileFor,
  findAuthority,
  type IssuedPass,
  readAuthority,
  signerOf,
  writeAuthority,
} from '../settings/authority.ts';
import { lockFile } from '../settings/file-lock.ts';
import { readInviteFile, writeInvite } from '../settings/invite.ts';
import { replaceFile } from '../settings/secret.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
export const MAX_DAYS = 3_650;
/** Lifetime of the temporary pass with which `revoke` joins the network, in ms. */
const TEMPORARY_PASS_MS = 10 * 60 * 1000;
const OTHER_AUTHORITY =
  'revoke it with that authority as well (--authority FILE), or finish replacing the authority';

export interface AuthorityOptions {
  /** File with the authority. Default: the one in the working folder. */
  readonly authority?: string;
}

/** Creates the authority of a network, and adds its public key to the invite. */
export async function initAuthority(
  { io, console }: Context,
  { invite: file, finish = false }: { readonly invite: string; readonly finish?: boolean },
): Promise<void> {
  const source = { env: io.env, warn: (text: string) => console.warn(text) };
  const invitePath = resolve(io.folder, file);
  const invite = readInviteFile(invitePath, source);
  const path = authorityFileFor(invitePath);
  const authority = finish
    ? readAuthority(path, source)
    : { network: invite.name, secretKey: randomSecretKey(systemRuntime), peers: [] };
  if (!finish) create(path, authority);
  const { peerId } = await identityOf(authority.secretKey);
  if (finish && invite.authorities?.[0] !== peerId)
    throw usage(
      `${path} is not the newest authority of ${invitePath}`,
      'run this command where you have created the new one',
    );
  const authorities = finish ? [peerId] : [peerId, ...(invite.authorities ?? [])];
  writeInvite(invitePath, { ...invite, authorities }, { replaces: true });
  const restart = `copy ${invitePath} to every node and restart them one after the other`;
  const made = `the authority of "${invite.name}" is in ${path}; keep this file secret, and do not copy it to nodes`;
  const steps = finish
    ? [`${invitePath} has only this authority`, restart]
    : [made, ...(authorities.length > 1 ? replacing(restart, file) : introducing(restart))];
  await console.show({ file: path, authority: peerId, authorities: authorities.length }, () =>
    steps.join('\n'),
  );
}

function introducing(restart: string): readonly string[] {
  return [
    'give each node a pass first: mosaik authority issue PEER --out node.pass',
    `then ${restart}, with --key node.key --pass node.pass`,
    'if the network must keep running, restart them twice: first with --no-require-passes, and then without it',
  ];
}

/** Nodes accept passes of the new authority only after a restart. */
function replacing(restart: string, invite: string): readonly string[] {
  return [
    `passes of the old one remain valid; ${restart}`,
    'then give each node a new pass: mosaik authority issue PEER --out node.pass',
    `then remove the old authority: mosaik authority init ${invite} --finish`,
  ];
}

function create(path: string, authority: Authority): void {
  try {
    writeAuthority(path, authority);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw cause;
    throw new Failure(ExitCode.Failed, `${path} exists already`, {
      cause,
      hint: `to replace the authority, rename the file to ${basename(path)}.old and run this again`,
    });
  }
}

export interface IssueOptions extends AuthorityOptions {
  readonly peer: string;
  readonly days: number;
  /** Default: the roles of the node's last pass. */
  readonly roles?: readonly string[];
  /** File to write the pass to. Default: standard output. */
  readonly out?: string;
}

/** Creates a pass for a node, and writes it to a file or to standard output. A pass is not a secret. */
export async function issue(context: Context, options: IssueOptions): Promise<void> {
  using _lock = await lock(context, options);
  await writePass(context, options);
}

async function writePass(context: Context, options: IssueOptions): Promise<void> {
  const file = options.out && resolve(context.io.folder, options.out);
  if (file !== undefined && existsSync(file) && !isPass(readFileSync(file, 'utf8').trim()))
    throw usage(`${file} exists and contains no pass`, 'choose another file with --out FILE');
  const { path, authority } = open(context, options);
  const peer = peerOf(options.peer, authority);
  const known = authority.peers.find((each) => each.peer === peer);
  const { signer, network } = await signerOf(authority);
  const nowMs = systemRuntime.wallNow();
  const pass = await issuePass(
    {
      network,
      peer,
      roles: options.roles ?? known?.roles ?? [],
      serial: nextSerial(authority, nowMs),
      expiresAtMs: Math.floor(nowMs + options.days * DAY_MS),
    },
    signer,
  );
  const { roles, serial, expiresAtMs } = pass;
  const lastEndMs = Math.max(expiresAtMs, known?.expiresAtMs ?? 0);
  save(path, authority, { ...known, peer, roles, serial, expiresAtMs: lastEndMs });
  const expiresAt = dateText(expiresAtMs);
  const text = formatPass(pass);
  context.console.note(`pass of ${shortId(peer)}, ${rolesText(roles)}, valid until ${expiresAt}`);
  // The node may run as another user.
  if (file !== undefined) replaceFile(file, text, 0o644);
  await context.console.show({ peer, roles, serial, expiresAt, pass: text, file }, () =>
    file === undefined ? text : `membership pass in ${file}`,
  );
}

/** Creates a new pass with the same roles for a node that has a valid or expired one. */
export async function renew(context: Context, options: Omit<IssueOptions, 'roles'>): Promise<void> {
  using _lock = await lock(context, options);
  const { authority } = open(context, options);
  const peer = peerOf(options.peer, authority);
  const known = authority.peers.find((each) => each.peer === peer);
  if (known !== undefined && !isRevoked(known)) return await writePass(context, options);
  const state = known === undefined ? 'has no pass' : 'is revoked';
  throw new Failure(ExitCode.Failed, `${shortId(peer)} ${state}`, {
    hint: `to make it a member: mosaik authority issue ${peer}`,
  });
}

/** Revokes all passes of a node and sends the revocation to the network. */
export async function revoke(
  context: Context,
  options: AuthorityOptions & { readonly peer: string },
): Promise<void> {
  const { peer, saved } = await saveRevocation(context, options);
  const confirmed = await spread(context, saved, peer);
  await context.console.show({ peer, confirmed }, () =>
    [
      `the pass of ${shortId(peer)} is revoked, and ${plural(confirmed, 'node')} confirmed it`,
      'all other nodes receive the revocation within seconds, or when they are online again',
    ].join('\n'),
  );
}

async function saveRevocation(context: Context, options: AuthorityOptions & { readonly peer: string }) {
  using _lock = await lock(context, options);
  const { path, authority } = open(context, options);
  if (authority.network !== context.settings.network)
    throw usage(`${path} is for the network "${authority.network}"`, 'give its invite with --invite FILE');
  const peer = peerOf(options.peer, authority);
  const known = authority.peers.find((each) => each.peer === peer);
  const nowMs = systemRuntime.wallNow();
  const serial = nextSerial(authority, nowMs);
  // Without a valid pass in the file, the peer may have any other one. The revocation then lasts as long as the longest pass.
  const lastEndMs = Math.floor(nowMs + MAX_DAYS * DAY_MS);
  const expiresAtMs = known !== undefined && known.expiresAtMs > nowMs ? known.expiresAtMs : lastEndMs;
  const revoked = { roles: [], ...known, peer, serial, expiresAtMs, revokedUpTo: serial };
  return { peer, saved: save(path, authority, revoked) };
}

/**
 * Joins the network with a temporary pass and sends all revocations that have not expired. Returns how many nodes confirmed the revocation of
 * `revoked`. That revocation is last in the file but is sent first. Otherwise the revoked node could delay it by not answering the earlier ones.
 */
async function spread(context: Context, authority: Authority, revoked: PeerId): Promise<number> {
  const { signer, network: id } = await signerOf(authority);
  const nowMs = systemRuntime.wallNow();
  const secretKey = randomSecretKey(systemRuntime);
  const { peerId } = await identityOf(secretKey);
  const claims = {
    network: id,
    peer: peerId,
    roles: [],
    serial: nextSerial(authority, nowMs),
    expiresAtMs: Math.floor(nowMs + TEMPORARY_PASS_MS),
  };
  const pass = formatPass(await issuePass(claims, signer));
  const authorities = [...new Set([...context.settings.authorities, signer.peerId])];
  const settings = {
    ...context.settings,
    secretKey,
    pass,
    authorities,
    requirePasses: true,
    revocations: undefined,
  };
  const hint =
    'the revocation is saved: run the command again when a node can be reached. If the bootstrap node is revoked, give the address of a member with --bootstrap. Nodes with --no-require-passes ignore revocations';
  let confirmed = 0;
  let shown: MembershipPass | undefined;
  try {
    await using network = await joinToInspect({ ...context, settings });
    shown = network.transport.membership.passOf(revoked);
    let unsent: Uint8Array | undefined;
    for (const { peer, revokedUpTo: serial, expiresAtMs } of authority.peers.toReversed()) {
      if (serial === undefined || expiresAtMs < nowMs) continue;
      const { bytes } = await issueRevocation({ network: id, peer, serial, expiresAtMs }, signer);
      if (peer === revoked) confirmed = await network.discovery.revoke(bytes);
      else if ((await network.transport.membership.revoke(bytes)) === 'new') unsent = bytes;
    }
    // The members that confirm one revocation receive all others, too.
    if (unsent !== undefined) await network.discovery.revoke(unsent);
  } catch (cause) {
    throw new Failure(
      ExitCode.Failed,
      `the revocation has not reached the network: ${(cause as Error).message}`,
      {
        cause,
        hint,
      },
    );
  }
  if (confirmed === 0) throw new Failure(ExitCode.Failed, 'no member has confirmed the revocation', { hint });
  if (shown !== undefined) requireCovered(shown, signer.peerId, authority);
  if (authorities.length > 1)
    context.console.warn(`a pass of the other authority remains valid: ${OTHER_AUTHORITY}`);
  return confirmed;
}

/** @throws {Failure} when the revocation in the file does not cover the pass that the node has shown. */
function requireCovered(pass: MembershipPass, issuer: PeerId, { peers }: Authority): void {
  const text = `${shortId(pass.peer)} is still a member, because its pass is`;
  if (pass.authority !== issuer)
    throw new Failure(ExitCode.Failed, `${text} from another authority`, { hint: OTHER_AUTHORITY });
  if (pass.serial > (peers.find(({ peer }) => peer === pass.peer)?.revokedUpTo ?? -1))
    throw new Failure(ExitCode.Failed, `${text} newer than the revocation`, {
      hint: 'use the copy of the authority file that has issued the pass, and check the clock of this machine',
    });
}

/** Prints the nodes to which the authority has issued passes. */
export async function listPasses(context: Context, options: AuthorityOptions): Promise<void> {
  const { authority } = open(context, options);
  const nowMs = systemRuntime.wallNow();
  const passes = authority.peers.map((each) => ({
    peer: each.peer,
    roles: each.roles,
    expiresAt: dateText(each.expiresAtMs),
    state: isRevoked(each) ? 'revoked' : each.expiresAtMs < nowMs ? 'expired' : 'valid',
  }));
  await context.console.show(passes, () =>
    table(
      ['PEER', 'ROLES', 'UNTIL', 'STATE'],
      passes.map(({ peer, roles, expiresAt, state }) => [peer, rolesText(roles), expiresAt, state]),
    ),
  );
}

function lock({ io, settings }: Context, { authority }: AuthorityOptions): Promise<Disposable | undefined> {
  return lockFile(findAuthority(authority, io), { timeoutMs: settings.timeoutMs, signal: io.interrupted });
}

function open(
  { io, console }: Context,
  { authority: file }: AuthorityOptions,
): { readonly path: string; readonly authority: Authority } {
  const path = findAuthority(file, io);
  return { path, authority: readAuthority(path, { env: io.env, warn: (text) => console.warn(text) }) };
}

function save(path: string, authority: Authority, changed: IssuedPass): Authority {
  const others = authority.peers.filter(({ peer }) => peer !== changed.peer);
  const saved = { ...authority, peers: [...others, changed] };
  writeAuthority(path, saved, { replaces: true });
  return saved;
}

/**
 * Serials are timestamps. A revocation therefore also covers passes that are missing in the file. Each serial is greater than all former ones,
 * even if the clock was set back, because nodes with many revocations refuse passes with old serials.
 */
function nextSerial({ peers }: Authority, nowMs: number): number {
  return peers.reduce((next, { serial }) => Math.max(next, serial + 1), Math.floor(nowMs));
}

function isRevoked({ serial, revokedUpTo = -1 }: IssuedPass): boolean {
  return serial <= revokedUpTo;
}

/** Returns the peer id that the text contains, or that of the only peer with a pass whose id begins with it. */
function peerOf(text: string, { peers }: Authority): PeerId {
  const wanted = text.toLowerCase();
  if (isUniqueId(wanted)) return wanted as PeerId;
  const [found, ...others] = peers.filter(({ peer }) => peer.startsWith(wanted));
  if (found !== undefined && others.length === 0) return found.peer;
  throw usage(
    `${found === undefined ? 'no peer' : 'more than one peer'} with a pass begins with "${safeText(text)}"`,
    'mosaik keygen prints the peer id of a node',
  );
}

function rolesText(roles: readonly string[]): string {
  return roles.length === 0 ? 'no roles' : roles.join(', ');
}

function dateText(ms: number): string {
  return new Date(ms).toISOString().slice(0, 16).replace('T', ' ');
}
