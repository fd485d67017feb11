import { closeSync, openSync, readSync } from 'node:fs';
import { DecodeError, toError } from '@mosaik/primitives';

/** The kinds of failures of a database, independent of its content. */
export type FailureKind = 'locked' | 'format' | 'damaged' | 'full' | 'io';

/** A failure as plain data, as the worker sends it. */
export interface SqliteFailure {
  readonly kind: FailureKind;
  readonly detail: string;
}

/** Thrown inside the worker for failures that SQLite does not detect itself. */
export class FailureError<F extends { readonly kind: string } = SqliteFailure> extends Error {
  readonly failure: F;

  constructor(failure: F) {
    super(failure.kind);
    this.failure = failure;
  }
}

/** Result codes of SQLite. Its extended codes have the same lowest byte. */
const KIND_BY_CODE: ReadonlyMap<number, FailureKind> = new Map([
  [5, 'locked'],
  [6, 'locked'],
  [11, 'damaged'],
  [13, 'full'],
  [26, 'damaged'],
]);

/** Codes of the file system for a path that cannot be written. */
const REFUSED: ReadonlySet<string> = new Set(['EACCES', 'EISDIR', 'ENOENT', 'ENOTDIR', 'EPERM', 'EROFS']);

const SQLITE_CANTOPEN = 14;
const SQLITE_READONLY = 8;
export const SQLITE_ERROR = 1;

/** SQLite treats a database as read-only if this byte of its header exceeds the maximum (Database File Format, section 1.3.3). */
const WRITE_VERSION_OFFSET = 18;
const WRITE_VERSION_MAX = 2;

/** The beginnings of SQLite's messages. In Deno, errors of `exec` and of the constructor have no result code. */
const CODE_BY_MESSAGE: readonly (readonly [string, number])[] = [
  ['cannot rollback', SQLITE_ERROR],
  ['unsupported file format', SQLITE_ERROR],
  ['database is locked', 5],
  ['attempt to write a readonly database', SQLITE_READONLY],
  ['database disk image is malformed', 11],
  ['malformed database schema', 11],
  ['database or disk is full', 13],
  ['unable to open database file', SQLITE_CANTOPEN],
  ['file is not a database', 26],
];

/** Returns SQLite's result code of an error, or 0 for other errors. */
export function resultCodeOf(thrown: unknown): number {
  const { errcode, message }: Error & { errcode?: number } = toError(thrown);
  return errcode ?? CODE_BY_MESSAGE.find(([start]) => message.startsWith(start))?.[1] ?? 0;
}

/**
 * Converts an error that occurred while opening a database that is known to be valid. If SQLite then reports an unknown
 * format, the header of the file was damaged.
 */
export function failureOfValidDatabase(path: string, thrown: unknown): SqliteFailure {
  const failure = failureOf(thrown);
  const code = resultCodeOf(thrown) & 0xff;
  // SQLite has one code for a damaged header and for a missing permission.
  const isDamage = code === SQLITE_ERROR || (code === SQLITE_READONLY && forbidsWriting(path));
  return isDamage ? { kind: 'damaged', detail: toError(thrown).message } : failure;
}

/** Whether the header of a database has an unknown write version. The database must be closed, because closing a file releases its locks. */
function forbidsWriting(path: string): boolean {
  const version = new Uint8Array(1);
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    readSync(file, version, { position: WRITE_VERSION_OFFSET });
    return (version[0] as number) > WRITE_VERSION_MAX;
  } catch {
    return false;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Converts an error of SQLite, the file system or a decoder to a failure. */
export function failureOf(thrown: unknown): SqliteFailure {
  const error = toError(thrown);
  if (error instanceof DecodeError) return { kind: 'damaged', detail: error.message };
  const { code } = error as { code?: string };
  const kind = code === 'ENOSPC' ? 'full' : KIND_BY_CODE.get(resultCodeOf(error) & 0xff);
  return { kind: kind ?? 'io', detail: describe(error) };
}

/** Returns the message of an error, with a remedy for those that users can solve. */
export function describe(error: Error): string {
  const { code } = error as { code?: string };
  if (/\bE[MN]FILE\b/.test(error.message))
    return `${error.message}. This process has too many open files. Raise its limit (ulimit -n, or LimitNOFILE of systemd)`;
  const isRefused =
    resultCodeOf(error) === SQLITE_CANTOPEN ||
    (resultCodeOf(error) & 0xff) === SQLITE_READONLY ||
    (code !== undefined && REFUSED.has(code));
  if (!isRefused) return error.message;
  const remedy = 'Its folder must exist, and this user must be able to write to both';
  // SQLite does not report why the system has refused a file.
  const limits =
    resultCodeOf(error) === SQLITE_CANTOPEN
      ? '. Also check the limit of open files (ulimit -n), and the free inodes'
      : '';
  return `the file cannot be opened (${error.message}). ${remedy}${limits}`;
}
