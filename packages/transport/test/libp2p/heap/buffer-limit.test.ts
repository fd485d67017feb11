/** @module-tag slow */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const MODULE = new URL('../../../src/libp2p/heap/scavenge-trigger.ts', import.meta.url);
const HEAP_MIB = 400;

/**
 * Runs steps in a process with a large heap, and returns their `result`. `allocate` keeps the last 50 MiB of its buffers, and counts them as
 * traffic unless they are `quiet`. `tick` runs the timer of the limit.
 */
async function beside<Result>(steps: string, ...flags: string[]): Promise<Result> {
  const program = `
    const { scavenges } = await import(${JSON.stringify(MODULE)});
    const { mock } = await import('node:test');
    const turn = timers.promises.setImmediate;
    mock.timers.enable({ apis: ['setInterval'] });
    const tick = () => mock.timers.tick(200);
    const tag = v8.cachedDataVersionTag();
    const isFlagSet = () => tag !== v8.cachedDataVersionTag();
    globalThis.objects = Array.from({ length: ${HEAP_MIB} }, () => new Array(131_072).fill(0.5));
    const kept = [];
    let [kind, result] = [0, undefined];
    new PerformanceObserver((list) => (kind = list.getEntries().at(-1).detail.kind)).observe({ type: 'gc' });
    async function allocate(mib, quiet = false) {
      const profiler = new v8.GCProfiler();
      let peakMib = 0;
      profiler.start();
      for (let index = 0; index < mib; index++) {
        kept[index % 50] = new Uint8Array(2 ** 20);
        if (!quiet) scavenges.count(2 ** 20);
        else if (index % 20 === 0) tick();
        peakMib = Math.max(peakMib, v8.getHeapStatistics().external_memory / 2 ** 20);
        // Otherwise the result would depend on the speed of marking.
        do await turn();
        while (kind === perf_hooks.constants.NODE_PERFORMANCE_GC_INCREMENTAL);
      }
      const full = profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact');
      return { mibPerCollection: mib / Math.max(1, full.length), peakMib, isFlagSet: isFlagSet() };
    }
    gc();
    ${steps}
    process.stdout.write(JSON.stringify(result));`;
  const common = ['--expose-gc', '--single-threaded-gc', '--max-old-space-size=2048', '--input-type=module'];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [
    ...common,
    ...flags,
    '-e',
    program,
  ]);
  expect(stderr).toBe('');
  return JSON.parse(stdout);
}

interface Allocated {
  readonly mibPerCollection: number;
  /** Highest size of all buffers. */
  readonly peakMib: number;
  readonly isFlagSet: boolean;
}

it.each([
  ['received data', 'result = await allocate(1_000);'],
  ['buffers of the program without traffic', 'await allocate(100); result = await allocate(1_000, true);'],
])('lets %s grow by half of a large heap between full collections', async (_, steps) => {
  const { mibPerCollection, peakMib, isFlagSet } = await beside<Allocated>(steps);
  expect(mibPerCollection).toBeGreaterThan(0.35 * HEAP_MIB);
  expect(peakMib).toBeLessThan(0.85 * HEAP_MIB);
  expect(isFlagSet).toBe(true);
});

it.each([
  ['the heap has become small', 'globalThis.objects = undefined; gc(); tick();'],
  ['there was no traffic for 30 s', 'for (let count = 0; count < 150; count++) tick();'],
  [
    'the buffers approach the global limit of V8',
    'globalThis.pool = new ArrayBuffer(2_800 * 2 ** 20); gc(); await turn(); tick();',
  ],
])('resets the flag of V8 when %s', async (_, change) => {
  const steps = `await allocate(100); const before = isFlagSet(); ${change} result = [before, isFlagSet()];`;
  expect(await beside(steps)).toEqual([true, false]);
});

it('allows a scavenge at every second check while V8 ignores its attempts to start a collection', async () => {
  // The real V8 ignores these attempts only in some runs, so this monitor reports no collection.
  const steps = `const { BufferLimit } = await import(${JSON.stringify(new URL('buffer-limit.ts', MODULE))});
    const limit = new BufferLimit({ recordBuffers() {}, mayBeMarking: () => false, growthBytes: 300 * 2 ** 20 });
    result = Array.from({ length: 4 }, () => limit.check());`;
  expect(await beside(steps)).toEqual([true, false, true, false]);
});

it.for(['--no-external-memory-accounted-in-global-limit', '--max-old-space-size=700'])(
  'leaves the limit for buffers to V8 with %s',
  async (flag) => {
    const { mibPerCollection, isFlagSet } = await beside<Allocated>('result = await allocate(400);', flag);
    expect(mibPerCollection).toBeLessThan(0.3 * HEAP_MIB);
    expect(isFlagSet).toBe(false);
  },
);
