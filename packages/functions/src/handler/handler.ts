import type { AllTicketRules, PeerInfo } from '@mosaik/discovery';
import type { FunctionId, PeerId } from '@mosaik/primitives';
import type { StreamSide } from '../definition.ts';

/** What a handler function knows about the call that it runs. */
export interface CallContext {
  /**
   * Aborted when the caller cancels the call, its deadline passes, or the caller is disconnected. Pass it to further calls: they end with this
   * one, and have the same deadline.
   */
  readonly signal: AbortSignal;
  /** The node that made the call, which may be this node. Undefined if it is not in the catalog. */
  readonly caller: PeerInfo | undefined;
  /** Time until the deadline of the call, in ms. `Infinity` without a deadline. */
  readonly remainingMs: number;
}

/** Argument of a handler function: a request, or a stream of requests. The stream throws if the caller cancels the call or is disconnected. */
export type HandlerRequest<Received, Side extends StreamSide> = Side extends 'request' | 'both'
  ? AsyncIterable<Received>
  : Received;

/** What a handler function returns: a response, or a stream of responses, for which an async generator function is the simplest way. */
export type HandlerResponse<Returned, Side extends StreamSide> = Side extends 'response' | 'both'
  ? AsyncIterable<Returned> | Iterable<Returned>
  : Returned | Promise<Returned>;

/**
 * Runs a call. To report an error that the function declares, throw `Definition.error(…)`. For any other error, the caller only receives a
 * reference to the log of this node.
 */
export type HandlerFunction<Received, Returned, Side extends StreamSide> = (
  request: HandlerRequest<Received, Side>,
  context: CallContext,
) => HandlerResponse<Returned, Side>;

/** Options of a handler. */
export interface HandlerOptions {
  /** Whether a node may call this handler. Checked for each call. Default: all nodes of the network. */
  readonly requireIf?: ((caller: PeerInfo) => boolean) | undefined;
  /** Tickets that callers need, in addition to those of the definition and to `requireIf`. A running call ends with the ticket. Default none. */
  readonly ticketRules?: AllTicketRules | undefined;
  /** Maximum number of calls that run at the same time. Default 1,000. */
  readonly maxConcurrent?: number | undefined;
  /** Maximum number of those calls that one node has made. Default: nine tenths of `maxConcurrent`. */
  readonly maxConcurrentPerCaller?: number | undefined;
  /**
   * Maximum number of calls that wait until another one has ended. The calling nodes take turns. Further calls go to other handlers, or wait at
   * their callers. Default 1,000.
   */
  readonly maxQueued?: number | undefined;
  /** Time in ms that running calls have to end when the handler is closed. They are then cancelled. Default 5,000. */
  readonly closeTimeoutMs?: number | undefined;
  /** Called with errors that the function does not declare. Default: writes them to the log. */
  readonly onError?: ((error: Error, call: FailedCall) => void) | undefined;
}

/** The call in which a handler threw an undeclared error. */
export interface FailedCall {
  readonly caller: PeerInfo | undefined;
  /** Random reference that the caller receives instead of the error. */
  readonly reference: string;
}

/** Statistics of a handler. */
export interface HandlerStats {
  /** Number of calls that run now. */
  readonly running: number;
  /** Number of calls that wait until another one has ended. */
  readonly queued: number;
  /** Number of calls that have ended, with a result or an error. */
  readonly ended: number;
  /** Number of those that ended with an error that the function does not declare. */
  readonly failed: number;
  /** Number of calls that were refused before they ran. */
  readonly refused: number;
}

/** Calls that a handler has received from one node, see {@link HandlerStats}. */
export interface CallerStats {
  /** The node that made the calls, which may be the node of the handler. */
  readonly peer: PeerId;
  readonly ended: number;
  readonly failed: number;
  readonly refused: number;
}

/** Runs the calls of a function on this node until it is closed. */
export interface Handler extends AsyncDisposable {
  readonly id: FunctionId;
  /** Name of the function. */
  readonly name: string;
  readonly stats: HandlerStats;
  /** The callers. If there are more than 256, those without a running call are forgotten. For diagnostics. */
  readonly callers: readonly CallerStats[];
  /** Accepts no further calls. Resolves when the running calls have ended, or after `closeTimeoutMs`. A running call must therefore not await it. */
  close(): Promise<void>;
}
