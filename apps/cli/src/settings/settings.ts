import { resolve } from 'node:path';
import { type Address, type PeerId, type Preset, presets } from 'mosaik';
import { toError } from 'mosaik/primitives';
import { type NetworkSecret, networkSecret, type SecretKey, secretKey } from 'mosaik/transport';
import { parseDuration } from '../duration.ts';
import { usage } from '../failure.ts';
import type { ProcessIo } from '../io.ts';
import { readSettingsFile, type SettingsFile } from './file.ts';
import { readInvite } from './invite.ts';
import { readSecretKey } from './secret.ts';

/** Options of all commands, as Commander parses them. */
export interface CommonFlags {
  readonly network?: string;
  readonly invite?: string;
  readonly open?: boolean;
  readonly pass?: string;
  readonly requirePasses?: boolean;
  readonly revocations?: string;
  readonly bootstrap?: readonly string[];
  readonly listen?: readonly string[];
  readonly tag?: readonly string[];
  readonly key?: string;
  readonly secretKey?: string;
  readonly preset?: string;
  readonly find?: readonly string[];
  readonly mdns?: boolean;
  readonly metrics?: string;
  readonly config?: string;
  readonly timeout?: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

/** Settings with which a command joins a network. */
export interface Settings {
  readonly network: string;
  /** Path of the invite. */
  readonly inviteFile: string | undefined;
  /** Secrets from `MOSAIK_SECRET` or the invite. Empty without both. */
  readonly secrets: readonly NetworkSecret[];
  /** Authorities from the invite. If there are any, this node needs a pass. */
  readonly authorities: readonly PeerId[];
  /** Path of the file with the membership pass. */
  readonly pass: string | undefined;
  /** Whether other nodes need a pass, if there are authorities. */
  readonly requirePasses: boolean;
  /** Path of the file in which this node saves revocations. */
  readonly revocations: string | undefined;
  /** Whether a network without a secret may reach other machines. */
  readonly isOpen: boolean;
  readonly bootstrap: readonly Address[];
  readonly listen: readonly Address[] | undefined;
  readonly tags: readonly string[];
  readonly secretKey: SecretKey | undefined;
  readonly preset: Preset | undefined;
  /** Finders that search for nodes of the network. */
  readonly find: readonly string[];
  /** Address at which to serve metrics for Prometheus. */
  readonly metrics: string | undefined;
  /** Maximum time to wait for peers and answers. */
  readonly timeoutMs: number;
}

const DEFAULT_NETWORK = 'mosaik';
const DEFAULT_TIMEOUT = '10s';

/**
 * Determines the settings from the command line, the environment, the settings file and the defaults, in this order of priority.
 *
 * @throws {Failure} when a setting is invalid.
 */
export function settingsOf(flags: CommonFlags, io: ProcessIo, warn: (text: string) => void): Settings {
  const { env } = io;
  const file = readSettingsFile(flags.config ?? given(env['MOSAIK_CONFIG']), io);
  const textOf = (name: 'network' | 'invite' | 'preset' | 'metrics'): string | undefined =>
    flags[name] ?? given(env[`MOSAIK_${name.toUpperCase()}`]) ?? file[name];
  const network = textOf('network');
  const isOpen = isOpenBy(flags, env, file.open);
  const inviteFile = textOf('invite');
  const secrets = isOpen || flags.invite !== undefined ? undefined : secretsIn(env);
  const invite = isOpen || secrets ? undefined : readInvite(inviteFile, { network, io, warn });
  const bootstrap = flags.bootstrap ?? listIn(env['MOSAIK_BOOTSTRAP']) ?? file.bootstrap ?? [];
  const listen = flags.listen ?? listIn(env['MOSAIK_LISTEN']) ?? file.listen;
  return {
    network: invite?.name ?? network ?? DEFAULT_NETWORK,
    inviteFile: invite?.file,
    secrets: secrets ?? invite?.secrets ?? [],
    authorities: invite?.authorities ?? [],
    ...membershipFiles(flags, file, io),
    requirePasses: flags.requirePasses ?? true,
    isOpen,
    bootstrap: [...new Set([...bootstrap, ...(invite?.addresses ?? [])])],
    listen,
    tags: flags.tag ?? listIn(env['MOSAIK_TAGS']) ?? file.tags ?? [],
    secretKey: keyOf(flags, file.secretKeyFile, { io, warn }),
    preset: presetOf(textOf('preset')),
    find: findersIn(flags, file, env),
    metrics: textOf('metrics'),
    timeoutMs: timeoutIn(flags.timeout ?? given(env['MOSAIK_TIMEOUT']) ?? DEFAULT_TIMEOUT),
  };
}

/** An invite or a secret has priority over the file. Otherwise such a command would send its data to an open network. */
function isOpenBy({ open, invite }: CommonFlags, env: ProcessIo['env'], inFile = false): boolean {
  const access = invite ?? given(env['MOSAIK_INVITE']) ?? given(env['MOSAIK_SECRET']);
  return open ?? (inFile && access === undefined);
}

/** Reads the secrets of the network from the environment. There is no such option, because other users can see the command line. */
function secretsIn(env: ProcessIo['env']): readonly NetworkSecret[] | undefined {
  try {
    return listIn(env['MOSAIK_SECRET'])?.map(networkSecret);
  } catch (thrown) {
    throw usage(`MOSAIK_SECRET is invalid: ${toError(thrown).message}`);
  }
}

function findersIn(flags: CommonFlags, file: SettingsFile, env: ProcessIo['env']): readonly string[] {
  const names = flags.find ?? listIn(env['MOSAIK_FIND']) ?? file.find ?? [];
  return [...new Set((flags.mdns ?? file.mdns) ? [...names, 'mdns'] : names)];
}

function membershipFiles(
  flags: CommonFlags,
  file: SettingsFile,
  { env, folder }: ProcessIo,
): Pick<Settings, 'pass' | 'revocations'> {
  const fileAt = (path: string | undefined): string | undefined => path && resolve(folder, path);
  return {
    pass: fileAt(flags.pass ?? given(env['MOSAIK_PASS']) ?? file.pass),
    revocations: fileAt(flags.revocations ?? given(env['MOSAIK_REVOCATIONS']) ?? file.revocations),
  };
}

function keyOf(
  flags: CommonFlags,
  inFile: string | undefined,
  { io, warn }: { readonly io: ProcessIo; readonly warn: (text: string) => void },
): SecretKey | undefined {
  if (flags.secretKey !== undefined) {
    warn(
      '--secret-key can be seen by every user of this machine, and is kept in the history: use --key FILE',
    );
    if (flags.key !== undefined) throw usage('--key and --secret-key cannot be combined');
    if (flags.secretKey === '') throw usage('--secret-key is empty');
    return secretKey(flags.secretKey);
  }
  const path = flags.key ?? given(io.env['MOSAIK_SECRET_KEY_FILE']) ?? inFile;
  return path === undefined ? undefined : readSecretKey(resolve(io.folder, path), { env: io.env, warn });
}

function presetOf(text: string | undefined): Preset | undefined {
  if (text === undefined || Object.hasOwn(presets, text)) return text as Preset | undefined;
  throw usage(`unknown preset "${text}"`, `there are ${Object.keys(presets).join(', ')}`);
}

function timeoutIn(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && ms > 0 && ms <= 86_400_000) return ms;
  throw usage(
    `"${text}" is not a valid duration`,
    '--timeout is a number of seconds, or a duration such as 2m, above 0 and up to a day',
  );
}

/** Treats an empty environment variable like a missing one. */
function given(text: string | undefined): string | undefined {
  return text === undefined || text.trim() === '' ? undefined : text.trim();
}

/** Splits a list at commas and white space. */
function listIn(text: string | undefined): readonly string[] | undefined {
  return given(text)?.split(/[\s,]+/);
}
