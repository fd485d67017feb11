import type { StoreOperation } from '../command.ts';
import type { JobRules, StoredJobState } from './job.ts';
import { ADVANCE_MAX } from './job-changes.ts';
import type { JobTable } from './job-table.ts';

/** If the clock of the leader is behind the last command by more than this, the time of the next command goes back, see `nextTime` of the groups. */
const CLOCK_SKEW_MS = 10_000;

/** Returns the earliest time at which a command has to advance the queue. */
export function nextDueMs(
  table: JobTable,
  { keepCompleted, keepCompletedMs, keepFailed, keepFailedMs }: JobRules,
  nowMs: number,
): number {
  if (nowMs < table.nowMs - CLOCK_SKEW_MS) return nowMs;
  if (table.count('completed') > keepCompleted || table.count('failed') > keepFailed) return nowMs;
  const due = (state: StoredJobState, afterMs = 0): number =>
    (table.firstJob(state)?.sinceMs ?? Number.POSITIVE_INFINITY) + afterMs;
  return Math.min(
    due('delayed'),
    due('retrying'),
    table.firstLimited()?.endsAtMs ?? Number.POSITIVE_INFINITY,
    table.firstScheduled()?.nextMs ?? Number.POSITIVE_INFINITY,
    due('completed', keepCompletedMs),
    due('failed', keepFailedMs),
  );
}

/** Returns an upper bound of the items that one `advanceJobs` processes. */
export function dueCount(table: JobTable, rules: JobRules, nowMs: number): number {
  const isDue = (atMs: number | null | undefined): boolean => (atMs ?? Number.POSITIVE_INFINITY) <= nowMs;
  let count = isDue(table.firstScheduled()?.nextMs) ? table.scheduleCount : 0;
  for (const { endsAtMs } of table.limitedKeys()) {
    if (!isDue(endsAtMs) || count >= ADVANCE_MAX) break;
    count += 1 + Math.min(rules.keyStarts, table.count('blocked'));
  }
  count += Math.max(0, table.count('completed') - rules.keepCompleted);
  count += Math.max(0, table.count('failed') - rules.keepFailed);
  const delays = { delayed: 0, retrying: 0, completed: rules.keepCompletedMs, failed: rules.keepFailedMs };
  for (const [state, delayMs] of Object.entries(delays))
    for (const { sinceMs } of table.jobsIn(state as StoredJobState))
      if (!isDue(sinceMs + delayMs) || ++count >= ADVANCE_MAX) break;
  return Math.min(count, ADVANCE_MAX);
}

/** See `EntryStore.estimateChanges`. Ignores the items that {@link ADVANCE_MAX} limits. */
export function estimateJobChanges(
  table: JobTable,
  operation: StoreOperation,
  { rules, nowMs }: { readonly rules: JobRules; readonly nowMs: number },
): number {
  if (nowMs < table.nowMs) return table.size;
  return (
    movedBy(table, operation) + Math.min(rules.keyStarts * endedPeriods(table, nowMs), table.count('blocked'))
  );
}

/** Returns the maximum number of jobs whose state an operation changes without naming them. */
function movedBy(table: JobTable, operation: StoreOperation): number {
  switch (operation.type) {
    case 'pauseJobs':
      return table.count('ready');
    case 'drainJobs':
      return Math.min(operation.max, table.drainable);
    case 'retryJobs':
      return operation.id === null ? Math.min(operation.max, table.count('failed')) : 0;
    case 'joinWorker':
      return Math.min(
        table.count('ready'),
        Math.max(0, operation.capacity - (table.worker(operation.worker)?.active ?? 0)),
      );
    case 'leaveWorker':
    case 'expireWorker':
      return table.worker(operation.worker)?.active ?? 0;
    default:
      return 0;
  }
}

/** Counts the keys whose period has ended, up to {@link ADVANCE_MAX}. */
function endedPeriods(table: JobTable, nowMs: number): number {
  // After an iteration, the next change copies a part of the list.
  if ((table.firstLimited()?.endsAtMs ?? Number.POSITIVE_INFINITY) > nowMs) return 0;
  let count = 0;
  for (const { endsAtMs } of table.limitedKeys()) if (endsAtMs > nowMs || ++count >= ADVANCE_MAX) break;
  return count;
}
