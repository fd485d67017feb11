import { freeMemory, type PeerId } from '@mosaik/primitives';
import type { CallError } from '../errors.ts';
import { PART_BYTES_MAX } from '../link/frame.ts';
import type { CallOutput } from './call-contract.ts';
import type { PendingCall } from './pending-call.ts';

/** Settles the promise of a call with a single response. */
export class SingleResponse implements CallOutput {
  /** The call, which is cancelled if further responses follow. */
  call: PendingCall | undefined;
  /** The encoded request. No attempt needs it after the response, so a large one is freed then. */
  request: Uint8Array | undefined;
  readonly #decode: (response: Uint8Array, handler: PeerId) => unknown;
  readonly #resolve: (response: unknown) => void;
  readonly #reject: (error: unknown) => void;

  constructor(
    decode: (response: Uint8Array, handler: PeerId) => unknown,
    resolve: (response: unknown) => void,
    reject: (error: unknown) => void,
  ) {
    this.#decode = decode;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  onResponse(response: Uint8Array | undefined, isLast: boolean, handler: PeerId): void {
    // Only a faulty handler sends further responses.
    if (!isLast) this.call?.cancel();
    if (this.request !== undefined && this.request.length > PART_BYTES_MAX) freeMemory(this.request);
    try {
      this.#resolve(this.#decode(response as Uint8Array, handler));
    } catch (thrown) {
      this.#reject(thrown);
    }
  }

  async onError(error: CallError | Promise<Error>): Promise<void> {
    this.#reject(await error);
  }
}
