import type { PeerInfo } from '@mosaik/discovery';
import type { Runtime } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { describeStreamCode, type StreamCode } from '../../codes.ts';
import { type ChannelView, channelStats } from '../../stats.ts';
import type { Block, CopiedDatum } from '../../wire/block.ts';
import type { BlockWriter } from '../../wire/block-writer.ts';
import { encodeFinished, type Sequence } from '../../wire/messages.ts';
import { BatchSize } from './batch-size.ts';

/** An encoded datum in the block in which the share received it. */
export interface ShareEntry extends CopiedDatum {
  readonly sequence: Sequence;
  /** Whether a consumer was lost while it had the datum, which may be the cause. */
  readonly isSuspect: boolean;
  /** The members that could not read the datum. */
  readonly rejectedBy?: Set<ShareMember>;
}

/** Writes up to `count` datums. A suspect one is sent in a separate block, so that its next consumer shows whether it is the cause. */
export function blockOf(writer: BlockWriter, entries: readonly ShareEntry[], count: number): Block {
  for (const entry of entries) {
    const { isSuspect } = entry;
    if ((isSuspect && writer.count > 0) || !writer.canCopy(entry)) break;
    writer.copy(entry.sequence, entry);
    if (isSuspect || writer.count === count || writer.isFull) break;
  }
  return writer.seal();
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
  readonly #batch = new BatchSize();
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

  /** Number of datums for the next block. */
  get batch(): number {
    return this.#batch.count;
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
  processed(count: number, readsBatches: boolean): void {
    this.#batch.readsBatches = readsBatches;
    this.#unread = this.#unread.slice(count);
    if (this.#unread.length > 0) return;
    this.#unreadBytes = 0;
    this.#batch.record(this.#sentCount, this.#runtime.now() - this.#sentAtMs, this.info.rttMs ?? 0);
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
