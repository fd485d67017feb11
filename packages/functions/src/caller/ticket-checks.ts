import { type PeerInfo, TICKET_PENDING, type TicketCheck, type TicketRules } from '@mosaik/discovery';
import type { PeerId, Scope, Timer } from '@mosaik/primitives';

/** Time after which an unused check is disposed, in ms. It may take up to twice as long. */
const UNUSED_MS = 30_000;

/** Checks the tickets of handlers for a caller. */
export interface HandlerTickets extends Pick<TicketCheck, 'isNeeded' | 'refusalOf'> {
  /** Returns the number of calls of `recheck` on the rules. The check reports them only in a later turn. */
  rechecks(): number;
}

/** The results of a check for all known handlers. Each pending call looks up its handler after each change of the catalog. */
export class KnownTickets {
  readonly #check: HandlerTickets;
  readonly #refusals: ReadonlyMap<PeerId, string | undefined>;
  /** The handlers with valid tickets. */
  readonly valid: readonly PeerInfo[];
  /** Whether the first check of a handler has not ended. */
  readonly arePending: boolean;

  constructor(handlers: readonly PeerInfo[], check: HandlerTickets) {
    this.#check = check;
    this.#refusals = new Map(handlers.map((handler) => [handler.peer, check.refusalOf(handler)]));
    this.valid = handlers.filter(({ peer }) => this.#refusals.get(peer) === undefined);
    this.arePending = this.#refusals.values().some((refusal) => refusal === TICKET_PENDING);
  }

  refusalOf(handler: PeerInfo): string | undefined {
    return this.#refusals.has(handler.peer)
      ? this.#refusals.get(handler.peer)
      : this.#check.refusalOf(handler);
  }
}

interface CallerChecksOptions {
  readonly scope: Scope;
  readonly create: (rules: readonly TicketRules[]) => TicketCheck;
  /** Makes all callers discard their results. Pending calls and conditions then check the tickets again. */
  readonly invalidate: () => void;
}

/**
 * The ticket checks of all callers of a node. Callers are never closed, and a program may create one for each call. So callers with the same rules
 * share a check, which exists only while it is used.
 *
 * Invariant: a check is disposed only if it was not used since the last invalidation. So no call depends on a result whose expiry goes unnoticed.
 */
export class CallerChecks {
  readonly #options: CallerChecksOptions;
  readonly #ids = new WeakMap<TicketRules, number>();
  /** By the ids of their rules. */
  readonly #checks = new Map<string, { readonly check: TicketCheck; isUsed: boolean }>();
  #lastId = 0;
  #timer: Timer | undefined;

  constructor(options: CallerChecksOptions) {
    this.#options = options;
    options.scope.onClose(() => {
      for (const { check } of this.#checks.values()) check[Symbol.dispose]();
    });
  }

  of(rules: readonly TicketRules[]): HandlerTickets {
    for (const one of rules) if (!this.#ids.has(one)) this.#ids.set(one, ++this.#lastId);
    const key = rules.map((one) => this.#ids.get(one)).join();
    return {
      isNeeded: rules.length > 0,
      rechecks: () => rules.reduce((sum, { rechecks }) => sum + (rechecks?.value ?? 0), 0),
      refusalOf: (peer) =>
        this.#options.scope.isClosing ? 'this node is closed' : this.#use(key, rules).refusalOf(peer),
    };
  }

  #use(key: string, rules: readonly TicketRules[]): TicketCheck {
    const shared = this.#checks.get(key) ?? { check: this.#options.create(rules), isUsed: true };
    shared.isUsed = true;
    this.#checks.set(key, shared);
    this.#timer ??= this.#options.scope.every(UNUSED_MS, () => this.#disposeUnused());
    return shared.check;
  }

  #disposeUnused(): void {
    for (const [key, shared] of this.#checks) {
      if (!shared.isUsed) {
        shared.check[Symbol.dispose]();
        this.#checks.delete(key);
      }
      shared.isUsed = false;
    }
    if (this.#checks.size === 0) {
      this.#timer?.cancel();
      this.#timer = undefined;
    } else this.#options.invalidate();
  }
}
