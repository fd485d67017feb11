import type { StoredJobState } from './job.ts';

/** The states that users see, in the order in which jobs are listed, with the stored states that each comprises. */
export const JOB_STATES: Readonly<
  Record<'active' | 'waiting' | 'delayed' | 'failed' | 'completed', readonly StoredJobState[]>
> = {
  active: ['active'],
  waiting: ['ready', 'blocked'],
  delayed: ['delayed', 'retrying'],
  failed: ['failed'],
  completed: ['completed'],
};
