import { accessSync, closeSync, constants, existsSync, openSync } from 'node:fs';

/** File mode that allows only the owner to read and write. */
export const PRIVATE_MODE = 0o600;

/**
 * Creates a database file that only its owner can read, unless it already exists. SQLite itself would create it
 * readable for all users. Its `-wal` and `-shm` files get the permissions of the database.
 *
 * @throws an error of the file system if this process cannot write to the file. SQLite would open it for reading, and fail later with an
 * error that does not name the reason.
 */
export function createPrivateFile(path: string): void {
  // Closing any descriptor of a file releases all locks that this process has on it, also those of SQLite.
  if (existsSync(path)) accessSync(path, constants.R_OK | constants.W_OK);
  else closeSync(openSync(path, 'a', PRIVATE_MODE));
}
