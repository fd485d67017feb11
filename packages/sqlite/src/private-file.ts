import { accessSync, closeSync, constants, existsSync, linkSync, openSync, rmSync, statSync } from 'node:fs';
import { threadId } from 'node:worker_threads';

/** File mode that allows only the owner to read and write. */
export const PRIVATE_MODE = 0o600;

/**
 * Creates a database file that only its owner can read, unless it already exists. SQLite itself would create it
 * readable for all users. Its `-wal` and `-shm` files get the permissions of the database.
 *
 * It does not open an existing file, because closing any descriptor of a file releases all locks that this process has on it.
 *
 * @throws an error of the file system if this process cannot write to the file. SQLite would open it for reading, and fail later with an
 * error that does not name the reason.
 */
export function createPrivateFile(path: string): void {
  if (!existsSync(path)) createByLink(path);
  if (existsSync(path) && statSync(path).isFile()) accessSync(path, constants.R_OK | constants.W_OK);
  else closeSync(openSync(path, 'a', PRIVATE_MODE));
}

/** The file gets its name only after it was closed, because another thread may lock it at once. */
function createByLink(path: string): void {
  const temporary = `${path}-new-${process.pid}-${threadId}`;
  try {
    closeSync(openSync(temporary, 'wx', PRIVATE_MODE));
    try {
      linkSync(temporary, path);
    } finally {
      rmSync(temporary);
    }
  } catch {
    // Another thread was faster, or the file system has no hard links. Opening the path reports all other errors.
  }
}
