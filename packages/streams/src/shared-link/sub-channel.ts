import { DecodeError } from '@mosaik/primitives';
import {
  type Channel,
  type ChannelEnd,
  type ChannelEvents,
  type FlowControl,
  FRAME_BYTES,
  joinLastChunks,
  keptChunk,
  lengthOf,
  releaseBuffer,
  splitAt,
} from '@mosaik/transport/link';
import {
  decodeCredit,
  encodeCredit,
  encodeShared,
  SharedKind,
  type SharedMessage,
  WINDOW_BYTES,
} from './messages.ts';

/** Yamux's state of an open stream, for {@link FlowControl}. */
const ESTABLISHED = 3;

interface SubChannelOptions {
  readonly id: number;
  /** Determines how much data the other side may send. */
  readonly windows: FlowControl;
  readonly events: ChannelEvents;
  /** Called when there is something to send. {@link SubChannel.next} must then be called as soon as the shared link has room. */
  readonly onReady: (channel: SubChannel) => void;
  readonly onClosed: (channel: SubChannel) => void;
  /** Whether the other side has stopped reading the shared link, so that no turn will come. */
  readonly isStuck?: () => boolean;
}

/**
 * One of the channels on a shared link, or one end of a link within this node. The receiver grants credit for the data that it has read, so
 * that a reader that pauses stops its own channel only.
 */
export class SubChannel implements Channel {
  readonly id: number;
  readonly #options: SubChannelOptions;
  /** Number of bytes that may still be sent. A frame may exceed it as long as it is above 0. */
  #credit = WINDOW_BYTES;
  /** The frame that waits for credit or for the shared link. */
  #held: readonly Uint8Array[] | undefined;
  /** Whether the shared link has taken a frame, and has no room for it yet. */
  #isAwaitingRoom = false;
  /** Data that arrived while the owner has paused. */
  readonly #arrived: Uint8Array[] = [];
  #arrivedBytes = 0;
  /** The window for received data, as {@link FlowControl} expects it. Its capacity is what the other side was granted, without what was read. */
  readonly #window = {
    state: ESTABLISHED,
    recvWindow: WINDOW_BYTES,
    recvWindowCapacity: WINDOW_BYTES,
    getRTT: (): number => -1,
    sendWindowUpdate: (): void => {
      this.#isGrantDue = true;
      this.#options.onReady(this);
    },
  };
  #isGrantDue = false;
  #isAnnouncementDue = false;
  #isPaused = false;
  #isDelivering = false;
  #own: 'open' | 'ending' | 'ended' = 'open';
  #remote: 'open' | 'ending' | 'ended' = 'open';
  #isReset = false;
  #isClosed = false;

  constructor(options: SubChannelOptions) {
    this.id = options.id;
    this.#options = options;
    options.windows.tune(this.#window);
  }

  /** Opens the channel at the other side before its owner writes. That side ignores a new channel after one with a higher id. */
  announce(): void {
    this.#isAnnouncementDue = true;
    this.#options.onReady(this);
  }

  /** Stores the frame until it is the channel's turn on the shared link. `drain` is called afterwards. */
  write(chunks: readonly Uint8Array[]): boolean {
    if (this.#isClosed) return true;
    this.#held = chunks;
    this.#options.onReady(this);
    return false;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#deliver();
  }

  closeWrite(): void {
    if (this.#own !== 'open') return;
    this.#own = 'ending';
    this.#options.onReady(this);
  }

  abort(reason: string): void {
    if (this.#isClosed) return;
    this.#isReset = true;
    this.#options.onReady(this);
    this.close({ kind: 'reset', reason });
  }

  get isWaitingForTurn(): boolean {
    return (this.frameBytes > 0 || this.#isAwaitingRoom) && this.#options.isStuck?.() !== true;
  }

  /** Size of the frame that is ready for {@link SubChannel.next}, or 0. */
  get frameBytes(): number {
    return this.#held !== undefined && this.#credit > 0 ? lengthOf(this.#held) : 0;
  }

  /** Whether its next message is a credit. The first one opens the channel. */
  get isCreditDue(): boolean {
    return this.#isGrantDue || this.#isAnnouncementDue;
  }

  /** Whether {@link SubChannel.next} may return a message other than data. */
  get hasControlMessage(): boolean {
    if (this.#isClosed) return this.#isReset;
    return this.isCreditDue || (this.#own === 'ending' && this.#held === undefined);
  }

  /**
   * Returns the next message to send. Undefined if there is none for now, or if it is a frame with more than `bytesMax`. Of a frame, the
   * message contains only the first `pieceBytes`.
   */
  next(bytesMax: number = FRAME_BYTES, pieceBytes: number = bytesMax): Uint8Array | undefined {
    if (this.#isReset) {
      this.#isReset = false;
      return encodeShared(SharedKind.Reset, this.id);
    }
    if (this.#isClosed) return undefined;
    const granted = this.#grant();
    const isAnnouncement = this.#isAnnouncementDue;
    this.#isAnnouncementDue = false;
    if (granted > 0 || isAnnouncement) return encodeCredit(this.id, granted);
    if (this.#held !== undefined) return this.#nextFrame(this.#held, bytesMax, pieceBytes);
    if (this.#own !== 'ending') return undefined;
    this.#own = 'ended';
    // The owner must not be called synchronously.
    queueMicrotask(() => this.#closeIfDone());
    return encodeShared(SharedKind.End, this.id);
  }

  /** Call this when the last message was sent, so that the owner can continue. */
  sent(): void {
    this.#isAwaitingRoom = false;
    if (!this.#isClosed && this.#held === undefined) this.#options.events.drain();
  }

  /**
   * Handles a message of the other side.
   *
   * @throws {DecodeError} when it is malformed, or has more data than was granted.
   */
  take({ kind, body }: SharedMessage): void {
    if (kind === SharedKind.Data) this.#receive(body);
    else if (kind === SharedKind.Credit) this.#addCredit(decodeCredit(body));
    else if (kind === SharedKind.End) this.#endRemote();
    else if (kind === SharedKind.Reset) this.close({ kind: 'reset', reason: 'the peer reset the link' });
  }

  #receive(bytes: Uint8Array): void {
    if (this.#isClosed || this.#remote !== 'open') return;
    if (bytes.length === 0) throw new DecodeError('malformed', 'an empty piece of data');
    this.#arrivedBytes += bytes.length;
    const { recvWindowCapacity } = this.#window;
    if (this.#arrivedBytes > recvWindowCapacity + FRAME_BYTES)
      throw new DecodeError('limit', `more than the ${recvWindowCapacity} bytes that were granted`);
    // A view would keep the data of other channels in memory until this one is read.
    this.#arrived.push(keptChunk(bytes));
    joinLastChunks(this.#arrived);
    this.#deliver();
  }

  #addCredit(bytes: number): void {
    this.#credit += bytes;
    if (this.#held !== undefined) this.#options.onReady(this);
  }

  /** The other side sends no more data. */
  #endRemote(): void {
    if (this.#remote === 'open') this.#remote = 'ending';
    this.#deliver();
  }

  /** Ends the channel in both directions. */
  close(end: ChannelEnd): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#held = undefined;
    this.#options.onClosed(this);
    // Data that has already arrived is delivered before the end.
    for (const chunk of this.#arrived.splice(0)) this.#options.events.data(chunk, true);
    this.#options.events.closed(end);
  }

  #nextFrame(frame: readonly Uint8Array[], bytesMax: number, pieceBytes: number): Uint8Array | undefined {
    const bytes = this.frameBytes;
    if (bytes === 0 || bytes > bytesMax) return undefined;
    const [chunks, rest] = bytes > pieceBytes ? splitAt(frame, pieceBytes) : [frame];
    const message = encodeShared(SharedKind.Data, this.id, chunks);
    this.#credit -= Math.min(bytes, pieceBytes);
    this.#isAwaitingRoom = true;
    for (const chunk of chunks) releaseBuffer(chunk);
    this.#held = rest;
    return message;
  }

  /** Extends the window if necessary. Returns the number of further bytes that the other side may send. */
  #grant(): number {
    if (!this.#isGrantDue) return 0;
    this.#isGrantDue = false;
    const { recvWindow, recvWindowCapacity } = this.#window;
    this.#window.recvWindowCapacity = Math.max(recvWindow, recvWindowCapacity);
    return this.#window.recvWindowCapacity - recvWindowCapacity;
  }

  #deliver(): void {
    // The owner may call `resume` while it handles a chunk.
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    // After the last data, a pause has no effect on the sender. It would only delay the confirmation of the end.
    while ((!this.#isPaused || this.#remote === 'ending') && !this.#isClosed) {
      const chunk = this.#arrived.shift();
      if (chunk === undefined) break;
      this.#arrivedBytes -= chunk.length;
      this.#window.recvWindowCapacity -= chunk.length;
      this.#options.events.data(chunk, true);
      this.#window.sendWindowUpdate();
    }
    this.#isDelivering = false;
    if (this.#remote !== 'ending' || this.#arrived.length > 0 || this.#isClosed) return;
    this.#remote = 'ended';
    this.#options.events.remoteEnd();
    this.#closeIfDone();
  }

  #closeIfDone(): void {
    if (this.#own === 'ended' && this.#remote === 'ended') this.close({ kind: 'finished' });
  }
}
