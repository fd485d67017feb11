import { ClosedError, MosaikError } from '@mosaik/primitives';

/** A job has failed and is not retried. `message` contains the error of the last attempt. */
export class JobFailedError extends MosaikError {
  override readonly name = 'JobFailedError';
  readonly job: string;

  constructor(job: string, reason: string) {
    super('ERR_JOB_FAILED', `job "${job}" has failed: ${reason}`);
    this.job = job;
  }
}

/** The queue does not contain the job. */
export class JobUnknownError extends MosaikError {
  override readonly name = 'JobUnknownError';
  readonly job: string;

  constructor(job: string) {
    super(
      'ERR_JOB_UNKNOWN',
      `the queue has no job "${job}": it was never added, was deleted, or is no longer retained (see the option retention)`,
    );
    this.job = job;
  }
}

/** Throw this error in a handler if another attempt cannot succeed. The job fails at once. */
export class PermanentJobError extends MosaikError {
  override readonly name = 'PermanentJobError';

  constructor(message: string, options?: ErrorOptions) {
    super('ERR_JOB_PERMANENT', message, options);
  }
}

/** The job was cancelled while its handler was running. */
export class JobCancelledError extends MosaikError {
  override readonly name = 'JobCancelledError';
  readonly job: string;

  constructor(job: string) {
    super('ERR_JOB_CANCELLED', `job "${job}" was cancelled`);
    this.job = job;
  }
}

/** The lease of a job may have ended, so another worker may have started it. */
export class JobLostError extends MosaikError {
  override readonly name = 'JobLostError';
  readonly job: string;

  constructor(job: string) {
    super(
      'ERR_JOB_LOST',
      `this attempt has lost job "${job}": another worker may have started it, so stop working on it`,
    );
    this.job = job;
  }
}

/** The error of a call that needs an open queue. */
export function closedError(): ClosedError {
  return new ClosedError('the queue is closed');
}
