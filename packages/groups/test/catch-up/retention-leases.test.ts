import type { LogIndex } from '@mosaik/raft';
import { createWorld } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { RetentionLeases } from '../../src/catch-up/retention-leases.ts';

it('entries are kept after the lowest index that was requested in the last minute', async () => {
  const world = createWorld({ seed: 1 });
  await world.run(async () => {
    const leases = new RetentionLeases(world.runtime);
    const seen: (number | undefined)[] = [];
    const ask = (after: number): void => {
      leases.asked('a', after as LogIndex);
      seen.push(leases.after);
    };
    ask(500);
    await world.sleep(20_000);
    ask(900);
    await world.sleep(20_000);
    ask(700);
    await world.sleep(21_000);
    // The first request is forgotten by now. So is the second one, which was not the lowest.
    ask(2_000);
    await world.sleep(59_000);
    seen.push(leases.after);
    await world.sleep(2_000);
    seen.push(leases.after);
    expect(seen).toEqual([500, 500, 500, 700, 2_000, undefined]);
  });
});

/** A simple second implementation, which stores all requests with their times. */
it('is equal to remembering all requests, to within a second', async () => {
  const world = createWorld({ seed: 2 });
  await world.run(async () => {
    const leases = new RetentionLeases(world.runtime);
    const asked: { after: number; atMs: number }[] = [];
    const lowest = (sinceMs: number): number =>
      Math.min(...asked.filter(({ atMs }) => atMs >= sinceMs).map(({ after }) => after));
    for (let turn = 0; turn < 2_000; turn++) {
      await world.sleep(world.runtime.random() * 200);
      const after = Math.floor(300 + turn * 10 - 300 * world.runtime.random());
      leases.asked('a', after as LogIndex);
      asked.push({ after, atMs: world.now });
      expect(leases.after).toBeGreaterThanOrEqual(lowest(world.now - 60_000));
      expect(leases.after).toBeLessThanOrEqual(lowest(world.now - 59_000));
    }
  });
});

it('ends the leases of a member that has caught up, but not those of others', () => {
  const leases = new RetentionLeases(createWorld({ seed: 3 }).runtime);
  leases.asked('a', 100 as LogIndex);
  leases.asked('b', 200 as LogIndex);
  expect(leases.after).toBe(100);
  leases.release('a');
  expect(leases.after).toBe(200);
  leases.release('b');
  expect(leases.after).toBeUndefined();
});
