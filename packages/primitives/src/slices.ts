import type { Runtime } from './runtime/runtime.ts';
import { PACED, throwIfAborted, type WaitOptions, yieldNow } from './runtime/wait.ts';

/** Number of bytes that are copied in a slice. */
const COPIED_BYTES = 1024 * 1024;

/** Long-running work with a result. It yields after each slice of a few ms. */
export type Sliced<T> = Generator<void, T, void>;

/**
 * Runs work, and lets other events run between its slices.
 *
 * @throws {AbortedError} when `signal` is aborted.
 */
export async function runInSlices<T>(
  runtime: Runtime,
  work: Sliced<T>,
  { signal }: WaitOptions = {},
): Promise<T> {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    await yieldNow(runtime, PACED);
    throwIfAborted(signal, 'work in slices');
  }
}

/** Runs all slices of work without a pause. */
export function runAtOnce<T>(work: Sliced<T>): T {
  for (let step = work.next(); ; step = work.next()) if (step.done === true) return step.value;
}

/** Concatenates byte arrays. Copying 100 MB into new memory at once was measured to take up to 450 ms. */
export function* concatInSlices(parts: readonly Uint8Array[]): Sliced<Uint8Array> {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let end = 0;
  for (const part of parts) {
    for (let from = 0; from < part.length;) {
      const piece = part.subarray(from, from + COPIED_BYTES - (end % COPIED_BYTES));
      whole.set(piece, end);
      from += piece.length;
      end += piece.length;
      if (end % COPIED_BYTES === 0) yield;
    }
  }
  return whole;
}
