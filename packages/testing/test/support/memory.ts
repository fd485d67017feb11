import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Runs a full garbage collection in the next turn, because weak references keep their targets until the end of this one. */
export async function collectGarbage(): Promise<void> {
  await setImmediate();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
}

/** Returns the size of all buffers in use. The second collection waits until the first has freed its buffers. */
export async function bufferBytes(): Promise<number> {
  await collectGarbage();
  await collectGarbage();
  return process.memoryUsage().arrayBuffers;
}
