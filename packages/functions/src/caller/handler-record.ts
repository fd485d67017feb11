import type { PeerInfo } from '@mosaik/discovery';
import type { PeerId, Runtime } from '@mosaik/primitives';
import { FunctionCode } from '../codes.ts';
import { isUnfit } from './unfit-handlers.ts';

/** Time for which a handler is avoided after it has failed, refused a call, or could not be reached. */
const AVOID_MS = 5_000;
/** Time for which a handler is avoided if it is full, or after a single error. Its calls end all the time, and a request may have caused the error. */
const AVOID_BRIEFLY_MS = 50;

/** Number of full handlers that a call asks before it relies on the refusals of other calls. */
const FULL_ASKED = 3;

/**
 * A handler is avoided when it first refuses a valid request. Once it has answered again, it may refuse this many in a row. During an upgrade,
 * it refuses only some requests, and the others would overload the handlers with the new schema.
 */
const UNFIT_MAX = 16;
/** Number of invalid responses in a row after which a handler is avoided. Fewer ones may be due to their requests. */
const INVALID_MAX = 8;

/** The calls for which the definition of a handler did not fit that of this caller. */
interface Mismatches {
  /** Number of requests that it has refused since its last response, and that another handler has answered. */
  refused: number;
  /** Until this time, it gets calls that another handler has refused as unfit only as a last resort. */
  unfitUntilMs: number;
  /** Number of its responses since the last invalid one. */
  responses: number;
  /** Number of its invalid responses in a row, up to that one. */
  invalid: number;
}

interface HandlerFailure {
  readonly code: number;
  /** Message of the handler. */
  readonly reason: string;
  readonly avoidedUntilMs: number;
}

/** Remembers which handlers have failed or refused their last call, so that others are preferred for a while. */
export class HandlerRecord {
  /** The handler that has sent the last response. Errors do not count, because a handler that fails at once always has few calls. */
  lastResponder: PeerId | undefined;
  readonly #runtime: Pick<Runtime, 'now'>;
  readonly #failures = new Map<PeerId, HandlerFailure>();
  readonly #mismatches = new Map<PeerId, Mismatches>();
  #processes = new Map<PeerId, number>();

  constructor(runtime: Pick<Runtime, 'now'>) {
    this.#runtime = runtime;
  }

  /** Reports how a call has ended. @param code a `FunctionCode`, or undefined if there was a response. */
  report(peer: PeerId, code: number | undefined, reason = ''): void {
    if (code === undefined) {
      this.lastResponder = peer;
      if (this.#failures.size > 0) this.#failures.delete(peer);
      const mismatches = this.#mismatches.size > 0 ? this.#mismatches.get(peer) : undefined;
      if (mismatches === undefined) return;
      mismatches.refused = 0;
      mismatches.responses++;
      return;
    }
    if (isUnfit(code)) {
      const mismatches = this.#mismatchesOf(peer);
      mismatches.unfitUntilMs = this.#runtime.now() + AVOID_MS;
      if (++mismatches.refused < UNFIT_MAX) return;
    }
    const isFirstError = code === FunctionCode.Failed && !this.#failures.has(peer);
    const durationMs = code === FunctionCode.Overloaded || isFirstError ? AVOID_BRIEFLY_MS : AVOID_MS;
    this.#failures.set(peer, { code, reason, avoidedUntilMs: this.#runtime.now() + durationMs });
  }

  /** Reports that this caller cannot read the last response of a handler. */
  reportInvalidResponse(peer: PeerId): void {
    const mismatches = this.#mismatchesOf(peer);
    mismatches.invalid = mismatches.responses <= 1 ? mismatches.invalid + 1 : 1;
    mismatches.responses = 0;
    this.lastResponder = undefined;
    if (mismatches.invalid >= INVALID_MAX) this.report(peer, FunctionCode.Interrupted);
  }

  /** Reports that a handler has answered a call that others have refused as unfit. Only a response shows that the request is valid. */
  reportFit(peer: PeerId, refusals: ReadonlyMap<PeerId, number>): void {
    for (const [other, code] of refusals) this.report(other, code);
    const mismatches = this.#mismatches.get(peer);
    if (mismatches !== undefined) mismatches.unfitUntilMs = 0;
  }

  #mismatchesOf(peer: PeerId): Mismatches {
    const known = this.#mismatches.get(peer) ?? {
      refused: UNFIT_MAX,
      unfitUntilMs: 0,
      responses: 0,
      invalid: 0,
    };
    this.#mismatches.set(peer, known);
    return known;
  }

  /** For a call that a handler has refused as unfit, leaves out those that have recently refused such a call, unless no other is preferred. */
  fitting<Handler extends { readonly peer: PeerId }>(
    handlers: readonly Handler[],
    refusedBy: ReadonlyMap<PeerId, number>,
  ): readonly Handler[] {
    if (refusedBy.size === 0 || !refusedBy.values().some(isUnfit)) return handlers;
    const nowMs = this.#runtime.now();
    const fitting = handlers.filter(({ peer }) => (this.#mismatches.get(peer)?.unfitUntilMs ?? 0) <= nowMs);
    return this.preferred(fitting).length > 0 ? fitting : handlers;
  }

  /** Returns the handlers that are not avoided. Without failures, the time of a call does not depend on their number. */
  preferred<Handler extends { readonly peer: PeerId }>(handlers: readonly Handler[]): readonly Handler[] {
    return this.#failures.size === 0 ? handlers : handlers.filter(({ peer }) => !this.isAvoided(peer));
  }

  isAvoided(peer: PeerId): boolean {
    const failure = this.#failures.get(peer);
    return failure !== undefined && this.#runtime.now() < failure.avoidedUntilMs;
  }

  /**
   * Whether a call should wait instead of asking the remaining handlers, because all of them were full a moment ago. Otherwise each waiting call
   * would ask each handler in each of its attempts.
   */
  areAllFull(
    remaining: readonly { readonly peer: PeerId }[],
    refusedBy: ReadonlyMap<PeerId, number>,
  ): boolean {
    if (refusedBy.size < FULL_ASKED) return false;
    const isFull = ({ peer }: (typeof remaining)[number]): boolean =>
      this.#failures.get(peer)?.code === FunctionCode.Overloaded && this.isAvoided(peer);
    const full = [...refusedBy.values()].filter((code) => code === FunctionCode.Overloaded);
    return full.length >= FULL_ASKED && remaining.every(isFull);
  }

  /** Returns why a handler has refused this node. Undefined if it has not, or has answered a call since. */
  refusalOf(peer: PeerId): string | undefined {
    const failure = this.#failures.get(peer);
    return failure?.code === FunctionCode.NotAllowed ? failure.reason : undefined;
  }

  /** Forgets handlers that are no longer known, or have restarted. */
  retain(known: readonly PeerInfo[]): void {
    const before = this.#processes;
    this.#processes = new Map(known.map(({ peer, process }) => [peer, process]));
    for (const byPeer of [this.#failures, this.#mismatches])
      for (const peer of byPeer.keys())
        if (!before.has(peer) || before.get(peer) !== this.#processes.get(peer)) byPeer.delete(peer);
  }
}
