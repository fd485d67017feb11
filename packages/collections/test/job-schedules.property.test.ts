import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Schedule } from '../src/state/jobs/job.ts';
import { JobTable } from '../src/state/jobs/job-table.ts';

it('a queue knows its newest and its unplanned schedules after any changes', { tags: 'slow' }, async () => {
  const step = fc.record({
    id: fc.constantFrom('a', 'b', 'c'),
    at: fc.option(fc.nat(5)),
    nextMs: fc.option(fc.nat(5)),
    isRead: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(step, { size: 'large' }), (steps) => {
      let table = new JobTable();
      for (const { id, at, nextMs, isRead } of steps) {
        if (at === null) table.deleteSchedule(id);
        else table.setSchedule({ id, at, nextMs } as Schedule);
        if (!isRead) continue;
        const all = [...table.schedules()];
        expect(table.lastScheduleAt).toBe(Math.max(0, ...all.map((schedule) => schedule.at)));
        expect(table.unplanned()).toEqual(all.filter((schedule) => schedule.nextMs === null));
        table = table.clone();
      }
    }),
  );
});
