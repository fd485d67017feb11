import type { PeerId, Runtime } from '@mosaik/primitives';
import type { Epoch } from '@mosaik/streams';
import { describe, expect, it } from 'vitest';
import { GapRepair } from '../../src/view/gap-repair.ts';
import { ViewPositions } from '../../src/view/positions.ts';
import type { ViewPosition } from '../../src/wire/snapshots.ts';
import { inWorld } from '../support/cluster.ts';

const LOG = { producer: 'ab'.repeat(32) as PeerId, log: 'cd'.repeat(8) as Epoch };
const gap = { type: 'gap', ...LOG, from: 100, to: 110 } as const;
const at = (next: number, missing: number): ViewPosition[] => [{ ...LOG, next, isOver: false, missing }];

/** A view that has caught up at offset 100. Another node offers a snapshot. */
function runningView(runtime: Runtime, own: ViewPosition[], offered: ViewPosition[]) {
  let positions = new ViewPositions(own);
  const requests = { count: 0 };
  const repair = new GapRepair({
    runtime,
    self: 'ef'.repeat(32) as PeerId,
    positions: () => positions,
    async restore(wanted) {
      requests.count++;
      if (wanted.isBehind(offered)) positions = new ViewPositions(offered);
    },
  });
  const receive = (): void => repair.received([{ type: 'caughtUp' } as never]);
  receive();
  return { requests, receive, avoidsGap: () => repair.avoids(gap, new AbortController().signal) };
}

describe('a running view that meets a gap', () => {
  it('after an outage takes a snapshot that lacks less than the gap', () =>
    inWorld({ seed: 1 }, async (world) => {
      const view = runningView(world.host('viewer').runtime, at(100, 0), at(200, 4));
      await world.sleep(20_000);
      expect(await view.avoidsGap()).toBe(true);
    }));

  it.each([
    { own: 0, other: 0, isTaken: true },
    { own: 4, other: 4, isTaken: true },
    { own: 0, other: 4, isTaken: false },
  ])(
    'without an outage and lacks $own datums takes a snapshot that lacks $other: $isTaken',
    async ({ own, other, isTaken }) => {
      await inWorld({ seed: 1 }, async (world) => {
        const view = runningView(world.host('viewer').runtime, at(100, own), at(200, other));
        for (let second = 0; second < 20; second++) await world.sleep(1_000).then(view.receive);
        expect(await view.avoidsGap()).toBe(isTaken);
      });
    },
  );

  it('without an outage asks for no snapshot within a minute after a gap that it has skipped', () =>
    inWorld({ seed: 1 }, async (world) => {
      const view = runningView(world.host('viewer').runtime, at(100, 0), at(50, 0));
      const asksAfter = async (seconds: number): Promise<boolean> => {
        for (let second = 0; second < seconds; second++) await world.sleep(1_000).then(view.receive);
        view.requests.count = 0;
        await view.avoidsGap();
        return view.requests.count > 0;
      };
      expect([await asksAfter(20), await asksAfter(59), await asksAfter(61)]).toEqual([true, false, true]);
    }));
});
