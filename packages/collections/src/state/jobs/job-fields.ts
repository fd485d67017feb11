import { hashOf } from '../place-cache.ts';
import type { Job, StoredJobState } from './job.ts';

/** All states, in the order in which snapshots list their jobs. */
export const STORED_STATES: readonly StoredJobState[] = [
  'blocked',
  'ready',
  'delayed',
  'retrying',
  'active',
  'completed',
  'failed',
];

/** A job in a snapshot or a page. */
export type JobFields = readonly [
  id: string,
  state: StoredJobState,
  order: number,
  priority: number,
  key: string | null,
  attempts: number,
  starts: number,
  failures: number,
  stalls: number,
  addedAtMs: number,
  sinceMs: number,
  worker: string | null,
  token: number,
  error: string | null,
  progress: Uint8Array | null,
  result: Uint8Array | null,
  trace: Uint8Array | null,
  value: Uint8Array,
  at: number,
  by: string,
];

type Check = (field: unknown) => boolean;

const isNumber: Check = (field) => typeof field === 'number' && !Number.isNaN(field);
const isText: Check = (field) => typeof field === 'string';
const isBytes: Check = (field) => field instanceof Uint8Array;
const isTextOrNull: Check = (field) => field === null || isText(field);
const isBytesOrNull: Check = (field) => field === null || isBytes(field);

/** In the order of {@link JobFields}. A schema took longer than the rest of restoring a job. */
const CHECKS: readonly Check[] = Object.values({
  id: isText,
  state: (field: unknown) => STORED_STATES.includes(field as StoredJobState),
  order: isNumber,
  priority: isNumber,
  key: isTextOrNull,
  attempts: isNumber,
  starts: isNumber,
  failures: isNumber,
  stalls: isNumber,
  addedAtMs: isNumber,
  sinceMs: isNumber,
  worker: isTextOrNull,
  token: isNumber,
  error: isTextOrNull,
  progress: isBytesOrNull,
  result: isBytesOrNull,
  trace: isBytesOrNull,
  value: isBytes,
  at: isNumber,
  by: isText,
});

/** Returns the time that shows whether a job was written while the clock was ahead. */
export function clockTimeOf({ state, addedAtMs, sinceMs }: Job): number {
  // An earlier delay may be longer than the clock was ahead. An attempt may be repeated earlier.
  return state === 'delayed' ? addedAtMs : sinceMs;
}

export function isJobFields(fields: readonly unknown[]): fields is JobFields {
  return CHECKS.every((check, index) => check(fields[index]));
}

/** `by` replaces the writer of the job. */
export function fieldsOf(job: Job, by: string = job.by): JobFields {
  return [
    job.id,
    job.state,
    job.order,
    job.priority,
    job.key,
    job.attempts,
    job.starts,
    job.failures,
    job.stalls,
    job.addedAtMs,
    job.sinceMs,
    job.worker,
    job.token,
    job.error,
    job.progress,
    job.result,
    job.trace,
    job.value,
    job.at,
    by,
  ];
}

/** Returns a job that shares no memory with its fields. `by` replaces the writer in the fields. */
export function jobOf(
  fields: JobFields,
  memory: { copyOf(bytes: Uint8Array): Uint8Array },
  by: string = fields[19],
): Job {
  return {
    id: fields[0],
    hash: hashOf(fields[0]),
    state: fields[1],
    order: fields[2],
    priority: fields[3],
    key: fields[4],
    attempts: fields[5],
    starts: fields[6],
    failures: fields[7],
    stalls: fields[8],
    addedAtMs: fields[9],
    sinceMs: fields[10],
    worker: fields[11],
    token: fields[12],
    error: fields[13],
    progress: fields[14] && memory.copyOf(fields[14]),
    result: fields[15] && memory.copyOf(fields[15]),
    trace: fields[16] && memory.copyOf(fields[16]),
    value: memory.copyOf(fields[17]),
    at: fields[18],
    by,
  };
}
