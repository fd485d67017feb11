import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname } from 'node:path';
import { isInvite } from 'mosaik';
import { idToBytes, isUniqueId } from 'mosaik/primitives';
import { SecretKey } from 'mosaik/transport';
import { usage } from '../failure.ts';
import type { ProcessIo } from '../io.ts';

/** Permission bits of all users except the owner. */
const OTHERS = 0o077;

/**
 * Reads a secret key from a file that `mosaik keygen` created.
 *
 * @throws {Failure} when the file contains no key. The message does not repeat its content.
 */
export function readSecretKey(path: string, from: SecretSource): SecretKey {
  const text = readSecret(path, from);
  if (isUniqueId(text)) return new SecretKey(idToBytes(text));
  throw usage(`${path} contains no secret key`, MAKE_KEY);
}

/** How secrets are read. */
export interface SecretSource {
  readonly env: ProcessIo['env'];
  readonly warn: (text: string) => void;
  /** Maximum size of the file, in bytes. Default 4096. A larger file is rejected. */
  readonly bytesMax?: number;
  /** What to do if the file cannot be read. Default: create a key. */
  readonly hint?: string;
}

const MAKE_KEY = 'create a key with: mosaik keygen FILE';

/** Reads a secret as text, without surrounding white space. Warns if other users can read the file. */
export function readSecret(path: string, source: SecretSource): string {
  const { env, warn, bytesMax = 4_096, hint = MAKE_KEY } = source;
  try {
    const { mode, size } = statSync(path);
    if (process.platform !== 'win32' && (mode & OTHERS) !== 0 && !isCredential(path, env))
      warn(`other users can read ${path}: chmod 600 ${path}`);
    if (size <= bytesMax) return readFileSync(path, 'utf8').trim();
  } catch (cause) {
    if ([isUniqueId, isInvite].some((is) => is(basename(path))))
      throw usage('a secret was given instead of the path of its file', hint);
    throw usage(`cannot read ${path}: ${(cause as Error).message}`, hint);
  }
  throw usage(`${path} is too large for a secret`);
}

/** Whether a file is a systemd credential. systemd grants access by an access control list, which appears as group permissions. */
function isCredential(path: string, env: ProcessIo['env']): boolean {
  return dirname(path) === env['CREDENTIALS_DIRECTORY'];
}

export interface WriteOptions {
  /** Whether an existing file is replaced. Default false: an existing file is an error. */
  readonly replaces?: boolean;
}

/** Writes a secret to a file that only its owner can read. A file that is replaced also gets these permissions. */
export function writeSecret(path: string, text: string, { replaces = false }: WriteOptions = {}): void {
  if (replaces) replaceFile(path, text, 0o600);
  else {
    writeFileSync(path, `${text}\n`, { mode: 0o600, flag: 'wx', flush: true });
    syncFolderOf(path);
  }
}

/** Replaces a file atomically, or creates it. A process that reads it never sees an incomplete one. */
export function replaceFile(given: string, text: string, mode: number): void {
  // Renaming would replace a symbolic link instead of its target.
  const path = existsSync(given) ? realpathSync(given) : given;
  const next = `${path}.new`;
  // An earlier process may have ended between writing and renaming.
  rmSync(next, { force: true });
  writeFileSync(next, `${text}\n`, { mode, flag: 'wx', flush: true });
  renameSync(next, path);
  syncFolderOf(path);
}

/** Makes a new name of a file survive a loss of power. Windows cannot open folders, and does not need this. */
function syncFolderOf(path: string): void {
  if (process.platform === 'win32') return;
  const folder = openSync(dirname(path), 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
