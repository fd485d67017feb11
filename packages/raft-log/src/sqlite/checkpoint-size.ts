import type { Incarnation } from '../storage.ts';

/**
 * Minimum size of the write-ahead log at which SQLite copies it to the database, in pages of 4 KiB. Writes wait in the meantime: with the default
 * of 1,000 pages several times as long.
 */
const CHECKPOINT_PAGES = 200;
/** Duration of an fsync at which the three fsyncs of a checkpoint take as long as copying these pages at 125 MB/s, in ms. */
const BALANCED_MS = 2.5;
/** Maximum factor for slower disks. */
const FACTOR_MAX = 8;
/** Number of commits of which the fastest counts as the duration of an fsync. */
const COMMITS = 16;

/** Decides at which size the write-ahead log is copied. With slow fsyncs, frequent checkpoints would take most of the disk's time. */
export class CheckpointSize {
  readonly #pagesMin: number;
  readonly #setPages: (pages: number) => void;
  #factor = 1;
  #commitsMs: number[] = [];

  constructor(incarnation: Incarnation, setPages: (pages: number) => void) {
    // The members of a group write the same entries, and would otherwise all wait for a checkpoint at the same time.
    this.#pagesMin = CHECKPOINT_PAGES + Math.floor(Number.parseInt(incarnation.slice(0, 2), 16) / 2);
    this.#setPages = setPages;
    setPages(this.#pagesMin);
  }

  /** Records the duration of a commit. */
  committed(durationMs: number): void {
    if (this.#commitsMs.push(durationMs) < COMMITS) return;
    const factor = Math.min(FACTOR_MAX, Math.floor(Math.min(...this.#commitsMs) / BALANCED_MS) || 1);
    this.#commitsMs = [];
    if (factor !== this.#factor) this.#setPages(factor * this.#pagesMin);
    this.#factor = factor;
  }
}
