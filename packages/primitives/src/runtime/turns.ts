import type { Runtime } from './runtime.ts';
import { yieldNow } from './wait.ts';

/** Number of items after which other events may run. The work for one stream or group takes up to half a millisecond. */
export const ITEMS_PER_TURN = 32;

/**
 * Calls `each` for all items, and lets other events run after every {@link ITEMS_PER_TURN} of them. The first calls are synchronous. If
 * `each` returns promises, they run concurrently, and the result waits for them as `Promise.all` does.
 */
export async function inTurns<T>(
  runtime: Runtime,
  items: Iterable<T>,
  each: (item: T) => unknown,
): Promise<void> {
  const results: Promise<unknown>[] = [];
  for (const item of items) {
    if (results.length > 0 && results.length % ITEMS_PER_TURN === 0) await yieldNow(runtime);
    const result = Promise.resolve(each(item));
    // A rejection is reported after the last call. Until then it must not count as unhandled.
    result.catch(() => {});
    results.push(result);
  }
  await Promise.all(results);
}
