import { abortable, type PeerId, type Scope, SweptMap, setNewest, TurnBudget } from '@mosaik/primitives';
import type { PeerInfo } from '../catalog/peer-info.ts';
import { ANSWER_MS, type TicketAnswers } from './answers.ts';
import { noTicketOf, TICKET_EXPIRED } from './refusal.ts';
import type { TicketRules } from './rules.ts';

/** Maximum number of peers for which the end of their access is remembered. */
const GRANTS_MAX = 16_384;

/** Number of idle peers that are checked at a time after `recheck`. More could overload a service that the rules ask. */
const RECHECKS_AT_ONCE = 4;

/** Time after which a review no longer pauses, in ms. Access must end soon, also on a busy event loop. */
const PAUSES_MS = 250;

/** Delay before an expired ticket is checked again, in ms. Its timer also detects a clock that is set back. */
const EXPIRED_REVIEW_MS = 24 * 3_600_000;

/** The reason of a refusal while the first check of a peer's tickets is pending. */
export const TICKET_PENDING = 'the ticket has not been checked yet';

/** Checks whether peers have the tickets that something on this node requires. */
export interface TicketCheck extends Disposable {
  /** Whether there are rules. Otherwise every peer passes. */
  readonly isNeeded: boolean;
  /**
   * Returns why a peer may not have access now, or undefined if it may. Pass the peer's current entry. `onChange` is called when the result for
   * any peer may have changed for another reason than a new entry. While an asynchronous check is pending, the reason is {@link TICKET_PENDING}.
   */
  refusalOf(peer: PeerInfo): string | undefined;
  /**
   * Waits until no check of the peer's tickets is pending. Then call {@link TicketCheck.refusalOf} with its current entry, and treat
   * {@link TICKET_PENDING} as a refusal: a peer that keeps changing its tickets is only awaited for a few seconds.
   */
  settled(peer: PeerId): Promise<void>;
  /**
   * Calls `each` for all items, and lets other events run between them for up to 250 ms. Use it to check many peers in `onChange`, because the
   * rules verify each signature again after `recheck`.
   */
  inSlices<T>(items: readonly T[], each: (item: T) => void): Promise<void>;
}

/** A set of rules with its answers. */
export interface AnsweredRules {
  readonly rules: TicketRules;
  readonly answers: TicketAnswers;
}

interface TicketCheckOptions {
  readonly all: readonly AnsweredRules[];
  readonly scope: Scope;
  readonly wallNow: () => number;
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
  /** Requests a call of {@link PeerTicketCheck.woken} at a time of the wall clock. */
  readonly wakeAt: (atMs: number) => void;
  /** Runs work of this check in one of the next turns of the event loop. */
  readonly soon: (work: () => void) => void;
  /** Limits the idle peers that all checks review in one turn. */
  readonly reviews: TurnBudget;
  readonly onChange: () => void;
  readonly onDisposed: () => void;
}

/** The result of one set of rules for a peer. */
type TicketStatus =
  | { readonly kind: 'valid'; readonly untilMs: number }
  | { readonly kind: 'refused'; readonly reason: string; readonly againAtMs: number }
  | { readonly kind: 'pending'; readonly settled: Promise<void> };

/** The last access of a peer. */
interface Grant {
  readonly untilMs: number;
  /** End of the access while a newer ticket is being checked. */
  pendingUntilMs: number | undefined;
}

export class PeerTicketCheck implements TicketCheck {
  readonly #options: TicketCheckOptions;
  readonly #grants = new SweptMap<PeerId, Grant>((_, peer) => this.#options.lookUp(peer) !== undefined);
  /** Earliest time at which a result changes, by the wall clock. */
  #changesAtMs = Number.POSITIVE_INFINITY;
  #isChanging = false;
  #isRecheckDue = false;
  #isDisposed = false;

  constructor(options: TicketCheckOptions) {
    this.#options = options;
  }

  get isNeeded(): boolean {
    return this.#options.all.length > 0;
  }

  refusalOf(peer: PeerInfo): string | undefined {
    if (!this.isNeeded) return undefined;
    const nowMs = this.#options.wallNow();
    const statuses = this.#options.all.map((one) => statusOf(one, peer, nowMs));
    const refused = statuses.find((status) => status.kind === 'refused');
    if (refused !== undefined) {
      this.#grants.delete(peer.peer);
      this.#wakeAt(refused.againAtMs);
      return refused.reason;
    }
    if (statuses.some(({ kind }) => kind === 'pending')) return this.#whilePending(peer.peer, nowMs);
    const untilMs = Math.min(...statuses.map((one) => (one.kind === 'valid' ? one.untilMs : nowMs)));
    this.#grant(peer.peer, untilMs);
    this.#wakeAt(untilMs);
    return undefined;
  }

  async settled(peer: PeerId): Promise<void> {
    const { scope, all } = this.#options;
    const untilMs = scope.runtime.now() + all.length * ANSWER_MS;
    let pending: Promise<void> | undefined;
    do {
      const info = this.#options.lookUp(peer);
      pending = info && this.#pending(info);
      await pending;
    } while (pending !== undefined && !this.#isDisposed && scope.runtime.now() < untilMs);
  }

  inSlices<T>(items: readonly T[], each: (item: T) => void): Promise<void> {
    const { runtime } = this.#options.scope;
    const untilMs = runtime.now() + PAUSES_MS;
    return new TurnBudget(runtime).forEach(items, each, () => runtime.now() < untilMs);
  }

  uses(rules: TicketRules): boolean {
    return this.#options.all.some((one) => one.rules === rules);
  }

  /** Handles `recheck`. It also checks idle peers now, because they could otherwise use the time of their check at any later moment. */
  rechecked(): void {
    this.#isRecheckDue = true;
    this.changed();
  }

  /** Handles the timer that all checks of the node share. */
  woken(nowMs: number): void {
    if (this.#changesAtMs > nowMs) {
      this.#options.wakeAt(this.#changesAtMs);
      return;
    }
    this.#changesAtMs = Number.POSITIVE_INFINITY;
    this.changed();
  }

  /** Schedules a call of `onChange`. Several changes in one turn of the event loop cause one call. */
  changed(): void {
    if (this.#isChanging || this.#isDisposed) return;
    const { scope, soon, onChange } = this.#options;
    this.#isChanging = true;
    soon(() => {
      this.#isChanging = false;
      if (this.#isDisposed || scope.isClosing) return;
      if (this.#isRecheckDue) this.#recheck();
      onChange();
    });
  }

  [Symbol.dispose](): void {
    if (this.#isDisposed) return;
    this.#isDisposed = true;
    this.#options.onDisposed();
  }

  #recheck(): void {
    this.#isRecheckDue = false;
    const peers = [...this.#grants.keys()].values();
    for (let left = Math.min(RECHECKS_AT_ONCE, this.#grants.size); left > 0; left--)
      this.#options.scope.spawn('recheck', (signal) => this.#review(peers, signal));
  }

  async #review(peers: Iterable<PeerId>, signal: AbortSignal): Promise<void> {
    for (const peer of peers) {
      await this.#options.reviews.admit();
      if (this.#isDisposed || signal.aborted) return;
      this.#lookAt(peer);
      await abortable(this.settled(peer), 'checking a ticket', { signal });
      this.#lookAt(peer);
    }
  }

  /** Updates the last access of a peer. */
  #lookAt(peer: PeerId): void {
    const info = this.#options.lookUp(peer);
    if (info === undefined) this.#grants.delete(peer);
    else this.refusalOf(info);
  }

  #pending(peer: PeerInfo): Promise<void> | undefined {
    const nowMs = this.#options.wallNow();
    for (const one of this.#options.all) {
      const status = statusOf(one, peer, nowMs);
      if (status.kind === 'pending') return status.settled;
    }
    return undefined;
  }

  /**
   * A peer keeps its access while its renewed ticket is being checked. The access ends with the former ticket, and after the longest time that a
   * check can take. Otherwise a peer could extend it with one invalid ticket after the other.
   */
  #whilePending(peer: PeerId, nowMs: number): string | undefined {
    const grant = this.#grants.get(peer);
    if (grant === undefined) return TICKET_PENDING;
    if (grant.pendingUntilMs === undefined) {
      if (nowMs >= grant.untilMs) return TICKET_PENDING;
      grant.pendingUntilMs = Math.min(grant.untilMs, nowMs + ANSWER_MS);
      // A peer that is idle by then is not checked again, and the deadline would still apply to its next renewal.
      void this.settled(peer).then(() => this.#isDisposed || this.#lookAt(peer));
    }
    if (nowMs >= grant.pendingUntilMs) return 'the ticket has not been checked in time';
    this.#wakeAt(grant.pendingUntilMs);
    return undefined;
  }

  #grant(peer: PeerId, untilMs: number): void {
    setNewest(this.#grants, peer, { untilMs, pendingUntilMs: undefined }, GRANTS_MAX);
  }

  #wakeAt(atMs: number): void {
    if (atMs >= this.#changesAtMs || this.#isDisposed) return;
    this.#changesAtMs = atMs;
    this.#options.wakeAt(atMs);
  }
}

/** Checks the tickets of a peer by one set of rules. Of several tickets, the one that is valid longest counts. */
function statusOf({ rules, answers }: AnsweredRules, peer: PeerInfo, nowMs: number): TicketStatus {
  const all = peer.tickets
    .filter((ticket) => ticket.class === rules.class)
    .map((ticket) => answers.of(ticket, peer));
  const periods = all.flatMap((answer) => (answer.kind === 'valid' ? answer.period : []));
  const begun = periods.filter(({ fromMs }) => fromMs <= nowMs);
  const untilMs = Math.max(...begun.map((period) => period.untilMs));
  if (untilMs > nowMs) return { kind: 'valid', untilMs };
  const pending = all.find((answer) => answer.kind === 'pending');
  if (pending !== undefined) return pending;
  const later = periods.filter(({ fromMs }) => fromMs > nowMs).map(({ fromMs }) => fromMs);
  const retries = all.flatMap((answer) => (answer.kind === 'failed' ? answer.untilMs : []));
  const reason = begun.length > 0 ? TICKET_EXPIRED : noTicketOf(rules.class);
  // Keeps the timer running. If the clock was ahead and is corrected, the ticket is valid again.
  const watched = begun.length > 0 ? [nowMs + EXPIRED_REVIEW_MS] : [];
  return { kind: 'refused', reason, againAtMs: Math.min(...later, ...retries, ...watched) };
}
