import {
  AbortedError,
  abortable,
  DecodeError,
  type FunctionId,
  InFlightMap,
  inTurns,
  type Runtime,
  SweptMap,
  type WaitOptions,
} from '@mosaik/primitives';
import { CloseCode, describeLinkEnd, type Link, LinkEndedError } from '@mosaik/transport';
import type { CallBudgets } from '../budgets.ts';
import { FunctionCode } from '../codes.ts';
import { decodeFrame, type Frame, needsConfirmation, PART_BYTES_MAX, PART_BYTES_MIN } from './frame.ts';
import { FunctionTurns, type OfFunction } from './function-turns.ts';
import { LargeMessages } from './large-messages.ts';
import { Polls } from './polls.ts';
import { SentRequests } from './sent-requests.ts';
import { UnconfirmedCalls } from './unconfirmed-calls.ts';

/** Numbers of received frames in a run. */
const RUN_MIN = 4;
const RUN_MAX = 256;
/** Time within which the next run must begin in order to be longer, in ms. */
const QUICK_RUN_MS = 4;
/** Number of microtasks after a run. This suffices for a few nested async functions. */
const MICROTASKS = 8;
/** Number of calls that end with an error in one turn of the event loop. */
export const FAILURES_PER_TURN = 512;

/** One side of a call on a link. */
export interface LinkCall extends OfFunction {
  /** Number of the call on this link, chosen by the caller. */
  readonly id: number;
  /** Returns the next frame to send, or undefined if there is none for now. */
  next(): Uint8Array | undefined;
  /** @throws {DecodeError} when the frame violates the protocol. */
  receive(frame: Frame): void;
  /** Ends the call, because the link has ended. `isRefused` means that the handler has not run it. */
  lose(reason: string, isRefused: boolean): void;
}

/** Handles a frame that belongs to no known call. No further frame is read before the returned promise resolves. */
export type UnknownFrameHandler = (frame: Frame) => Promise<void> | undefined;

/**
 * Carries any number of calls over one link. Small messages are sent at once. If the link is full, the functions and their calls take turns with one part of a
 * message each, so that a large message delays the others only a little.
 */
export class Multiplexer {
  /** Total size of the received requests, complete or not, whose calls have not ended. */
  requestBytes = 0;
  readonly sent: SentRequests = new SentRequests();
  /** Monotonic time by which the current frame had arrived. */
  receivedAtMs = 0;
  readonly budgets: CallBudgets;
  readonly runtime: Runtime;
  readonly #onUnknown: UnknownFrameHandler;
  readonly #calls = new InFlightMap<number, LinkCall>();
  /** Frames that must be sent before those of the calls. */
  readonly #first: Uint8Array[] = [];
  /** Calls that may have something to send. */
  readonly #ready = new FunctionTurns<LinkCall>();
  readonly #large = new LargeMessages<LinkCall>();
  // A program may call a new name for each session. Removing idle states at once would allocate one for each sequential call.
  readonly #polls = new SweptMap<FunctionId, Polls>(({ isIdle }) => !isIdle);
  readonly #unconfirmed = new SweptMap<FunctionId, UnconfirmedCalls>(({ isIdle }) => !isIdle);
  readonly #counts = new SweptMap<FunctionId, { calls: number }>(({ calls }) => calls > 0);
  #link: Link<Uint8Array> | undefined;
  /** Whether the link is full. */
  #isFull = false;
  /** Resolves when the link has room again. */
  #accepted: Promise<void> | undefined;
  /** Size of the frames since the last complete turn of a function. */
  #turnBytes = 0;
  #lastId = 0;
  /** Resolves when the last call has ended, while `refuseRest` waits for that. */
  #empty: PromiseWithResolvers<void> | undefined;
  /** Whether the handler has closed the link, and has not run the remaining calls. */
  #isRestRefused = false;
  #runLength = RUN_MIN;
  #runAtMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime, budgets: CallBudgets, onUnknown: UnknownFrameHandler) {
    this.budgets = budgets;
    this.runtime = runtime;
    this.#onUnknown = onUnknown;
  }

  /** Number of calls. */
  get size(): number {
    return this.#calls.size;
  }

  /** Returns the number of calls of a function. */
  sizeOf(id: FunctionId): number {
    return this.#counts.get(id)?.calls ?? 0;
  }

  /** Size for the next part of a large message. */
  get partBytes(): number {
    return Math.min(Math.max(this.#link?.roomBytes ?? 0, PART_BYTES_MIN), PART_BYTES_MAX);
  }

  pollsOf(id: FunctionId): Polls {
    if (!this.#polls.has(id)) this.#polls.set(id, new Polls(this.runtime));
    return this.#polls.get(id) as Polls;
  }

  unconfirmedOf(id: FunctionId): UnconfirmedCalls {
    if (!this.#unconfirmed.has(id)) this.#unconfirmed.set(id, new UnconfirmedCalls());
    return this.#unconfirmed.get(id) as UnconfirmedCalls;
  }

  /** Whether a call may make an attempt. Without `mayQueue`, it must not have to wait behind unconfirmed calls. */
  mayAttempt(id: FunctionId, attempt: number, { mayQueue }: { readonly mayQueue: boolean }): boolean {
    if (needsConfirmation(attempt) && !this.pollsOf(id).hasRoom) return false;
    return mayQueue || !this.unconfirmedOf(id).isFull;
  }

  /** Reports that the handler has sent the last response of a call. */
  onAnswered(id: FunctionId): void {
    if (this.#polls.size > 0) this.#polls.get(id)?.widen();
  }

  /** Returns a number for a new call. */
  nextId(): number {
    do this.#lastId = (this.#lastId + 1) >>> 0;
    while (this.#calls.has(this.#lastId));
    return this.#lastId;
  }

  add(call: LinkCall): void {
    this.#calls.set(call.id, call);
    const count = this.#counts.get(call.functionId);
    if (count === undefined) this.#counts.set(call.functionId, { calls: 1 });
    else count.calls++;
  }

  remove(call: LinkCall): void {
    if (this.#calls.has(call.id)) (this.#counts.get(call.functionId) as { calls: number }).calls--;
    this.#calls.delete(call.id);
    // Otherwise the queue would keep the unsent message in memory while the link is full.
    this.#ready.delete(call);
    if (this.#calls.size === 0) this.#empty?.resolve();
  }

  /** Returns whether a call may send parts of a large message. Otherwise it gets a turn when it may. */
  beginLarge(call: LinkCall, bytes: number): boolean {
    return this.#large.begin(call, bytes);
  }

  /** Must be called when the large message of a call was sent, or will not be sent. */
  endLarge(call: LinkCall): void {
    // Calls only wait while the link is full or is being flushed, so the next one needs no flush of its own.
    const next = this.#large.end(call);
    if (next !== undefined) this.#ready.add(next);
  }

  /** Sends the frames of a call when it is its turn. */
  enqueue(call: LinkCall): void {
    // As long as the link accepts frames, no other call waits for its turn.
    while (this.#canSend) {
      const frame = call.next();
      if (frame === undefined) return;
      this.#write(frame);
    }
    this.#ready.add(call);
  }

  /**
   * Sends a frame before all frames of calls that have not been sent yet. If the link is full, returns a promise that resolves when it accepts
   * frames again.
   */
  sendFirst(frame: Uint8Array): Promise<void> | undefined {
    this.#first.push(frame);
    this.#flush();
    return this.#first.length === 0 ? undefined : this.#accepted;
  }

  /** Sends and receives until the link has ended. Returns a description of its end. Then call {@link Multiplexer.lose}. */
  async run(link: Link<Uint8Array>, options?: WaitOptions): Promise<string> {
    this.#link = link;
    this.#flush();
    try {
      for await (const batch of link.batches(options)) await this.#takeAll(batch);
    } catch (thrown) {
      // Only this error follows the last frame. After an abort, the end of a call may be unread.
      if (thrown instanceof LinkEndedError)
        this.#isRestRefused = thrown.end.kind === 'closed' && thrown.end.code === FunctionCode.Closing;
      else if (thrown instanceof DecodeError) void link.close(CloseCode.Malformed, thrown.message);
      else if (!(thrown instanceof AbortedError)) throw thrown;
    } finally {
      void link.close();
    }
    return describeLinkEnd(await link.ended);
  }

  /**
   * Waits until the link has accepted the ends of all calls, and closes it. The code tells the caller that its other calls have not run, like
   * GOAWAY in HTTP/2. The handler must not run further calls.
   */
  async refuseRest(options: WaitOptions): Promise<void> {
    while (this.#calls.size > 0 || this.#isFull) {
      if (this.#link?.end !== undefined) return;
      this.#empty = Promise.withResolvers();
      const progress = (this.#isFull && this.#accepted) || this.#empty.promise;
      await abortable(progress, 'ending calls', options);
    }
    const closed = this.#link?.close(FunctionCode.Closing, 'the handler is closing');
    if (closed !== undefined) await abortable(closed, 'ending calls', options);
  }

  /** Ends all calls, because the link has ended or could not be opened. */
  lose(reason: string): Promise<void> {
    return inTurns(this.runtime, this.#calls.values(), (call) => call.lose(reason, this.#isRestRefused), {
      perTurn: FAILURES_PER_TURN,
    });
  }

  /** Handles frames in runs. The handlers and callers that a run has resumed continue before the next one, so that their time is counted. */
  async #takeAll(frames: readonly Uint8Array[]): Promise<void> {
    let left = this.#beginRun();
    this.receivedAtMs = this.#runAtMs;
    for (const frame of frames) {
      if (left-- === 0) {
        for (let count = 0; count < MICROTASKS; count++) await Promise.resolve();
        left = this.#beginRun();
      }
      const pause = this.budgets.frames.check();
      if (pause !== undefined) await pause;
      const waiting = this.#take(decodeFrame(frame));
      if (waiting !== undefined) await waiting;
    }
  }

  /** Returns the length of the next run. It grows while runs follow each other quickly, because short ones cost a third of the highest rate. */
  #beginRun(): number {
    const nowMs = this.runtime.now();
    const isQuick = nowMs - this.#runAtMs < QUICK_RUN_MS;
    this.#runAtMs = nowMs;
    this.#runLength = isQuick ? Math.min(2 * this.#runLength, RUN_MAX) : RUN_MIN;
    return this.#runLength;
  }

  #take(frame: Frame): Promise<void> | undefined {
    const call = this.#calls.get(frame.id);
    if (call === undefined) return this.#onUnknown(frame);
    call.receive(frame);
    return undefined;
  }

  /** Sends frames of all calls in turn until the link is full. */
  #flush(): void {
    for (let frame = this.#first[0]; frame !== undefined && this.#canSend; frame = this.#first[0]) {
      this.#first.shift();
      this.#write(frame);
    }
    while (this.#canSend) {
      const call = this.#ready.take();
      if (call === undefined) return;
      const frame = call.next();
      if (frame === undefined) continue;
      // Moves the call to the end of the queue, as it may have more to send.
      this.#ready.add(call);
      // Turns count bytes. With one frame each, a function would make one small call for each part of all others.
      this.#turnBytes += frame.length;
      if (this.#turnBytes >= PART_BYTES_MAX || frame.length >= this.partBytes) {
        this.#turnBytes = 0;
        this.#ready.endTurn(call);
      }
      this.#write(frame);
    }
  }

  get #canSend(): boolean {
    return this.#link !== undefined && this.#link.end === undefined && !this.#isFull;
  }

  #write(frame: Uint8Array): void {
    const link = this.#link as Link<Uint8Array>;
    const isAccepted = link.trySendEncoded(frame);
    if (isAccepted && link.roomBytes > 0) return;
    this.#isFull = true;
    this.#accepted = (isAccepted ? link.flushed() : link.sendEncoded(frame)).then(
      () => {
        this.#isFull = false;
        this.#flush();
      },
      // The link has ended, which `run` reports.
      () => {},
    );
  }
}
