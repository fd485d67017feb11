import { existsSync, lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { InvalidArgumentError } from '@mosaik/primitives';
import { markerPath } from './commit-marker.ts';

/** Names with a special meaning for SQLite or for shells. They would become files of that name. */
const SPECIAL = /^(?:$|:memory:$|file:|\w{2,}:\/\/|~\/)/;
/** Number of links that Linux follows in one path. */
const LINKS_MAX = 40;

/**
 * Returns the absolute path of a database, which does not depend on later changes of the working directory.
 *
 * @throws {InvalidArgumentError} when `path` is not the path of a file.
 */
export function absolutePath(path: string): string {
  if (typeof path === 'string' && !SPECIAL.test(path)) return resolve(path);
  // The URL of a database server may contain a password.
  const given = String(path).includes('://') ? 'a URL' : path;
  const remedy = path === ':memory:' ? { remedy: 'Use memory() to store nothing on disk' } : {};
  throw new InvalidArgumentError(
    'path',
    'must be the path of a file, such as "data/orders.db"',
    given,
    remedy,
  );
}

/**
 * Returns the target of a symbolic link, which need not exist, or the path itself. SQLite follows links, so the marker belongs beside the target.
 * Earlier releases created it beside the link, and such a link is not followed.
 */
export function followLinks(path: string): string {
  if (statusOf(markerPath(path)) !== undefined) return path;
  let target = path;
  for (let count = 0; count < LINKS_MAX && statusOf(target)?.isSymbolicLink(); count++) {
    const link = readlinkSync(target);
    // The operating system must resolve "..", because it may follow a linked folder.
    const next = isAbsolute(link) ? link : `${dirname(target)}/${link}`;
    if (!existsSync(dirname(next))) break;
    target = join(realpathSync.native(dirname(next)), basename(next));
  }
  return target;
}

/** Returns undefined on any error, because opening the database reports it later. */
function statusOf(path: string): ReturnType<typeof lstatSync> {
  try {
    return lstatSync(path);
  } catch {
    return undefined;
  }
}
