import type { Scope, Timer } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { BLOCK_BYTES } from '../wire/block.ts';

/** Number of congested producers that may fill their queues. Those of 32 take about 40 MiB. */
const FILLING_MAX = 32;
/** Interval of the check whether the links still wait for their turn, in ms. One that waits for its consumer instead reports no change. */
const RECHECK_MS = 1_000;

interface CongestionOptions {
  readonly scope: Scope;
  readonly channels: ReadonlySet<{ readonly link: Link<Uint8Array> }>;
  /** The congested producers of the node. */
  readonly congested: Set<Congestion>;
}

/**
 * A producer is congested while the links of all its consumers wait for their turn on a connection. If many producers of a node are, their senders wait
 * long before the queues are full. Accepting data is faster than sending it, so a thousand would otherwise queue gigabytes, and deliver little until then.
 *
 * Only the promise of a send is delayed. No datum is refused, and no consumer is disconnected for it.
 */
export class Congestion {
  readonly #options: CongestionOptions;
  /** The links whose flush will end the congestion. */
  readonly #watched = new WeakSet<Link<Uint8Array>>();
  #current:
    | { readonly ended: PromiseWithResolvers<void>; readonly recheck: Timer; bytes: number }
    | undefined;
  /** Pending while senders should wait. */
  pause: Promise<void> | undefined;

  constructor(options: CongestionOptions) {
    this.#options = options;
  }

  /** Whether many producers of the node are congested. */
  get isWidespread(): boolean {
    return this.#options.congested.size > FILLING_MAX;
  }

  /** Call this when a block of this size was queued for the consumers. */
  queued(bytes: number): void {
    const current = this.#current ?? (this.#allWait() ? this.#begin() : undefined);
    if (current === undefined) return;
    current.bytes += bytes;
    if (current.bytes >= BLOCK_BYTES && this.isWidespread) this.pause = current.ended.promise;
  }

  /** Lets senders continue. Call this when the consumers change. */
  end(): void {
    if (this.#current === undefined) return;
    this.#current.recheck.cancel();
    this.#current.ended.resolve();
    this.#current = undefined;
    this.pause = undefined;
    this.#options.congested.delete(this);
  }

  #allWait(): boolean {
    const { channels } = this.#options;
    for (const { link } of channels) if (!link.stats.isWaitingForTurn) return false;
    return channels.size > 0;
  }

  #begin(): { bytes: number; readonly ended: PromiseWithResolvers<void> } {
    const { scope, channels, congested } = this.#options;
    for (const { link } of channels) if (!this.#watched.has(link)) void this.#watch(link);
    const recheck = scope.every(RECHECK_MS, () => {
      if (!this.#allWait()) this.end();
    });
    congested.add(this);
    this.#current = { ended: Promise.withResolvers(), recheck, bytes: 0 };
    return this.#current;
  }

  async #watch(link: Link<Uint8Array>): Promise<void> {
    this.#watched.add(link);
    // The subscription reports the end of its link.
    await link.flushed().catch(() => {});
    this.#watched.delete(link);
    this.end();
  }
}
