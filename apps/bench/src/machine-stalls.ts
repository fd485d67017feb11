import { isMainThread, parentPort, Worker } from 'node:worker_threads';

/** Time for which the thread sleeps between two clock readings, in ms. */
const SLEEP_MS = 10;
/** Delay from which the machine counts as stalled, in ms. It is the target for pauses of an event loop. */
const STALL_MS = 50;

/** Detects stalls of the machine, such as those of a virtual machine whose host is busy. */
export interface MachineStalls {
  /** Ends the detection. Returns a warning if there were stalls. */
  stop(): Promise<string | undefined>;
}

/** Starts a thread that only sleeps. Unlike an event loop, it has no work and no garbage collections that could delay it. */
export function watchMachine(): MachineStalls {
  const stallsMs: number[] = [];
  const thread = new Worker(new URL(import.meta.url));
  thread.on('message', (stallMs: number) => stallsMs.push(stallMs)).unref();
  return {
    async stop() {
      await thread.terminate();
      if (stallsMs.length === 0) return undefined;
      const longestMs = Math.round(Math.max(...stallsMs));
      return `The machine stalled for more than ${STALL_MS} ms (stalls: ${stallsMs.length}, longest: ${longestMs} ms). Pauses and tail latencies may include these stalls.`;
    },
  };
}

function reportStalls(): never {
  const cell = new Int32Array(new SharedArrayBuffer(4));
  while (true) {
    const startMs = performance.now();
    Atomics.wait(cell, 0, 0, SLEEP_MS);
    const delayMs = performance.now() - startMs - SLEEP_MS;
    if (delayMs > STALL_MS) parentPort?.postMessage(delayMs);
  }
}

if (!isMainThread && import.meta.main) reportStalls();
