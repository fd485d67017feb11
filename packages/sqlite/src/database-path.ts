import { lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { InvalidArgumentError } from '@mosaik/primitives';
import { markerPath } from './commit-marker.ts';

/** Names with a special meaning for SQLite or for shells. They would become files of that name. */
const SPECIAL = /^(?:$|:memory:$|file:|~\/)/;
/** Number of links that Linux follows in one path. */
const LINKS_MAX = 40;

/**
 * Returns the absolute path of a database, which does not depend on later changes of the working directory.
 *
 * @throws {InvalidArgumentError} when `path` is not the path of a file.
 */
export function absolutePath(path: string): string {
  if (typeof path === 'string' && !SPECIAL.test(path)) return resolve(path);
  throw new InvalidArgumentError('path', 'must be the path of a file, such as "data/orders.db"', path, {
    remedy: path === ':memory:' ? 'Use memory() to store nothing on disk' : 'Convert URLs and "~" to paths',
  });
}

/**
 * Returns the target of a symbolic link, which need not exist, or the path itself. SQLite follows links, so the marker belongs beside the target.
 * Earlier releases created it beside the link, and such a link is not followed.
 */
export function followLinks(path: string): string {
  if (statusOf(markerPath(path)) !== undefined) return path;
  let target = path;
  for (let count = 0; count < LINKS_MAX && statusOf(target)?.isSymbolicLink(); count++)
    target = resolve(realpathSync(dirname(target)), readlinkSync(target));
  return target;
}

/** Opening the database reports all errors. */
function statusOf(path: string): ReturnType<typeof lstatSync> {
  try {
    return lstatSync(path);
  } catch {
    return undefined;
  }
}
