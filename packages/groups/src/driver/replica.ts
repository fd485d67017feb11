import { PACED, TurnBudget, toError } from '@mosaik/primitives';
import type {
  CommittedRange,
  Configuration,
  ConfigurationResult,
  Entry,
  LogIndex,
  MemberId,
  Message,
  Output,
  ProposeResult,
  Raft,
  ReadResult,
  SnapshotMeta,
  Status,
  Term,
  TransferResult,
} from '@mosaik/raft';
import type { LogStorage, SnapshotStage } from '@mosaik/raft-log';
import { type Applier, isSwitch } from '@mosaik/state-machine/applier';
import { ApplyBacklog } from './backlog.ts';
import { ConfirmedReads } from './confirmed-reads.ts';
import { LogWriter } from './log-writer.ts';
import type { ReplicaObserver } from './observer.ts';
import { BYTES_PER_TURN, isSnapshotRequest, nextRun, weightOf } from './runs.ts';
import { SendPacer, type SendPacerOptions } from './send-pacer.ts';

export interface ReplicaOptions extends SendPacerOptions {
  readonly raft: Raft;
  readonly log: LogStorage;
  readonly applier: Applier<unknown, unknown, unknown>;
  readonly observer: ReplicaObserver;
  /** Replaces the state machine's state by the snapshot in the storage. */
  readonly restore: (meta: SnapshotMeta) => Promise<void>;
  /** Entries are applied in runs that never cross a multiple of this index, because snapshots are taken there. */
  readonly pauseEvery: number;
  /** Returns the size of the entries after which a run ends because a snapshot is due, in bytes. Has no effect unless it is above 0. */
  readonly bytesUntilPause: () => number;
  /** Counts the runs of entries that all groups of the node apply, and their time, because a single command may change thousands of entries. */
  readonly applying: TurnBudget;
  /** Replaces {@link SLICE_MS} in tests. */
  readonly sliceMs?: number | undefined;
}

/** Time after which slow commands let other events run, in ms. */
const SLICE_MS = 10;
/** Duration of an output after which other events run, in ms. The steps of a founding take that long while V8 compiles their code. */
const SLOW_OUTPUT_MS = 1;
/** Size above which an entry may have a command with thousands of writes, which takes tens of milliseconds to create and to apply. */
const LARGE_ENTRY_BYTES = 2 * BYTES_PER_TURN;
/**
 * Number of outputs after which other events are processed. The only member of a group, with its log in memory, works
 * in microtasks alone: a caller that awaits one command after the other would otherwise stop timers, signals and
 * connections of the whole process. One turn of the event loop costs about as much as one command.
 */
export const OUTPUTS_PER_YIELD = 128;

/**
 * Connects the core with the log and the state machine: sends messages, persists, applies entries.
 *
 * Inputs only change the core. Its output is taken at the end of the current microtasks. Therefore all messages of one
 * frame, and all commands of one turn of the event loop, share one output.
 */
export class Replica {
  /** Number of queries that have waited for the end of an entry. The next entry waits for their answers, as they would otherwise starve. */
  waitingQueries = 0;
  readonly backlog: ApplyBacklog = new ApplyBacklog(this);
  readonly pacer: SendPacer;
  readonly #options: ReplicaOptions;
  readonly #writer: LogWriter;
  /** Committed entries that are not applied yet, because a snapshot is being restored or other events are processed first. */
  #unapplied: Entry[] = [];
  readonly #reads = new ConfirmedReads();
  #isTurnDue = false;
  /** Counts outputs. */
  readonly #budget: TurnBudget;
  #isRestoring = false;
  /** Set while other events are processed, before more entries are applied. */
  #isYielding = false;
  /** Whether other events were processed since entries were last applied. */
  #hasYielded = false;
  #isOver = false;
  #commit: LogIndex;
  #applied: LogIndex;
  #appliedBytes = 0;
  #appliedWeight = 0;
  /** Number of entries that this replica has applied. */
  appliedEntries = 0;
  /** Index of the last applied request for a snapshot. */
  requestedIndex = 0;
  /** Monotonic time since which each entry has needed several slices. */
  #slowSinceMs: number | undefined;

  constructor(options: ReplicaOptions) {
    this.#options = options;
    this.pacer = new SendPacer(options, () => this.poke());
    this.#budget = new TurnBudget(options.runtime, OUTPUTS_PER_YIELD);
    this.#applied = options.applier.applied.index;
    this.#commit = this.#applied;
    this.#writer = new LogWriter({
      runtime: options.runtime,
      log: options.log,
      onPersisted: (token) => this.#input((raft) => raft.persisted(token)),
      onFailed: (error) => this.fail(error),
    });
  }

  get status(): Status {
    return this.#options.raft.status;
  }

  /** The highest index that this replica has seen committed. */
  get commit(): LogIndex {
    return this.#commit;
  }

  get applied(): LogIndex {
    return this.#applied;
  }

  /** Whether a read has been confirmed. A majority of the voters has then answered the leader since this replica was created. */
  get hasConfirmedReads(): boolean {
    return this.#reads.hasReceivedAny;
  }

  /** Size of the entries that were applied since the log was opened, in bytes. */
  get appliedBytes(): number {
    return this.#appliedBytes;
  }

  /** Their size as it counts towards the next snapshot, see {@link weightOf}. */
  get appliedWeight(): number {
    return this.#appliedWeight;
  }

  /** Returns since when the state machine has been slow, if more than this number of committed entries wait for it. */
  behindSinceMs(entries: number): number | undefined {
    return this.#slowSinceMs !== undefined && this.status.commit - this.#applied > entries
      ? this.#slowSinceMs
      : undefined;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  get isBusyWithSnapshot(): boolean {
    return this.#writer.isBusyWithSnapshot || this.#isRestoring;
  }

  /** Time for which the disk has finished none of the pending writes, in ms. 0 if there are none. */
  get diskStalledForMs(): number {
    return this.#writer.stalledForMs;
  }

  step(message: Message): void {
    this.#input((raft) => raft.step(message));
  }

  tick(kind: 'tick' | 'hastenElection' = 'tick'): void {
    const { raft } = this.#options;
    if (this.#isOver) return;
    const { role, leader } = raft.status;
    try {
      raft[kind]();
    } catch (thrown) {
      this.fail(toError(thrown));
    }
    // The output of a follower that keeps its leader is empty. With many idle groups, skipping it saves most of the cost of
    // ticks. A learner remains a follower when it loses its leader.
    const after = raft.status;
    if (role !== 'follower' || after.role !== role || after.leader !== leader) this.poke();
  }

  /** Proposes commands. They are sent with the next output. */
  propose(commands: readonly Uint8Array[]): ProposeResult {
    this.pacer.proposed(commands);
    return this.#ask((raft) => raft.propose(commands));
  }

  proposeConfiguration(configuration: Configuration): ConfigurationResult {
    return this.#ask((raft) => raft.proposeConfiguration(configuration));
  }

  requestRead(context: number): ReadResult {
    return this.#ask((raft) => raft.requestRead(context));
  }

  transferLeadership(to: MemberId): TransferResult {
    return this.#ask((raft) => raft.transferLeadership(to));
  }

  cancelTransfer(): void {
    this.#input((raft) => raft.cancelTransfer());
  }

  /** Offers committed entries of other members. Returns false if they are not needed. */
  catchUp(range: CommittedRange): boolean {
    return this.#offer((raft) => raft.catchUp(range));
  }

  /** Offers a complete snapshot. If it returns false, the snapshot is not needed and the caller must discard it. */
  installSnapshot(stage: SnapshotStage, term: Term): boolean {
    if (this.isBusyWithSnapshot || !this.#offer((raft) => raft.installSnapshot(stage.meta, term)))
      return false;
    this.#writer.stage(stage);
    return true;
  }

  snapshotAt(index: LogIndex): SnapshotMeta | undefined {
    return this.#options.raft.snapshotAt(index);
  }

  compacted(upTo: LogIndex): void {
    this.#input((raft) => raft.compacted(upTo));
  }

  reportReachable(member: MemberId): void {
    this.#input((raft) => raft.reportReachable(member));
  }

  reportUnreachable(member: MemberId): void {
    this.#input((raft) => raft.reportUnreachable(member));
  }

  /** Schedules the next output for the end of the current microtasks. */
  poke(): void {
    if (this.#isTurnDue || this.#isOver) return;
    this.#isTurnDue = true;
    const pause = this.#budget.spendItems();
    if (pause === undefined) queueMicrotask(() => this.#turn());
    else void pause.then(() => this.#turn());
  }

  /** Stops the replica. No further events are reported. */
  stop(): void {
    this.#isOver = true;
    this.pacer.cancelTimer();
  }

  fail(error: Error): void {
    if (this.#isOver) return;
    this.stop();
    this.#options.observer.onFailed(error);
  }

  #input(change: (raft: Raft) => void): void {
    if (this.#isOver) return;
    try {
      change(this.#options.raft);
    } catch (thrown) {
      this.fail(toError(thrown));
    }
    this.poke();
  }

  /** Reports errors of the core as a failure of the replica, because the caller could not handle them. */
  #offer(change: (raft: Raft) => boolean): boolean {
    let isTaken = false;
    this.#input((raft) => {
      isTaken = change(raft);
    });
    return isTaken;
  }

  #ask<T>(question: (raft: Raft) => T): T {
    try {
      return question(this.#options.raft);
    } finally {
      this.poke();
    }
  }

  #turn(): void {
    if (this.#isOver) return;
    const beganAtMs = this.#options.runtime.now();
    try {
      this.#options.observer.beforeOutput();
      // Cleared only now, so that requests made in `beforeOutput` do not schedule another output.
      this.#isTurnDue = false;
      const output = this.pacer.takeOutput();
      const wasIdle = this.#unapplied.length === 0;
      this.#take(output);
      if (this.#options.runtime.now() - beganAtMs > SLOW_OUTPUT_MS)
        void this.#budget.spendItems(OUTPUTS_PER_YIELD);
      // A single yield would end before timers run, so they would wait for the entry and for the work that led to it.
      if (wasIdle && this.#unapplied.some(({ data }) => data.length > LARGE_ENTRY_BYTES)) this.#yield(2);
      // Messages are sent, and a log in memory is written, with the current microtasks. They take precedence over
      // applying entries.
      if (output.messages.length > 0 || output.persist !== undefined) this.#yield();
      this.#apply();
      const contexts = this.#reads.takeUpTo(this.#applied);
      if (contexts !== undefined) this.#options.observer.onReads(contexts);
      if (output.isCommitWithheld) this.pacer.reportCommitSoon();
    } catch (thrown) {
      this.fail(toError(thrown));
    }
  }

  #take(output: Output): void {
    const { observer } = this.#options;
    for (const message of output.messages) observer.send(message);
    const last = output.committed.at(-1);
    if (last !== undefined) this.#commit = last.index;
    if (output.persist !== undefined) this.#writer.write(output.persist, this.#commit);
    if (output.restore !== undefined) this.#restore(output.restore);
    for (const entry of output.committed) this.#unapplied.push(entry);
    if (output.leadership !== undefined) observer.onLeadership(output.leadership);
    if (output.configuration !== undefined) observer.onConfiguration(output.configuration);
    if (output.catchUp !== undefined) observer.onCatchUp(output.catchUp);
    for (const read of output.reads) this.#reads.add(read);
    if (output.refusedReads.length > 0) observer.onRefusedReads(output.refusedReads);
  }

  #apply(): void {
    if (this.#isRestoring || this.#isYielding || this.#unapplied.length === 0) return;
    const { raft, applier, observer, runtime, applying, sliceMs = SLICE_MS } = this.#options;
    const next = this.#unapplied[0] as Entry;
    // Only applying waits for other groups. Delayed messages would cause elections.
    const mustWait = !this.#hasYielded && applying.spendItems() !== undefined;
    this.#hasYielded = false;
    const isBeingRead = applier.isCapturing || (this.waitingQueries > 0 && !applier.isMidEntry);
    if (mustWait || isBeingRead || (isSwitch(next.data) && !applier.prepareSwitch(next))) {
      this.#yield();
      return;
    }
    const entries = this.#nextEntries();
    const beganAtMs = runtime.now();
    const isResumed = applier.isMidEntry;
    applier.apply(entries, () => runtime.now() - beganAtMs >= sliceMs);
    this.#slowSinceMs = isResumed || applier.isMidEntry ? (this.#slowSinceMs ?? beganAtMs) : undefined;
    const count = applier.applied.index - this.#applied;
    this.#count(this.#unapplied.splice(0, count));
    this.#applied = applier.applied.index;
    raft.appliedTo(this.#applied);
    // The observer may take a snapshot.
    if (!applier.isMidEntry) observer.onApplied(this.#applied);
    // Includes the listeners. Thousands of waits take longer than a command.
    void applying.spendMs(runtime.now() - beganAtMs);
    // The core may now return entries that it held back until these were applied.
    if (this.#unapplied.length > 0) this.#yield();
    this.poke();
  }

  #count(applied: readonly Entry[]): void {
    for (const entry of applied) {
      this.#appliedBytes += entry.data.length;
      this.#appliedWeight += weightOf(entry);
      if (isSnapshotRequest(entry)) this.requestedIndex = entry.index;
    }
    this.appliedEntries += applied.length;
  }

  /** Returns the entries to apply in one run. */
  #nextEntries(): readonly Entry[] {
    const { pauseEvery, bytesUntilPause, applier } = this.#options;
    const pauses = [pauseEvery, applier.pauseEvery ?? pauseEvery];
    const untilPauses = pauses.map((every) => every - (this.#applied % every));
    return nextRun(this.#unapplied, { maxEntries: Math.min(...untilPauses), bytesLeft: bytesUntilPause() });
  }

  /** Continues to apply entries after other events were processed. */
  #yield(times = 1): void {
    if (this.#isYielding || this.#unapplied.length === 0) return;
    this.#isYielding = true;
    this.#options.runtime.yieldTo(() => {
      this.#isYielding = false;
      this.#hasYielded = true;
      if (times > 1) this.#yield(times - 1);
      else this.poke();
    }, PACED);
  }

  #restore(meta: SnapshotMeta): void {
    this.#isRestoring = true;
    // The snapshot includes these entries.
    this.#unapplied = [];
    this.#options.restore(meta).then(
      () => this.#restored(meta),
      (thrown) => this.fail(toError(thrown)),
    );
  }

  #restored(meta: SnapshotMeta): void {
    if (this.#isOver) return;
    this.#isRestoring = false;
    this.#applied = meta.index;
    if (this.#commit < meta.index) this.#commit = meta.index;
    this.#input((raft) => raft.appliedTo(meta.index));
    this.#options.observer.onRestored(meta.index);
    this.#options.observer.onApplied(meta.index);
  }
}
