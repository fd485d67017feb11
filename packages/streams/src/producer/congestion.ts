import type { Scope, Timer } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { BLOCK_BYTES } from '../wire/block.ts';

/** Size of the backlog of a node from which senders wait. A smaller one is needed to bridge short stalls of a peer. */
const BACKLOG_BYTES_MAX = 64 * 1024 * 1024;
/** Interval in which the links of a congested producer are checked, in ms. They report nothing but a flush. */
const RECHECK_MS = 1_000;

/** The data that all congested producers of a node have queued. */
export interface Backlog {
  bytes: number;
}

interface CongestedChannel {
  readonly link: Link<Uint8Array>;
  readonly queuedBytes: number;
}

interface CongestionOptions {
  readonly scope: Scope;
  readonly channels: ReadonlySet<CongestedChannel>;
  /** Total size of the blocks of the producer so far. */
  readonly dispatched: { readonly bytes: number };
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
  /** The value of `dispatched.bytes` when the pause began. */
  #pausedAtBytes = 0;

  constructor(options: CongestionOptions) {
    this.#options = options;
  }

  /** Pending while senders should wait. */
  get pause(): Promise<void> | undefined {
    return this.#pause?.promise;
  }

  /** Whether the backlog of the node has reached half of its limit. */
  get hasLargeBacklog(): boolean {
    return this.#options.backlog.bytes >= BACKLOG_BYTES_MAX / 2;
  }

  /** Call this when a block was queued for the consumers. */
  queued(): void {
    if (this.#recheck === undefined && !this.#begin()) return;
    // The queues share their blocks, so one of them stands for all.
    const [first] = this.#options.channels;
    this.#setBytes(first === undefined ? 0 : unsentBytes(first));
    const { backlog, dispatched } = this.#options;
    if (this.#pause !== undefined || this.#bytes < BLOCK_BYTES || backlog.bytes < BACKLOG_BYTES_MAX) return;
    this.#pause = Promise.withResolvers();
    this.#pausedAtBytes = dispatched.bytes;
  }

  /** Lets senders continue. Call this when the consumers change. */
  end(): void {
    this.#recheck?.cancel();
    this.#recheck = undefined;
    this.#resume();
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
    this.#recheck = scope.every(RECHECK_MS, () => this.#check());
    return true;
  }

  /** A link is never flushed while it waits for its consumer, or while other senders keep adding data. Senders do not wait for that later data. */
  #check(): void {
    const { channels, dispatched } = this.#options;
    const laterBytes = dispatched.bytes - this.#pausedAtBytes;
    if (!this.#allWait()) this.end();
    else if (channels.values().some((channel) => unsentBytes(channel) < laterBytes)) this.#resume();
  }

  #resume(): void {
    this.#pause?.resolve();
    this.#pause = undefined;
  }

  async #watch(link: Link<Uint8Array>): Promise<void> {
    this.#watched.add(link);
    // The subscription reports the end of its link.
    await link.flushed().catch(() => {});
    this.#watched.delete(link);
    this.end();
  }
}

function unsentBytes({ link, queuedBytes }: CongestedChannel): number {
  return queuedBytes + link.stats.unsentBytes;
}
