import { statfsSync } from 'node:fs';

/** The size of a file system, and the part that a process without privileges can still use. */
export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

const UNKNOWN: DiskSpace = { totalBytes: Number.POSITIVE_INFINITY, freeBytes: Number.POSITIVE_INFINITY };

/** Returns infinite sizes if the file system of the path reports none. SQLite still reports when it is full. */
export function diskSpaceAt(path: string): DiskSpace {
  try {
    const { blocks, bavail, bsize } = statfsSync(path);
    return blocks > 0 ? { totalBytes: blocks * bsize, freeBytes: bavail * bsize } : UNKNOWN;
  } catch {
    return UNKNOWN;
  }
}
