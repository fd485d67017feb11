import { ClosedError, DecodeError, type FunctionId } from '@mosaik/primitives';
import { FunctionCode } from '../codes.ts';
import { CallSide } from './call-side.ts';
import {
  type CallFailure,
  encodeFailure,
  encodeFrame,
  Flag,
  type Frame,
  Kind,
  needsConfirmation,
} from './frame.ts';
import type { Multiplexer } from './multiplexer.ts';
import { ReceivedMessages } from './received-messages.ts';
import { CONFIRMED_ABOVE } from './unconfirmed-calls.ts';
import { REQUEST_BYTES_MAX, WINDOW_BYTES } from './window.ts';

/** Receives the events of a call at its handler. */
export interface RequestListener {
  /** The request is complete. It is undefined if the caller wants to send a stream of requests. */
  onRequest(call: IncomingCall, payload: Uint8Array | undefined): void;
  /** The caller has cancelled the call, or is disconnected. */
  onCancelled(call: IncomingCall, reason: string): void;
}

interface IncomingCallOptions {
  readonly id: number;
  readonly functionId: FunctionId;
  readonly multiplexer: Multiplexer;
  readonly listener: RequestListener;
}

/** The handler's side of one call on a link. */
export class IncomingCall extends CallSide {
  readonly #listener: RequestListener;
  /** Size of the received requests that still count for the limit of the peer. */
  #requestBytes = 0;
  #hasRequest = false;
  #owesConfirmation = false;
  /** The received requests of a stream. */
  #stream: ReceivedMessages | undefined;

  constructor({ id, functionId, multiplexer, listener }: IncomingCallOptions) {
    super({ id, functionId, multiplexer, credit: WINDOW_BYTES });
    this.#listener = listener;
  }

  /** Receives the first frame of the call. */
  begin(part: Uint8Array, flags: number): void {
    if (flags === Flag.Empty) {
      this.#stream = new ReceivedMessages(this.multiplexer.budgets.messages);
      this.closeWindow();
      this.#listener.onRequest(this, undefined);
    } else this.#receivePart(part, flags);
  }

  /** Tells the caller that the call runs or waits here, if the caller needs that and the call has not been refused. */
  confirm(attempt: number | undefined): void {
    if (!needsConfirmation(attempt) && this.multiplexer.size <= CONFIRMED_ABOVE) return;
    this.#owesConfirmation = true;
    this.multiplexer.enqueue(this);
  }

  /** Lets the caller send its stream of requests, because the call runs now. The result throws if the call ends before the stream. */
  acceptStream(decode: (bytes: Uint8Array) => unknown): AsyncGenerator<unknown, void, void> {
    this.giveCredit(WINDOW_BYTES);
    return this.#requests(decode);
  }

  async *#requests(decode: (bytes: Uint8Array) => unknown): AsyncGenerator<unknown, void, void> {
    for (let next = await this.takeRequest(); next !== undefined; next = await this.takeRequest()) {
      yield decode(next);
      // The variable would keep the message in memory while the stream is idle.
      next = undefined;
    }
  }

  /** Returns the next request of a stream, or undefined at its end. Rejects if the call ends earlier. */
  async takeRequest(): Promise<Uint8Array | undefined> {
    const request = await this.#stream?.take();
    if (request === undefined) return undefined;
    if (!this.isOver) {
      this.consumed(request);
      this.#countRequest(-request.length);
    }
    return request;
  }

  /** Sends the only response of the call. Returns a promise if it has to wait for the link. */
  respond(payload: Uint8Array): Promise<void> | undefined {
    this.send(payload, true);
    return this.isFinished ? undefined : this.untilSent();
  }

  /** Ends the call without a result, or without further responses. */
  fail(failure: CallFailure): void {
    this.#stream?.abort(() => new ClosedError(`the call has failed: ${failure.message}`));
    this.finishWith(encodeFailure(this.id, failure));
  }

  next(): Uint8Array | undefined {
    if (this.isOver) return undefined;
    if (this.#owesConfirmation && !this.isFinished) {
      this.#owesConfirmation = false;
      return encodeFrame(Kind.Confirm, this.id);
    }
    const part = this.nextPart();
    if (part !== undefined) return part;
    if (this.isSending) return this.nextCredit();
    const final = this.takeFinal();
    if (final === undefined) return this.nextCredit();
    this.end();
    return final;
  }

  protected override encodePart(flags: number, part: Uint8Array): Uint8Array {
    if ((flags & Flag.Last) !== 0) this.end();
    return encodeFrame(Kind.Data | flags, this.id, part);
  }

  override receive(frame: Frame): void {
    if (frame.kind === Kind.Data) this.#receivePart(frame.body, frame.flags);
    else if (frame.kind === Kind.Cancel) this.lose('the caller has cancelled the call');
    else super.receive(frame);
  }

  /** @throws {DecodeError} when a request is too large, or follows the last one. A call must not run twice. */
  #receivePart(part: Uint8Array, flags: number): void {
    if (this.#hasRequest) throw new DecodeError('malformed', 'a request after the last one of a call');
    // Parts can still arrive after the call has failed.
    if (this.isFinished) return;
    this.#countRequest(part.length);
    const request = this.join(part, flags);
    if (this.multiplexer.requestBytes > REQUEST_BYTES_MAX && !this.#isWithinWindow) this.#onTooManyRequests();
    else if (request !== undefined) this.#take(request, flags);
  }

  #take(request: Uint8Array, flags: number): void {
    const isLast = (flags & Flag.Last) !== 0;
    this.#hasRequest = isLast || this.#stream === undefined;
    if (this.#stream === undefined) this.#listener.onRequest(this, request);
    else this.#stream.add((flags & Flag.Empty) === 0 ? request : undefined, isLast);
  }

  /** Whether the call is a stream that uses no more memory than every stream may. */
  get #isWithinWindow(): boolean {
    return this.#stream !== undefined && this.#requestBytes <= 2 * WINDOW_BYTES;
  }

  #onTooManyRequests(): void {
    const code = this.#stream === undefined ? FunctionCode.Overloaded : FunctionCode.Interrupted;
    const message = 'this node has received too many large requests';
    this.fail({ code, message });
    // The handler of a stream is already running.
    if (this.#stream !== undefined) this.#listener.onCancelled(this, message);
  }

  #countRequest(bytes: number): void {
    this.#requestBytes += bytes;
    this.multiplexer.requestBytes += bytes;
  }

  lose(reason: string): void {
    if (this.isOver) return;
    this.#stream?.abort(() => new ClosedError(reason));
    this.end();
    this.#listener.onCancelled(this, reason);
  }

  protected override end(): void {
    super.end();
    this.#countRequest(-this.#requestBytes);
    this.#stream?.fail(() => new ClosedError('the call has ended'));
  }
}
