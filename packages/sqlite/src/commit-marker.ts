/**
 * The commit marker: a small file next to a database that records how many transactions were acknowledged.
 *
 * The write-ahead log of SQLite ends at its first frame with a wrong checksum. A single flipped bit there silently
 * discards all later transactions, and SQLite cannot distinguish that from a write that a crash interrupted. The marker
 * can. It is written after the fsync of each transaction and before the transaction is acknowledged, in place and
 * within one sector. A database that ends before its marker has lost acknowledged data. (Two locations for one record
 * distinguish a crash from damage: Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018,
 * §3.3.)
 *
 * The marker itself is not synced. After a kill it is exact. After a loss of power, or on a full disk, it may be older than the
 * database, but never newer.
 */
import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  statSync,
  writeSync,
} from 'node:fs';
import { dirname, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { DecodeError } from '@mosaik/primitives';
import { FailureError, failureOf } from './failure.ts';
import { PRIVATE_MODE } from './private-file.ts';

const MAGIC = 'mosaik log mark\n';
/** Offsets of the fields. The length is fixed, so that the marker can be written in place. */
const AT = { checksum: 0, magic: 4, format: 20, owner: 24, sequence: 40, end: 48 } as const;

/** Content of a marker. */
export interface CommitMarkerContent {
  readonly format: number;
  /** Random identifier that is stored in both the database and the marker: 16 bytes in hexadecimal. */
  readonly owner: string;
  /** Number of the last acknowledged transaction. */
  readonly sequence: number;
}

export function markerPath(path: string): string {
  return `${path}-mark`;
}

/**
 * Reads the marker of a database. Returns undefined if there is none, or if it is empty because of a crash during its
 * creation.
 *
 * @throws {FailureError} if it is damaged.
 */
export function readMarker(path: string): CommitMarkerContent | undefined {
  if (isBlank(path)) return undefined;
  try {
    return decodeMark(readFileSync(markerPath(path)));
  } catch (thrown) {
    if (thrown instanceof DecodeError) {
      throw new FailureError({ kind: 'damaged', detail: `${markerPath(path)}: ${thrown.message}` });
    }
    throw thrown;
  }
}

function isBlank(path: string): boolean {
  return !existsSync(markerPath(path)) || statSync(markerPath(path)).size === 0;
}

function decodeMark(bytes: Buffer): CommitMarkerContent {
  if (bytes.length !== AT.end)
    throw new DecodeError('malformed', `it has ${bytes.length} bytes instead of ${AT.end}`);
  if (crc32(bytes.subarray(AT.magic)) !== bytes.readUInt32BE(AT.checksum))
    throw new DecodeError('malformed', 'its checksum is wrong');
  if (bytes.toString('latin1', AT.magic, AT.format) !== MAGIC)
    throw new DecodeError('malformed', 'the file is not a commit marker');
  return {
    format: bytes.readUInt32BE(AT.format),
    owner: bytes.toString('hex', AT.owner, AT.sequence),
    sequence: Number(bytes.readBigUInt64BE(AT.sequence)),
  };
}

function encodeMark({ format, owner, sequence }: CommitMarkerContent): Buffer {
  const bytes = Buffer.alloc(AT.end);
  bytes.write(MAGIC, AT.magic, 'latin1');
  bytes.writeUInt32BE(format, AT.format);
  bytes.write(owner, AT.owner, 'hex');
  bytes.writeBigUInt64BE(BigInt(sequence), AT.sequence);
  bytes.writeUInt32BE(crc32(bytes.subarray(AT.magic)), AT.checksum);
  return bytes;
}

/** Writes a marker. */
export class CommitMarker {
  /** Absolute path of the database. */
  readonly #path: string;
  readonly #file: number;
  readonly #content: Omit<CommitMarkerContent, 'sequence'>;
  /** Number of the database's file at the first write. */
  #inode: bigint | undefined;

  /** Opens the marker, or durably creates it. `onMade` is called when a new file exists and is still empty. */
  constructor(path: string, content: CommitMarkerContent, onMade: () => void = () => {}) {
    const isNew = isBlank(path);
    this.#content = content;
    this.#path = resolve(path);
    this.#file = openSync(markerPath(path), isNew ? 'w' : 'r+', PRIVATE_MODE);
    try {
      if (isNew) onMade();
      if (!isNew) {
        this.write(content.sequence);
        return;
      }
      this.#write(content.sequence);
      fsyncSync(this.#file);
      syncFolderOf(path);
    } catch (thrown) {
      this.close();
      throw thrown;
    }
  }

  /**
   * @throws {FailureError} if the database or the marker was deleted. The operating system keeps a deleted file until it is closed, so SQLite
   * would continue to write data that no later process can find.
   */
  write(sequence: number): void {
    try {
      this.#write(sequence);
    } catch (thrown) {
      // ZFS and Btrfs need free space even for a write in place. The transaction is durable, and the marker stays older.
      if (failureOf(thrown).kind !== 'full') throw thrown;
    }
  }

  #write(sequence: number): void {
    if (this.#isDeleted())
      throw new FailureError({
        kind: 'io',
        detail: 'the file was deleted or moved while this process was using it',
      });
    const bytes = encodeMark({ ...this.#content, sequence });
    // Without the length, Bun ignores the position and appends.
    writeSync(this.#file, bytes, 0, bytes.length, 0);
  }

  /**
   * Avoids reading the status of the marker. Since Linux 6.13, that gives the next write to the marker an exact time, and thereby a new time
   * to the write-ahead log. Each fsync would then also commit the journal of the file system, which takes two to three times as long.
   */
  #isDeleted(): boolean {
    const database = statSync(this.#path, { bigint: true, throwIfNoEntry: false });
    if (database === undefined || !existsSync(markerPath(this.#path))) return true;
    this.#inode ??= database.ino;
    // Both files may have been replaced, but some file systems also change the numbers of files.
    return database.ino !== this.#inode && fstatSync(this.#file).nlink === 0;
  }

  close(): void {
    closeSync(this.#file);
  }
}

const IS_WINDOWS = process.platform === 'win32';

/**
 * Makes the content of a file durable, if the file exists. A process that was killed may have written data without
 * syncing it. That data is recovered and used, so it must not be lost later.
 */
export function syncFile(path: string): void {
  if (!existsSync(path)) return;
  // Windows only syncs files that are open for writing.
  const file = openSync(path, IS_WINDOWS ? 'r+' : 'r');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Makes created, renamed and deleted files in a folder durable. Windows cannot sync folders, and does not need this. */
export function syncFolderOf(path: string): void {
  if (!IS_WINDOWS) syncFile(dirname(path));
}
