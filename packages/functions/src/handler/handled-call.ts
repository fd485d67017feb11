import type { PeerInfo } from '@mosaik/discovery';
import { type PeerId, type Runtime, TimeoutError, type Timer } from '@mosaik/primitives';
import { FunctionCode } from '../codes.ts';
import { attachDeadline } from '../deadline.ts';
import type { StreamSide } from '../definition.ts';
import type { IncomingCall } from '../link/incoming-call.ts';
import type { CallContext } from './handler.ts';

/** A call that can run, and its caller. */
export interface ReceivedCall {
  readonly incoming: IncomingCall;
  /** The complete request. Undefined if the caller sends a stream of requests, or after it was decoded. */
  request: Uint8Array | undefined;
  /** Which side sends a stream, according to the caller's definition. */
  readonly stream: StreamSide;
  /** Monotonic time of the deadline; `Infinity` without one. */
  readonly deadlineMs: number;
  /** One of `Attempt`. */
  readonly attempt: number | undefined;
  /** Trace context of the caller, see `startSpan`. */
  readonly trace: Uint8Array | undefined;
  /** The node that made the call. */
  readonly peer: PeerId;
  readonly caller: PeerInfo | undefined;
}

/** A call that this node has accepted. Creates its signal only if the handler function uses it, because most short calls do not. */
export class HandledCall implements CallContext {
  readonly received: ReceivedCall;
  readonly #runtime: Runtime;
  /** Name of the function. */
  readonly #name: string;
  #abort: AbortController | undefined;
  #timer: Timer | undefined;
  #reason: Error | undefined;
  #hasEnded = false;
  /** Whether the call has left the queue as the oldest one of its caller. */
  wasOldest = false;

  constructor(received: ReceivedCall, runtime: Runtime, name: string) {
    this.received = received;
    this.#runtime = runtime;
    this.#name = name;
  }

  get caller(): PeerInfo | undefined {
    return this.received.caller;
  }

  get remainingMs(): number {
    return Math.max(0, this.received.deadlineMs - this.#runtime.now());
  }

  get signal(): AbortSignal {
    this.#abort ??= this.#createAbort();
    return this.#abort.signal;
  }

  /** Whether the result is not needed any more. Timers have a resolution of 1 ms, so an inner call can end shortly before the deadline. */
  get isCancelled(): boolean {
    return this.#reason !== undefined || this.remainingMs < 1;
  }

  /** Whether the call was given up before it had any result. */
  get isWasted(): boolean {
    const { stream, incoming } = this.received;
    return this.isCancelled && !(stream !== 'none' && incoming.hasSent);
  }

  /** Whether {@link HandledCall.cancel} was called. */
  get isAborted(): boolean {
    return this.#reason !== undefined;
  }

  /** Aborts the signal. */
  cancel(reason: Error): void {
    if (this.#reason !== undefined) return;
    this.#reason = reason;
    this.#timer?.cancel();
    this.#abort?.abort(reason);
  }

  /** Cancels the timer of the deadline. Call this when the handler function has ended. */
  end(): void {
    this.#timer?.cancel();
    this.#hasEnded = true;
  }

  #createAbort(): AbortController {
    const abort = new AbortController();
    const { deadlineMs } = this.received;
    if (this.#reason !== undefined) abort.abort(this.#reason);
    else if (!this.#hasEnded && deadlineMs < Number.POSITIVE_INFINITY) {
      attachDeadline(abort.signal, deadlineMs);
      const { remainingMs } = this;
      this.#timer = this.#runtime.setTimer(remainingMs, () => this.#onDeadline(Math.ceil(remainingMs)));
    }
    return abort;
  }

  #onDeadline(timeoutMs: number): void {
    const { stream, incoming } = this.received;
    this.cancel(new TimeoutError(this.#name, timeoutMs));
    // Many sources end without an error when their signal is aborted. The caller would take their responses for complete.
    if (stream === 'response' || stream === 'both')
      incoming.fail({ code: FunctionCode.Interrupted, message: 'the deadline has passed' });
  }
}
