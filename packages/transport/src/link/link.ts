import type { PeerId, WaitOptions } from '@mosaik/primitives';
import type { LinkEnd } from './close-reason.ts';

/** Options of {@link Link.flushed}. */
export interface FlushOptions extends WaitOptions {
  /** Whether to wait until the connection accepts further data, too. Until then, the last messages may wait for a slow reader. Default false. */
  readonly untilDrained?: boolean;
}

/** Which side opened a link or connection: `outbound` means this node. */
export type Direction = 'inbound' | 'outbound';

/** Traffic of a link since it was opened. */
export interface LinkStats {
  readonly sentMessages: number;
  readonly sentBytes: number;
  /** Number of writes to the channel. With many small messages in flight, it is much smaller than the number of messages. */
  readonly sentFrames: number;
  /** Monotonic time of the last write to the channel, in ms. It shows the progress of a large message. `-Infinity` before the first write. */
  readonly sentAtMs: number;
  /** Whether the peer has room for the next data, which waits only for other links on the same connection or shared link. */
  readonly isWaitingForTurn: boolean;
  readonly receivedMessages: number;
  readonly receivedBytes: number;
  /** Bytes that `send` has accepted and that have not been sent yet. */
  readonly unsentBytes: number;
  /** Bytes that have arrived and have not been read yet. */
  readonly unreadBytes: number;
}

/**
 * A typed, framed, bidirectional channel to one peer.
 *
 * Iterating a link yields the messages in order. The loop ends when this side closes the link, or when the other side closes it with
 * code 0. After any other end it throws {@link LinkEndedError}. If this side did not close the link, messages that arrived before the end
 * are yielded first. A link has one reader at a time.
 */
export interface Link<M> extends AsyncIterable<M>, AsyncDisposable {
  /** The peer at the other end. */
  readonly peer: PeerId;
  /** The negotiated protocol id. */
  readonly protocol: string;
  readonly direction: Direction;
  /**
   * Sends a message. Resolves when the link has accepted it, and waits while `sendBufferBytes` are unsent. Messages arrive in the order
   * of the calls, unless the link ends. With `bytesCodec`, the message is not copied and must not be changed afterwards.
   *
   * @throws {EncodeError} when the codec rejects the message, or returns no `Uint8Array`. The link stays open.
   * @throws {LinkEndedError} when the link has ended.
   * @throws {FrameTooLargeError} when the encoded message exceeds `maxFrameBytes`. The link stays open.
   * @throws {TooManyWaitingError} when 1,000 sends already wait.
   */
  send(message: M, options?: WaitOptions): Promise<void>;
  /**
   * Sends a message if the link has room for it now.
   *
   * @returns false when the link is full. The message was not sent.
   */
  trySend(message: M): boolean;
  /**
   * Like {@link Link.send}, for a message that is already encoded. Use it to encode a message once and send it to many peers. The bytes
   * must not be changed afterwards. They may be leased memory, see `leaseBuffer`.
   */
  sendEncoded(payload: Uint8Array, options?: WaitOptions): Promise<void>;
  /** Like {@link Link.trySend}, for an encoded message. */
  trySendEncoded(payload: Uint8Array): boolean;
  /** Resolves when all messages have been passed to the connection, including those that other tasks send while it waits. */
  flushed(options?: FlushOptions): Promise<void>;
  /**
   * Number of further bytes that the connection can send soon: a few KiB on a slow and busy path, and up to `Infinity` otherwise. It is above 0 after
   * {@link Link.flushed}. A sender that keeps the rest in its own queue can still put urgent messages first.
   */
  readonly roomBytes: number;
  /** Resolves with the next message, or `undefined` when the link has ended cleanly. */
  receive(options?: WaitOptions): Promise<M | undefined>;
  /** Yields messages in arrays of up to 256 that have already arrived. Faster than reading one message at a time. */
  batches(options?: WaitOptions): AsyncIterableIterator<M[], void, void>;
  /**
   * Closes the link. Accepted messages are sent first, then the code and the reason. Resolves when the other side has finished too, or
   * after `lingerMs`, by default two seconds.
   *
   * @throws {InvalidArgumentError} when the code is not an integer from 0 to 2^32 - 1. The link stays open.
   */
  close(code?: number, reason?: string, options?: { readonly lingerMs?: number }): Promise<void>;
  /** Ends the link at once and drops unsent messages. The other side sees a reset. */
  abort(reason?: string): void;
  /**
   * Declares that this side needs no heartbeats while the link is quiet. While all links of a connection are idle, its heartbeats and its
   * timeout take twelve times as long. A dead connection is still detected within `silenceMs` after this side has sent anything on it, and
   * for twice that time after a bulk link has carried data in either direction. Links are not idle at first.
   */
  setIdle(isIdle: boolean): void;
  /** How the link ended; undefined while it is open. */
  readonly end: LinkEnd | undefined;
  /** Resolves when the link has ended. Never rejects. */
  readonly ended: Promise<LinkEnd>;
  readonly stats: LinkStats;
}
