import { DecodeError, SlabAllocator } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Job, JobListing } from '../src/state/jobs/job.ts';
import { fieldsOf, STORED_STATES } from '../src/state/jobs/job-fields.ts';
import { JobStore } from '../src/state/jobs/job-store.ts';
import { Jobs } from '../src/state/jobs/jobs.ts';
import { hashOf } from '../src/state/place-cache.ts';
import type { Row } from '../src/state/store.ts';

const KEYS = ['', '\0', 'a', 'a\0', 'a\0\0', 'a\x01', 'ab', 'ä', '\u{1f600}', '\uffff', 'k'.repeat(300)];
const IDS = Array.from({ length: 60 }, (_, index) => `job ${index}`);

function newJob(given: Partial<Job>): Job {
  const id = given.id ?? 'job';
  return {
    ...{ id, hash: hashOf(id), state: 'ready', order: 1, priority: 2, key: null, attempts: 3, starts: 4 },
    ...{ failures: 5, stalls: 6, addedAtMs: 7, sinceMs: 8, worker: 'worker', token: 2 ** 51, error: 'error' },
    ...{
      progress: Uint8Array.of(1),
      result: Uint8Array.of(2),
      trace: Uint8Array.of(3),
      value: Uint8Array.of(4),
    },
    ...{ at: 9, by: 'node', ...given },
  };
}

const rank = fc.oneof(
  fc.constantFrom(-0, 0, 1, -1),
  fc.maxSafeInteger(),
  fc.double({ min: -1e15, max: 1e15, noNaN: true }),
);
const version = fc.record({
  state: fc.constantFrom(...STORED_STATES),
  priority: rank,
  sinceMs: rank,
  key: fc.constantFrom(...KEYS),
  // Jobs of 20,000 bytes stay objects, and those of 12,000 bytes fill several pages.
  error: fc.constantFrom(0, 12_000, 12_000, 20_000).map((length) => 'e'.repeat(length)),
  by: fc.constantFrom('first', 'second'),
});
const steps = fc.array(
  fc.record({
    id: fc.constantFrom(...IDS),
    after: fc.option(version),
    clones: fc.nat(20).map((draw) => draw === 0),
  }),
  { maxLength: 150, size: 'max' },
);

function contentsOf(jobs: Jobs): unknown {
  return {
    all: [...jobs.all()],
    size: jobs.size,
    ahead: [...jobs.after(0), ...jobs.after(7)].map(({ id }) => id).sort(),
    byId: IDS.map((id) => jobs.get(id)),
    counts: STORED_STATES.map((state) => jobs.count(state)),
    blocked: KEYS.map((key) => jobs.firstBlocked(key)),
  };
}

/** Deletes a job, and adds and changes another one. Returns the id of the first job in each state. */
function write(jobs: Jobs, id: string, job: Job | undefined): unknown {
  jobs.replace(jobs.get(id), undefined);
  jobs.replace(undefined, job);
  // A change of a job keeps its place, or moves it to another state.
  jobs.replace(job, job && { ...job, at: job.order, state: job.order % 3 === 0 ? 'ready' : job.state });
  return STORED_STATES.map((state) => jobs.first(state)?.id);
}

describe('the jobs of a queue', () => {
  it('are the same in pages as in objects, also after they were cloned', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(steps, fc.nat(3), (all, objectsMax) => {
        const paged = new Jobs(new SlabAllocator(), objectsMax);
        const objects = new Jobs(new SlabAllocator(), Number.POSITIVE_INFINITY);
        const pairs = [[paged, objects] as const];
        for (const [order, { id, after, clones }] of all.entries()) {
          if (clones) pairs.push([paged.clone(), objects.clone()]);
          const job = after === null ? undefined : newJob({ ...after, id, order });
          expect(write(paged, id, job)).toEqual(write(objects, id, job));
        }
        for (const [tested, model] of pairs) expect(contentsOf(tested)).toEqual(contentsOf(model));
      }),
      { numRuns: 40 },
    );
  });

  it('are listed from any offset in both directions', async () => {
    await fc.assert(
      fc.property(fc.array(version, { maxLength: 200, size: 'max' }), fc.nat(5), (all, objectsMax) => {
        const jobs = new Jobs(new SlabAllocator(), objectsMax);
        for (const [order, fields] of all.entries())
          jobs.replace(undefined, newJob({ ...fields, id: `${order}`, order }));
        for (const state of STORED_STATES) {
          const idsOf = (listing?: JobListing) => Array.from(jobs.jobsIn(state, listing), ({ id }) => id);
          const ids = idsOf();
          for (let offset = 0; offset <= ids.length + 1; offset++) {
            expect(idsOf({ offset })).toEqual(ids.slice(offset));
            expect(idsOf({ offset, reverse: true })).toEqual(ids.toReversed().slice(offset));
          }
        }
      }),
      { numRuns: 15 },
    );
  });

  it('are objects only up to a limit for each state', () => {
    const jobs = new Jobs(new SlabAllocator(), 10);
    const added = IDS.map((id, order) => newJob({ id, order }));
    for (const job of added) jobs.replace(undefined, job);
    expect(added.filter((job) => jobs.get(job.id) === job)).toEqual(added.slice(0, 10));
  });

  it('are stored in pages if they have a long error', () => {
    const jobs = new Jobs(new SlabAllocator());
    const added = [100, 4_000].map((length) =>
      newJob({ id: `${length}`, order: length, error: 'e'.repeat(length) }),
    );
    for (const job of added) jobs.replace(undefined, job);
    expect(added.map((job) => jobs.get(job.id))).toEqual(added);
    expect(added.map((job) => jobs.get(job.id) === job)).toEqual([true, false]);
  });

  it('are not restored from a row with a field of the wrong type', () => {
    const row = ['job', ...fieldsOf(newJob({}))];
    const restore = (given: readonly unknown[]) => () => new JobStore().restore(given as unknown as Row);
    expect(restore(row)).not.toThrow();
    expect(restore(row.with(2, 'unknown state'))).toThrow(DecodeError);
    for (const index of row.keys()) {
      const other = typeof row[index] === 'number' ? 'text' : 1;
      for (const wrong of [other, undefined, Number.NaN, []])
        expect(restore((row as unknown[]).with(index, wrong))).toThrow(DecodeError);
    }
  });
});
