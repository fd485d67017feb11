import type { AllTicketRules, PeerInfo } from '@mosaik/discovery';
import type { FunctionId, WaitOptions } from '@mosaik/primitives';
import type { PeerCondition, Why } from '@mosaik/streams';
import type { StreamSide } from '../definition.ts';

/** Options of a caller. */
export interface CallerOptions {
  /** Whether to call a handler. Runs again when the catalog changes. Default: all handlers. */
  readonly requireIf?: ((handler: PeerInfo) => boolean) | undefined;
  /** Tickets that handlers need, in addition to those of the definition and to `requireIf`. Default none. */
  readonly ticketRules?: AllTicketRules | undefined;
  /** Default of {@link CallOptions.timeoutMs} for the calls of this caller. */
  readonly timeoutMs?: number | undefined;
  /**
   * Time in ms without a response after which a second handler also gets the call. The first response counts, and the other call is cancelled.
   * Set it to a time within which most calls end. While most calls are slow, only those that take twice the recent median are hedged.
   * Only for idempotent functions without streams. Default: never.
   */
  readonly hedgeAfterMs?: number | undefined;
}

/** Options of one call. */
export interface CallOptions extends WaitOptions {
  /**
   * Cancels the call when aborted. If it is the signal of a handler function, the call also gets the deadline of the call that this function
   * handles.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Time in ms in which the call must end. It includes waiting for a handler. Default: 30,000, and no limit if a side sends a
   * stream.
   */
  readonly timeoutMs?: number | undefined;
}

/** Argument of a call: a request, or a stream of requests. The source of a stream is read when a handler has accepted the call, and closed when the call ends. */
export type CallInput<Request, Side extends StreamSide> = Side extends 'request' | 'both'
  ? AsyncIterable<Request> | Iterable<Request>
  : Request;

/** What a call returns: a response, or a stream of responses. The call of a stream starts when the first response is requested. */
export type CallResult<Response, Side extends StreamSide> = Side extends 'response' | 'both'
  ? AsyncGenerator<Response, void, void>
  : Promise<Response>;

/** Conditions of a caller that can be awaited. */
export interface CallerWhen {
  /** Holds while at least one handler is known. Narrow it with `minimumOf`, `withTags` and `where`. */
  available(): PeerCondition;
}

/**
 * Calls a function at one of its handlers: `await resize({ url, width: 200 })`. Of two random handlers, it chooses the one with fewer calls of
 * this node in flight, then the one with the shorter round trip. A call waits while no handler is known. If a handler refuses a call or cannot be
 * reached, another one gets it. A call that may have started is repeated only if the function is idempotent.
 *
 * @throws {FunctionError} an error that the function declares.
 * @throws {CallError} when the call has no result for another reason.
 */
export interface Caller<Request, Response, Side extends StreamSide = 'none'> {
  (request: CallInput<Request, Side>, options?: CallOptions): CallResult<Response, Side>;
  readonly id: FunctionId;
  /** Returns conditions that can be awaited, such as `when().available()`. */
  when(): CallerWhen;
  /** Explains whether a call would find a handler. */
  why(): Why;
}
