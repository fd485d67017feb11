import type { PeerInfo } from '@mosaik/discovery';
import type { Runtime } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { describeStreamCode, type StreamCode } from '../../codes.ts';
import { type ChannelView, channelStats } from '../../stats.ts';
import type { Block, CopiedDatum } from '../../wire/block.ts';
import { encodeFinished, type Sequence } from '../../wire/messages.ts';

/** Maximum number of datums that a member gets at once. They all wait if one of them takes long. */
export const BATCH_MAX = 64;
/** Time that a nearby member should need for a block, in ms. */
const BLOCK_MS = 20;
/** The same for a distant member, in round trips. It is idle for one round trip after each block. */
const BLOCK_ROUND_TRIPS = 4;
/**
 * The same in multiples of the shortest time for a block, up to a limit in ms. That time may not depend on the number of datums, for example
 * if an event loop is busy, or if the consumer stores each batch at once. It would otherwise get single datums for ever.
 */
const BLOCK_SHORTEST_TIMES = 2.5;
const EXTENDED_BLOCK_MS_MAX = 250;

/** An encoded datum in the block in which the share received it. */
export interface ShareEntry extends CopiedDatum {
  readonly sequence: Sequence;
  /** Whether a consumer was lost while it had the datum, which may be the cause. */
  readonly isSuspect: boolean;
  /** The members that could not read the datum. */
  readonly rejectedBy?: Set<ShareMember>;
}

/** One of the consumers that share the data of a producer. It gets a block, and the next one when it has processed that. */
export class ShareMember {
  info: PeerInfo;
  readonly link: Link<Uint8Array>;
  readonly #runtime: Runtime;
  readonly #openedAtMs: number;
  /** Data that was sent and is not processed yet. */
  #unread: readonly ShareEntry[] = [];
  #unreadBytes = 0;
  #batch = 1;
  /** Shortest time for a block since the last one with a single datum, in ms. */
  #shortestMs = 0;
  #sentAtMs = 0;
  #sentCount = 0;
  #datums = 0;
  #bytes = 0;

  constructor(link: Link<Uint8Array>, info: PeerInfo, runtime: Runtime) {
    this.link = link;
    this.info = info;
    this.#runtime = runtime;
    this.#openedAtMs = runtime.now();
  }

  /** Number of datums for the next block. It follows the speed of the member, and at most doubles with each block. */
  get batch(): number {
    return this.#batch;
  }

  get unread(): readonly ShareEntry[] {
    return this.#unread;
  }

  /** Time in ms for which the consumer has had its current block. 0 if it is idle. */
  get busyMs(): number {
    return this.#unread.length === 0 ? 0 : this.#runtime.now() - this.#sentAtMs;
  }

  send(entries: readonly ShareEntry[], { bytes, dataBytes }: Block): void {
    this.#unread = entries;
    this.#unreadBytes = bytes.length;
    this.#sentAtMs = this.#runtime.now();
    this.#sentCount = entries.length;
    this.#datums += entries.length;
    this.#bytes += dataBytes;
    // If the link has ended, the data goes to another member.
    this.link.sendEncoded(bytes).catch(() => {});
  }

  /** Call this when the consumer has processed a number of datums. */
  processed(count: number): void {
    this.#unread = this.#unread.slice(count);
    if (this.#unread.length > 0) return;
    this.#unreadBytes = 0;
    const { rttMs = 0 } = this.info;
    const workMs = Math.max(Number.EPSILON, this.#runtime.now() - this.#sentAtMs - rttMs);
    this.#shortestMs = this.#sentCount === 1 ? workMs : Math.min(this.#shortestMs, workMs);
    const extendedMs = Math.min(BLOCK_SHORTEST_TIMES * this.#shortestMs, EXTENDED_BLOCK_MS_MAX);
    const blockMs = Math.max(BLOCK_MS, BLOCK_ROUND_TRIPS * rttMs, extendedMs);
    const fitting = Math.floor((this.#sentCount * blockMs) / workMs);
    this.#batch = Math.max(1, Math.min(fitting, 2 * this.#batch, BATCH_MAX));
  }

  /** Reports the end of the epoch. */
  finish(next: Sequence): void {
    this.link.sendEncoded(encodeFinished({ next })).catch(() => {});
  }

  view(): ChannelView {
    const stats = channelStats({
      datums: this.#datums,
      bytes: this.#bytes,
      uptimeMs: this.#runtime.now() - this.#openedAtMs,
      lagDatums: this.#unread.length,
      lagBytes: this.#unreadBytes,
      lastError: undefined,
    });
    return { peer: this.info, state: 'live', stats };
  }

  close(code: StreamCode | 0, reason: string = describeStreamCode(code) ?? ''): void {
    void this.link.close(code, reason);
  }
}
