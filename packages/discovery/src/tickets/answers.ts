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
/** Maximum number of remembered answers for each set of rules. */
const ANSWERS_MAX = 16_384;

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

/** The answers of one set of rules. They are remembered by peer and content of the ticket, because peers send their entries every 15 s. */
export class TicketAnswers {
  readonly #rules: TicketRules;
  readonly #options: AnswersOptions;
  readonly #answers = new Map<string, TicketAnswer>();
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
    const key = this.#keyOf(ticket, peer.peer);
    const known = this.#answers.get(key);
    if (known !== undefined && !(known.kind === 'failed' && known.untilMs <= this.#options.wallNow()))
      return known;
    const answer = this.#ask(ticket, peer, key);
    this.#remember(key, answer);
    return answer;
  }

  #keyOf(ticket: Ticket, peer: PeerId): string {
    let hash = this.#hashes.get(ticket);
    if (hash === undefined) {
      hash = deriveId(ticket.class, ticket.data, String(ticket.expiresAtMs));
      this.#hashes.set(ticket, hash);
    }
    return `${peer} ${hash}`;
  }

  #remember(key: string, answer: TicketAnswer): void {
    setNewest(this.#answers, key, answer, ANSWERS_MAX);
  }

  #ask(ticket: Ticket, peer: PeerInfo, key: string): TicketAnswer {
    try {
      const validity = this.#rules.isValid(ticket, peer, this.#options.transport);
      if (!(validity instanceof Promise)) return answerOf(validity, ticket);
      const pending: TicketAnswer = {
        kind: 'pending',
        settled: this.#settle(validity, ticket, key, () => pending),
      };
      return pending;
    } catch (thrown) {
      return this.#failed(thrown);
    }
  }

  async #settle(
    validity: Promise<TicketValidity>,
    ticket: Ticket,
    key: string,
    pending: () => TicketAnswer,
  ): Promise<void> {
    const { scope, onChange } = this.#options;
    const limits = { what: `the ticket rules "${this.#rules.signature}"`, timeoutMs: ANSWER_MS };
    const answer = await withTimeout(scope.runtime, limits, () => validity)
      .then((settled) => answerOf(settled, ticket))
      .catch((thrown) => this.#failed(thrown));
    // After `recheck`, a newer check decides.
    if (this.#answers.get(key) !== pending()) return;
    this.#remember(key, answer);
    onChange();
  }

  #failed(thrown: unknown): TicketAnswer {
    const { wallNow, onError } = this.#options;
    const cause = toError(thrown);
    onError(
      new Error(`the ticket rules "${this.#rules.signature}" have failed: ${cause.message}`, { cause }),
    );
    return { kind: 'failed', untilMs: wallNow() + RETRY_MS };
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
