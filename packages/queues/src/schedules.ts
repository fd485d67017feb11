import {
  type JobOperation,
  type JobStore,
  type Schedule,
  sendInParts,
  type Writer,
} from '@mosaik/collections/extension';
import {
  createLog,
  InvalidArgumentError,
  jitter,
  onAbort,
  setNewest,
  type Timer,
  TurnBudget,
  toError,
  untraced,
} from '@mosaik/primitives';
import { Cron, CronDate, CronPattern } from 'croner';

/** Time after which a node that does not lead computes the next time of a schedule, because the leader may not have the queue open. */
const FALLBACK_MS = 2_000;

/** Number of skipped minutes in a row after which an expression counts as never matching. This is a whole hour in eight years. */
const SKIPPED_MINUTES_MAX = 480;

/** Also treats lists and ranges of times as fixed times, which run once on the days on which the clocks change. */
const CRON_RULES = { fixedTimeRule: 'no-wildcard' } as const;

/** The time zones that were checked. A check takes a third of the time of `schedule()`. */
const validZones = new Set<string>();
const VALID_ZONES_MAX = 1_024;

/** The latest results of {@link nextRun}. Thousands of schedules may have the same timing, such as one for each tenant. */
const recentRuns = new Map<string, number | null>();
const RECENT_RUNS_MAX = 1_024;

type Timing = Pick<Schedule, 'cron' | 'timeZone' | 'afterMs'>;

const log = createLog('queues');

/** @throws {InvalidArgumentError} when the expression or the time zone is invalid, or the expression matches no future time. */
export function requireCron(cron: string, timeZone: string | undefined, nowMs: number): void {
  if (timeZone !== undefined) requireTimeZone(timeZone);
  try {
    // The library reads any text with a colon as a date.
    if (typeof cron !== 'string' || cron.includes(':'))
      throw new Error('Separate the fields with spaces. For a single run, add a job with delayMs');
    if (nextRun({ cron, timeZone: timeZone ?? null, afterMs: nowMs }) === null)
      throw new Error('No future date matches the expression');
  } catch (thrown) {
    throw new InvalidArgumentError('cron', 'must be a cron expression that matches a date', cron, {
      remedy: toError(thrown).message,
    });
  }
}

function requireTimeZone(timeZone: string): void {
  if (validZones.has(timeZone)) return;
  try {
    new Intl.DateTimeFormat('en', { timeZone });
  } catch {
    throw new InvalidArgumentError('timeZone', 'must be an IANA time zone such as Europe/Berlin', timeZone);
  }
  if (validZones.size < VALID_ZONES_MAX) validZones.add(timeZone);
}

/** Returns the first time of a schedule after `afterMs`, in ms since the Unix epoch, or null if there is none. */
export function nextRun(schedule: Timing): number | null {
  // The library ignores fractions of a second.
  const key = JSON.stringify([schedule.cron, schedule.timeZone, Math.floor(schedule.afterMs / 1_000)]);
  const known = recentRuns.get(key);
  if (known !== undefined) return known;
  const nextMs = computeNextRun(schedule);
  setNewest(recentRuns, key, nextMs, RECENT_RUNS_MAX);
  return nextMs;
}

function computeNextRun({ cron, timeZone, afterMs }: Timing): number | null {
  if (timeZone !== null && isAlwaysSkipped(cron, timeZone, afterMs)) return null;
  const job = new Cron(cron, {
    paused: true,
    ...CRON_RULES,
    ...(timeZone === null ? { utcOffset: 0 } : { timezone: timeZone }),
  });
  return job.nextRun(new Date(afterMs))?.getTime() ?? null;
}

/** Whether changes to summer time skip all times of an expression. The library would try each of them for 400 years, which takes minutes. */
function isAlwaysSkipped(cron: string, timeZone: string, afterMs: number): boolean {
  const pattern = new CronPattern(cron, timeZone, CRON_RULES);
  if (pattern.isFixedTime) return false;
  const local = new CronDate(new Date(afterMs), timeZone);
  for (let count = 0; count < SKIPPED_MINUTES_MAX; count++) {
    if (local.increment(pattern, {}, false) === null) return count > 0;
    const shown = new CronDate(local.getDate(), timeZone);
    if (shown.hour === local.hour && shown.minute === local.minute) return false;
    local.second = 59;
  }
  return true;
}

/**
 * Computes the times of schedules. The state machine cannot do this, because time zone data differs between machines. If several nodes compute
 * a time, the group uses the first result.
 */
export class SchedulePlanner {
  readonly #writer: Writer;
  #timer: Timer | undefined;

  constructor(writer: Writer) {
    this.#writer = writer;
    const { live } = writer;
    const unsubscribe = live?.subscribe(() => this.#update());
    onAbort(live?.closed, () => {
      unsubscribe?.();
      this.#timer?.cancel();
    });
    this.#update();
  }

  #update(minDelayMs = 0): void {
    const { live, runtime } = this.#writer;
    const { table } = this.#writer.store as JobStore;
    if (!table.hasUnplanned || this.#timer !== undefined || live === undefined || live.closed.aborted) return;
    const delayMs = live.isLeader ? minDelayMs : jitter(runtime, FALLBACK_MS, 0.5);
    this.#timer = runtime.setTimer(delayMs, () => void untraced(() => this.#plan()));
  }

  async #plan(): Promise<void> {
    const { table, settings } = this.#writer.store as JobStore;
    const { nowMs } = table;
    const unplanned = table.unplanned();
    const older: JobOperation[] = [];
    const newest: JobOperation[] = [];
    // Thousands of schedules may be due together, and computing a time in a time zone takes 0.2 ms.
    await new TurnBudget(this.#writer.runtime).forEach(unplanned, (schedule) =>
      (schedule.afterMs < nowMs ? older : newest).push(...planOf(schedule)),
    );
    // The group recognises a replaced schedule by its `afterMs`, which stays the same until the time of the log advances.
    const sameSchedules = [{ at: Number.MAX_SAFE_INTEGER, value: settings }];
    const isDone =
      older.length + newest.length > 0 &&
      (await Promise.all([
        sendInParts(older, (part) => this.#writer.run(part)),
        sendInParts(newest, (part) => this.#writer.run(part, {}, sameSchedules)),
      ]).then(
        () => true,
        () => false,
      ));
    this.#timer = undefined;
    this.#update(isDone ? 0 : FALLBACK_MS);
  }
}

/** Returns no operation if only other nodes can interpret the schedule, for example because their time zone data is newer. */
function planOf({ id, cron, timeZone, afterMs }: Schedule): JobOperation[] {
  try {
    return [{ type: 'planSchedule', id, afterMs, nextMs: nextRun({ cron, timeZone, afterMs }) }];
  } catch (thrown) {
    log('this node cannot interpret the schedule "%s": %s', id, thrown);
    return [];
  }
}
