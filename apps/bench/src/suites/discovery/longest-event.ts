import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { setImmediate } from 'node:timers/promises';
import type { World } from '@mosaik/testing';

/** Shorter events are not recorded, in ms. */
const SHORT_MS = 1;

/** Difference between the two clocks. A running world forbids `performance.now`, which dates the garbage collections. */
const offsetMs = performance.now() - 1_000 * process.uptime();

type Span = Pick<PerformanceEntry, 'startTime' | 'duration'>;

/**
 * Runs `work` in a world. Returns its result and the real time of the longest event, in ms. An event is one task of one node, so this is the
 * pause of its event loop. Garbage collections do not count, because they examine the heap of all simulated nodes. Neither
 * do the checks that `work` runs through `unmeasured`.
 *
 * The result is an upper bound, because Node does not report all work of the collector. In a profile of 400 joining nodes, the collector took
 * 120 ms of the longest event, and Node reported 26 ms.
 */
export async function withLongestEvent<T extends object>(
  world: World,
  work: (unmeasured: (check: () => boolean) => boolean) => Promise<T>,
): Promise<T & { readonly pauseMs: number }> {
  const events: Span[] = [];
  const excluded: Span[] = [];
  const observer = new PerformanceObserver((list) => excluded.push(...list.getEntries()));
  observer.observe({ type: 'gc' });
  const unmeasured = (check: () => boolean): boolean => {
    const [startTime, isMet] = [realMs(), check()];
    excluded.push({ startTime, duration: realMs() - startTime });
    return isMet;
  };
  const result = await world.run(() => recordEvents(world, () => work(unmeasured), events), {
    maxEvents: Number.POSITIVE_INFINITY,
  });
  // Node reports a collection in a later turn.
  await setImmediate();
  excluded.push(...observer.takeRecords());
  observer.disconnect();
  const ownMs = (event: Span): number =>
    excluded.reduce((ms, one) => ms - overlapMs(event, one), event.duration);
  const longer = (ms: number, event: Span): number => (event.duration > ms ? Math.max(ms, ownMs(event)) : ms);
  return { ...result, pauseMs: events.reduce(longer, SHORT_MS) };
}

async function recordEvents<T>(world: World, work: () => Promise<T>, events: Span[]): Promise<T> {
  let [startTime, isDone] = [realMs(), false];
  const afterEachEvent = (): boolean => {
    const duration = realMs() - startTime;
    if (duration > SHORT_MS) events.push({ startTime, duration });
    startTime += duration;
    return isDone;
  };
  const watching = world.until(afterEachEvent, { what: 'the end of the measurement', withinMs: 600_000 });
  const result = await work().finally(() => {
    isDone = true;
  });
  await watching;
  return result;
}

function overlapMs(a: Span, b: Span): number {
  const endMs = Math.min(a.startTime + a.duration, b.startTime + b.duration);
  return Math.max(0, endMs - Math.max(a.startTime, b.startTime));
}

function realMs(): number {
  return offsetMs + 1_000 * process.uptime();
}
