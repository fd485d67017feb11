import type { PeerInfo } from '@mosaik/discovery';
import {
  type Backoff,
  createBackoff,
  DecodeError,
  EncodeError,
  onAbort,
  type PeerId,
  type Timer,
  toError,
} from '@mosaik/primitives';
import { FunctionCode } from '../codes.ts';
import { CallError, type CallErrorCode } from '../errors.ts';
import { Attempt, type CallFailure } from '../link/frame.ts';
import { OutgoingCall, type ResponseListener } from '../link/outgoing-call.ts';
import type { ErrorDetails, PendingCallOptions } from './call-contract.ts';
import type { WaitingCall } from './call-lines.ts';
import { describeHandlers, describeRefusal } from './route.ts';
import { isUnfit, UnfitHandlers } from './unfit-handlers.ts';

/** Delay between attempts while all handlers refuse a call for lack of capacity, or cannot be reached. */
const RETRY = { baseMs: 20, maxMs: 1_000 } as const;
/** Number of other handlers that a returned call asks before it goes back to its queue. */
const MOVES_MAX = 3;
/** Time for which a refused call waits for the ticket checks of other handlers, in ms. A peer could keep a check pending. */
const CHECKS_MS = 5_000;
/** Shared by all calls that no handler has refused. */
const NONE: ReadonlyMap<PeerId, number> = new Map();

/**
 * One call, from the choice of a handler to its result. A handler that refuses the call or cannot be reached is replaced by another one. After
 * the complete request was sent, the call is repeated only if its function is idempotent.
 */
export class PendingCall implements ResponseListener, WaitingCall {
  readonly #options: PendingCallOptions<PendingCall>;
  readonly startedAtMs: number;
  readonly #deadlineMs: number;
  /** The handlers that did not run the call, with the code of each refusal. */
  #refusedBy: ReadonlyMap<PeerId, number> = NONE;
  /** Reason of the last refusal. */
  #refusal = '';
  /** Resolves when this node's entry contains the changes that were made before the call, such as a new ticket. */
  #discovered: Promise<void> | undefined;
  #unfit: UnfitHandlers | undefined;
  #handler: PeerInfo | undefined;
  /** The handler that has returned the call from its queue last. */
  #returnedBy: PeerInfo | undefined;
  #attempt: OutgoingCall | undefined;
  /** Whether a handler may have run a former attempt. */
  #mayHaveRun = false;
  /** Whether a link had no room for the request since the call last waited. */
  #lacksRoom = false;
  #attemptKind: number = Attempt.Ordinary;
  #hasResponse = false;
  #hasReadRequests = false;
  #isOver = false;
  #backoff: Backoff | undefined;
  #checksUntilMs: number | undefined;
  #timer: Timer | undefined;
  /** Ends the wait for a handler. */
  #stopWaiting: (() => void) | undefined;
  #ignoreSignal: (() => void) | undefined;
  /** Ends the review of the handler's tickets. */
  #endReview: (() => void) | undefined;

  constructor(options: PendingCallOptions<PendingCall>) {
    // After a burst of calls, V8 would create the literal in its old generation, where it keeps the result. It never does so with a copy.
    this.#options = { ...options };
    this.startedAtMs = options.route.runtime.now();
    this.#deadlineMs = this.startedAtMs + options.timeoutMs;
  }

  get remainingMs(): number {
    return Math.max(0, this.#deadlineMs - this.#options.route.runtime.now());
  }

  get timeoutMs(): number {
    return this.#options.timeoutMs;
  }

  /** Name of the function. */
  get name(): string {
    return this.#options.route.name;
  }

  /** Why the call waits for a handler. Undefined if a handler has it. */
  get obstacle(): string | undefined {
    return this.#stopWaiting && describeHandlers(this.#options.route);
  }

  /** The handler that got the call last. */
  get handler(): PeerId | undefined {
    return this.#handler?.peer;
  }

  /** Whether requests of a stream were read from their source, so that no other handler can get them. */
  get hasReadRequests(): boolean {
    return this.#hasReadRequests;
  }

  start(): void {
    const { signal, timeoutMs, route, pending } = this.#options;
    pending.add(this);
    this.#discovered = route.pendingDiscovery();
    if (signal !== undefined) this.#ignoreSignal = onAbort(signal, () => this.#onAborted());
    if (timeoutMs < Number.POSITIVE_INFINITY)
      this.#timer = route.runtime.setTimer(timeoutMs, () => this.#onTimeout());
    if (route.refusalOf !== undefined) this.#endReview = route.subscribe(() => this.#review());
    if (signal?.aborted) this.#onAborted();
    else if (!this.#waitsBehindOthers()) this.#next();
  }

  tryAgain(isPoll = false): void {
    this.#stopWaiting?.();
    this.#stopWaiting = undefined;
    this.#lacksRoom = false;
    this.#attemptKind = isPoll ? Attempt.Poll : Attempt.Ordinary;
    this.#refusedBy = new Map(this.#unfit?.codes);
    this.#next();
  }

  /** Ends the call without reporting anything, because its result is not needed any more. */
  cancel(): void {
    if (this.#isOver) return;
    this.#attempt?.cancel();
    this.#end(!this.#hasResponse);
  }

  /** Ends the call with an error, because this node is closing. */
  abort(cause: Error): void {
    this.#fail('ERR_CALL_ABORTED', 'was aborted', { cause });
  }

  /** Reports that a response of a stream was read. */
  consumed(payload: Uint8Array): void {
    this.#attempt?.consumed(payload);
  }

  onAccepted(attempt: OutgoingCall): void {
    const { request } = this.#options;
    if (this.#isOver || typeof request !== 'function') return;
    this.#hasReadRequests = true;
    request(attempt).catch((thrown) => {
      const cause = toError(thrown);
      if (cause instanceof DecodeError || cause instanceof EncodeError)
        this.#fail('ERR_CALL_INVALID', `was cancelled, because a request is invalid: ${cause.message}`, {
          cause,
        });
      else
        this.#fail(
          'ERR_CALL_ABORTED',
          `was aborted, because its requests ended with an error: ${cause.message}`,
          { cause },
        );
    });
  }

  onResponse(payload: Uint8Array | undefined, isLast: boolean): void {
    if (this.#isOver) return;
    if (!this.#hasResponse) this.#report(undefined);
    if (this.#unfit !== undefined && !this.#hasResponse)
      this.#options.route.reportFit(this.handler as PeerId, this.#unfit.codes);
    this.#hasResponse = true;
    if (isLast) this.#end(false);
    this.#options.output.onResponse(payload, isLast, this.handler as PeerId);
  }

  onFailure(failure: CallFailure): void {
    if (this.#isOver) return;
    const { code, message } = failure;
    switch (code) {
      case FunctionCode.Thrown:
        this.#endWith(this.#options.route.restore(failure));
        break;
      case FunctionCode.Failed:
        // The first response has cleared earlier errors, so a handler that always fails later would never have two in a row.
        this.#report(this.#hasResponse ? FunctionCode.Interrupted : code);
        this.#fail('ERR_CALL_FAILED', `failed: ${message}`, { outcome: 'ran' });
        break;
      case FunctionCode.Interrupted:
        // The handler has the same deadline, so its signal may end the call just before the timer fires here.
        if (this.#options.route.runtime.now() >= this.#deadlineMs - 1) this.#onTimeout();
        else this.onLost(message);
        break;
      default:
        // The handler has not run this attempt.
        this.#attempt = undefined;
        this.#onRefused(code, message);
    }
  }

  #onRefused(code: number, message: string): void {
    const wasReturned = code === FunctionCode.Returned;
    if (wasReturned) {
      this.#attemptKind = Attempt.Move;
      this.#returnedBy = this.#handler;
      this.#refusedBy = new Map(this.#unfit?.codes);
    }
    if (code === FunctionCode.Timeout) this.#onTimeout();
    else this.#tryAnother(wasReturned ? FunctionCode.Overloaded : code, message);
  }

  /** Interrupts the call if the handler's tickets are no longer valid. */
  #review(): void {
    const attempt = this.#attempt;
    const reason = attempt && this.#handler && this.#options.route.refusalOf?.(this.#handler);
    if (reason === undefined) return;
    this.onLost(reason);
    attempt?.cancel();
  }

  onLost(reason: string): void {
    if (this.#isOver) return;
    const mayHaveStarted = this.#attempt?.mayHaveStarted === true;
    const isRepeatable = this.#options.route.isIdempotent && !this.#hasResponse && !this.hasReadRequests;
    this.#mayHaveRun ||= mayHaveStarted;
    this.#attempt = undefined;
    if (!mayHaveStarted || isRepeatable) {
      this.#tryAnother(FunctionCode.Interrupted);
    } else {
      this.#report(FunctionCode.Interrupted);
      this.#fail('ERR_CALL_LOST', `was interrupted: ${reason}. The handler may have run it`);
    }
  }

  #report(code: number | undefined, reason?: string): void {
    if (this.#handler !== undefined) this.#options.route.report(this.#handler.peer, code, reason);
  }

  #tryAnother(code: number, reason = ''): void {
    const { peer } = this.#handler as PeerInfo;
    if (isUnfit(code)) {
      this.#unfit ??= new UnfitHandlers(code, reason);
      this.#unfit.codes.set(peer, code);
    } else {
      this.#report(code, reason);
    }
    this.#refusal = reason;
    this.#refusedBy = new Map([...this.#refusedBy, [peer, code]]);
    if (this.#unfit?.areTooMany(this.#requestBytes)) this.#failAsRefused();
    else this.#next();
  }

  /** Sends the call to a handler that has not refused it yet, or waits. */
  #next(): void {
    const { route, except } = this.#options;
    let handler = route.choose(this.#refusedBy, except);
    if (this.#attemptKind === Attempt.Move && (handler === undefined || this.#refusedBy.size > MOVES_MAX)) {
      // Its tickets may have expired since.
      const mayGoBack = route.refusalOf?.(this.#returnedBy as PeerInfo) === undefined;
      this.#attemptKind = mayGoBack ? Attempt.Back : Attempt.Ordinary;
      if (mayGoBack) handler = this.#returnedBy;
    }
    if (handler !== undefined) this.#send(handler);
    else if (this.#refusedBy.size === 0) this.#waitForHandler();
    else this.#onAllRefused();
  }

  #send(handler: PeerInfo): void {
    const { route, request, trace } = this.#options;
    this.#handler = handler;
    this.#options.output.onHandler?.();
    const multiplexer = route.linkTo(handler.peer);
    const hasRoom = multiplexer.sent.hasRoom(route.functionId, this.#requestBytes);
    // A failed handler would otherwise collect all calls that the others refuse.
    const mayQueue = this.#refusedBy === NONE || route.known() === 1;
    if (!hasRoom || !multiplexer.mayAttempt(route.functionId, this.#attemptKind, { mayQueue })) {
      this.#lacksRoom ||= !hasRoom;
      this.#tryAnother(FunctionCode.Overloaded, 'this node has sent too many requests');
      return;
    }
    this.#attempt = new OutgoingCall({
      multiplexer,
      functionId: route.functionId,
      idBytes: route.idBytes,
      request: typeof request === 'function' ? undefined : request,
      expectsStream: route.expectsStream,
      trace,
      attempt: this.#attemptKind,
      listener: this,
    });
  }

  /** Size of the request, or 0 for a stream. */
  get #requestBytes(): number {
    const { request } = this.#options;
    return typeof request === 'function' ? 0 : request.length;
  }

  /** Puts a new call in a line if older ones wait there. */
  #waitsBehindOthers(): boolean {
    const { lines, lineKey } = this.#options.route;
    if (this.#options.except !== undefined) return false;
    this.#stopWaiting = lines.capacity.addBehind(lineKey, this);
    this.#stopWaiting ??= lines.room(this.#requestBytes).addBehind(lineKey, this);
    return this.#stopWaiting !== undefined;
  }

  #waitForHandler(): void {
    const { route } = this.#options;
    const stop = route.awaitHandlers(() => {
      if (route.known() === 0) return;
      // Thousands of calls may have waited for the restart of the only handler.
      if (route.wakes.spendItems() === undefined) return this.tryAgain();
      stop();
      void route.wakes.admit().then(() => this.#stopWaiting === stop && !this.#isOver && this.tryAgain());
    });
    this.#stopWaiting = stop;
  }

  /** Tries all handlers again after a while, unless none of them accepts this call from the current entry of this node. */
  #onAllRefused(): void {
    const { runtime, lines, lineKey, hasUnchecked } = this.#options.route;
    if (this.#isRefused && !(hasUnchecked() && this.#mayAwaitChecks())) {
      const discovered = this.#discovered;
      this.#discovered = undefined;
      if (discovered === undefined) this.#failAsRefused();
      else void discovered.then(() => this.#isOver || this.tryAgain());
      return;
    }
    this.#backoff ??= createBackoff(runtime, RETRY);
    // A call that cannot use all handlers gets a line of its own, because it would block the others.
    const isAlone = this.#unfit !== undefined || this.#options.except !== undefined;
    const line = this.#lacksRoom ? lines.room(this.#requestBytes) : lines.capacity;
    this.#stopWaiting = line.add(isAlone ? this : lineKey, this, this.#backoff.next());
  }

  #mayAwaitChecks(): boolean {
    const nowMs = this.#options.route.runtime.now();
    this.#checksUntilMs ??= nowMs + CHECKS_MS;
    return nowMs < this.#checksUntilMs;
  }

  /** Whether all handlers that were asked would refuse the call again. */
  get #isRefused(): boolean {
    return this.#refusedBy.values().every((code) => code === FunctionCode.NotAllowed || isUnfit(code));
  }

  #failAsRefused(): void {
    const { errorCode = 'ERR_CALL_REFUSED', reason } = this.#unfit ?? {};
    this.#fail(errorCode, `was refused: ${reason ?? describeRefusal(this.#refusedBy.size, this.#refusal)}`);
  }

  /** One signal may abort thousands of calls. They all end at once, but their errors, which take most of the time, are created in turns. */
  #onAborted(): void {
    const { route, signal, output } = this.#options;
    const details = { outcome: this.#outcome, cause: signal?.reason };
    const report = (): void => output.onError(this.#error('ERR_CALL_ABORTED', 'was aborted', details));
    this.cancel();
    if (route.aborts.spendItems() === undefined) report();
    else void route.aborts.admit().then(report);
  }

  #onTimeout(): void {
    const { route, timeoutMs } = this.#options;
    const isRefused = this.#unfit !== undefined || (this.#refusedBy.size > 0 && this.#isRefused);
    if (this.#attempt === undefined && isRefused) this.#failAsRefused();
    if (this.#attempt !== undefined) this.#report(FunctionCode.Timeout);
    const reason = this.#attempt === undefined ? `. ${describeHandlers(route)}` : '';
    this.#fail('ERR_CALL_TIMEOUT', `has not ended within ${Math.round(timeoutMs)} ms${reason}`);
  }

  #fail(code: CallErrorCode, what: string, details: ErrorDetails = {}): void {
    if (this.#isOver) return;
    const error = this.#error(code, what, details);
    this.#attempt?.cancel();
    this.#endWith(error);
  }

  #error(code: CallErrorCode, what: string, { outcome = this.#outcome, cause }: ErrorDetails): CallError {
    const { name, countFailure } = this.#options.route;
    countFailure(code);
    return new CallError(
      code,
      `the call of "${name}" ${what}`,
      outcome,
      cause === undefined ? {} : { cause },
    );
  }

  get #outcome(): CallError['outcome'] {
    return this.#mayHaveRun || this.#attempt?.mayHaveStarted ? 'unknown' : 'notStarted';
  }

  #endWith(error: CallError | Promise<Error>): void {
    this.#end(error instanceof CallError && error.code === 'ERR_CALL_TIMEOUT');
    this.#options.output.onError(error);
  }

  #end(wasWasted: boolean): void {
    const { pending, route } = this.#options;
    if (this.#attempt !== undefined) route.onFreed(this.#requestBytes, wasWasted);
    this.#isOver = true;
    this.#timer?.cancel();
    this.#stopWaiting?.();
    this.#stopWaiting = undefined;
    this.#endReview?.();
    this.#ignoreSignal?.();
    pending.delete(this);
  }
}
