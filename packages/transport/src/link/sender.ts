import { type Runtime, type WaitOptions, waitFor } from '@mosaik/primitives';
import { FrameTooLargeError, LinkEndedError, TooManyWaitingError } from '../errors.ts';
import type { Protocol } from '../protocol.ts';
import type { Channel } from './channel.ts';
import type { LinkEnd } from './close-reason.ts';
import type { FlushOptions } from './link.ts';
import { FRAME_BYTES, Outbox } from './outbox.ts';

/** Returned by all sends that found room, so that accepting a message allocates no promise. */
const ACCEPTED: Promise<void> = Promise.resolve();

/** Maximum number of waiting sends. A caller that exceeds it does not await its sends. */
const MAX_WAITING = 1_000;

/**
 * Two flushes within this time are assumed to be in the same turn of the event loop. Detecting a turn exactly would require scheduling a
 * callback for its end, which takes a considerable part of a round trip of 0.08 ms. Reading the clock takes 40 ns.
 */
const SAME_TURN_MS = 0.05;

/**
 * Maximum number of frames that a link writes before other events run. Encrypting 256 KiB takes about a millisecond, which is how long a
 * heartbeat of the same node may be delayed.
 */
const FRAMES_PER_TURN = 4;

/**
 * The sending half of a link. It coalesces messages into frames, and makes callers wait while the channel is full.
 *
 * The first message in a turn of the event loop is sent in that turn. Further messages of the turn are sent together at its end, or as
 * soon as a frame is full. An idle link therefore adds no delay, and a burst needs one frame per 64 KiB.
 */
export class LinkSender {
  readonly #runtime: Runtime;
  readonly #limits: Pick<Protocol<never>, 'maxFrameBytes' | 'sendBufferBytes'>;
  readonly #outbox = new Outbox();
  readonly #waiting = new Set<() => void>();
  #channel: Channel | undefined;
  #end: LinkEnd | undefined;
  /** Whether accepted messages were dropped. */
  #hasDropped = false;
  #isBlocked = false;
  /** Whether a flush is queued for the end of this microtask. */
  #isFlushQueued = false;
  /** Whether a flush is queued for the end of this turn of the event loop. */
  #isTurnPending = false;
  #flushedAtMs = Number.NEGATIVE_INFINITY;
  #framesThisTurn = 0;
  #onEmpty = new Set<() => void>();
  messages = 0;
  bytes = 0;
  frames = 0;
  /** Time of the last flush that wrote a frame. */
  sentAtMs: number = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime, limits: Pick<Protocol<never>, 'maxFrameBytes' | 'sendBufferBytes'>) {
    this.#runtime = runtime;
    this.#limits = limits;
  }

  get unsentBytes(): number {
    return this.#outbox.bytes;
  }

  attach(channel: Channel): void {
    this.#channel = channel;
  }

  send(payload: Uint8Array, options: WaitOptions | undefined): Promise<void> {
    if (this.#end) return Promise.reject(new LinkEndedError(this.#end));
    if (payload.length > this.#limits.maxFrameBytes) return Promise.reject(this.#tooLarge(payload));
    if (this.#hasRoom && this.#waiting.size === 0 && options?.signal?.aborted !== true) {
      this.#accept(payload);
      return ACCEPTED;
    }
    return this.#wait(payload, options?.signal);
  }

  trySend(payload: Uint8Array): boolean {
    if (this.#end) throw new LinkEndedError(this.#end);
    if (payload.length > this.#limits.maxFrameBytes) throw this.#tooLarge(payload);
    if (!this.#hasRoom || this.#waiting.size > 0) return false;
    this.#accept(payload);
    return true;
  }

  flushed({ signal, untilDrained }: FlushOptions): Promise<void> {
    return waitFor<void>('flushing a link', signal, (resolve, reject) => {
      const check = (): void => {
        // A frame that waits for its turn has not reached the connection. `drained` follows when it has.
        const isHeld = this.#channel?.isWaitingForTurn || (untilDrained && this.#isBlocked);
        const isEmpty = this.#outbox.bytes === 0 && this.#waiting.size === 0 && !isHeld;
        if (isEmpty && !this.#hasDropped) resolve();
        else if (this.#end) reject(new LinkEndedError(this.#end));
        else this.#onEmpty.add(check);
      };
      check();
      return () => this.#onEmpty.delete(check);
    });
  }

  /** Accepts no more messages. Sends the accepted ones, then `record`, and then calls `onSent`. */
  finish(end: LinkEnd, record: Uint8Array, onSent: () => void): void {
    this.#fail(end);
    this.#outbox.appendRecord(record);
    // It runs before pending flushes, because it passes a waiting frame to the connection.
    this.#onEmpty = new Set([onSent, ...this.#onEmpty]);
    this.#schedule();
  }

  /** Stops sending and drops unsent messages. */
  stop(end: LinkEnd): void {
    this.#hasDropped ||= this.#outbox.bytes > 0 || this.#channel?.isWaitingForTurn === true;
    this.#outbox.clear();
    this.#fail(end);
    this.#channel = undefined;
    this.#reportEmpty();
  }

  drained(): void {
    this.#isBlocked = false;
    this.#flush();
  }

  #fail(end: LinkEnd): void {
    this.#end ??= end;
    // Each waiting send checks `#end` when it resumes.
    for (const wake of [...this.#waiting]) wake();
  }

  get #hasRoom(): boolean {
    return this.#outbox.bytes < this.#limits.sendBufferBytes;
  }

  #tooLarge(payload: Uint8Array): FrameTooLargeError {
    return new FrameTooLargeError(payload.length, this.#limits.maxFrameBytes);
  }

  #accept(payload: Uint8Array): void {
    this.messages++;
    this.bytes += payload.length;
    this.#outbox.append(payload);
    this.#schedule();
  }

  #wait(payload: Uint8Array, signal: AbortSignal | undefined): Promise<void> {
    if (this.#waiting.size >= MAX_WAITING) return Promise.reject(new TooManyWaitingError(this.#waiting.size));
    return waitFor<void>('sending on a link', signal, (resolve, reject) => {
      const wake = (): void => {
        this.#waiting.delete(wake);
        if (this.#end) {
          reject(new LinkEndedError(this.#end));
        } else {
          this.#accept(payload);
          resolve();
        }
      };
      this.#waiting.add(wake);
      return () => void this.#waiting.delete(wake);
    });
  }

  #schedule(): void {
    if (this.#isBlocked || this.#isFlushQueued) return;
    if (this.#isTurnPending) {
      if (this.#outbox.bytes >= FRAME_BYTES && this.#framesThisTurn < FRAMES_PER_TURN)
        this.#writeWhile(FRAME_BYTES);
    } else if (this.#runtime.now() - this.#flushedAtMs < SAME_TURN_MS) {
      this.#flushAfterTurn();
    } else {
      this.#isFlushQueued = true;
      queueMicrotask(() => this.#flush());
    }
  }

  #flushAfterTurn(): void {
    this.#isTurnPending = true;
    this.#runtime.yieldTo(() => {
      this.#isTurnPending = false;
      if (!this.#isBlocked && !this.#isFlushQueued) this.#flush();
    });
  }

  /** Writes frames until none are left, the channel is full, or the limit of this turn is reached. */
  #flush(): void {
    this.#isFlushQueued = false;
    this.#framesThisTurn = 0;
    this.#flushedAtMs = this.#runtime.now();
    this.#writeWhile(1);
    if (this.#outbox.bytes > 0 && !this.#isBlocked && !this.#isTurnPending) this.#flushAfterTurn();
    this.#admit();
  }

  #writeWhile(bytesMin: number): void {
    while (this.#outbox.bytes >= bytesMin && this.#mayWrite()) this.#writeFrame();
  }

  #mayWrite(): boolean {
    return !this.#isBlocked && this.#channel !== undefined && this.#framesThisTurn < FRAMES_PER_TURN;
  }

  #writeFrame(): void {
    const frame = this.#outbox.takeFrame();
    this.#framesThisTurn++;
    this.frames++;
    this.sentAtMs = this.#flushedAtMs;
    if (this.#channel?.write(frame) === false) this.#isBlocked = true;
  }

  /** Accepts waiting sends in order, as long as there is room. */
  #admit(): void {
    for (const wake of this.#waiting) {
      if (!this.#hasRoom && !this.#end) break;
      wake();
    }
    if (this.#outbox.bytes === 0) this.#reportEmpty();
  }

  #reportEmpty(): void {
    const listeners = this.#onEmpty;
    if (listeners.size === 0) return;
    this.#onEmpty = new Set();
    for (const listener of listeners) listener();
  }
}
