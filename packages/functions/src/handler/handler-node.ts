import { TICKET_PENDING } from '@mosaik/discovery';
import {
  Closable,
  ClosedError,
  EncodeError,
  InFlightMap,
  isThenable,
  type Log,
  type PeerId,
  randomId,
  shortId,
  startSpan,
  TurnBudget,
  toError,
} from '@mosaik/primitives';
import { safeCall } from '@mosaik/streams';
import type { CallBudgets } from '../budgets.ts';
import { FunctionCode } from '../codes.ts';
import { type AnyDefinition, isStreamed } from '../definition.ts';
import { FunctionError } from '../errors.ts';
import { Attempt, ERROR_BYTES_MAX } from '../link/frame.ts';
import type { IncomingCall } from '../link/incoming-call.ts';
import type { FunctionMetrics } from '../metrics.ts';
import { type AccessOptions, refusalOf, ticketRefusalOf } from './access.ts';
import { CallQueue } from './call-queue.ts';
import { type CallerCounts, CountsByCaller } from './caller-counts.ts';
import { ErrorLog } from './error-log.ts';
import { HandledCall, type ReceivedCall } from './handled-call.ts';
import type { CallContext, CallerStats, Handler, HandlerStats } from './handler.ts';
import { QueueRelief } from './queue-relief.ts';

const QUEUE_FULL = 'the queue of the handler is full';

/** A handler function whose types are not known. */
export type RunCall = (request: unknown, context: CallContext) => unknown;

interface HandlerNodeOptions extends AccessOptions {
  readonly definition: AnyDefinition;
  readonly run: RunCall;
  /** Whether other nodes handle the function, too. */
  readonly hasOtherHandlers: () => boolean;
  readonly budgets: CallBudgets;
  readonly log: Log;
  readonly metrics: FunctionMetrics;
  /** Removes the function from the catalog entry of this node. */
  readonly withdraw: () => void;
}

/** Runs the calls of one function on this node. Calls wait in a queue while `maxConcurrent` others run. */
export class HandlerNode extends Closable implements Handler {
  readonly #options: HandlerNodeOptions;
  readonly #callers = new CountsByCaller();
  readonly #queue: CallQueue;
  readonly #relief: QueueRelief;
  /** The running and waiting calls. */
  readonly #calls = new InFlightMap<IncomingCall, HandledCall>();
  /** The calls of each caller that wait for the check of its tickets. */
  readonly #unchecked = new Map<PeerId, Map<IncomingCall, ReceivedCall | undefined>>();
  #running = 0;
  #ended = 0;
  #failed = 0;
  #refused = 0;
  #errorLog: ErrorLog | undefined;
  #onIdle: (() => void) | undefined;

  constructor(options: HandlerNodeOptions) {
    super();
    this.#options = options;
    this.#queue = new CallQueue(options.settings.maxQueued);
    this.#relief = new QueueRelief({
      scope: options.scope,
      queue: this.#queue,
      handler: this,
      log: options.log,
      hasOtherHandlers: options.hasOtherHandlers,
      refuse: (call) => this.#drop(call, FunctionCode.Returned, 'the queue of the handler is slow'),
    });
  }

  get id(): Handler['id'] {
    return this.#options.definition.id;
  }

  get name(): string {
    return this.#options.definition.name;
  }

  get stats(): HandlerStats {
    return {
      running: this.#running,
      queued: this.#queue.size,
      ended: this.#ended,
      failed: this.#failed,
      refused: this.#refused,
    };
  }

  get callers(): readonly CallerStats[] {
    return Array.from(this.#callers.all, ([peer, { ended, failed, refused }]) => ({
      peer,
      ended,
      failed,
      refused,
    }));
  }

  /** Runs a call, or lets it wait, or refuses it. */
  accept(received: ReceivedCall, mayAwaitCheck = true): void {
    const { caller, stream } = received;
    const { definition } = this.#options;
    const refusal = refusalOf(caller, this.#options);
    if (this.isClosing) this.#refuse(received, FunctionCode.Closing, 'the handler is closing');
    else if (refusal === TICKET_PENDING && mayAwaitCheck) this.#acceptLater(received);
    else if (refusal !== undefined) this.#refuse(received, FunctionCode.NotAllowed, refusal);
    else if (stream !== definition.stream)
      this.#refuse(
        received,
        FunctionCode.Mismatch,
        `the handler defines the function with stream: '${definition.stream}', and the caller with stream: '${stream}'. Use the same definition on both sides`,
      );
    else {
      const call = new HandledCall(received, this.#options.scope.runtime, this.name);
      this.#calls.set(received.incoming, call);
      if (this.#mayRun(received.peer)) this.#start(call);
      else this.#enqueue(call);
      received.incoming.confirm(received.attempt);
    }
  }

  /** Refuses a call whose request is incomplete if it could neither run nor wait now. Its caller then does not send the rest. */
  refuseIfFull(call: Pick<ReceivedCall, 'incoming' | 'peer'>): void {
    if (!this.#queue.hasPlaceFor(call.peer) && !this.#mayRun(call.peer))
      this.#refuse(call, FunctionCode.Overloaded, QUEUE_FULL);
  }

  /** Ends the calls of nodes whose tickets are no longer valid. */
  reviewCallers(): void {
    const { tickets } = this.#options;
    if (!tickets.isNeeded) return;
    const byCaller = Map.groupBy(this.#calls.values(), ({ received }) => received.peer);
    void tickets.inSlices([...byCaller.values()], (calls) => this.#review(calls));
  }

  /** Cancels a call whose caller does not need the result any more. */
  cancel(incoming: IncomingCall, reason: string): void {
    const call = this.#calls.get(incoming);
    if (call === undefined) {
      // Its request no longer counts for the limit of the link.
      for (const waiting of this.#unchecked.values())
        if (waiting.has(incoming)) waiting.set(incoming, undefined);
    } else if (this.#queue.delete(call)) this.#calls.delete(incoming);
    else call.cancel(new ClosedError(`${this.name}: ${reason}`));
  }

  protected override async onClose(): Promise<void> {
    const { withdraw, scope, settings } = this.#options;
    withdraw();
    for (const waiting of this.#unchecked.values())
      for (const received of waiting.values())
        if (received !== undefined) this.#refuse(received, FunctionCode.Closing, 'the handler is closing');
    await new TurnBudget(scope.runtime).forEach(this.#queue.inOrder, (call) => {
      if (this.#queue.delete(call)) this.#drop(call, FunctionCode.Closing, 'the handler is closing');
    });
    if (this.#running > 0) {
      await new Promise<void>((resolve) => {
        this.#onIdle = resolve;
        scope.after(settings.closeTimeoutMs, resolve);
      });
    }
    for (const [incoming, call] of this.#calls) {
      call.cancel(new ClosedError(`the handler of ${this.name} is closed`));
      incoming.fail({ code: FunctionCode.Interrupted, message: 'the handler was closed during the call' });
    }
    await scope.close();
  }

  /** Checks the calls of one caller. If it has left the catalog, each call has its own last entry. */
  #review(calls: readonly HandledCall[]): void {
    for (const call of calls) {
      const { peer, incoming } = call.received;
      if (this.#calls.get(incoming) !== call) continue;
      const reason = ticketRefusalOf(call, this.#options);
      if (reason === undefined) {
        if (this.#options.lookUp(peer) !== undefined) return;
      } else if (this.#queue.delete(call)) {
        this.#drop(call, FunctionCode.NotAllowed, reason);
      } else {
        call.cancel(new ClosedError(`${this.name}: ${reason}`));
        // Not `NotAllowed`, which would state that the call has not run.
        incoming.fail({ code: FunctionCode.Interrupted, message: reason });
      }
    }
  }

  /** Waits for an asynchronous check of the caller's tickets. */
  #acceptLater(call: ReceivedCall): void {
    const { tickets, lookUp, settings } = this.#options;
    const { peer, incoming } = call;
    const waiting = this.#unchecked.get(peer) ?? new Map<IncomingCall, ReceivedCall | undefined>();
    if (waiting.size >= settings.maxConcurrent + settings.maxQueued) {
      this.#refuse(call, FunctionCode.Overloaded, QUEUE_FULL);
      return;
    }
    this.#unchecked.set(peer, waiting.set(incoming, call));
    void tickets.settled(peer).then(() => {
      const received = waiting.get(incoming);
      waiting.delete(incoming);
      if (waiting.size === 0) this.#unchecked.delete(peer);
      if (received !== undefined && !incoming.isOver && !this.isClosing)
        this.accept({ ...received, caller: lookUp(peer) }, false);
    });
  }

  #refuse({ incoming, peer }: Pick<ReceivedCall, 'incoming' | 'peer'>, code: number, message: string): void {
    this.#refused++;
    this.#callers.of(peer).refused++;
    this.#options.metrics.refused(code);
    incoming.fail({ code, message });
  }

  #drop(call: HandledCall, code: number, message: string): void {
    this.#calls.delete(call.received.incoming);
    this.#refuse(call.received, code, message);
  }

  #enqueue(call: HandledCall): void {
    const dropped = call.received.attempt === Attempt.Move ? call : this.#queue.add(call);
    if (dropped !== undefined) this.#drop(dropped, FunctionCode.Overloaded, QUEUE_FULL);
    this.#relief.onArrived(call);
  }

  readonly #mayRun = (caller: PeerId): boolean => {
    const { maxConcurrent, maxConcurrentPerCaller } = this.#options.settings;
    return this.#running < maxConcurrent && this.#callers.of(caller).running < maxConcurrentPerCaller;
  };

  /** Counts a call as running. */
  #begin({ received }: HandledCall): CallerCounts {
    const counts = this.#callers.of(received.peer);
    this.#running++;
    counts.running++;
    return counts;
  }

  #start(call: HandledCall): void {
    void this.#run(call, this.#begin(call));
  }

  #onEnded(call: HandledCall, counts: CallerCounts): void {
    call.end();
    this.#calls.delete(call.received.incoming);
    this.#running--;
    counts.running--;
    if (this.#running === 0) this.#onIdle?.();
    this.#queue.ended(call);
    if (this.#queue.size === 0 || this.isClosing) return;
    const next = this.#queue.take(this.#mayRun);
    if (next === undefined) return;
    this.#relief.onStarted();
    void this.#runQueued(next, this.#begin(next));
  }

  async #runQueued(call: HandledCall, counts: CallerCounts): Promise<void> {
    // Not at once, because many calls that end without waiting would exceed the size of the stack.
    await Promise.resolve();
    const pause = this.#options.budgets.queued.check();
    if (pause !== undefined) await pause;
    // A review of many callers takes several turns.
    const reason = call.isAborted ? undefined : ticketRefusalOf(call, this.#options);
    if (reason !== undefined) this.#refuse(call.received, FunctionCode.NotAllowed, reason);
    if (call.isAborted || reason !== undefined) this.#onEnded(call, counts);
    else void this.#run(call, counts);
  }

  /** Runs a call to its end. Never rejects. It waits only for promises, because each one takes a considerable part of the time of a call. */
  async #run(call: HandledCall, counts: CallerCounts): Promise<void> {
    const { trace } = call.received;
    const { runtime } = this.#options.scope;
    const startedAtMs = runtime.now();
    try {
      if (call.remainingMs === 0)
        return this.#refuse(
          call.received,
          FunctionCode.Timeout,
          'the deadline passed before the call could run',
        );
      let request: unknown;
      try {
        const decoded = this.#requestOf(call);
        request = decoded instanceof Promise ? await decoded : decoded;
      } catch (thrown) {
        const message = `the request is invalid: ${toError(thrown).message}`;
        return this.#refuse(call.received, FunctionCode.Invalid, message);
      }
      const span = trace && startSpan(this.name, { kind: 'SERVER', parent: trace });
      try {
        const handled =
          span === undefined ? this.#handle(call, request) : span.run(() => this.#handle(call, request));
        if (handled !== undefined) await handled;
        span?.end();
      } catch (thrown) {
        span?.end(thrown);
        await this.#fail(call, toError(thrown));
      }
      this.#ended++;
      counts.ended++;
      this.#options.metrics.handled(runtime.now() - startedAtMs);
    } finally {
      this.#onEnded(call, counts);
    }
  }

  /** Runs the handler function, and sends its result. */
  #handle(call: HandledCall, request: unknown): Promise<void> | undefined {
    const { definition, run } = this.#options;
    const { incoming } = call.received;
    const result = run(request, call);
    if (isStreamed(definition, 'response')) {
      const send = (responses: unknown) =>
        incoming.sendAll(responses as AsyncIterable<unknown>, definition.response.encode);
      // In JavaScript, an asynchronous function may return the iterable. Its rejection must not stay unhandled.
      return result instanceof Promise ? result.then(send) : send(result);
    }
    return isThenable(result) ? this.#respondLater(incoming, result) : this.#respond(incoming, result);
  }

  async #respondLater(incoming: IncomingCall, result: PromiseLike<unknown>): Promise<void> {
    const sent = this.#respond(incoming, await result);
    if (sent !== undefined) await sent;
  }

  /** Returns a promise if the response has to wait. It still counts for `maxConcurrent` then, so that responses do not accumulate. */
  #respond(incoming: IncomingCall, result: unknown): Promise<void> | undefined {
    const response = this.#options.definition.response.encode(result);
    return response instanceof Promise
      ? response.then((encoded) => incoming.respond(encoded))
      : incoming.respond(response);
  }

  /** Returns the argument of the handler function. */
  #requestOf({ received }: HandledCall): unknown {
    const { decode } = this.#options.definition.request;
    const { incoming, request } = received;
    if (request === undefined) return incoming.acceptStream(decode);
    // A long call would otherwise keep the whole buffer in which its request has arrived.
    received.request = undefined;
    return decode(request);
  }

  /** Reports an error to the caller: a declared error with its data, and any other only with a reference. */
  async #fail(call: HandledCall, error: Error): Promise<void> {
    const { definition, settings, scope } = this.#options;
    const { incoming, caller, peer } = call.received;
    if (error instanceof FunctionError && Object.hasOwn(definition.errors, error.reason)) {
      const { reason, message } = error;
      try {
        const data = await definition.errors[reason]?.encode(error.data);
        if (data !== undefined && data.length > ERROR_BYTES_MAX)
          throw new Error(
            `the data of the error "${reason}" has ${data.length} bytes, and may have ${ERROR_BYTES_MAX}`,
          );
        return incoming.fail({ code: FunctionCode.Thrown, message, reason, data });
      } catch (thrown) {
        return this.#fail(call, toError(thrown));
      }
    }
    // A cancelled handler function usually throws the reason. That is no failure.
    if (call.isCancelled)
      return incoming.fail({ code: FunctionCode.Interrupted, message: 'the call was cancelled' });
    this.#failed++;
    this.#options.metrics.thrown();
    this.#callers.of(peer).failed++;
    const reference = shortId(randomId(scope.runtime));
    // The caller may know how to get a smaller response. Other errors may contain internal details.
    const what =
      error instanceof EncodeError ? `the response is invalid: ${error.message}` : 'the handler failed';
    const { onError } = settings;
    const isLogged = onError !== undefined || this.#print(error, reference);
    const where = isLogged
      ? `its log contains the error with the reference ${reference}`
      : 'its log omits the error, because too many calls fail';
    incoming.fail({ code: FunctionCode.Failed, message: `${what}; ${where}` });
    if (onError !== undefined)
      safeCall(scope, 'onError', { call: () => onError(error, { caller, reference }), otherwise: undefined });
  }

  #print(error: Error, reference: string): boolean {
    this.#errorLog ??= new ErrorLog(this.name, this.#options);
    return this.#errorLog.print(error, reference);
  }
}
