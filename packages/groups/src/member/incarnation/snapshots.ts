import { createLog, type Runtime, type Timer, toError } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import type { LogStorage } from '@mosaik/raft-log';
import type { Applier } from '@mosaik/state-machine/applier';
import type { RetentionLeases } from '../../catch-up/retention-leases.ts';
import type { Replica } from '../../driver/replica.ts';
import { type ConsensusSettings, SNAPSHOT_EVERY } from '../../options.ts';
import type { Lineage } from '../../wire/lineage.ts';
import { EntrySizes } from './entry-sizes.ts';
import { ENTRY_BYTES, type LogMark, LogMemory } from './log-memory.ts';
import { type Capture, writeSnapshot } from './log-recovery.ts';
import { LongLog } from './long-log.ts';
import { SnapshotPacer } from './snapshot-pacer.ts';
import { StateSize } from './state-size.ts';

const log = createLog('groups:snapshots');

/**
 * A snapshot is due after `snapshotEvery` entries, or after this size of entries, because a member applies them again when it restarts. It
 * writes the whole state, so both limits grow with a state of more than twice this size. With the default options, snapshots therefore write
 * less than 7 KB for each entry. SQLite itself writes 13 KB for a small entry.
 */
const LOG_BYTES = 16 * 1024 ** 2;

/**
 * Size of the entries that are kept for members that catch up, or twice the state if that is more. A member can only
 * catch up if it fetches faster than the log grows, so the log grows by less than the state while that is fetched.
 */
const FETCHED_BYTES = 256 * 1024 ** 2;

/**
 * Number of steps of about 10 ms that reading the state may take at each `snapshotEvery` entries. A state of many small objects needs more, although
 * its snapshot is small. Such snapshots are rarer, by up to the second number.
 */
const CAPTURE_STEPS = 8;
const CAPTURE_FACTOR_MAX = 32;

/** Share of a large state that retained entries may take beyond `retainEntries`. A member that has missed them would fetch the whole state. */
const RETAINED_SHARE = 1 / 8;

/** Interval at which a member tries again to remove entries that another member is fetching, in ms. */
const PRUNE_RETRY_MS = 10_000;

interface SnapshotsOptions {
  readonly runtime: Runtime;
  readonly log: LogStorage;
  readonly lineage: Lineage;
  readonly replica: Replica;
  readonly applier: Applier<unknown, unknown, unknown>;
  readonly settings: ConsensusSettings;
  /** Size of the snapshot in the log, in bytes. */
  readonly bytes: number;
  /** Leases on entries that other members are fetching from this one. */
  readonly leases: RetentionLeases;
  readonly fail: (error: Error) => void;
  /** Called when `isSwitchStored` has become true. */
  readonly onSwitchStored: () => void;
}

/** Takes snapshots regularly and prunes the entries that they cover. Only one snapshot is written at a time. */
export class Snapshots {
  readonly #options: SnapshotsOptions;
  /** Index of the snapshot with which the member has started. The size of earlier entries is unknown. */
  readonly #openedIndex: number;
  #isLocked = false;
  #isClosing = false;
  #lastIndex: number;
  /** Index of the newest snapshot that is complete. */
  #storedIndex: number;
  /** Size of the newest snapshot, in bytes. */
  #bytes: number;
  /** Number of steps of about 10 ms in which this member read the state for its last snapshot. */
  #captureSteps = 0;
  /** `appliedBytes` and `appliedWeight` of the replica at the time of the newest snapshot. */
  #appliedBytes = 0;
  #appliedWeight = 0;
  /** The snapshots whose entries are not pruned yet, with `appliedBytes` of the replica at that time. */
  #recent: readonly LogMark[] = [];
  #writing: Promise<void> = Promise.resolve();
  /** Entries up to this index have been pruned. */
  #pruned = 0;
  /** Undefined if the log is on disk or closed. */
  #memory: LogMemory | undefined;
  readonly #size: StateSize;
  readonly #entrySizes = new EntrySizes();
  readonly #longLog: LongLog;
  #retry: Timer | undefined;
  taken = 0;

  constructor(options: SnapshotsOptions) {
    this.#options = options;
    this.#lastIndex = options.applier.applied.index;
    this.#storedIndex = this.#lastIndex;
    this.#openedIndex = this.#lastIndex;
    this.#bytes = options.bytes;
    this.#size = new StateSize(options, () => this.takeMissed());
    this.#longLog = new LongLog(options);
    if (options.log.durability === 'memory')
      this.#memory = new LogMemory(options.runtime, () => this.takeMissed());
  }

  /** Index of the newest snapshot. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** Whether a snapshot contains the last version switch. A program without the earlier version can only start from such a log. */
  get isSwitchStored(): boolean {
    return this.#options.applier.versionSince <= this.#storedIndex;
  }

  /** Size of the entries that can be applied before a snapshot is due, in bytes. Not above 0 if it is due. */
  get bytesLeft(): number {
    const applied = this.#options.replica.appliedWeight - this.#appliedWeight;
    return LOG_BYTES * this.#factor - applied;
  }

  /** Factor by which the state is larger than one for which the limits are suitable. At least 1. */
  get #factor(): number {
    return Math.max(1, this.#bytes / 2 / LOG_BYTES);
  }

  /** Number of entries between snapshots. With a power of two, members whose snapshots have different sizes still use mostly the same indices. */
  get #every(): number {
    const factor = Math.max(this.#factor, Math.min(this.#captureSteps / CAPTURE_STEPS, CAPTURE_FACTOR_MAX));
    return this.#options.settings.snapshotEvery * 2 ** Math.floor(Math.log2(factor));
  }

  /** Index up to which entries are removed early, because the process needs their memory or most of their data was deleted. */
  get #unneeded(): number {
    return Math.max(this.#memory?.unneeded ?? 0, this.#size.unneeded);
  }

  /** Whether a snapshot is due at once: entries need an earlier version of the state machine, or are to be removed early. */
  get #isOverdue(): boolean {
    return Math.max(this.#options.applier.versionSince, this.#unneeded) > this.#lastIndex;
  }

  /** Prevents new snapshots until the returned object is disposed. Returns undefined while a snapshot is being written. */
  lock(): Disposable | undefined {
    if (this.#isLocked) return undefined;
    this.#isLocked = true;
    return {
      [Symbol.dispose]: () => {
        this.#isLocked = false;
      },
    };
  }

  /**
   * Takes a snapshot if one is due. All members take them at the same indices, so that a member can fetch one snapshot from several others.
   */
  applied(index: LogIndex): void {
    const { replica, applier } = this.#options;
    const mark = { index, appliedBytes: replica.appliedBytes + ENTRY_BYTES * replica.appliedEntries };
    this.#memory?.applied(mark, this.#bytes);
    this.#entrySizes.applied(mark);
    this.#size.changed();
    // The size of a snapshot is unknown while it is being written. If snapshots are meant to be rare, there are no early ones.
    if (!this.#isLocked && this.#every <= SNAPSHOT_EVERY)
      this.#longLog.applied(replica.appliedBytes - this.#appliedBytes, this.#bytes);
    if (!this.#isDue(index)) return;
    if (this.#isLocked || replica.isBusyWithSnapshot || applier.applied.index !== index) return;
    const meta = replica.snapshotAt(index);
    if (meta === undefined) return;
    const pace = this.#paceAfter(this.#lastIndex);
    const unneeded = this.bytesLeft <= 0 ? this.#beforeLargeEntries() : 0;
    this.#lastIndex = index;
    this.#appliedBytes = replica.appliedBytes;
    this.#appliedWeight = replica.appliedWeight;
    this.#longLog.reset();
    const unpruned = this.#recent.filter((snapshot) => snapshot.index > this.#pruned);
    this.#recent = [...unpruned, { index, appliedBytes: this.#appliedBytes }];
    this.#size.measure();
    const { chunks } = applier.snapshot();
    this.#writing = this.#write({ meta, chunks, ...pace }, unneeded);
  }

  #isDue(index: LogIndex): boolean {
    const every = this.#every;
    const isAtMultiple = Math.floor(index / every) > Math.floor(this.#lastIndex / every);
    return this.bytesLeft <= 0 || isAtMultiple || this.#isOverdue;
  }

  /** Large entries are only kept since the newest snapshot that is followed by {@link LOG_BYTES}. Returns its index. */
  #beforeLargeEntries(): number {
    const latestBytes = this.#options.replica.appliedBytes - LOG_BYTES * this.#factor;
    const earlier = [...this.#recent, { index: this.#lastIndex, appliedBytes: this.#appliedBytes }];
    return (
      earlier.findLast(({ appliedBytes }) => appliedBytes <= latestBytes)?.index ?? this.#unneededOfRestart
    );
  }

  /** The size of the entries from before a restart is unknown. At an early snapshot, they count with the average size of the later ones. */
  get #unneededOfRestart(): number {
    const { requestedIndex, appliedBytes, appliedEntries, applied } = this.#options.replica;
    if (requestedIndex <= this.#lastIndex) return this.#openedIndex;
    return Math.min(this.#openedIndex, applied - Math.ceil((LOG_BYTES * appliedEntries) / appliedBytes));
  }

  /** Returns how fast to write the snapshot that follows the one at `previous`, and when to give it up. */
  #paceAfter(previous: number): Pick<Capture, 'pacer' | 'isAbandoned'> {
    const { runtime, replica, applier } = this.#options;
    // A program that has only the new version of the state machine cannot start without this snapshot.
    const isUrgent = (): boolean => applier.versionSince > previous;
    const dueBytes = (): number => (isUrgent() || replica.isOver ? Number.POSITIVE_INFINITY : this.#dueBytes);
    return {
      pacer: new SnapshotPacer({ runtime, applied: () => applier.applied.index, dueBytes }),
      // Each process completes one snapshot. Otherwise the log of a program that runs only briefly would never be pruned.
      isAbandoned: () => replica.isOver && this.taken > 0 && !isUrgent(),
    };
  }

  /** How much of the newest snapshot must be written by now, so that it is complete halfway to the next one. */
  get #dueBytes(): number {
    const { applied } = this.#options.applier;
    const logBytes = LOG_BYTES * this.#factor;
    // A member that is still writing at the next multiple would take its next snapshot at another index than the others.
    const untilNext = this.#every - (this.#lastIndex % this.#every);
    const progress = Math.max(1 - this.bytesLeft / logBytes, (applied.index - this.#lastIndex) / untilNext);
    const stateBytes = 2 * logBytes;
    return 2 * progress * stateBytes;
  }

  /**
   * Called after the state was replaced by a snapshot from other members. The snapshot is already in the log and has usually replaced all
   * entries.
   */
  restored(index: LogIndex, bytes: number): void {
    this.#lastIndex = index;
    this.#storedIndex = index;
    this.#bytes = bytes;
    this.#appliedBytes = this.#options.replica.appliedBytes;
    this.#appliedWeight = this.#options.replica.appliedWeight;
    this.#longLog.reset();
    this.#pruned = Math.max(this.#pruned, index);
    this.#memory?.pruned(index);
    this.#entrySizes.pruned(index);
    this.#size.measure();
  }

  /** Resolves when no snapshot is being written. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  /** Releases the log's share of the common memory, and resolves when no snapshot is being written. */
  close(): Promise<void> {
    this.#isClosing = true;
    this.#memory?.close();
    this.#memory = undefined;
    this.#size.close();
    this.#longLog.close();
    this.#retry?.cancel();
    return this.idle();
  }

  #write(capture: Omit<Capture, 'runtime'>, unneeded: number): Promise<void> {
    const { meta } = capture;
    const { log: opened, lineage, runtime, applier } = this.#options;
    return this.#whileLocked(async () => {
      this.#bytes = await writeSnapshot(opened, lineage, { ...capture, runtime });
      this.#captureSteps = applier.captureSteps;
      this.taken++;
      this.#stored(meta.index);
      await this.#prune(this.#prunable(meta.index, unneeded));
      log('snapshot at %d', meta.index);
    });
  }

  async #whileLocked(work: () => Promise<void>): Promise<void> {
    this.#isLocked = true;
    try {
      await work();
    } catch (thrown) {
      if (!this.#options.replica.isOver) this.#options.fail(toError(thrown));
    } finally {
      this.#isLocked = false;
    }
    this.takeMissed();
  }

  async #prune(upTo: LogIndex): Promise<void> {
    const { log: opened, replica } = this.#options;
    // A closing member prunes, too. Otherwise the log of a program that runs only briefly would grow with each run.
    if (upTo <= this.#pruned || (replica.isOver && !this.#isClosing)) return;
    await opened.prune(upTo);
    this.#pruned = upTo;
    replica.compacted(upTo);
    this.#memory?.pruned(upTo);
    this.#entrySizes.pruned(upTo);
  }

  /** Removes the unneeded entries, as far as a snapshot covers them. */
  #pruneEarly(): void {
    const { runtime, replica } = this.#options;
    const unneeded = Math.min(this.#unneeded, this.#storedIndex);
    if (unneeded <= this.#pruned || replica.isOver) return;
    const upTo = this.#prunable(this.#storedIndex as LogIndex, unneeded);
    if (upTo > this.#pruned && !this.#isLocked && !replica.isBusyWithSnapshot)
      this.#writing = this.#whileLocked(() => this.#prune(upTo));
    else
      this.#retry ??= runtime.setTimer(PRUNE_RETRY_MS, () => {
        this.#retry = undefined;
        this.takeMissed();
      });
  }

  #stored(index: LogIndex): void {
    const wasStored = this.isSwitchStored;
    this.#storedIndex = index;
    if (!wasStored && this.isSwitchStored) this.#options.onSwitchStored();
  }

  /** Takes a snapshot that became due while none was possible, or removes unneeded entries. No further entry may follow. */
  takeMissed(): void {
    const { applier, replica, fail } = this.#options;
    try {
      if (!this.#isDue(applier.applied.index)) this.#pruneEarly();
      else if (!applier.isMidEntry && !replica.isOver) this.applied(applier.applied.index);
    } catch (thrown) {
      fail(toError(thrown));
    }
  }

  /**
   * Returns the index up to which entries can be pruned after a snapshot at `index`. Entries that slightly lagging or fetching members may
   * need are kept. Fetching a large state takes longer, so more of them are kept.
   */
  #prunable(index: LogIndex, upTo: number): LogIndex {
    const { settings, leases, applier } = this.#options;
    const affordable = index - this.#entrySizes.indexBefore(index, RETAINED_SHARE * this.#bytes);
    const scaled = Math.floor(settings.retainEntries * this.#factor);
    const retained = Math.max(settings.retainEntries, Math.min(scaled, affordable));
    const unneeded = Math.max(upTo, index - retained, Math.min(index, applier.versionSince));
    const additional = Math.floor(settings.retainFetchedEntries * this.#factor);
    const oldestBytes = this.#appliedBytes - Math.max(FETCHED_BYTES, 2 * this.#bytes);
    const tooOld = this.#recent.findLast(({ appliedBytes }) => appliedBytes <= oldestBytes)?.index ?? 0;
    const held = Math.max(leases.after ?? unneeded, unneeded - additional, tooOld);
    return Math.min(unneeded, held) as LogIndex;
  }
}
