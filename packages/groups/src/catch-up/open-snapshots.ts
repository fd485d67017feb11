import type { Runtime, Timer } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import type { LogStorage, SnapshotReader } from '@mosaik/raft-log';

/** Maximum number of snapshots that are open at once. */
const READERS_MAX = 3;
/**
 * A member that has not read for this time is considered finished. It exceeds the longest time that a member waits for
 * answers.
 */
const IDLE_MS = 60_000;
/** Time without any read after which all snapshots are closed, in ms. On a very slow connection, one chunk can take minutes. */
const ABANDONED_MS = 20 * 60_000;

/** The snapshot that a member reads. */
interface SnapshotUse {
  readonly index: LogIndex;
  readonly atMs: number;
}

/**
 * The snapshots that other members are reading. They stay readable when newer ones replace them. At the limit, further
 * members receive the newest of the open snapshots: an older one is better than closing one that a member has half
 * fetched.
 */
export class OpenSnapshots {
  readonly #runtime: Runtime;
  readonly #log: LogStorage;
  readonly #open = new Map<LogIndex, SnapshotReader>();
  /** By member id. Each member reads one snapshot at a time. */
  readonly #uses = new Map<string, SnapshotUse>();
  #expiry: Timer | undefined;
  #isClosed = false;

  constructor(runtime: Runtime, log: LogStorage) {
    this.#runtime = runtime;
    this.#log = log;
  }

  /** The snapshot at an index, if it still exists. */
  async at(index: LogIndex, member: string): Promise<SnapshotReader | undefined> {
    if (!this.#open.has(index)) await this.newest(member);
    return this.#use(index, member);
  }

  /** The newest snapshot within the limit. The member's previous snapshot is released. */
  async newest(member: string): Promise<SnapshotReader | undefined> {
    const newest = await this.#log.openSnapshot();
    if (newest === undefined) return undefined;
    this.#uses.delete(member);
    const unused = this.#unused();
    if (this.#open.has(newest.meta.index) || (this.#open.size >= READERS_MAX && unused === undefined)) {
      await newest.close();
      return this.#use(Math.max(...this.#open.keys()) as LogIndex, member);
    }
    this.#open.set(newest.meta.index, newest);
    this.#use(newest.meta.index, member);
    if (unused !== undefined) await this.#close(unused);
    return newest;
  }

  /** Closes the snapshot of a member that has caught up, unless another member reads it. It would keep a copy of the whole state. */
  async release(member: string): Promise<void> {
    const index = this.#uses.get(member)?.index;
    this.#uses.delete(member);
    if (index !== undefined && !this.#uses.values().some((use) => use.index === index))
      await this.#close(index);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#expiry?.cancel();
    return this.#releaseAll();
  }

  async #releaseAll(): Promise<void> {
    this.#uses.clear();
    await Promise.all([...this.#open.keys()].map((index) => this.#close(index)));
  }

  #use(index: LogIndex, member: string): SnapshotReader | undefined {
    const reader = this.#open.get(index);
    if (reader === undefined) return undefined;
    this.#uses.set(member, { index, atMs: this.#runtime.now() });
    this.#expiry?.cancel();
    if (!this.#isClosed) this.#expiry = this.#runtime.setTimer(ABANDONED_MS, () => void this.#releaseAll());
    return reader;
  }

  async #close(index: LogIndex): Promise<void> {
    const reader = this.#open.get(index);
    this.#open.delete(index);
    await reader?.close();
  }

  /** Index of the oldest snapshot that no member reads any more. */
  #unused(): LogIndex | undefined {
    const sinceMs = this.#runtime.now() - IDLE_MS;
    for (const [member, { atMs }] of this.#uses) if (atMs < sinceMs) this.#uses.delete(member);
    const used = new Set([...this.#uses.values()].map(({ index }) => index));
    const unused = [...this.#open.keys()].filter((index) => !used.has(index));
    return unused.length === 0 ? undefined : (Math.min(...unused) as LogIndex);
  }
}
