import type { LeaseOperation, NewJob, StoreOperation } from '@mosaik/collections/extension';

/** Approximate size of a job in a command, in addition to its id, its key and its data. */
const JOB_BYTES = 80;

/** Approximate size of the jobs of one call in a command, in bytes. A call without jobs takes one byte. */
export function sizeOfJobs(jobs: readonly NewJob[]): number {
  return jobs.reduce(
    (sum, { id, key, value }) => sum + JOB_BYTES + id.length + (key?.length ?? 0) + value.length,
    1,
  );
}

/** Approximate size of the jobs or the result that an operation contains, in bytes. */
export function sizeOfOperation(operation: LeaseOperation | StoreOperation): number {
  switch (operation.type) {
    case 'addJobs':
      return sizeOfJobs(operation.jobs);
    case 'addJobsOfCalls':
      return sizeOfJobs(operation.calls.flat());
    case 'setSchedule':
      return sizeOfJobs([operation.job]);
    case 'completeJob':
      return operation.result?.length ?? 0;
    default:
      return 0;
  }
}
