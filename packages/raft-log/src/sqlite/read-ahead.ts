import { closeSync, openSync, readSync, statSync } from 'node:fs';

/** Size up to which a file takes few reads in any order. */
const SMALL_BYTES = 4 * 1024 ** 2;
const READ_BYTES = 1024 ** 2;

/**
 * Reads a large database from start to end, so that the cache of the operating system contains it. SQLite verifies it in the order of its
 * tables, which takes 30 times as many accesses to a cold disk.
 *
 * @returns a function that closes the file. Call it only after the database is closed: POSIX releases all locks of a process on a file when the
 * process closes any descriptor of it.
 */
export function readAhead(path: string): () => void {
  if (statSync(path).size <= SMALL_BYTES) return () => {};
  const file = openSync(path, 'r');
  const buffer = Buffer.allocUnsafe(READ_BYTES);
  try {
    while (readSync(file, buffer) > 0);
  } catch {
    // SQLite reports the errors that concern its pages. Windows also refuses to read the bytes that SQLite has locked.
  }
  return () => closeSync(file);
}
