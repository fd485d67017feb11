/** @module-tag slow */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const MODULE = new URL('../../../src/libp2p/heap/scavenge-trigger.ts', import.meta.url);
const RECEIVED_MIB = 400;

/** Receives messages in a process that keeps the last 20 MiB of them. Returns the MiB for each full collection, and whether its flags are unchanged. */
async function receive(...flags: string[]): Promise<{ mibPerCollection: number; hasSameFlags: boolean }> {
  const program = `
    const { scavenges } = await import(${JSON.stringify(MODULE)});
    const [profiler, tag] = [new v8.GCProfiler(), v8.cachedDataVersionTag()];
    globalThis.objects = Array.from({ length: 100_000 }, (_, index) => ({ list: [index] }));
    const kept = [];
    let kind;
    new PerformanceObserver((list) => (kind = list.getEntries().at(-1).detail.kind)).observe({ type: 'gc' });
    profiler.start();
    for (let index = 0; index < 8 * ${RECEIVED_MIB}; index++) {
      kept[index % 160] = new Uint8Array(131_072);
      scavenges.count(131_072);
      // Otherwise the result would depend on the speed of marking.
      do await timers.promises.setImmediate();
      while (kind === perf_hooks.constants.NODE_PERFORMANCE_GC_INCREMENTAL);
    }
    const full = profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact');
    gc();
    for (let turn = 0; turn < 3; turn++) await timers.promises.setImmediate();
    const hasSameFlags = tag === v8.cachedDataVersionTag();
    process.stdout.write(JSON.stringify({ mibPerCollection: ${RECEIVED_MIB} / full.length, hasSameFlags }));`;
  const common = ['--expose-gc', '--single-threaded-gc', '--max-old-space-size=2048', '--input-type=module'];
  return JSON.parse(
    (await promisify(execFile)(process.execPath, [...common, ...flags, '-e', program])).stdout,
  );
}

it('gives buffers more room between full collections, and resets the flag of V8', async () => {
  const { mibPerCollection, hasSameFlags } = await receive();
  expect(mibPerCollection).toBeGreaterThan(25);
  expect(hasSameFlags).toBe(true);
});

it.for(['--heap-growing-percent=10', '--max-old-space-size=1024'])(
  'leaves the limit of the heap to V8 with %s',
  async (flag) => {
    const { mibPerCollection, hasSameFlags } = await receive(flag);
    expect(mibPerCollection).toBeLessThan(15);
    expect(hasSameFlags).toBe(true);
  },
);
