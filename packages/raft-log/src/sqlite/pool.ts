/** The worker threads of this process, shared by its logs. Each log always uses the same worker. */
import { statSync } from 'node:fs';
import { ClosedError } from '@mosaik/primitives';
import { programBeside, WorkerPool } from '@mosaik/sqlite';
import { errorOf, type LogFailure } from './failure.ts';
import type { Value, Work, WorkerWork } from './messages.ts';

/** Connection of a log to its worker. */
export interface WorkerPort {
  /**
   * Sends an operation. Operations that are sent in one turn of the event loop are batched. Buffers in `transfer` must
   * not be used afterwards.
   */
  send(work: Work, transfer?: ArrayBuffer): Promise<Value>;
  /** Releases the log's place in the pool. */
  release(): void;
}

const pool = new WorkerPool<WorkerWork, Value, LogFailure>(
  programBeside(import.meta.url, './worker'),
  'mosaik-log',
);

/** Size from which on a file is large. Its worker verifies all of it when it is opened, and other logs of that worker wait meanwhile. */
const LARGE_BYTES = 16 * 1024 * 1024;
/** Default for the number of workers up to which a large file gets its own. */
const LARGE_WORKERS_MAX = 8;

function defaultThreadsFor(where: string): number | undefined {
  try {
    return statSync(where).size >= LARGE_BYTES ? LARGE_WORKERS_MAX : undefined;
  } catch {
    // The worker creates the file, or reports the error.
    return undefined;
  }
}

/** Assigns a log to a worker. */
export function acquirePort(where: string, maxThreads?: number): WorkerPort {
  // A log that closes its file would release the lock that another thread has just taken, see `readAhead`.
  const { client, number: log, release } = pool.acquire(maxThreads ?? defaultThreadsFor(where), where);
  let isHeld = true;
  const toError = (failure: LogFailure): Error => errorOf(where, failure);
  return {
    send: (work, transfer) =>
      isHeld
        ? client.send({ log, ...work }, { toError, transfer: transfer && [transfer] })
        : Promise.reject(new ClosedError('the log is closed')),
    release: () => {
      isHeld = false;
      release();
    },
  };
}
