import type { Stream, StreamCloseEvent } from '@libp2p/interface';
import { freeMemory } from '@mosaik/primitives';
import type { FlowControl } from '../../adapter/flow-control.ts';
import type { Channel, ChannelEnd, ChannelEvents, ChannelFactory } from '../../link/channel.ts';
import { lengthOf, splitAt } from '../../link/chunks.ts';
import { FRAME_BYTES, SPARE_BYTES } from '../../link/outbox.ts';
import type { Priority } from '../../protocol.ts';
import { controlWindow, type DirectSource, sendChunks } from '../yamux/muxer.ts';
import type { BulkScheduler, WaitingSender } from './bulk-scheduler.ts';
import type { SendWindow } from './send-window.ts';
import { reportSent, type Traffic } from './traffic.ts';

/** State of the connection that its streams need. */
export interface StreamContext {
  /** Why the connection has ended, as its liveness check has determined. */
  readonly connectionEnd: () => Extract<ChannelEnd, { reason: string }>;
  /** Receives errors that mosaik code throws in an event listener of the stream. libp2p would end the process because of them. */
  readonly onError: (error: unknown) => void;
  readonly priority: Priority;
  /** Whether the stream does not count as use of the connection. */
  readonly isBackground: boolean;
  /** Schedules bulk data. Shared by all streams of the node. */
  readonly scheduler: BulkScheduler;
  /** Flow control of the connection. Shared by all its streams. */
  readonly windows: FlowControl;
  /** Limits the bulk data that all streams of the connection have in flight. */
  readonly sendWindow: SendWindow;
  readonly traffic: Traffic;
}

/** Maximum size of a frame that does not wait for the scheduler. A link that sends no more at once is not bulk, whatever its priority. */
const SMALL_BYTES = 8_192;

/** Size up to which the rest of a frame needs no turn of its own. A link that fills its room exceeds it by its headers and its last message. */
const REST_BYTES = 5 * 1024;

/** Small frames in a row after which they count as an exchange of messages. Bulk links also send a few, such as the first of a turn. */
const SMALL_AMONG_BULK = 4;

/** Piece of the send window from which a connection allows bursts. A nearby path then carries 35 MB/s, so a burst takes only a few ms. */
const FAST_PIECE_BYTES = 1024 * 1024;

/**
 * Adapts a libp2p stream to {@link Channel}. Attach it in the turn of the event loop in which libp2p provides the stream.
 *
 * It works around these properties of libp2p streams: a listener that throws ends the process; `drain` is dispatched before the stream
 * has checked whether it can write; on a paused stream, the end of the remote side is reported before its last bytes; and when the peer's
 * process was killed, the stream seems to end cleanly.
 */
export function streamChannel(stream: Stream, context: StreamContext): ChannelFactory {
  return (events) => new StreamChannel(stream, context, events);
}

class StreamChannel implements Channel, WaitingSender {
  readonly #stream: Stream;
  readonly #context: StreamContext;
  readonly #events: ChannelEvents;
  /** A frame, or the rest of one, that waits for its turn. Nothing else is written before it. */
  #held: readonly Uint8Array[] | undefined;
  readonly #join = (): void => this.#context.scheduler.join(this);
  /** Size of the recent small frames that have exceeded the send window. */
  #excessBytes = 0;
  /** Offset of the first of them in the data of the connection. */
  #excessOffset = 0;
  #smallInARow = 0;
  #hasRemoteEnded = false;
  #hasFinished = false;
  #isAborted = false;
  #isClosed = false;
  #isActive = false;
  #isResuming = false;
  #pausesAfterwards = false;

  constructor(stream: Stream & DirectSource, context: StreamContext, events: ChannelEvents) {
    this.#stream = stream;
    this.#context = context;
    this.#events = events;
    controlWindow(stream, context.windows);
    if (!context.isBackground) context.traffic.linksInUse++;
    this.setIdle(false);
    stream.onBytes = (bytes) => this.#onBytes(bytes);
    stream.addEventListener('message', ({ data }) => {
      for (const bytes of data instanceof Uint8Array ? [data] : data) {
        this.#onBytes(bytes);
        // The muxer has copied data that had to wait. It is old by now, so only a full garbage collection would free it.
        if (bytes.length > SMALL_BYTES && bytes.length === bytes.buffer.byteLength) freeMemory(bytes);
      }
    });
    stream.addEventListener('drain', () => queueMicrotask(() => this.#guard(() => this.#onDrain())));
    // After the last data, a pause has no effect on the sender. It would only delay the confirmation of the end.
    stream.addEventListener('remoteCloseWrite', () => queueMicrotask(() => this.#guard(() => this.resume())));
    stream.addEventListener('end', () => this.#guard(() => this.#onEnd()));
    stream.addEventListener('close', (event) => this.#guard(() => this.#onClose(event)));
    if (!this.#isOpen) queueMicrotask(() => this.#guard(() => this.#onClose(undefined)));
    else if (stream.readableEnded) queueMicrotask(() => this.#guard(() => this.#onEnd()));
  }

  get #isOpen(): boolean {
    return this.#stream.status === 'open' || this.#stream.status === 'closing';
  }

  get isWaitingForTurn(): boolean {
    return this.#held !== undefined && !this.#stream.writableNeedsDrain && !this.#context.sendWindow.isStuck;
  }

  get roomBytes(): number {
    return this.#context.sendWindow.roomBytes;
  }

  get allowsBursts(): boolean {
    const isPartial = this.#held !== undefined && lengthOf(this.#held) < FRAME_BYTES - SPARE_BYTES;
    return !isPartial && this.#context.sendWindow.pieceBytes >= FAST_PIECE_BYTES;
  }

  write(chunks: readonly Uint8Array[]): boolean {
    // A closing stream reports its end by an event. Data written until then is lost, as on any failing link.
    if (this.#stream.writeStatus !== 'writable') return true;
    const bytes = lengthOf(chunks);
    const { scheduler, priority, traffic, sendWindow } = this.#context;
    if (this.#isIdleBulk) traffic.onData();
    else reportSent(traffic);
    // Control frames do not count: with many connections heartbeats are frequent, but no caller waits for them.
    if (priority === 'control') {
      traffic.controlSent++;
      return this.#send(chunks, bytes);
    }
    if (bytes <= SMALL_BYTES && (!sendWindow.isFull || this.#takeExcess(bytes))) {
      if (++this.#smallInARow > SMALL_AMONG_BULK) scheduler.small();
      return this.#send(chunks, bytes);
    }
    this.#smallInARow = 0;
    const fits = !sendWindow.isFull && bytes <= sendWindow.pieceBytes;
    if (fits && scheduler.isFree && !this.#stream.writableNeedsDrain) {
      scheduler.spend(bytes);
      return this.#send(chunks, bytes);
    }
    this.#held = chunks;
    // If the connection or the window is full, the `drain` event continues instead.
    if (!this.#stream.writableNeedsDrain) scheduler.join(this);
    return false;
  }

  go(): number {
    if (!this.#isOpen || this.#stream.writableNeedsDrain) return 0;
    const { sendWindow } = this.#context;
    if (this.#held !== undefined && sendWindow.isFull) {
      sendWindow.wait(this.#join);
      return 0;
    }
    const heldBytes = lengthOf(this.#held ?? []);
    const bytes = heldBytes > sendWindow.pieceBytes + REST_BYTES ? sendWindow.pieceBytes : heldBytes;
    this.#guard(() => {
      if (!this.#sendHeld(bytes)) return;
      if (this.#held === undefined) this.#events.drain();
      else this.#join();
    });
    return bytes;
  }

  /** Returns whether a small frame may exceed the send window. A link may do so by {@link SMALL_BYTES} in each round trip. */
  #takeExcess(bytes: number): boolean {
    const { sentBytes, acknowledgedBytes } = this.#context.sendWindow;
    if (acknowledgedBytes >= this.#excessOffset) [this.#excessBytes, this.#excessOffset] = [0, sentBytes];
    this.#excessBytes += bytes;
    return this.#excessBytes <= SMALL_BYTES;
  }

  /** Sends the first bytes of the waiting frame, if there is one. Returns false when the stream has no room for more. */
  #sendHeld(bytes = lengthOf(this.#held ?? [])): boolean {
    const frame = this.#held;
    this.#held = undefined;
    if (frame === undefined || this.#stream.writeStatus !== 'writable') return true;
    const [piece, rest] = splitAt(frame, bytes);
    if (rest.length > 0) this.#held = rest;
    return this.#send(piece, bytes);
  }

  #send(chunks: readonly Uint8Array[], bytes: number): boolean {
    const hasRoom = sendChunks(this.#stream, chunks, bytes);
    this.#context.sendWindow.sent(bytes);
    return hasRoom;
  }

  /**
   * Pauses the stream, after a running `resume` if necessary. A resuming stream first emits its buffered data and then opens the window.
   * If it were paused in between, Yamux would lose that state, grant further windows although nothing is read, and reset the stream once
   * 4 MiB are buffered.
   */
  pause(): void {
    if (this.#isResuming) this.#pausesAfterwards = true;
    else if (this.#stream.readStatus === 'readable') this.#stream.pause();
  }

  resume(): void {
    this.#pausesAfterwards = false;
    if (this.#isResuming || this.#stream.readStatus !== 'paused') return;
    this.#isResuming = true;
    try {
      this.#stream.resume();
    } finally {
      this.#isResuming = false;
    }
    if (this.#pausesAfterwards) this.pause();
  }

  closeWrite(): void {
    if (this.#hasFinished) return;
    this.#hasFinished = true;
    this.#sendHeld();
    // It rejects when the stream closes first, which the close event reports.
    this.#stream.close().catch(() => {});
  }

  abort(reason: string): void {
    this.#isAborted = true;
    this.#context.traffic.endRest?.();
    this.#stream.abort(new Error(reason));
  }

  setIdle(isIdle: boolean): void {
    const { isBackground, traffic } = this.#context;
    const isActive = !isIdle && !isBackground && !this.#isClosed;
    if (isActive === this.#isActive) return;
    this.#isActive = isActive;
    if (!isActive) traffic.linksActive--;
    else if (++traffic.linksActive === 1) traffic.onActive();
  }

  get #isIdleBulk(): boolean {
    return this.#context.priority === 'bulk' && !this.#context.isBackground && !this.#isActive;
  }

  #onBytes(bytes: Uint8Array): void {
    this.#guard(() => {
      if (this.#isIdleBulk) this.#context.traffic.onData();
      this.#context.traffic.received++;
      this.#events.data(bytes);
    });
  }

  #onDrain(): void {
    if (this.#stream.writableNeedsDrain || !this.#isOpen) return;
    if (this.#context.priority === 'control') this.#events.drain();
    else this.#join();
  }

  #onEnd(): void {
    // libp2p also dispatches this event after an abort and when the connection is lost. The close event reports those.
    if (!this.#isOpen || this.#hasRemoteEnded) return;
    this.#hasRemoteEnded = true;
    this.#events.remoteEnd();
  }

  #onClose(event: StreamCloseEvent | undefined): void {
    if (this.#isClosed) return;
    this.#takeWhatWaits();
    this.#isClosed = true;
    if (!this.#context.isBackground) this.#context.traffic.linksInUse--;
    this.setIdle(true);
    this.#context.scheduler.leave(this);
    this.#context.sendWindow.leave(this.#join);
    this.#events.closed(this.#endOf(event));
    this.#held = undefined;
  }

  /** Reads data that arrived while the stream was paused, so that it is delivered before the end. */
  #takeWhatWaits(): void {
    if (this.#stream.readBufferLength === 0 || this.#stream.readStatus !== 'paused') return;
    try {
      this.#stream.resume();
    } catch {
      // The buffered data has been dispatched. Only the window update has failed, because the other side has disconnected.
    }
  }

  #endOf(event: StreamCloseEvent | undefined): ChannelEnd {
    if (this.#isAborted) return { kind: 'finished' };
    if (this.#stream.status === 'reset') return { kind: 'reset', reason: 'the peer reset the stream' };
    if (event?.error?.name === 'StreamBufferError') return { kind: 'reset', reason: event.error.message };
    if (this.#hasFinished && this.#stream.remoteWriteStatus === 'closed' && this.#hasRemoteEnded) {
      return { kind: 'finished' };
    }
    return this.#context.connectionEnd();
  }

  #guard(work: () => unknown): void {
    try {
      work();
    } catch (error) {
      this.#context.onError(error);
      this.abort('internal error');
    }
  }
}
