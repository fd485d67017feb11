import { Cron } from 'croner';
import { expect, it, vi } from 'vitest';
import { nextRun } from '../src/schedules.ts';

const NOON_MS = Date.UTC(2030, 0, 1, 12);

it('schedules with the same timing in the same second compute their next run once', () => {
  using computed = vi.spyOn(Cron.prototype, 'nextRun');
  const timing = { cron: '30 * * * *', timeZone: 'Europe/Berlin' };
  const times = Array.from({ length: 1_000 }, (_, ms) => nextRun({ ...timing, afterMs: NOON_MS + ms }));
  expect(new Set(times)).toEqual(new Set([NOON_MS + 1_800_000]));
  expect(computed).toHaveBeenCalledOnce();
});

it('the next run of a schedule depends on its expression, its time zone and the second', () => {
  const hoursUntil = (cron: string, timeZone: string | null, offsetMs = 0): number =>
    ((nextRun({ cron, timeZone, afterMs: NOON_MS + offsetMs }) as number) - NOON_MS) / 3_600_000;
  expect(hoursUntil('0 12 * * *', null, -1)).toBe(0);
  expect(hoursUntil('0 12 * * *', null)).toBe(24);
  expect(hoursUntil('0 12 * * *', 'Europe/Berlin')).toBe(23);
  expect(hoursUntil('0 13 * * *', null)).toBe(1);
});
