import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { ScavengeTrigger } from '../../../src/libp2p/tls/scavenge-trigger.ts';

const MIB = 1024 * 1024;
const READ_BYTES = 16 * 1024;
const TOTAL_BYTES = 200 * MIB;

/** Receives messages in a model of a heap. `freedBy` names what frees their buffers. */
function receive({ messageBytes = MIB, youngBytes = 4 * MIB, objectBytes = 0, freedBy = 'scavenge' }) {
  const counts = { checks: 0, garbageBytes: 0, peakBytes: 0 };
  let bufferBytes = 0;
  const trigger = new ScavengeTrigger({
    sizes() {
      counts.checks++;
      return { objectBytes, bufferBytes };
    },
    bytesUntilScavenge: () => youngBytes,
    createGarbage(bytes) {
      counts.garbageBytes += bytes;
      if (freedBy === 'scavenge') bufferBytes = 0;
    },
  });
  for (let bytes = 0; bytes < TOTAL_BYTES; bytes += READ_BYTES) {
    if (bytes % messageBytes === 0) bufferBytes = messageBytes + (freedBy === 'program' ? 0 : bufferBytes);
    counts.peakBytes = Math.max(counts.peakBytes, bufferBytes);
    trigger.received(READ_BYTES);
  }
  return counts;
}

describe('the trigger for scavenges', () => {
  it('has the buffers of large messages collected early', () => {
    expect(receive({}).peakBytes).toBeLessThanOrEqual(10 * MIB);
  });

  it.each([
    ['the buffers are freed without it', { freedBy: 'program' }],
    ['each message causes a full collection', { messageBytes: 10 * MIB }],
    ['filling the young generation would take too long', { youngBytes: 64 * MIB }],
  ])('creates no garbage if %s', (_, options) => {
    expect(receive(options).garbageBytes).toBe(0);
  });

  it('creates at most twice as much garbage as data if the program keeps all buffers', () => {
    const { garbageBytes } = receive({ youngBytes: 16 * MIB, freedBy: 'nothing' });
    expect(garbageBytes).toBeLessThanOrEqual(2 * TOTAL_BYTES);
  });

  it('checks a large heap less often', () => {
    expect(receive({ objectBytes: 1024 * MIB }).checks).toBeLessThan(receive({}).checks / 20);
  });

  it('causes a scavenge in this version of V8', async () => {
    const module = new URL('../../../src/libp2p/tls/scavenge-trigger.ts', import.meta.url);
    const program = `
      const { v8Heap } = await import(${JSON.stringify(module)});
      const profiler = new v8.GCProfiler();
      profiler.start();
      for (let round = 0; round < 50; round++) {
        v8Heap.createGarbage(v8Heap.bytesUntilScavenge());
        for (let turn = 0; turn < 2; turn++) await new Promise(setImmediate);
      }
      process.stdout.write(String(profiler.stop().statistics.filter(({ gcType }) => gcType === 'Scavenge').length));`;
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
    expect(Number(stdout)).toBeGreaterThanOrEqual(25);
  });
});
