import type { SharedSource } from '@mosaik/collections/extension';
import { ClosedError, PACED, Semaphore, TurnBudget } from '@mosaik/primitives';
import { Assignments } from './assignments.ts';

/** The parts that all workers of a queue on one node have in common. */
export interface SharedByWorkers {
  /** Can still write after the handle of a worker was closed. */
  readonly source: SharedSource;
  readonly assignments: Assignments;
  /** Limits the jobs that start in one turn of the event loop. */
  readonly starts: TurnBudget;
  /** Limits the jobs whose outcomes are sent in one turn. Thousands of handlers can end together. */
  readonly ends: TurnBudget;
  /** Limits the workers that register, renew their leases or close in one turn. They do not wait for the starts of jobs. */
  readonly commands: TurnBudget;
  /** Limits the jobs that new workers receive in one turn. The renewals of other workers wait while they are assigned. */
  readonly assignedJobs: TurnBudget;
  readonly results: Semaphore;
  /** The reason with which signals fire. Creating an error takes longer than ending a worker. */
  readonly closedError: ClosedError;
}

const STARTS_PER_TURN = 128;
/** Exceeds the number of starts, so that outcomes do not accumulate. A failure takes about 80 µs. */
const ENDS_PER_TURN = 2 * STARTS_PER_TURN;
const COMMANDS_PER_TURN = 64;
/** Assigning a job takes about 10 µs. */
const ASSIGNED_JOBS_PER_TURN = 500;
/** Size of the large results that are sent at once. Renewals wait behind them, and would otherwise be late on a narrow link. */
const RESULT_BYTES_MAX = 2 * 1024 * 1024;

/** All queues of a space share these parts, because their workers close together. */
const bySpace = new WeakMap<object, Pick<SharedByWorkers, 'commands' | 'assignedJobs' | 'closedError'>>();

/** Pass this function to `Live.shared`. */
export function sharedByWorkers(source: SharedSource): SharedByWorkers {
  const { runtime, live, space } = source;
  const ofSpace = bySpace.get(space) ?? {
    commands: new TurnBudget(runtime, COMMANDS_PER_TURN),
    assignedJobs: new TurnBudget(runtime, ASSIGNED_JOBS_PER_TURN),
    // The stack trace would keep the first handle and its handler in memory.
    closedError: Object.assign(new ClosedError('the worker is closed'), { stack: undefined }),
  };
  bySpace.set(space, ofSpace);
  return {
    source,
    assignments: new Assignments(runtime, live),
    starts: new TurnBudget(runtime, STARTS_PER_TURN, PACED),
    ends: new TurnBudget(runtime, ENDS_PER_TURN, PACED),
    results: new Semaphore(RESULT_BYTES_MAX),
    ...ofSpace,
  };
}
