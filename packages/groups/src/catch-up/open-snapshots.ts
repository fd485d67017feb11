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
/** Time without a read after which the snapshot of a member is closed, in ms. On a very slow connection, one chunk can take minutes. */
const ABANDONED_MS = 20 * 60_000;

/** The snapshot that a member reads. */
interface SnapshotUse {
  readonly index: LogIndex;
  /** Time of the last read. */
  readonly atMs: number;
  readonly expiry: Timer;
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
    const { index } = newest.meta;
    this.#forget(member);
    if (!this.#open.has(index)) this.#forgetIdle();
    const used = this.#used();
    const isOpened = !this.#open.has(index) && used.size < READERS_MAX;
    if (isOpened) this.#open.set(index, newest);
    const reader = this.#use(this.#open.has(index) ? index : (Math.max(...used) as LogIndex), member);
    await Promise.all([isOpened || newest.close(), this.#closeUnused()]);
    return reader;
  }

  /** Closes the snapshot of a member that has caught up, unless another member reads it. It would keep a copy of the whole state. */
  release(member: string): Promise<void> {
    this.#forget(member);
    return this.#closeUnused();
  }

  /** Releases the snapshot of a member unless it continues to read soon. */
  disconnected(member: string): void {
    const use = this.#uses.get(member);
    if (use === undefined) return;
    use.expiry.cancel();
    this.#uses.set(member, { ...use, expiry: this.#releaseAfter(IDLE_MS, member) });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    for (const member of this.#uses.keys()) this.#forget(member);
    return this.#closeUnused();
  }

  #use(index: LogIndex, member: string): SnapshotReader | undefined {
    const reader = this.#open.get(index);
    if (reader === undefined || this.#isClosed) return undefined;
    this.#forget(member);
    const expiry = this.#releaseAfter(ABANDONED_MS, member);
    this.#uses.set(member, { index, atMs: this.#runtime.now(), expiry });
    return reader;
  }

  #releaseAfter(delayMs: number, member: string): Timer {
    return this.#runtime.setTimer(delayMs, () => void this.release(member));
  }

  #forget(member: string): void {
    this.#uses.get(member)?.expiry.cancel();
    this.#uses.delete(member);
  }

  #forgetIdle(): void {
    const sinceMs = this.#runtime.now() - IDLE_MS;
    for (const [member, { atMs }] of this.#uses) if (atMs < sinceMs) this.#forget(member);
  }

  #used(): Set<LogIndex> {
    return new Set(this.#uses.values().map(({ index }) => index));
  }

  async #closeUnused(): Promise<void> {
    const used = this.#used();
    const unused = [...this.#open].filter(([index]) => !used.has(index));
    for (const [index] of unused) this.#open.delete(index);
    await Promise.all(unused.map(([, reader]) => reader.close()));
  }
}
