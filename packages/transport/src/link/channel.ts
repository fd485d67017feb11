import { reuseMemory } from '@mosaik/primitives';
import { concatBytes } from '@noble/hashes/utils.js';
import { HEADER_BYTES } from './frame.ts';

/**
 * Events that a channel reports to its link. They are not emitted during a call of the link, with two exceptions: `data` during
 * {@link Channel.resume}, and `closed` during {@link Channel.abort}.
 */
export interface ChannelEvents {
  /**
   * Bytes arrived, in order. The link copies what it keeps, so the channel can reuse their memory.
   *
   * @param isStable hands the memory over to the link, which then keeps views of it. The channel must not use it again.
   */
  data(chunk: Uint8Array, isStable?: boolean): void;
  /** The channel has room again after {@link Channel.write} returned false. */
  drain(): void;
  /** The other side will send no more (half-close). Everything it sent has been passed to `data`. */
  remoteEnd(): void;
  /** The channel has ended in both directions. Emitted once. */
  closed(end: ChannelEnd): void;
}

/** Why a channel ended. */
export type ChannelEnd =
  /** Both sides finished their direction. */
  { readonly kind: 'finished' } | { readonly kind: 'reset' | 'lost' | 'silent'; readonly reason: string };

/**
 * An ordered, reliable, bidirectional byte stream between two peers. It is all that a transport must provide for links. The libp2p
 * transport and the simulator both adapt their streams to this interface.
 */
export interface Channel {
  /**
   * Sends the chunks in order. They must not be changed afterwards.
   *
   * @returns false when the channel is full. It has accepted these chunks; write more after the `drain` event.
   */
  write(chunks: readonly Uint8Array[]): boolean;
  /** Pauses `data` events, until the other side has ended its direction. The channel's window limits the bytes in flight. */
  pause(): void;
  resume(): void;
  /** Ends this side's direction after everything written has been sent. */
  closeWrite(): void;
  /** Ends the channel at once. The other side sees a reset. */
  abort(reason: string): void;
  /** See `LinkStats.isWaitingForTurn`. Channels that share nothing omit it. */
  readonly isWaitingForTurn?: boolean;
  /** `Link.roomBytes` of a link without unsent messages. It must be above 0. Channels without a limit omit it. */
  readonly roomBytes?: number;
  /** See `Link.setIdle`. Channels without heartbeats omit it. */
  setIdle?(isIdle: boolean): void;
}

/** Creates a channel that reports to `events`, so that no event is lost before the link listens. */
export type ChannelFactory = (events: ChannelEvents) => Channel;

/** A received chunk is copied if it is less than this part of its memory. */
const COPIED_PART = 8;

/**
 * Prepares received bytes for a queue. A small chunk is copied, because a view would keep all of its memory.
 *
 * @param queuedBytes size of the chunks from this memory that the queue has received, including this one.
 */
export function keptChunk(chunk: Uint8Array, queuedBytes: number = chunk.length): Uint8Array {
  return queuedBytes < chunk.buffer.byteLength / COPIED_PART ? new Uint8Array(chunk) : chunk;
}

/** Size from which it pays to move or free the memory of a message. */
const OWN_BUFFER_BYTES_MIN = 8 * 1024;

/**
 * Whether a received message is large and alone in its buffer, so that its reader may free the memory.
 *
 * @param skipped number of bytes at the start of the message that `bytes` omits.
 */
export function hasOwnBuffer(bytes: Uint8Array, skipped = 0): boolean {
  const { length, byteOffset } = bytes;
  const isFirst = length >= OWN_BUFFER_BYTES_MIN && byteOffset === HEADER_BYTES + skipped;
  return isFirst && byteOffset + length === bytes.buffer.byteLength;
}

/**
 * Moves a received message that has waited in a queue to a new `ArrayBuffer`, without a copy. Use only the result afterwards. Messages that
 * are small or share their memory stay unchanged.
 *
 * The old buffer has survived scavenges, so only a full garbage collection would free its memory. The next scavenge frees the new one.
 */
export function renewedMessage(message: Uint8Array): Uint8Array {
  return hasOwnBuffer(message) ? reuseMemory(message).subarray(HEADER_BYTES) : message;
}

/** Number of queued chunks from which on small ones are joined, and the maximum size of a joined one. */
const BACKLOG_CHUNKS = 64;
const JOINED_BYTES_MAX = 1024;

/**
 * Joins the last two chunks of a long queue if they are small. Call it after adding a chunk. The objects of a chunk take about 200 bytes, so
 * a backlog of tiny messages would take many times its limit.
 */
export function joinLastChunks(chunks: Uint8Array[]): void {
  if (chunks.length < BACKLOG_CHUNKS) return;
  const [previous, last] = chunks.slice(-2) as [Uint8Array, Uint8Array];
  if (previous.length + last.length <= JOINED_BYTES_MAX) chunks.splice(-2, 2, concatBytes(previous, last));
}
