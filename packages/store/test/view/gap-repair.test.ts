import { type PeerId, type Runtime, sleep } from '@mosaik/primitives';
import type { Epoch } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import type { Download } from '../../src/view/fetch.ts';
import { GapRepair } from '../../src/view/gap-repair.ts';
import { ViewPositions } from '../../src/view/positions.ts';
import type { ViewPosition } from '../../src/wire/snapshots.ts';
import { inWorld } from '../support/cluster.ts';

const LOG = { producer: 'ab'.repeat(32) as PeerId, log: 'cd'.repeat(8) as Epoch };
const gap = { type: 'gap', ...LOG, from: 100, to: 110 } as const;
/** Positions of a state that lacks the given ranges. */
function at(next: number, ...gaps: readonly (readonly [number, number, 'invalid'?])[]): ViewPosition[] {
  const positions = new ViewPositions();
  for (const [from, to, kind] of gaps) positions.skip({ ...gap, from, to, ...(kind && { isInvalid: true }) });
  positions.set({ ...LOG, next, isOver: false });
  return positions.forSnapshot();
}

/** Positions of an earlier version, which only counts what it lacks. */
const counted = (next: number, missing: number): ViewPosition[] => [{ ...LOG, next, isOver: false, missing }];

/** A view that has caught up at offset 100. Another node offers a snapshot. */
function runningView(runtime: Runtime, own: ViewPosition[], offered: ViewPosition[]) {
  let positions = new ViewPositions(own);
  const requests = { count: 0 };
  const repair = new GapRepair({
    runtime,
    self: 'ef'.repeat(32) as PeerId,
    positions: () => positions,
    async restore({ positions: wanted }) {
      requests.count++;
      if (wanted.isBehind(offered)) positions = new ViewPositions(offered);
    },
  });
  const receive = (): void => repair.received([{ type: 'caughtUp' } as never]);
  receive();
  return { requests, receive, avoidsGap: () => repair.avoids(gap, new AbortController().signal) };
}

describe('a running view that meets a gap', () => {
  it.each([
    { lacks: 'nothing', other: at(200), after: true, without: true },
    { lacks: 'a part of the gap', other: at(200, [106, 110]), after: true, without: true },
    { lacks: 'more than the gap', other: at(200, [150, 161]), after: false, without: false },
    { lacks: 'a few applied datums', other: at(200, [50, 54]), after: true, without: false },
    { lacks: 'a few unknown datums', other: counted(200, 4), after: true, without: false },
    { lacks: 'the same', own: at(100, [50, 54]), other: at(200, [50, 54]), after: true, without: true },
    { lacks: 'other data', own: at(100, [50, 54]), other: at(200, [60, 64]), after: true, without: false },
    { lacks: 'later invalid data', other: at(200, [150, 170, 'invalid']), after: true, without: true },
    {
      lacks: 'a few datums by its schema',
      other: at(200, [50, 54, 'invalid']),
      after: true,
      without: false,
    },
    {
      lacks: 'more than the gap by its schema',
      other: at(200, [50, 54, 'invalid'], [150, 170, 'invalid']),
      after: false,
      without: false,
    },
  ])(
    'takes a snapshot that lacks $lacks: $after after an outage, $without without one',
    async ({ own = at(100), other, after, without }) => {
      await inWorld({ seed: 1 }, async (world) => {
        const { runtime } = world.host('viewer');
        const [returned, lagging] = [runningView(runtime, own, other), runningView(runtime, own, other)];
        for (let second = 0; second < 20; second++) await world.sleep(1_000).then(lagging.receive);
        expect(await Promise.all([returned.avoidsGap(), lagging.avoidsGap()])).toEqual([after, without]);
      });
    },
  );

  it('without an outage asks for no snapshot within a minute after a gap that it has skipped', () =>
    inWorld({ seed: 1 }, async (world) => {
      const view = runningView(world.host('viewer').runtime, at(100), at(50));
      const asksAfter = async (seconds: number): Promise<boolean> => {
        for (let second = 0; second < seconds; second++) await world.sleep(1_000).then(view.receive);
        view.requests.count = 0;
        await view.avoidsGap();
        return view.requests.count > 0;
      };
      expect([await asksAfter(20), await asksAfter(59), await asksAfter(61)]).toEqual([true, false, true]);
    }));
});

it.each([
  { downloadMs: 18_000, endsAtMs: 18_000, isAvoided: true },
  { downloadMs: 24_000, endsAtMs: 10_000, isAvoided: false },
  { downloadMs: 19_000, endsAtMs: 10_000, isAvoided: false, producer: 'ef'.repeat(32) },
])(
  'after an outage of 20 s, a view waits $endsAtMs ms for a download of $downloadMs ms',
  async (expected) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { runtime } = world.host('viewer');
      let positions = new ViewPositions(at(100));
      const repair = new GapRepair({
        runtime,
        self: 'ef'.repeat(32) as PeerId,
        positions: () => positions,
        async restore({ signal, onDownload }) {
          const download = { head: { chunks: { length: 30 } }, next: 0 } as Download;
          onDownload?.(download);
          for (; download.next < 30; download.next++)
            await sleep(runtime, expected.downloadMs / 30, { signal });
          positions = new ViewPositions(at(200));
        },
      });
      repair.received([{ type: 'caughtUp' } as never]);
      await world.sleep(20_000);
      // The data that the node produces itself would expire during a longer wait.
      if (expected.producer) repair.received([{ type: 'datum', producer: expected.producer } as never]);
      const sinceMs = world.now;
      expect(await repair.avoids(gap, new AbortController().signal)).toBe(expected.isAvoided);
      expect(world.now - sinceMs).toBeCloseTo(expected.endsAtMs, -2);
    });
  },
);
