import type { Scope, Timer } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { BLOCK_BYTES } from '../wire/block.ts';

/** Size of the backlog of a node from which senders wait. A smaller one is needed to bridge short stalls of a peer. */
const BACKLOG_BYTES_MAX = 64 * 1024 * 1024;
/** Interval of the check whether the links still wait for their turn, in ms. One that waits for its consumer instead reports no change. */
const RECHECK_MS = 1_000;

/** The data that all congested producers of a node have queued. */
export interface Backlog {
  bytes: number;
}

interface CongestionOptions {
  readonly scope: Scope;
  readonly channels: ReadonlySet<{ readonly link: Link<Uint8Array>; readonly queuedBytes: number }>;
  readonly backlog: Backlog;
}

/**
 * A producer is congested while the links of all its consumers wait for their turn on a connection. If its node has a large backlog, senders then wait long
 * before the queues are full. Accepting data is faster than sending it, so a thousand producers would otherwise queue gigabytes, and deliver little until then.
 *
 * Only the promise of a send is delayed. No datum is refused, and no consumer is disconnected for it.
 */
export class Congestion {
  readonly #options: CongestionOptions;
  /** The links whose flush will end the congestion. */
  readonly #watched = new WeakSet<Link<Uint8Array>>();
  /** Set while the producer is congested. */
  #recheck: Timer | undefined;
  /** Its part of the backlog, as of its last block. */
  #bytes = 0;
  #pause: PromiseWithResolvers<void> | undefined;

  constructor(options: CongestionOptions) {
    this.#options = options;
  }

  /** Pending while senders should wait. */
  get pause(): Promise<void> | undefined {
    return this.#pause?.promise;
  }

  /** Whether the backlog of the node has reached half of its limit. */
  get isWidespread(): boolean {
    return this.#options.backlog.bytes >= BACKLOG_BYTES_MAX / 2;
  }

  /** Call this when a block was queued for the consumers. */
  queued(): void {
    if (this.#recheck === undefined && !this.#begin()) return;
    // The queues share their blocks, so one of them stands for all.
    const [first] = this.#options.channels;
    this.#setBytes(first === undefined ? 0 : first.queuedBytes + first.link.stats.unsentBytes);
    if (this.#bytes >= BLOCK_BYTES && this.#options.backlog.bytes >= BACKLOG_BYTES_MAX)
      this.#pause ??= Promise.withResolvers();
  }

  /** Lets senders continue. Call this when the consumers change. */
  end(): void {
    this.#recheck?.cancel();
    this.#recheck = undefined;
    this.#pause?.resolve();
    this.#pause = undefined;
    this.#setBytes(0);
  }

  #setBytes(bytes: number): void {
    this.#options.backlog.bytes += bytes - this.#bytes;
    this.#bytes = bytes;
  }

  #allWait(): boolean {
    const { channels } = this.#options;
    for (const { link } of channels) if (!link.stats.isWaitingForTurn) return false;
    return channels.size > 0;
  }

  /** Returns whether a congestion has begun. */
  #begin(): boolean {
    if (!this.#allWait()) return false;
    const { scope, channels } = this.#options;
    for (const { link } of channels) if (!this.#watched.has(link)) void this.#watch(link);
    this.#recheck = scope.every(RECHECK_MS, () => {
      if (!this.#allWait()) this.end();
    });
    return true;
  }

  async #watch(link: Link<Uint8Array>): Promise<void> {
    this.#watched.add(link);
    // The subscription reports the end of its link.
    await link.flushed().catch(() => {});
    this.#watched.delete(link);
    this.end();
  }
}
