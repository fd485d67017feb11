import { type Runtime, TurnBudget } from '@mosaik/primitives';
import { keyOf } from '../log/log-key.ts';
import type { Replay, ReplayedDatum, ReplayRecord } from '../replay/replay.ts';
import type { SnapshotHead, ViewPosition } from '../wire/snapshots.ts';
import { coveredBy, lackedIn } from './snapshot.ts';

/** The attempt gets 1 ms for this size of the snapshot. Fetching and restoring takes about twice as long, even on one machine. */
const BYTES_PER_MS = 100_000;
/** A shorter attempt would hardly open a replay, so smaller snapshots are always downloaded. */
const LIMIT_MS_MIN = 40;
/** The attempt delays the download, and the node with the snapshot may end meanwhile. */
const LIMIT_MS_MAX = 1_000;
/** Number of datums that a fast view applies in 1 ms. */
const DATUMS_PER_MS = 100;
/** The batches of records are small, because other events only run between them. */
export const BATCH_RECORDS = 16;

interface LeadOptions<Out> {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  /** The positions of the view. */
  readonly own: readonly ViewPosition[];
  /** Opens a replay at these positions. */
  readonly replay: () => Replay<Out>;
  /** Returns false if the view takes no further data. */
  readonly apply: (datum: ReplayedDatum<Out>) => Promise<boolean>;
}

/**
 * Tries for a short time to apply the further datums of a large snapshot from the logs, which makes its download unnecessary. Ends at the first gap.
 * No later datum is applied, so the snapshot can still replace the state afterwards. Nothing is applied until all have arrived, because the
 * older snapshots of other nodes then remain usable.
 */
export async function replayLead<Out>(head: SnapshotHead, options: LeadOptions<Out>): Promise<void> {
  const { runtime, own } = options;
  const limitMs = Math.min(head.bytes / BYTES_PER_MS, LIMIT_MS_MAX);
  const count = coveredBy(head.positions) - coveredBy(own);
  if (limitMs < LIMIT_MS_MIN || count > limitMs * DATUMS_PER_MS || !hasOnlyMoreData(head.positions, own))
    return;
  const ends = new Map(head.positions.map((position) => [keyOf(position), position.next]));
  const untilMs = runtime.now() + limitMs;
  const datums: ReplayedDatum<Out>[] = [];
  for await (const record of recordsWithin(limitMs, options)) {
    if (record.type !== 'datum') return;
    if (record.offset < (ends.get(keyOf(record)) ?? 0) && datums.push(record) === count) break;
  }
  if (datums.length === count) await applyUntil(untilMs, datums, options);
}

async function applyUntil<Out>(
  untilMs: number,
  datums: readonly ReplayedDatum<Out>[],
  { runtime, apply }: LeadOptions<Out>,
): Promise<void> {
  const budget = new TurnBudget(runtime);
  for (const datum of datums) {
    const sinceMs = runtime.now();
    if (sinceMs > untilMs || !(await apply(datum))) return;
    await budget.spendMs(runtime.now() - sinceMs);
  }
}

/** Whether a snapshot continues a state that is not empty, without having filled or skipped a gap, or having met the end of a log. */
function hasOnlyMoreData(snapshot: readonly ViewPosition[], own: readonly ViewPosition[]): boolean {
  const ended = new Set(own.filter(({ isOver }) => isOver).map(keyOf));
  const hasSameEnds = snapshot.every((position) => !position.isOver || ended.has(keyOf(position)));
  return coveredBy(own) > 0 && hasSameEnds && lackedIn(snapshot) === lackedIn(own);
}

async function* recordsWithin<Out>(
  limitMs: number,
  { runtime, replay: open, signal: closing }: LeadOptions<Out>,
): AsyncGenerator<ReplayRecord<Out>, void, void> {
  const replay = open();
  const limit = new AbortController();
  const timer = runtime.setTimer(limitMs, () => limit.abort());
  const signal = AbortSignal.any([closing, limit.signal]);
  try {
    for await (const records of replay.recordBatches({ signal, maxRecords: BATCH_RECORDS })) yield* records;
  } catch {
    // The regular replay of the view meets the same error after the download, and handles it.
  } finally {
    timer.cancel();
    limit.abort();
    void replay.close();
  }
}
