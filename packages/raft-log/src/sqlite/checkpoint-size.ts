import type { Incarnation } from '../storage.ts';

/**
 * Minimum size of the write-ahead log at which SQLite copies it to the database, in pages of 4 KiB. Writes wait in the meantime: with the default
 * of 1,000 pages several times as long.
 */
const CHECKPOINT_PAGES = 200;
/** Throughput of a small network volume. */
const BYTES_PER_MS = 125_000;
/** Free space that each step of the factor needs. Hundreds of logs may share the disk. */
const FREE_BYTES_PER_FACTOR = 512 * 1024 * 1024;
/** Duration of an fsync at which the three fsyncs of a checkpoint take as long as copying these pages to such a volume, in ms. */
const BALANCED_MS = 2.5;
/** Maximum factor for slower disks. */
const FACTOR_MAX = 8;
/** Number of commits of which the fastest counts as the duration of an fsync. */
const COMMITS = 16;

interface CheckpointedFile {
  freeBytes(): number;
  setPages(pages: number): void;
}

/** Decides at which size the write-ahead log is copied. With slow fsyncs, frequent checkpoints would take most of the disk's time. */
export class CheckpointSize {
  readonly #pagesMin: number;
  readonly #file: CheckpointedFile;
  #factor = 1;
  #commitsMs: number[] = [];

  constructor(incarnation: Incarnation, file: CheckpointedFile) {
    // The members of a group write the same entries, and would otherwise all wait for a checkpoint at the same time.
    this.#pagesMin = CHECKPOINT_PAGES + Math.floor(Number.parseInt(incarnation.slice(0, 2), 16) / 2);
    this.#file = file;
    file.setPages(this.#pagesMin);
  }

  /** Records the duration of a commit, and the size of its data. */
  committed(durationMs: number, bytes: number): void {
    if (this.#commitsMs.push(durationMs - bytes / BYTES_PER_MS) < COMMITS) return;
    const wanted = Math.min(FACTOR_MAX, Math.min(...this.#commitsMs) / BALANCED_MS);
    const allowed = wanted < 2 ? 1 : this.#file.freeBytes() / FREE_BYTES_PER_FACTOR;
    const factor = Math.max(1, Math.floor(Math.min(wanted, allowed)));
    this.#commitsMs = [];
    if (factor !== this.#factor) this.#file.setPages(factor * this.#pagesMin);
    this.#factor = factor;
  }
}
