import type { FunctionId } from '@mosaik/primitives';
import { FunctionCode } from '../codes.ts';
import { CallSide } from './call-side.ts';
import {
  type CallFailure,
  decodeFailure,
  encodeCall,
  encodeFrame,
  Flag,
  type Frame,
  Kind,
  NOTHING,
  needsConfirmation,
} from './frame.ts';
import type { Multiplexer } from './multiplexer.ts';
import type { Polls } from './polls.ts';
import type { UnconfirmedCalls } from './unconfirmed-calls.ts';

/** Receives the events of a call at its caller. */
export interface ResponseListener {
  /** Time until the deadline of the call, in ms. */
  readonly remainingMs: number;
  /** The handler runs the call and accepts its stream of requests. */
  onAccepted(call: OutgoingCall): void;
  /** A response arrived. The payload is undefined if the handler only reported the end of its responses. */
  onResponse(payload: Uint8Array | undefined, isLast: boolean): void;
  /** The handler ended the call without a result. */
  onFailure(failure: CallFailure): void;
  /** The link to the handler has ended, or could not be opened. */
  onLost(reason: string): void;
}

interface OutgoingCallOptions {
  readonly multiplexer: Multiplexer;
  readonly functionId: FunctionId;
  readonly idBytes: Uint8Array;
  /** Trace context of the call. */
  readonly trace: Uint8Array | undefined;
  /** The only request, or undefined if a stream of requests follows when the handler accepts it. */
  readonly request: Uint8Array | undefined;
  /** Whether the caller expects a stream of responses. */
  readonly expectsStream: boolean;
  /** One of `Attempt`. */
  readonly attempt?: number;
  readonly listener: ResponseListener;
}

/** The caller's side of one call on a link. */
export class OutgoingCall extends CallSide {
  readonly #options: OutgoingCallOptions;
  #hasBegun = false;
  #isAccepted = false;
  #isCancelPending = false;
  /** The limit for which a poll counts until the handler has accepted or refused it. */
  #polls: Polls | undefined;
  /** The limit for which any attempt counts until the handler has sent a frame for it. */
  #unconfirmed: UnconfirmedCalls | undefined;

  constructor(options: OutgoingCallOptions) {
    const { multiplexer, functionId, request, attempt } = options;
    super({
      id: multiplexer.nextId(),
      functionId,
      multiplexer,
      credit: 0,
      isRepeatable: request !== undefined,
    });
    // A copy, for the same reason as in `PendingCall`.
    this.#options = { ...options };
    this.#polls = needsConfirmation(attempt) ? multiplexer.pollsOf(functionId) : undefined;
    this.#polls?.begin();
    multiplexer.sent.count(functionId, request?.length ?? 0);
    this.#unconfirmed = multiplexer.unconfirmedOf(functionId);
    this.#unconfirmed.add(this);
  }

  /** Starts to send the call, when its link has room for a further unconfirmed one. */
  begin(): void {
    const { request } = this.#options;
    if (request === undefined) this.multiplexer.enqueue(this);
    else this.send(request, true);
  }

  /** Whether the handler may run the call, because the complete request or the announcement of a stream was passed to the link. */
  get mayHaveStarted(): boolean {
    return this.#hasBegun && (this.#options.request === undefined || !this.isSending);
  }

  /** Ends the call, because its result is not needed any more. */
  cancel(): void {
    if (this.isOver) return;
    this.end();
    if (!this.#hasBegun) return;
    this.#isCancelPending = true;
    this.multiplexer.enqueue(this);
  }

  next(): Uint8Array | undefined {
    if (this.#isCancelPending) {
      this.#isCancelPending = false;
      return encodeFrame(Kind.Cancel, this.id);
    }
    if (this.isOver) return undefined;
    const part = this.nextPart();
    if (part !== undefined) return part;
    if (this.isSending) return this.nextCredit();
    if (!this.#hasBegun) return this.encodePart(Flag.Empty, NOTHING);
    return this.takeFinal() ?? this.nextCredit();
  }

  protected override encodePart(flags: number, part: Uint8Array): Uint8Array {
    if (this.#hasBegun) return encodeFrame(Kind.Data | flags, this.id, part);
    this.#hasBegun = true;
    const { idBytes, expectsStream, listener, attempt, trace } = this.#options;
    const head = { functionId: idBytes, remainingMs: listener.remainingMs, attempt, trace };
    return encodeCall(expectsStream ? flags | Flag.Responses : flags, this.id, head, part);
  }

  override receive(frame: Frame): void {
    const { kind, flags, body } = frame;
    if (kind !== Kind.End) this.#leaveLimits(true);
    if (kind === Kind.Data) this.#receivePart(flags, body);
    else if (kind === Kind.End) {
      const failure = decodeFailure(body);
      this.end();
      this.#options.listener.onFailure(failure);
    } else {
      super.receive(frame);
      if (kind !== Kind.Credit || this.#isAccepted) return;
      this.#isAccepted = true;
      this.#options.listener.onAccepted(this);
    }
  }

  #receivePart(flags: number, part: Uint8Array): void {
    const payload = this.join(part, flags);
    if (payload === undefined) return;
    const isLast = (flags & Flag.Last) !== 0;
    if (isLast) {
      this.end();
      this.multiplexer.onAnswered(this.functionId);
    }
    this.#options.listener.onResponse((flags & Flag.Empty) === 0 ? payload : undefined, isLast);
  }

  lose(reason: string, isRefused: boolean): void {
    if (this.isOver) return;
    this.end();
    if (isRefused) this.#options.listener.onFailure({ code: FunctionCode.Closing, message: reason });
    else this.#options.listener.onLost(reason);
  }

  #leaveLimits(wasAccepted: boolean): void {
    this.#polls?.end(wasAccepted);
    this.#polls = undefined;
    this.#unconfirmed?.delete(this);
    this.#unconfirmed = undefined;
  }

  protected override end(): void {
    this.#leaveLimits(false);
    if (!this.isOver) this.multiplexer.sent.count(this.functionId, -(this.#options.request?.length ?? 0));
    super.end();
  }
}
