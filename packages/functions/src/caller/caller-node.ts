import type { PeerInfo } from '@mosaik/discovery';
import {
  activeTrace,
  type InFlightSet,
  idToBytes,
  interruptible,
  type PeerId,
  rejectPaced,
  requireKnownOptions,
  requirePositive,
  type Scope,
  startSpan,
  type TurnBudget,
  toError,
  traced,
  type WatchSource,
} from '@mosaik/primitives';
import { datumCodec, type PeerCondition, peerCondition, safeCall } from '@mosaik/streams';
import type { CallBudgets } from '../budgets.ts';
import { deadlineOf } from '../deadline.ts';
import { type AnyDefinition, isStreamed } from '../definition.ts';
import { CallError, FunctionError } from '../errors.ts';
import { type CallFailure, NOTHING } from '../link/frame.ts';
import { ReceivedMessages } from '../link/received-messages.ts';
import type { FunctionMetrics } from '../metrics.ts';
import { copyOfOptions, requireIterable } from './arguments.ts';
import type { CallOutput, RequestSender } from './call-contract.ts';
import type { CallerOptions, CallOptions } from './caller.ts';
import { chooseHandler, type HandlerLoad } from './choice.ts';
import { HandlerRecord } from './handler-record.ts';
import { HedgeDelay } from './hedge-delay.ts';
import { HedgedCall } from './hedged-call.ts';
import type { CallLinks } from './links.ts';
import { PendingCall } from './pending-call.ts';
import type { CallRoute } from './route.ts';
import { SingleResponse } from './single-response.ts';
import { type HandlerTickets, KnownTickets } from './ticket-checks.ts';

/** Default timeout of a call with a single response. */
const TIMEOUT_MS = 30_000;
/** Options of calls without options. */
const DEFAULTS: CallOptions = {};
/** Maximum number of pending calls of a node. */
const PENDING_MAX = 100_000;

interface CallerNodeOptions {
  readonly definition: AnyDefinition;
  readonly settings: CallerOptions;
  readonly tickets: HandlerTickets;
  readonly scope: Scope;
  readonly budgets: CallBudgets;
  /** Whether the node accepts no further calls. */
  readonly isClosed: () => boolean;
  readonly links: CallLinks;
  /** Number of unanswered calls of all functions to a peer. Streams count only for other streams. */
  readonly inFlight: (peer: PeerInfo['peer']) => number;
  readonly metrics: FunctionMetrics;
  /** Returns the known handlers of the function, this node included. */
  readonly handlers: () => readonly PeerInfo[];
  /** Changes with the catalog and with the handlers of this node. */
  readonly changes: WatchSource<number>;
  /** Returns the number of these changes, including those that `changes` has not reported yet. */
  readonly version: () => number;
  readonly awaitHandlers: CallRoute['awaitHandlers'];
  /** The pending calls of all callers of this node. */
  readonly pending: InFlightSet<PendingCall>;
  /** Shared by all callers of this node, see `CallRoute`. */
  readonly aborts: TurnBudget;
  readonly wakes: TurnBudget;
  readonly lines: CallRoute['lines'];
  readonly pendingDiscovery: CallRoute['pendingDiscovery'];
}

interface CallStart {
  readonly options: CallOptions;
  /** Timeout if the options contain none. */
  readonly defaultMs: number;
  readonly output: CallOutput;
  /** Trace context of the call. */
  readonly trace?: Uint8Array | undefined;
  /** A handler that must not get the call. */
  readonly except?: PeerId | undefined;
  /** Part of the timeout that has passed. */
  readonly spentMs?: number;
}

/** Calls one function. Holds no resources except while calls are pending. */
export class CallerNode {
  readonly definition: AnyDefinition;
  readonly available: PeerCondition;
  readonly record: HandlerRecord;
  readonly #options: CallerNodeOptions;
  readonly #hedgeDelay: HedgeDelay | undefined;
  readonly #route: CallRoute;
  #known: readonly PeerInfo[] = [];
  #candidates: readonly PeerInfo[] = [];
  /** The results of the ticket rules for the known handlers. Undefined if handlers need no tickets. */
  #tickets: KnownTickets | undefined;
  /** Number of changes of the handlers and of rechecks when the candidates were determined. */
  #candidatesAt = -1;

  constructor(options: CallerNodeOptions) {
    const { definition, scope, changes } = options;
    this.#options = options;
    this.definition = definition;
    this.record = new HandlerRecord(scope.runtime);
    this.#route = this.#createRoute();
    const { hedgeAfterMs } = options.settings;
    this.#hedgeDelay = hedgeAfterMs === undefined ? undefined : new HedgeDelay(hedgeAfterMs);
    const closed = 'the functions of this node are closed';
    this.available = peerCondition({ scope, peers: () => this.candidates, changes, closed }, 'handler');
  }

  /** The handlers that the ticket rules and `requireIf` accept. */
  get candidates(): readonly PeerInfo[] {
    this.#refresh();
    return this.#candidates;
  }

  /** All known handlers, also those that `requireIf` rejects. */
  get known(): readonly PeerInfo[] {
    this.#refresh();
    return this.#known;
  }

  /** Reads the handlers again if they have changed, or if their tickets may have been revoked. */
  #refresh(): void {
    const { version, handlers, settings, scope, tickets } = this.#options;
    const changes = version() + (tickets.isNeeded ? tickets.rechecks() : 0);
    if (this.#candidatesAt === changes) return;
    this.#candidatesAt = changes;
    const { requireIf } = settings;
    this.#known = handlers();
    this.#tickets = tickets.isNeeded ? new KnownTickets(this.#known, tickets) : undefined;
    const withTickets = this.#tickets?.valid ?? this.#known;
    this.#candidates =
      requireIf === undefined
        ? withTickets
        : withTickets.filter((info) =>
            safeCall(scope, 'requireIf', { call: () => requireIf(info), otherwise: false }),
          );
    this.record.retain(this.#known);
  }

  /** Makes a call with a single response. */
  call(request: unknown, options: CallOptions = DEFAULTS): Promise<unknown> {
    // Most calls belong to no sampled trace, and need no function for a span.
    return activeTrace() === undefined
      ? this.#call(request, options, undefined)
      : traced(this.definition.name, { kind: 'CLIENT' }, (trace) => this.#call(request, options, trace));
  }

  // Not an async function, because each promise takes a considerable part of the time of a call.
  #call(request: unknown, options: CallOptions, trace: Uint8Array | undefined): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const output = new SingleResponse(this.#decode, resolve, reject);
      const isStream = isStreamed(this.definition, 'request');
      const defaultMs = isStream ? Number.POSITIVE_INFINITY : TIMEOUT_MS;
      // The options may be read after an asynchronous schema, or for a hedge.
      const call = {
        options: options === DEFAULTS ? options : copyOfOptions(options),
        output,
        trace,
        defaultMs,
      };
      try {
        const payload = this.#prepare(request);
        if (payload instanceof Promise) payload.then((ready) => this.#begin(ready, call)).catch(reject);
        else this.#begin(payload, call);
      } catch (thrown) {
        resolve(rejectPaced(this.#options.scope.runtime, thrown));
      }
    });
  }

  #begin(payload: Uint8Array | RequestSender, call: CallStart & { readonly output: SingleResponse }): void {
    if (typeof payload !== 'function') call.output.request = payload;
    if (typeof payload === 'function' || this.#hedgeDelay === undefined)
      call.output.call = this.#start(payload, call);
    else this.#startHedged(payload, call, this.#hedgeDelay);
  }

  /** Makes a call with a stream of responses. */
  stream(request: unknown, options: CallOptions = {}): AsyncGenerator<unknown, void, void> {
    const responses = new ReceivedMessages(this.#options.budgets.messages);
    // The call starts at the first read. The request is encoded here, so later changes by the caller have no effect.
    const prepared = (async () => await this.#prepare(request))();
    prepared.catch(() => {});
    return interruptible(this.#stream(prepared, copyOfOptions(options), responses), () =>
      responses.add(undefined, true),
    );
  }

  async *#stream(
    prepared: Promise<Uint8Array | RequestSender>,
    options: CallOptions,
    responses: ReceivedMessages,
  ): AsyncGenerator<unknown, void, void> {
    const span = startSpan(this.definition.name, { kind: 'CLIENT' });
    let call: PendingCall | undefined;
    let error: unknown;
    try {
      const payload = await prepared;
      const output = { onResponse: responses.add, onError: responses.fail };
      const trace = span?.context;
      call = this.#start(payload, { options, defaultMs: Number.POSITIVE_INFINITY, output, trace });
      for (let next = await responses.take(); next !== undefined; next = await responses.take()) {
        if (options.signal?.aborted) throw this.#unreadError(responses, options.signal);
        call.consumed(next);
        yield this.#decode(next, call.handler as PeerId);
        // The variable would keep the message in memory while the stream is idle.
        next = undefined;
      }
    } catch (thrown) {
      error = thrown;
      throw thrown;
    } finally {
      call?.cancel();
      span?.end(error);
    }
  }

  /** Makes a call, and makes it again at another handler if the first one is slow. */
  #startHedged(request: Uint8Array, call: CallStart, delay: HedgeDelay): void {
    new HedgedCall({
      runtime: this.#options.scope.runtime,
      delay,
      output: call.output,
      start: (output, except, spentMs) => this.#start(request, { ...call, output, except, spentMs }),
    }).start();
  }

  #start(
    request: Uint8Array | RequestSender,
    { options, defaultMs, output, trace, except, spentMs = 0 }: CallStart,
  ): PendingCall {
    const { settings, scope, pending } = this.#options;
    const { signal } = options;
    if (options !== DEFAULTS) requireKnownOptions(options, { signal, timeoutMs: true });
    const timeoutMs = requirePositive('timeoutMs', options.timeoutMs ?? settings.timeoutMs ?? defaultMs);
    const deadlineMs = deadlineOf(signal);
    const leftMs = deadlineMs === undefined ? Number.POSITIVE_INFINITY : deadlineMs - scope.runtime.now();
    if (this.#options.isClosed())
      throw this.#error('ERR_CALL_ABORTED', 'was not sent, because this node is closed');
    if (pending.size >= PENDING_MAX)
      throw this.#error(
        'ERR_CALL_REFUSED',
        `was not sent, because this node has ${PENDING_MAX} pending calls`,
      );
    const call = new PendingCall({
      route: this.#route,
      request,
      output,
      trace,
      signal,
      timeoutMs: Math.max(0, Math.min(timeoutMs - spentMs, leftMs)),
      except,
      pending,
    });
    call.start();
    return call;
  }

  #createRoute(): CallRoute {
    const { definition, scope, links, inFlight, changes, metrics, tickets, aborts, settings } = this.#options;
    const { lines, isClosed } = this.#options;
    const { runtime } = scope;
    const lineKey = (settings.requireIf ?? settings.ticketRules) === undefined ? definition.id : this;
    const load: HandlerLoad = {
      inFlight,
      preferred: (handlers) => this.record.preferred(links.reachable(handlers)),
      lastResponder: () => this.record.lastResponder,
    };
    return {
      runtime,
      name: definition.name,
      functionId: definition.id,
      idBytes: idToBytes(definition.id),
      lines,
      lineKey,
      onFreed: (requestBytes, wasWasted) => {
        if (isClosed()) return;
        lines.capacity.onFreed(lineKey, wasWasted);
        lines.room(requestBytes).onFreed(lineKey, wasWasted);
      },
      isIdempotent: definition.isIdempotent,
      expectsStream: isStreamed(definition, 'response'),
      known: () => this.candidates.length,
      hasUnwanted: () => this.known.length > this.candidates.length,
      choose: (refusedBy, except) => {
        const { candidates } = this;
        const left =
          refusedBy.size === 0 && except === undefined
            ? candidates
            : candidates.filter(({ peer }) => peer !== except && !refusedBy.has(peer));
        if (this.record.areAllFull(left, refusedBy)) return undefined;
        return chooseHandler(this.record.fitting(left, refusedBy), load, runtime);
      },
      linkTo: (peer) => links.to(peer),
      report: (peer, code, reason) => this.record.report(peer, code, reason),
      reportFit: (peer, refusals) => this.record.reportFit(peer, refusals),
      refusalOf: tickets.isNeeded ? (handler) => this.#knownTickets?.refusalOf(handler) : undefined,
      hasUnchecked: () => this.#knownTickets?.arePending === true,
      subscribe: (listener) => changes.subscribe(listener),
      awaitHandlers: this.#options.awaitHandlers,
      pendingDiscovery: this.#options.pendingDiscovery,
      aborts,
      wakes: this.#options.wakes,
      countFailure: (code) => metrics.failed(code),
      restore: (failure) => this.#restore(failure),
    };
  }

  get #knownTickets(): KnownTickets | undefined {
    this.#refresh();
    return this.#tickets;
  }

  /** Returns a promise only if the schema of the request validates asynchronously. */
  #prepare(request: unknown): Uint8Array | RequestSender | Promise<Uint8Array> {
    const { encode } = this.definition.request;
    try {
      if (isStreamed(this.definition, 'request')) {
        const requests = requireIterable(Array.isArray(request) ? [...request] : request);
        return (handler) => handler.sendAll(requests, encode);
      }
      const encoded = encode(request);
      return encoded instanceof Promise ? encoded.catch(this.#onInvalidRequest) : encoded;
    } catch (thrown) {
      return this.#onInvalidRequest(thrown);
    }
  }

  readonly #onInvalidRequest = (thrown: unknown): never => {
    const error = toError(thrown);
    const what = `was not sent, because the request is invalid: ${error.message}`;
    throw this.#error('ERR_CALL_INVALID', what, error);
  };

  /** Returns a promise only if the schema of the response validates asynchronously. */
  readonly #decode = (response: Uint8Array, handler: PeerId): unknown => {
    try {
      const decoded = this.definition.response.decode(response);
      if (!(decoded instanceof Promise)) return decoded;
      return decoded.catch((thrown) => this.#onInvalidResponse(thrown, handler));
    } catch (thrown) {
      return this.#onInvalidResponse(thrown, handler);
    }
  };

  #onInvalidResponse(thrown: unknown, handler: PeerId): never {
    this.record.reportInvalidResponse(handler);
    const cause = toError(thrown);
    const message = `the call of "${this.definition.name}" returned an invalid response: ${cause.message}`;
    throw new CallError('ERR_CALL_INVALID', message, 'ran', { cause });
  }

  /** Restores a declared error. If this node's definition does not declare it, it becomes the cause of a `CallError`. */
  async #restore({ reason = '', message, data = NOTHING }: CallFailure): Promise<Error> {
    const { errors } = this.definition;
    const type = Object.hasOwn(errors, reason) ? errors[reason] : undefined;
    const failed = `the call of "${this.definition.name}" failed with the error "${reason}"`;
    // An error without a message of its own has its reason as the message.
    const text = message === reason ? failed : message;
    try {
      if (type !== undefined) return new FunctionError(reason, await type.decode(data), text);
      const cause = new FunctionError(reason, datumCodec.decode(data), text);
      return new CallError('ERR_CALL_FAILED', text === failed ? failed : `${failed}: ${text}`, 'ran', {
        cause,
      });
    } catch (cause) {
      return new CallError('ERR_CALL_FAILED', `${failed}, whose data is invalid`, 'ran', { cause });
    }
  }

  /** The error of a stream whose signal was aborted before its received responses were read. */
  #unreadError({ isComplete }: ReceivedMessages, { reason }: AbortSignal): CallError {
    const message = `the call of "${this.definition.name}" was aborted`;
    return new CallError('ERR_CALL_ABORTED', message, isComplete ? 'ran' : 'unknown', { cause: reason });
  }

  #error(code: CallError['code'], what: string, cause?: Error): CallError {
    const message = `the call of "${this.definition.name}" ${what}`;
    return new CallError(code, message, 'notStarted', cause === undefined ? {} : { cause });
  }
}
