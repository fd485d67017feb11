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
 * pause of its event loop. Garbage collections do not count, because they examine the heap of all simulated nodes.
 */
export async function withLongestEvent<T extends object>(
  world: World,
  work: () => Promise<T>,
): Promise<T & { readonly pauseMs: number }> {
  const events: Span[] = [];
  const collections: Span[] = [];
  const observer = new PerformanceObserver((list) => collections.push(...list.getEntries()));
  observer.observe({ type: 'gc' });
  const result = await world.run(() => recordEvents(world, work, events), {
    maxEvents: Number.POSITIVE_INFINITY,
  });
  // Node reports a collection in a later turn.
  await setImmediate();
  collections.push(...observer.takeRecords());
  observer.disconnect();
  const ownMs = (event: Span): number =>
    collections.reduce((ms, one) => ms - overlapMs(event, one), event.duration);
  return { ...result, pauseMs: events.reduce((ms, event) => Math.max(ms, ownMs(event)), SHORT_MS) };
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
