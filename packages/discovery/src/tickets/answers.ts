import {
  deriveId,
  InvalidArgumentError,
  type PeerId,
  type Scope,
  setNewest,
  toError,
  type UniqueId,
  withTimeout,
} from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { PeerInfo } from '../catalog/peer-info.ts';
import type { Ticket } from '../entry/peer-entry.ts';
import type { TicketPeriod, TicketRules, TicketValidity } from './rules.ts';

/** Time that asynchronous rules have for an answer, in ms. */
export const ANSWER_MS = 5_000;
/** Time after which a ticket is checked again if the rules have failed, in ms. */
const RETRY_MS = 10_000;
/** These checks begin early, at multiples of this time in ms. Each such time makes all users of the rules review all of their peers. */
const RETRY_GRID_MS = 1_000;
/** Maximum number of peers whose answers are remembered for each set of rules. */
const PEERS_MAX = 16_384;

export interface AnswersOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly wallNow: () => number;
  /** Called when an asynchronous check has ended. */
  readonly onChange: () => void;
  readonly onError: (error: Error) => void;
}

/** The answer for one ticket. */
export type TicketAnswer =
  | { readonly kind: 'valid'; readonly period: TicketPeriod }
  | { readonly kind: 'invalid' }
  | { readonly kind: 'pending'; readonly settled: Promise<void> }
  /** The rules threw an error or timed out. The ticket is checked again at `untilMs`. */
  | { readonly kind: 'failed'; readonly untilMs: number };

/** The answers of one set of rules. They are remembered by peer and content of the ticket, so no peer can displace the answers of another one. */
export class TicketAnswers {
  readonly #rules: TicketRules;
  readonly #options: AnswersOptions;
  readonly #answers = new Map<PeerId, Map<UniqueId, TicketAnswer>>();
  /** Hash of each ticket object, so that a content is hashed only once for each catalog entry. */
  readonly #hashes = new WeakMap<Ticket, UniqueId>();
  /** Number of rechecks of the rules before these answers. */
  #rechecks: number | undefined;

  constructor(rules: TicketRules, options: AnswersOptions) {
    this.#rules = rules;
    this.#options = options;
  }

  of(ticket: Ticket, peer: PeerInfo): TicketAnswer {
    const rechecks = this.#rules.rechecks?.value;
    if (rechecks !== this.#rechecks) this.#answers.clear();
    this.#rechecks = rechecks;
    const known = this.#answers.get(peer.peer)?.get(this.#hashOf(ticket));
    if (known !== undefined && !this.#isRetryDue(known)) return known;
    const answer = this.#ask(ticket, peer);
    this.#remember(ticket, peer, answer);
    return answer;
  }

  /** A retry that is further away than its delay was planned before the clock was set back. */
  #isRetryDue(answer: TicketAnswer): boolean {
    if (answer.kind !== 'failed') return false;
    const leftMs = answer.untilMs - this.#options.wallNow();
    return leftMs <= 0 || leftMs > 2 * RETRY_MS;
  }

  #hashOf(ticket: Ticket): UniqueId {
    let hash = this.#hashes.get(ticket);
    if (hash === undefined) {
      hash = deriveId(ticket.class, ticket.data, String(ticket.expiresAtMs));
      this.#hashes.set(ticket, hash);
    }
    return hash;
  }

  /** Keeps the answers for the tickets of the peer's entry, and for as many earlier ones. */
  #remember(ticket: Ticket, { peer, tickets }: PeerInfo, answer: TicketAnswer): void {
    const answers = this.#answers.get(peer) ?? new Map<UniqueId, TicketAnswer>();
    setNewest(answers, this.#hashOf(ticket), answer, 2 * tickets.length + 2);
    setNewest(this.#answers, peer, answers, PEERS_MAX);
  }

  #ask(ticket: Ticket, peer: PeerInfo): TicketAnswer {
    try {
      const validity = this.#rules.isValid(ticket, peer, this.#options.transport);
      if (!(validity instanceof Promise)) return answerOf(validity, ticket);
      const pending: TicketAnswer = {
        kind: 'pending',
        settled: this.#settle(validity, ticket, peer, () => pending),
      };
      return pending;
    } catch (thrown) {
      return this.#failed(thrown);
    }
  }

  async #settle(
    validity: Promise<TicketValidity>,
    ticket: Ticket,
    peer: PeerInfo,
    pending: () => TicketAnswer,
  ): Promise<void> {
    const { scope, onChange } = this.#options;
    const limits = { what: `the ticket rules "${this.#rules.signature}"`, timeoutMs: ANSWER_MS };
    const answer = await withTimeout(scope.runtime, limits, () => validity)
      .then((settled) => answerOf(settled, ticket))
      .catch((thrown) => this.#failed(thrown));
    // After `recheck`, a newer check decides.
    if (this.#answers.get(peer.peer)?.get(this.#hashOf(ticket)) !== pending()) return;
    this.#remember(ticket, peer, answer);
    onChange();
  }

  #failed(thrown: unknown): TicketAnswer {
    const { wallNow, onError } = this.#options;
    const cause = toError(thrown);
    onError(
      new Error(`the ticket rules "${this.#rules.signature}" have failed: ${cause.message}`, { cause }),
    );
    return { kind: 'failed', untilMs: Math.floor((wallNow() + RETRY_MS) / RETRY_GRID_MS) * RETRY_GRID_MS };
  }
}

function answerOf(validity: TicketValidity, ticket: Ticket): TicketAnswer {
  const period = periodOf(validity, ticket);
  return period === undefined ? { kind: 'invalid' } : { kind: 'valid', period };
}

/**
 * Returns the time during which a ticket is valid, or undefined if it never is.
 *
 * @throws {InvalidArgumentError} when `isValid` has returned something else than a {@link TicketValidity}.
 */
export function periodOf(
  validity: TicketValidity,
  { expiresAtMs = Number.POSITIVE_INFINITY }: Ticket,
): TicketPeriod | undefined {
  const fromMs = Number.NEGATIVE_INFINITY;
  if (validity === false) return undefined;
  if (validity === true) return { fromMs, untilMs: expiresAtMs };
  const period = typeof validity === 'number' ? { fromMs, untilMs: validity } : validity;
  if (![period?.fromMs, period?.untilMs].every((time) => typeof time === 'number' && !Number.isNaN(time)))
    throw new InvalidArgumentError('isValid', 'must return true, false or a time in ms', validity);
  return period;
}
