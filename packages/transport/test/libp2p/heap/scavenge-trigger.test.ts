/** @module-tag slow */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { ScavengeTrigger } from '../../../src/libp2p/heap/scavenge-trigger.ts';

const MODULE = new URL('../../../src/libp2p/heap/scavenge-trigger.ts', import.meta.url);
const MIB = 1024 * 1024;
const READ_BYTES = 16 * 1024;
const TOTAL_BYTES = 200 * MIB;

/** Runs steps in a process with a heap of about 50 MB, and returns the collections of a scavenge after them. */
async function collectionsAfter(steps: string): Promise<string[]> {
  const program = `
    const { v8Heap } = await import(${JSON.stringify(MODULE)});
    const turn = () => timers.promises.setImmediate();
    const scavenge = () => (v8Heap.scavenge(), turn());
    const during = async (work) => {
      const profiler = new v8.GCProfiler();
      profiler.start();
      await work();
      return profiler.stop().statistics.map(({ gcType }) => gcType);
    };
    const allocate = async () => (await turn(), new Uint8Array(500_000));
    const startMarking = async () => { while ((await during(allocate)).at(-1) !== 'IncrementalMarking'); };
    globalThis.objects = Array.from({ length: 500_000 }, (_, index) => ({ list: [index] }));
    ${steps}
    process.stdout.write(JSON.stringify(await during(scavenge)));`;
  const flags = ['--expose-gc', '--no-concurrent-marking', '--input-type=module'];
  return JSON.parse((await promisify(execFile)(process.execPath, [...flags, '-e', program])).stdout);
}

/** Receives messages in a model of a heap. `freedBy` names what frees their buffers. */
function receive({ messageBytes = MIB, objectBytes = 0, freedBy = 'scavenge' }) {
  const counts = { checks: 0, scavenges: 0, peakBytes: 0 };
  let bufferBytes = 0;
  const trigger = new ScavengeTrigger({
    sizes() {
      counts.checks++;
      return { objectBytes, bufferBytes };
    },
    scavenge() {
      counts.scavenges++;
      if (freedBy === 'scavenge') bufferBytes = 0;
    },
  });
  for (let bytes = 0; bytes < TOTAL_BYTES; bytes += READ_BYTES) {
    if (bytes % messageBytes === 0) bufferBytes = messageBytes + (freedBy === 'program' ? 0 : bufferBytes);
    counts.peakBytes = Math.max(counts.peakBytes, bufferBytes);
    trigger.count(READ_BYTES);
  }
  return counts;
}

describe('the trigger for scavenges', () => {
  it('has the buffers of large messages collected early', () => {
    expect(receive({}).peakBytes).toBeLessThanOrEqual(10 * MIB);
  });

  it('has the buffers of a huge heap collected long before they grow by the 64 MiB that V8 allows', () => {
    expect(receive({ objectBytes: 4096 * MIB }).peakBytes).toBeLessThanOrEqual(20 * MIB);
  });

  it('has the buffers of huge messages collected after at most two of them', () => {
    expect(receive({ messageBytes: 10 * MIB }).peakBytes).toBeLessThanOrEqual(20 * MIB);
  });

  it('runs no scavenge if the buffers are freed without it', () => {
    expect(receive({ freedBy: 'program' }).scavenges).toBe(0);
  });

  it.each([
    [0, 50],
    [600 * MIB, 6],
    [1024 * MIB, 16],
  ])(
    'with a heap of %i bytes, runs at most %i scavenges if the program keeps all buffers',
    (objectBytes, max) => {
      expect(receive({ objectBytes, freedBy: 'nothing' }).scavenges).toBeLessThanOrEqual(max);
    },
  );

  it('does not exist in a process whose flags are frozen', async () => {
    const program = `import(${JSON.stringify(MODULE)}).then(({ scavenges }) => process.stdout.write(typeof scavenges))`;
    const { stdout } = await promisify(execFile)(process.execPath, [
      '--freeze-flags-after-init',
      '-e',
      program,
    ]);
    expect(stdout).toBe('undefined');
  });

  it.each([
    ['before its first scavenge', ''],
    ['between two scavenges', 'await scavenge(); gc(); await scavenge();'],
  ])('does not force V8 to finish a full collection that has begun %s', async (_, before) => {
    expect(await collectionsAfter(`${before} await startMarking();`)).toEqual([]);
  });

  it('does not force V8 to finish a full collection that a buffer has begun just before the scavenge', async () => {
    const steps = `await scavenge(); gc(); await scavenge();
      setImmediate(() => { globalThis.buffers = [new Uint8Array(70_000_000), new Uint8Array(500_000)]; });`;
    expect(await collectionsAfter(steps)).toEqual(['IncrementalMarking']);
  });

  it('runs scavenges in a large heap again when the full collection has ended', async () => {
    expect(await collectionsAfter('await scavenge(); await startMarking(); gc();')).toContain('Scavenge');
  });

  it('checks a large heap less often', () => {
    expect(receive({ objectBytes: 2048 * MIB }).checks).toBeLessThan(receive({}).checks / 7);
  });

  it.each([
    ['--no-expose-gc', 'undefined'],
    ['--expose-gc', 'function'],
  ])('runs a scavenge in this version of V8, and keeps the flag %s', async (flag, type) => {
    const program = `
      const { v8Heap } = await import(${JSON.stringify(MODULE)});
      const [profiler, flags] = [new v8.GCProfiler(), v8.cachedDataVersionTag()];
      v8Heap.scavenge();
      const { PerformanceObserver, constants } = perf_hooks;
      let kind;
      new PerformanceObserver((list) => (kind = list.getEntries().at(-1).detail.kind)).observe({ type: 'gc' });
      while (kind !== constants.NODE_PERFORMANCE_GC_MAJOR) await timers.promises.setImmediate(new Uint8Array(100_000));
      profiler.start();
      v8Heap.scavenge();
      await timers.promises.setImmediate();
      const collections = profiler.stop().statistics.map(({ gcType }) => gcType);
      process.stdout.write(JSON.stringify([collections, typeof gc, vm.runInNewContext('typeof gc'), flags === v8.cachedDataVersionTag()]));`;
    const { stdout } = await promisify(execFile)(process.execPath, [
      flag,
      '--input-type=module',
      '-e',
      program,
    ]);
    expect(JSON.parse(stdout)).toEqual([expect.arrayContaining(['Scavenge']), type, type, true]);
  });
});
