import type { Version } from '@mosaik/collections';
import type { Job, StateChange, Worker } from '@mosaik/collections/extension';
import type { PeerId } from '@mosaik/primitives';
import { type JobInfo, type JobValues, jobInfo } from './job.ts';

/** A change of a queue, as `changes()` reports it. */
export type JobEvent<Data, Result> =
  | {
      /**
       * - `retrying`: an attempt failed, and another one follows.
       * - `returned`: the worker lost the job or gave it back, and another worker gets it.
       * - `deleted`: the job was deleted, or is no longer retained. `job` is its last state.
       */
      readonly type:
        | 'added'
        | 'started'
        | 'progress'
        | 'retrying'
        | 'returned'
        | 'completed'
        | 'failed'
        | 'deleted';
      readonly job: JobInfo<Data, Result>;
      readonly version: Version;
    }
  | {
      readonly type: 'workerJoined' | 'workerLeft';
      /** The node that runs the worker. */
      readonly peer: PeerId;
      readonly version: Version;
    };

/** Returns a function that describes changes. Subscribers share the description of a job, which takes longer to create than the rest. */
export function jobEvents<Data, Result>(
  values: JobValues<Data, Result>,
): (change: StateChange, version: Version) => JobEvent<Data, Result> {
  const described = new WeakMap<StateChange, JobInfo<Data, Result>>();
  return (change, version) => {
    const { before, after } = change;
    const entry = (after ?? before) as Job | Worker;
    if (!('order' in entry)) {
      const isGone = after === undefined || (after as Worker).isLost;
      return { type: isGone ? 'workerLeft' : 'workerJoined', peer: entry.by as PeerId, version };
    }
    const known = described.get(change);
    const job = known ?? Object.freeze(jobInfo(entry, values));
    if (known === undefined) described.set(change, job);
    return { type: typeOf(before as Job | undefined, after as Job | undefined), job, version };
  };
}

function typeOf(
  before: Job | undefined,
  after: Job | undefined,
): Exclude<JobEvent<never, never>['type'], `worker${string}`> {
  if (after === undefined) return 'deleted';
  switch (after.state) {
    case 'active':
      return before?.token === after.token ? 'progress' : 'started';
    case 'completed':
    case 'failed':
      return after.state;
    case 'retrying':
      return after.failures === before?.failures ? 'returned' : 'retrying';
    default:
      return before?.state === 'active' ? 'returned' : 'added';
  }
}
