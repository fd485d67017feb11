import type { Discovery } from '@mosaik/discovery';
import type { Transport } from '@mosaik/transport';
import type { Caller, CallerOptions } from './caller/caller.ts';
import type { ErrorData, FunctionDefinition, StreamSide } from './definition.ts';
import type { Handler, HandlerFunction, HandlerOptions } from './handler/handler.ts';

/** Dependencies of {@link Functions}. */
export interface FunctionsOptions {
  /** Connects the node to its peers. Remains open when the functions are closed. */
  readonly transport: Transport;
  /** Provides the catalog. Remains open when the functions are closed. */
  readonly discovery: Discovery;
}

/** Calls of one function that wait for a handler. */
export interface WaitingCalls {
  /** Name of the function. */
  readonly name: string;
  /** Number of calls. */
  readonly count: number;
  /** Time since the start of the first call, in ms. */
  readonly waitMs: number;
  /** Why they wait. */
  readonly why: string;
}

/** The functions of one node. */
export interface Functions extends AsyncDisposable {
  /**
   * Handles the calls of a function on this node. Callers on all nodes, this one included, find the handler through the catalog.
   *
   * @throws {InvalidArgumentError} when an option is out of range, or when this node already handles the function.
   */
  handler<Request, Response, Side extends StreamSide, Errors extends ErrorData, Received, Returned>(
    definition: FunctionDefinition<Request, Response, Side, Errors, Received, Returned>,
    run: NoInfer<HandlerFunction<Received, Returned, Side>>,
    options?: HandlerOptions,
  ): Handler;
  /** Creates a caller. It does not have to be closed. */
  caller<Request, Response, Side extends StreamSide, Errors extends ErrorData, Received, Returned>(
    definition: FunctionDefinition<Request, Response, Side, Errors, Received, Returned>,
    options?: CallerOptions,
  ): Caller<Request, Response, Side>;
  /** The handlers of this node. For diagnostics. */
  readonly handlers: readonly Handler[];
  /** The calls of this node that wait for a handler, by function. For diagnostics. */
  readonly waiting: readonly WaitingCalls[];
  /** Closes all handlers, and aborts the pending calls of this node. The transport and discovery stay open. */
  close(): Promise<void>;
}
