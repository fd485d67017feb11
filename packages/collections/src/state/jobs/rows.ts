import { DecodeError, validateSync } from '@mosaik/primitives';
import * as v from 'valibot';
import type { Row } from '../store.ts';
import type { KeyUsage, Schedule, Worker } from './job.ts';
import { fieldsOf, isJobFields, jobOf } from './job-fields.ts';
import type { JobTable } from './job-table.ts';

/*
 * The rows of a queue in a snapshot. Each begins with its type. The fields follow in the order of the schemas below, or of `JobFields`. Values that
 * depend on the jobs are left out, and are counted again when the jobs are restored.
 */

/** The state of a queue, besides the contents of its table. */
interface QueueState {
  readonly table: JobTable;
  isPaused: boolean;
}

const count = v.number();
const text = v.string();
const bytes = v.instance(Uint8Array);
/** The last fields of each row, because a snapshot expects the writer at the end. */
const entry = { value: bytes, at: count, by: text };
const NO_ENTRY = { value: new Uint8Array(0), at: 0, by: '' };

const schemas = {
  queue: v.object({ last: count, nowMs: count, isPaused: v.boolean(), ...entry }),
  worker: v.object({
    id: text,
    capacity: count,
    leaseMs: count,
    leasedAt: count,
    turn: count,
    isLost: v.boolean(),
    ...entry,
  }),
  key: v.object({ key: text, starts: count, endsAtMs: count, ...entry }),
  schedule: v.object({
    id: text,
    cron: text,
    timeZone: v.nullable(text),
    priority: count,
    key: v.nullable(text),
    attempts: count,
    afterMs: count,
    nextMs: v.nullable(count),
    ...entry,
  }),
};

type RowType = keyof typeof schemas;

/** Yields a queue as rows. Jobs come last, because restoring them updates workers and keys. */
export function* rowsOf({ table, isPaused }: QueueState): Generator<Row, void, void> {
  yield rowOf('queue', { last: table.last, nowMs: table.nowMs, isPaused, ...NO_ENTRY });
  for (const worker of table.workers()) yield rowOf('worker', worker);
  for (const usage of table.keys()) if (usage.endsAtMs > 0) yield rowOf('key', { ...usage, ...NO_ENTRY });
  for (const schedule of table.schedules()) yield rowOf('schedule', schedule);
  for (const job of table.jobs()) yield ['job', ...fieldsOf(job)];
}

/** @throws {DecodeError} when the row is malformed. */
export function restoreRow(state: QueueState, row: Row): void {
  const [type, fields] = [row[0], row.slice(1)];
  const { table } = state;
  if (type === 'job' && isJobFields(fields)) {
    table.setJob(undefined, jobOf(fields, table));
    return;
  }
  if (typeof type !== 'string' || !Object.hasOwn(schemas, type))
    throw new DecodeError('malformed', 'not a row of a job queue');
  switch (type as RowType) {
    case 'queue': {
      const { last, nowMs, isPaused } = read(schemas.queue, fields);
      Object.assign(table, { last, nowMs });
      state.isPaused = isPaused;
      return;
    }
    case 'worker':
      table.setWorker({ ...read(schemas.worker, fields), active: 0 } satisfies Worker);
      return;
    case 'key': {
      const { key, starts, endsAtMs } = read(schemas.key, fields);
      table.setUsage({ key, busy: 0, ready: 0, starts, endsAtMs } satisfies KeyUsage);
      return;
    }
    case 'schedule': {
      const schedule: Schedule = read(schemas.schedule, fields);
      table.setSchedule({ ...schedule, value: table.copyOf(schedule.value) });
    }
  }
}

function rowOf(type: RowType, item: object): Row {
  const fields = Object.keys(schemas[type].entries).map((name) => item[name as keyof typeof item]);
  return [type, ...fields] as unknown as Row;
}

function read<Item>(
  schema: v.GenericSchema<unknown, Item> & { readonly entries: object },
  fields: readonly unknown[],
): Item {
  return validateSync(
    schema,
    Object.fromEntries(Object.keys(schema.entries).map((name, index) => [name, fields[index]])),
  );
}
