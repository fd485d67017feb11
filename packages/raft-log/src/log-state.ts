import type { GroupId } from '@mosaik/primitives';
import type { Entry, HardState, LogIndex, LogPosition, Term } from '@mosaik/raft';
import { firstBytes } from './batch.ts';
import { copyEntry, EntryMemory } from './entry-memory.ts';
import { LogPrunedError } from './errors.ts';
import { LogMetadata } from './log-metadata.ts';
import type { SnapshotRecord } from './snapshot-codec.ts';
import type { Incarnation, LogBatch, ReadRange, RecoveredLog } from './storage.ts';

/** A snapshot with all its chunks. */
export interface KeptSnapshot extends SnapshotRecord {
  readonly chunks: readonly Uint8Array[];
}

/** The complete state of a log in memory. */
export class LogState {
  readonly group: GroupId;
  readonly incarnation: Incarnation;
  readonly shape: LogMetadata;
  #hardState: HardState = { term: 0 as Term, vote: undefined };
  #commit = 0 as LogIndex;
  #addresses: readonly string[] | undefined;
  /** Invariant: contains exactly the entries after `shape.base`. */
  #entries: Entry[] = [];
  #memory = new EntryMemory();
  #snapshot: KeptSnapshot | undefined;

  /** @param start the beginning of a log that is restored. Its entries are appended afterwards. */
  constructor(
    group: GroupId,
    incarnation: Incarnation,
    start?: { readonly base: LogPosition; readonly snapshot: KeptSnapshot | undefined },
  ) {
    this.group = group;
    this.incarnation = incarnation;
    this.#snapshot = start?.snapshot;
    this.shape = new LogMetadata(
      start && { base: start.base, lastIndex: start.base.index, runs: [], snapshot: start.snapshot?.meta },
    );
  }

  get recovered(): RecoveredLog {
    const { base, last, snapshot } = this.shape;
    const commit = Math.min(this.#commit, last.index) as LogIndex;
    return { hardState: this.#hardState, commit, base, last, snapshot, addresses: this.#addresses };
  }

  get snapshot(): KeptSnapshot | undefined {
    return this.#snapshot;
  }

  append(batch: LogBatch): void {
    this.shape.append(batch);
    const { hardState, truncateFrom, entries, commit, addresses } = batch;
    if (hardState !== undefined) this.#hardState = hardState;
    if (truncateFrom !== undefined) this.#entries.length = truncateFrom - this.shape.base.index - 1;
    for (const entry of entries ?? []) this.#entries.push(this.#memory.keep(entry));
    if (commit !== undefined && commit > this.#commit) this.#commit = commit;
    if (addresses !== undefined) this.#addresses = addresses;
  }

  /**
   * Reads entries.
   *
   * @throws {LogPrunedError} if the first one was pruned.
   */
  read({ from, to, maxBytes }: ReadRange, where: string): readonly Entry[] {
    const { base } = this.shape;
    if (from <= base.index) throw new LogPrunedError(where, base.index);
    const first = base.index + 1;
    return firstBytes(this.#entries.slice(from - first, Math.max(to - first + 1, 0)), maxBytes).map(
      copyEntry,
    );
  }

  adopt(snapshot: KeptSnapshot): void {
    const { meta } = snapshot;
    const holdsLog = this.shape.holds(meta);
    this.shape.adopt(meta);
    if (!holdsLog) {
      this.#entries = [];
      this.#memory.releaseUpTo(Number.POSITIVE_INFINITY);
    }
    this.#snapshot = snapshot;
    if (this.#commit < meta.index) this.#commit = meta.index;
  }

  /** Frees the entries and the snapshot, even if a closed log still refers to this state. It must not be used afterwards. */
  discard(): void {
    this.#entries = [];
    this.#memory = new EntryMemory();
    this.#snapshot = undefined;
  }

  /** Removes entries up to an index. Returns false if they were already removed. */
  prune(upTo: LogIndex): boolean {
    const first = this.shape.base.index + 1;
    if (!this.shape.prune(upTo)) return false;
    this.#entries.splice(0, upTo - first + 1);
    this.#memory.releaseUpTo(upTo);
    return true;
  }
}
