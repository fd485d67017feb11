import type { FunctionId } from '@mosaik/primitives';
import { REQUEST_BYTES_MAX } from './window.ts';

/** Size up to which a request does not count for its function. All calls of a link together then fill a quarter of the limit. */
const SMALL_BYTES = 1024;
/** Multiple of the free room that the other requests of a function and size class may take. */
const SHARE_OF_FREE = 3;
/** Number of results of {@link sizeClassOf}. */
export const SIZE_CLASSES = 6;

/** Returns 0 for small requests, and one more for each factor of 8. */
export function sizeClassOf(bytes: number): number {
  if (bytes <= SMALL_BYTES) return 0;
  return Math.min(Math.ceil(Math.log2(bytes / SMALL_BYTES) / 3), SIZE_CLASSES - 1);
}

/**
 * Counts the requests that a caller has sent on a link, and whose calls have not ended. Similar requests of a function always leave room for
 * others: their limit is proportional to the free room ("Dynamic Queue Length Thresholds for Shared-Memory Packet Switches", Choudhury and
 * Hahne, 1998).
 */
export class SentRequests {
  #bytes = 0;
  /** The bytes of each function, by size class. */
  readonly #byFunction = new Map<FunctionId, number[]>();

  /** Whether a function may send a further request. The handler would otherwise refuse it, but only after it has received much of it. */
  hasRoom(id: FunctionId, bytes: number): boolean {
    const similar = bytes > SMALL_BYTES ? (this.#byFunction.get(id)?.[sizeClassOf(bytes)] ?? 0) : 0;
    return similar <= SHARE_OF_FREE * (REQUEST_BYTES_MAX - this.#bytes - bytes);
  }

  /** @param bytes the size of a request, negative when its call has ended. */
  count(id: FunctionId, bytes: number): void {
    this.#bytes += bytes;
    const sizeClass = sizeClassOf(Math.abs(bytes));
    if (sizeClass === 0) return;
    const sums = this.#byFunction.get(id) ?? new Array<number>(SIZE_CLASSES).fill(0);
    sums[sizeClass] = (sums[sizeClass] ?? 0) + bytes;
    if (sums.some((sum) => sum > 0)) this.#byFunction.set(id, sums);
    else this.#byFunction.delete(id);
  }
}
