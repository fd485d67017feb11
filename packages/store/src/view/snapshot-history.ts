import { equalBytes } from '@mosaik/primitives';
import type { SnapshotHead, ViewSnapshot } from '../wire/snapshots.ts';

/** Number of snapshot hashes to remember for comparisons with other nodes. The newest two snapshots are served. */
const REMEMBERED = 16;
const SERVED = 2;

/** The newest snapshots of a view, and the heads of older ones. */
export class SnapshotHistory {
  #heads: readonly SnapshotHead[] = [];
  #served: readonly ViewSnapshot[] = [];

  /** The heads, newest first. */
  get heads(): readonly SnapshotHead[] {
    return this.#heads;
  }

  add(snapshot: ViewSnapshot): void {
    this.#heads = [snapshot.head, ...this.#heads].slice(0, REMEMBERED);
    this.#served = [snapshot, ...this.#served].slice(0, SERVED);
  }

  /** Returns the snapshot with this hash if it is still served, and otherwise the newest one. */
  served(hash: Uint8Array | undefined): ViewSnapshot | undefined {
    return (
      this.#served.find(({ head }) => hash !== undefined && equalBytes(head.hash, hash)) ?? this.#served[0]
    );
  }
}
