import type { World } from '@mosaik/testing';

/**
 * Runs `work` in a world. Returns its result and the real time of the longest event, in ms. An event is one task of one node, so this is the
 * pause of its event loop. It may include a garbage collection of the heap that all simulated nodes share.
 */
export async function withLongestEvent<T extends object>(
  world: World,
  work: () => Promise<T>,
): Promise<T & { readonly pauseMs: number }> {
  let [pauseMs, lastMs, isDone] = [0, realMs(), false];
  const afterEachEvent = (): boolean => {
    const nowMs = realMs();
    pauseMs = Math.max(pauseMs, nowMs - lastMs);
    lastMs = nowMs;
    return isDone;
  };
  const watching = world.until(afterEachEvent, { what: 'the end of the measurement', withinMs: 600_000 });
  const result = await work().finally(() => {
    isDone = true;
  });
  await watching;
  return { ...result, pauseMs };
}

/** A running world forbids `performance.now`. */
function realMs(): number {
  return 1_000 * process.uptime();
}
