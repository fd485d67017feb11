import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const MODULE = new URL('../../../src/libp2p/heap/scavenge-trigger.ts', import.meta.url);
const HEAP_MIB = 400;
const RECEIVED_MIB = 1_000;

interface Measured {
  readonly mibPerCollection: number;
  /** Highest size of all buffers. */
  readonly peakMib: number;
  /** Whether the flags of V8 were changed at that time, and after the heap has become small. */
  readonly hasOtherFlags: readonly [whileLarge: boolean, whileSmall: boolean];
}

/** Receives messages beside a large heap, in a process that keeps the last 50 MiB of them. */
async function receive(...flags: string[]): Promise<Measured> {
  const program = `
    const { scavenges } = await import(${JSON.stringify(MODULE)});
    const [profiler, tag] = [new v8.GCProfiler(), v8.cachedDataVersionTag()];
    globalThis.objects = Array.from({ length: ${HEAP_MIB} }, () => new Array(131_072).fill(0.5));
    const kept = [];
    let [kind, peakMib] = [0, 0];
    new PerformanceObserver((list) => (kind = list.getEntries().at(-1).detail.kind)).observe({ type: 'gc' });
    async function receive(mib) {
      for (let index = 0; index < mib; index++) {
        kept[index % 50] = new Uint8Array(2 ** 20);
        scavenges.count(2 ** 20);
        peakMib = Math.max(peakMib, v8.getHeapStatistics().external_memory / 2 ** 20);
        // Otherwise the result would depend on the speed of marking.
        do await timers.promises.setImmediate();
        while (kind === perf_hooks.constants.NODE_PERFORMANCE_GC_INCREMENTAL);
      }
    }
    gc();
    profiler.start();
    await receive(${RECEIVED_MIB});
    const full = profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact');
    const measured = { mibPerCollection: ${RECEIVED_MIB} / full.length, peakMib };
    const hasOtherFlags = [tag !== v8.cachedDataVersionTag()];
    globalThis.objects = undefined;
    gc();
    await receive(200);
    gc();
    for (let turn = 0; turn < 3; turn++) await timers.promises.setImmediate();
    hasOtherFlags.push(tag !== v8.cachedDataVersionTag());
    process.stdout.write(JSON.stringify({ ...measured, hasOtherFlags }));`;
  const common = ['--expose-gc', '--single-threaded-gc', '--max-old-space-size=2048', '--input-type=module'];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [...common, ...flags, '-e', program]);
  expect(stderr).toBe('');
  return JSON.parse(stdout);
}

it('lets buffers grow by half of a large heap between full collections, and resets the flag of V8 in a small one', async () => {
  const { mibPerCollection, peakMib, hasOtherFlags } = await receive();
  expect(mibPerCollection).toBeGreaterThan(0.35 * HEAP_MIB);
  expect(peakMib).toBeLessThan(0.8 * HEAP_MIB);
  expect(hasOtherFlags).toEqual([true, false]);
});

it('leaves the limit for buffers to V8 if the process has turned the flag off', async () => {
  const { mibPerCollection, hasOtherFlags } = await receive('--no-external-memory-accounted-in-global-limit');
  expect(mibPerCollection).toBeLessThan(0.25 * HEAP_MIB);
  expect(hasOtherFlags).toEqual([false, false]);
});
