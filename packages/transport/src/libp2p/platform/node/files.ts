import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { open, readFile, readlink, realpath, rename, rm, stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { InvalidArgumentError } from '@mosaik/primitives';
import type { StateFile } from '../../state-file.ts';

/** Number of links that Linux follows in one path. */
const LINKS_MAX = 40;
/** Prefixes of socket names that are not files. The operating system releases such a name when its process ends. */
const LOCK_PREFIXES: Partial<Record<NodeJS.Platform, string>> = { linux: '\0', win32: '\\\\.\\pipe\\' };

/** False in browsers, so that bundlers leave out the code that follows files. */
export const HAS_FILES: boolean = true;

/** Returns a path that does not depend on later changes of the working directory. */
export const absolutePath: (path: string) => string = resolve;

/** Reads a file. Resolves with undefined when it does not exist. */
export async function readBytes(path: string): Promise<Uint8Array | undefined> {
  await requireRegular(path);
  try {
    return await readFile(path);
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw thrown;
  }
}

/** Reads a text file. */
export function readText(path: string): Promise<string> {
  return readFile(path, 'utf8');
}

/** Stores a text in a file that only its owner can read. The folder must exist. */
export function stateFile(given: string): StateFile {
  if (typeof given !== 'string' || ['', ':memory:'].includes(given))
    throw new InvalidArgumentError('stateFile', 'must be the path of a file', given);
  const path = absolutePath(given);
  return {
    async read() {
      const bytes = await readBytes(path);
      return bytes && new TextDecoder().decode(bytes);
    },
    write: (text) => replaceFile(path, text),
    // Locks are not available everywhere. Reading and writing report the problems of the path.
    lock: () =>
      reserveSocketName(path).catch(({ code }) => (code === 'EADDRINUSE' ? undefined : async () => {})),
  };
}

/** Listens on a socket that is named after a file, because Node cannot lock files. Returns a function that releases the name. */
async function reserveSocketName(given: string): Promise<() => Promise<void>> {
  const prefix = LOCK_PREFIXES[process.platform];
  if (prefix === undefined) return async () => {};
  const path = await followLinks(given);
  const folder = await realpath(dirname(path));
  // Containers can have different folders at the same path.
  const { dev, ino } = await stat(folder, { bigint: true });
  const name = createHash('sha256')
    .update([dev, ino, folder, basename(path)].join())
    .digest('hex');
  const server = createServer((socket) => socket.destroy()).unref();
  await once(server.listen({ path: `${prefix}mosaik-${name}`, exclusive: true }), 'listening');
  server.on('error', () => {});
  return () => new Promise((resolve) => server.close(() => resolve()));
}

/** Replaces the content of a file atomically. Only the owner of the process can read the file. Resolves when the content is durable. */
export async function replaceFile(given: string, content: string | Uint8Array): Promise<void> {
  const path = await followLinks(given);
  await requireRegular(path);
  const next = `${path}.next`;
  // An existing file would keep its permissions, and a link would be followed.
  await rm(next, { force: true });
  await writeThrough(next, content);
  await rename(next, path).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'EBUSY') throw cause;
    throw new Error(`${path} cannot be replaced. In a container, mount its folder instead of the file`, {
      cause,
    });
  });
  // Makes the rename durable. Windows cannot open folders, and does not need this.
  if (process.platform !== 'win32') await syncFolder(dirname(path));
}

/** Returns the target of a symbolic link, which need not exist, or the path itself. Renaming would replace the link, and leave its target outdated. */
async function followLinks(path: string, left = LINKS_MAX): Promise<string> {
  const target = await readlink(path).catch(() => undefined);
  if (target === undefined || left === 0) return path;
  // The operating system must resolve "..", because it may follow a linked folder.
  const next = isAbsolute(target) ? target : `${dirname(path)}/${target}`;
  return await followLinks(join(await realpath(dirname(next)), basename(next)), left - 1);
}

/** A device such as /dev/null would be replaced by a file, and reading a pipe would not end. */
async function requireRegular(path: string): Promise<void> {
  const status = await stat(path).catch(() => undefined);
  if (status?.isFile() === false) throw new Error(`${path} is not a regular file`);
}

async function writeThrough(path: string, content: string | Uint8Array): Promise<void> {
  await using file = await open(path, 'wx', 0o600);
  await file.writeFile(content);
  await file.sync();
}

async function syncFolder(path: string): Promise<void> {
  await using folder = await open(path, 'r');
  await folder.sync();
}
