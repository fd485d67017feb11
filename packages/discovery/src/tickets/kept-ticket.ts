import {
  createBackoff,
  createLog,
  InvalidArgumentError,
  requireKnownOptions,
  type Scope,
  sleep,
  toError,
  typeText,
  withTimeout,
} from '@mosaik/primitives';
import type { Ticket } from '../entry/peer-entry.ts';

const log = createLog('discovery:tickets');

/** Time that the function has for returning a ticket, in ms. */
const GET_MS = 30_000;
/** Minimum time between two renewals, in ms. */
const RENEW_MIN_MS = 1_000;
/** Interval at which the wall clock is checked, in ms. Timers do not count the time in which a computer sleeps. */
const CLOCK_CHECK_MS = 10_000;
/** A renewal is early by up to this share of its delay. Nodes that started together would otherwise overload the issuer or the rules. */
const RENEW_SPREAD = 0.1;
const BACKOFF = { baseMs: 1_000, maxMs: 60_000 } as const;

/** Returns a new ticket for this node. `signal` is aborted after 30 seconds, and when the ticket is no longer needed. */
export type GetTicket = (signal: AbortSignal) => Ticket | Promise<Ticket>;

/** Options of {@link Discovery.keepTicket}. */
export interface KeepTicketOptions {
  /** Part of a ticket's life after which it is renewed, between 0 and 1. A renewal is up to a tenth earlier, at random. Default 2/3. */
  readonly renewAt?: number | undefined;
}

interface KeptTicketOptions {
  readonly scope: Scope;
  readonly wallNow: () => number;
  readonly get: GetTicket;
  readonly options: KeepTicketOptions;
  /** Replaces the former ticket by a new one in this node's entry. Without a new one, the former ticket is removed. */
  readonly replace: (ticket: Ticket | undefined, former: Ticket | undefined) => void;
}

/** A ticket of this node that is renewed before it expires. */
export class KeptTicket implements Disposable {
  readonly #options: KeptTicketOptions;
  readonly #renewAt: number;
  readonly #scope: Scope;
  #ticket: Ticket | undefined;
  /** Why the last attempt to get a ticket has failed. Undefined if it was successful. */
  problem: string | undefined;

  constructor(options: KeptTicketOptions) {
    const { renewAt = 2 / 3 } = options.options;
    requireKnownOptions(options.options, { renewAt });
    if (typeof options.get !== 'function')
      throw new InvalidArgumentError(
        'get',
        'must be a function that returns a ticket',
        typeText(options.get),
      );
    if (!(renewAt > 0 && renewAt < 1))
      throw new InvalidArgumentError('renewAt', 'must be a number between 0 and 1', renewAt);
    this.#options = options;
    this.#renewAt = renewAt;
    this.#scope = options.scope.child('ticket');
    this.#scope.spawn('renew', (signal) => this.#run(signal));
  }

  [Symbol.dispose](): void {
    if (this.#scope.isClosing) return;
    void this.#scope.close();
    this.problem = undefined;
    if (this.#ticket !== undefined) this.#options.replace(undefined, this.#ticket);
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { runtime } = this.#scope;
    const backoff = createBackoff(runtime, BACKOFF);
    while (!signal.aborted) {
      let waitMs: number;
      try {
        waitMs = await this.#renew(signal);
        this.problem = undefined;
        backoff.reset();
      } catch (thrown) {
        if (signal.aborted) return;
        const { message } = toError(thrown);
        const report = this.problem === undefined ? log.alert : log.error;
        this.problem = message;
        report('this node cannot get or renew a ticket, and tries again: %s', message);
        waitMs = Math.max(RENEW_MIN_MS / 10, backoff.next());
      }
      if (waitMs === Number.POSITIVE_INFINITY) return;
      await this.#wait(waitMs, signal);
    }
  }

  /** Waits until a time has passed by the timers or by the wall clock. */
  async #wait(waitMs: number, signal: AbortSignal): Promise<void> {
    const { wallNow } = this.#options;
    const untilMs = wallNow() + waitMs;
    for (let leftMs = waitMs; leftMs > 0 && wallNow() < untilMs; leftMs -= CLOCK_CHECK_MS)
      await sleep(this.#scope.runtime, Math.min(leftMs, CLOCK_CHECK_MS), { signal });
  }

  /** Gets a ticket and publishes it. Returns the time until the next renewal. */
  async #renew(signal: AbortSignal): Promise<number> {
    const { wallNow, get, replace } = this.#options;
    const limits = { what: 'getting a ticket', timeoutMs: GET_MS, signal };
    const ticket = await withTimeout(this.#scope.runtime, limits, async (limit) => get(limit));
    if (signal.aborted) return 0;
    const lifeMs = (ticket.expiresAtMs ?? Number.POSITIVE_INFINITY) - wallNow();
    if (lifeMs <= 0) throw new Error('the new ticket has already expired');
    replace(ticket, this.#ticket);
    this.#ticket = ticket;
    const share = this.#renewAt * (1 - RENEW_SPREAD * this.#scope.runtime.random());
    return Math.max(RENEW_MIN_MS, lifeMs * share);
  }
}
