import { expect, it } from 'vitest';
import { SnapshotSchedule } from '../../src/view/snapshot-schedule.ts';

const EVERY = 10;

/** Returns the offsets of the snapshots of a view that applies a datum in each ms. */
function snapshotsOf(datums: number, durationMsAt: (offset: number) => number): number[] {
  let nowMs = 0;
  const schedule = new SnapshotSchedule({ now: () => nowMs }, EVERY);
  const offsets: number[] = [];
  for (let offset = 1; offset <= datums; offset++) {
    nowMs++;
    if (!schedule.isDue(offset)) continue;
    nowMs += durationMsAt(offset);
    schedule.record(offset, durationMsAt(offset));
    offsets.push(offset);
  }
  return offsets;
}

it('a view makes a quick snapshot at each multiple of snapshotEvery', () => {
  expect(snapshotsOf(45, () => 20)).toEqual([10, 20, 30, 40]);
  expect(snapshotsOf(100_000, () => 2)).toHaveLength(100_000 / EVERY);
});

it('a view spends at most a fifth of its time on many quick snapshots', () => {
  const { length } = snapshotsOf(100_000, () => 30);
  expect(length * 30).toBeLessThanOrEqual(100_000 / 4);
  expect(length * 30).toBeGreaterThanOrEqual(100_000 / 12);
});

it('a view spends at most a fifth of its time on slow snapshots, and does not stop making them', () => {
  const { length } = snapshotsOf(100_000, () => 200);
  expect(length * 200).toBeLessThanOrEqual(100_000 / 4);
  expect(length * 200).toBeGreaterThanOrEqual(100_000 / 12);
});

it('a view with a growing state makes a logarithmic number of snapshots', () => {
  expect(snapshotsOf(1_000_000, (offset) => 100 + offset).length).toBeLessThan(10);
});

it('views of different speed make their slow snapshots at common offsets', () => {
  const [fast, slow] = [snapshotsOf(100_000, () => 130), snapshotsOf(100_000, () => 570)];
  expect(slow.filter((offset) => fast.includes(offset)).length).toBeGreaterThan(slow.length / 3);
});
