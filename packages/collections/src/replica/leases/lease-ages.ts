import { decodeCbor, encodeCbor, type Timer, untraced } from '@mosaik/primitives';
import * as v from 'valibot';
import { LEASE_AGES, type Lease } from '../../state/lease.ts';
import { hiddenWrite } from '../hidden-entries.ts';
import type { CollectionsReplica } from '../replica.ts';

/** Leases up to this duration have no checkpoints. A process rarely ends before them. */
const SHORT_MS = 60_000;
/** Number of checkpoints during the shortest of the other leases. */
const CHECKPOINTS = 20;
const INTERVAL_MIN_MS = 10_000;
const INTERVAL_MAX_MS = 600_000;
/** Checkpoints are due at multiples of this time, so that those of many groups share wakeups and packets. */
const GRID_MS = 5_000;
/** Maximum delay of a checkpoint by the grid. Without it, a timer that fires early would move the next checkpoint by a whole step. */
const GRID_DELAY_MS = 100;
/** Maximum number of marks in a checkpoint. Older ones are further apart. */
const MARKS_MAX = 64;
/** A checkpoint makes the deadlines obsolete if it shows that leases are older by more than this. */
const GAIN_MIN_MS = 1_000;
const NONE = { forMs: Number.POSITIVE_INFINITY, untilMs: Number.NEGATIVE_INFINITY };
const KEY = 'checkpoint';

/** All commands up to a log position were applied when the clock of the checkpoints showed this time. */
type Mark = readonly [at: number, clockMs: number];

/** The clock adds up the time that leaders have measured, so it is never ahead of the real time. Marks are in ascending order. */
type Checkpoint = readonly [clockMs: number, marks: readonly Mark[]];

interface KnownCheckpoint {
  readonly lineage: string;
  /** Position of the command that wrote it. */
  readonly at: number;
  /** Monotonic time at which its clock would have shown 0. */
  readonly originMs: number;
  readonly marks: readonly Mark[];
}

const checkpointSchema = v.tuple([v.number(), v.array(v.tuple([v.number(), v.number()]))]);

/**
 * Passes the age of long leases on to later processes. Each process would otherwise count a lease from its own start, and an entry for 30 days
 * would never expire with a deployment every week. The leader writes a checkpoint now and then, as etcd does for its leases.
 *
 * Invariant: no lease appears older than it is. The time since the last checkpoint is lost if no process remains.
 */
export class LeaseAges {
  readonly #replica: CollectionsReplica;
  readonly #startedAtMs: number;
  #known: KnownCheckpoint | undefined;
  /** Position of the newest long lease, and the monotonic time until which any may exist. */
  #newestAt = 0;
  #untilMs = Number.NEGATIVE_INFINITY;
  /** Duration of the shortest long lease, and the monotonic time until which one of about this duration may exist. */
  #shortest = NONE;
  /** Whether a long lease was examined since the last checkpoint. Those of workers are not among the leases of the state. */
  #isUsed = false;
  #timer: Timer | undefined;
  #timerAtMs = 0;

  constructor(replica: CollectionsReplica) {
    this.#replica = replica;
    this.#startedAtMs = replica.runtime.now();
  }

  /** Returns the latest monotonic time at which a lease can have begun, if this process has known it since `knownSinceMs`. */
  sinceMs({ at, forMs = 0 }: Pick<Lease, 'at' | 'forMs'>, knownSinceMs: number): number {
    if (forMs <= SHORT_MS) return knownSinceMs;
    this.#isUsed = true;
    const { originMs = 0, marks = [] } = this.#current ?? {};
    const [, clockMs = Number.POSITIVE_INFINITY] = marks.find(([upTo]) => upTo >= at) ?? [];
    const sinceMs = Math.min(knownSinceMs, originMs + clockMs);
    this.#newestAt = Math.max(this.#newestAt, at);
    this.#untilMs = Math.max(this.#untilMs, sinceMs + forMs);
    const shortest = this.#shortest;
    const similarUntilMs = forMs < shortest.forMs / 2 ? sinceMs : shortest.untilMs;
    if (forMs < 2 * shortest.forMs)
      this.#shortest = {
        forMs: Math.min(shortest.forMs, forMs),
        untilMs: Math.max(similarUntilMs, sinceMs + forMs),
      };
    if (forMs < shortest.forMs || this.#timer === undefined) this.#schedule();
    return sinceMs;
  }

  /** Must be called after each change of the state. Returns whether leases have turned out to be older. */
  update(): boolean {
    const { state, runtime } = this.#replica;
    const before = this.#current;
    const stored = state.collections.get(LEASE_AGES)?.store.get(KEY);
    if (stored?.at === before?.at) return false;
    const checkpoint = readCheckpoint(stored?.value);
    this.#known = undefined;
    if (stored === undefined || checkpoint === undefined) return false;
    const [clockMs, marks] = checkpoint;
    const nowMs = runtime.now();
    this.#known = { lineage: state.lineage, at: stored.at, originMs: nowMs - clockMs, marks };
    // The very first checkpoint has measured no time, so it must not cause a scan of all leases.
    return this.#known.originMs < (before?.originMs ?? nowMs) - GAIN_MIN_MS;
  }

  close(): void {
    this.#timer?.cancel();
  }

  get #current(): KnownCheckpoint | undefined {
    return this.#known?.lineage === this.#replica.state.lineage ? this.#known : undefined;
  }

  /** Sets the timer, unless an earlier one is set. A young process writes more often, because it may not run for long. */
  #schedule(): void {
    const { runtime } = this.#replica;
    const nowMs = runtime.now();
    const wantedMs = Math.min(this.#shortest.forMs / CHECKPOINTS, INTERVAL_MAX_MS, nowMs - this.#startedAtMs);
    const latestMs = nowMs + Math.max(INTERVAL_MIN_MS, wantedMs) + GRID_DELAY_MS;
    const atMs = latestMs - (latestMs % GRID_MS);
    if (this.#timer !== undefined && atMs >= this.#timerAtMs) return;
    this.#timer?.cancel();
    this.#timerAtMs = atMs;
    this.#timer = runtime.setTimer(atMs - nowMs, () => untraced(() => this.#onDue()));
  }

  #onDue(): void {
    const { state, runtime, group } = this.#replica;
    const isEmpty = state.leases.size === 0 && !this.#isUsed;
    this.#timer = undefined;
    this.#isUsed = false;
    if (runtime.now() > this.#shortest.untilMs) this.#shortest = NONE;
    if (isEmpty || runtime.now() > this.#untilMs) return;
    this.#schedule();
    // If this fails, the next checkpoint takes its place.
    if (group.stats.role === 'leader') this.#write().catch(() => {});
  }

  async #write(): Promise<void> {
    const { state, runtime } = this.#replica;
    const { originMs = runtime.now(), marks = [] } = this.#current ?? {};
    const clockMs = Math.floor(runtime.now() - originMs);
    const isMarked = (marks.at(-1)?.[0] ?? 0) >= this.#newestAt;
    const checkpoint: Checkpoint = [clockMs, isMarked ? marks : thinned([...marks, [state.at, clockMs]])];
    await this.#replica.execute({
      // Positions mean nothing in another log lineage.
      if: [{ in: LEASE_AGES, at: state.at }],
      do: hiddenWrite(KEY, encodeCbor(checkpoint), state.lineage),
    });
  }
}

function readCheckpoint(value: Uint8Array | undefined): Checkpoint | undefined {
  try {
    return value && v.parse(checkpointSchema, decodeCbor(value, { int64: 'number' }));
  } catch {
    return undefined;
  }
}

/** Removes the mark whose leases lose the smallest share of their age, if there are too many. They then count from the next mark. */
function thinned(marks: readonly Mark[]): readonly Mark[] {
  if (marks.length <= MARKS_MAX) return marks;
  const clockOf = (index: number): number => marks.at(index)?.[1] ?? 0;
  const losses = marks
    .slice(1, -1)
    .map((_, before) => (clockOf(before + 2) - clockOf(before)) / (clockOf(-1) - clockOf(before)));
  return marks.toSpliced(1 + losses.indexOf(Math.min(...losses)), 1);
}
