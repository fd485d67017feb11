import type { FunctionId } from '@mosaik/primitives';
import { REQUEST_BYTES_MAX } from './window.ts';

/** Size up to which a request does not count for its function. All calls of a link together then fill a quarter of the limit. */
const SMALL_BYTES = 1024;
/** Multiple of the free room that the other requests of a function may take. */
const SHARE_OF_FREE = 3;

/**
 * Counts the requests that a caller has sent on a link, and whose calls have not ended. A function always leaves room for others: its limit
 * is proportional to the free room ("Dynamic Queue Length Thresholds for Shared-Memory Packet Switches", Choudhury and Hahne, 1998).
 */
export class SentRequests {
  #bytes = 0;
  readonly #byFunction = new Map<FunctionId, number>();

  /** Whether a function may send a further request. The handler would otherwise refuse it, but only after it has received much of it. */
  hasRoom(id: FunctionId, bytes: number): boolean {
    const own = bytes > SMALL_BYTES ? (this.#byFunction.get(id) ?? 0) : 0;
    return own <= SHARE_OF_FREE * (REQUEST_BYTES_MAX - this.#bytes - bytes);
  }

  /** @param bytes the size of a request, negative when its call has ended. */
  count(id: FunctionId, bytes: number): void {
    this.#bytes += bytes;
    if (Math.abs(bytes) <= SMALL_BYTES) return;
    const own = (this.#byFunction.get(id) ?? 0) + bytes;
    if (own === 0) this.#byFunction.delete(id);
    else this.#byFunction.set(id, own);
  }
}
