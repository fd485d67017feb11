import {
  createWatch,
  InvalidArgumentError,
  isUniqueId,
  typeText,
  type UniqueId,
  type Watch,
} from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { PeerInfo } from '../catalog/peer-info.ts';
import type { Ticket } from '../entry/peer-entry.ts';

/** The time during which a ticket is valid, in ms since the Unix epoch. */
export interface TicketPeriod {
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Whether a ticket is valid: `true` until its own `expiresAtMs`, `false`, or the time at which its validity ends, in ms since the Unix epoch.
 * A {@link TicketPeriod} also delays the beginning.
 *
 * The peer sets `expiresAtMs` itself. Return `true` only if a signature covers this time. Otherwise the peer can extend its ticket.
 */
export type TicketValidity = boolean | number | TicketPeriod;

/** Rules for the tickets that a peer needs. They can apply to streams, groups, stores, collections and functions. */
export interface TicketRules {
  /**
   * Name and version of the rules, such as `licence/1`. It is part of the id of a group, together with `class`, so members with different
   * signatures are in different groups. Keys and limits can change without a new signature.
   */
  readonly signature: string;
  /** Class of the tickets that are checked. Other tickets are ignored. */
  readonly class: UniqueId;
  /**
   * Checks a ticket of a peer. The answer is remembered for as long as the peer carries the ticket, so it must not depend on the current time.
   * If this throws, or takes more than five seconds, the ticket is refused and checked again later.
   *
   * Tickets are public. A ticket must therefore be bound to its peer, for example by a signature over the peer id.
   *
   * @param transport transport of this node, for rules that need more data from the peer. Undefined if no node checks the ticket.
   */
  isValid(ticket: Ticket, peer: PeerInfo, transport?: Transport): TicketValidity | Promise<TicketValidity>;
  /** Returns the check that a ticket fails, for diagnostics. Undefined if it passes all of them. */
  explain?(
    ticket: Ticket,
    peer: PeerInfo,
    transport?: Transport,
  ): string | undefined | Promise<string | undefined>;
  /** Forgets all answers and checks all peers again. Call it after a ticket or key was revoked. {@link ticketRules} adds this function. */
  recheck?(): void;
  /** Changes with each call of `recheck`. */
  readonly rechecks?: Watch<number>;
}

/** One or several sets of rules. A peer needs a valid ticket for each. */
export type AllTicketRules = TicketRules | readonly TicketRules[];

/** Adds `recheck` to rules. Without it, the answer for a ticket never changes. */
export function ticketRules<Rules extends TicketRules>(rules: Rules): Rules & { recheck(): void } {
  const rechecks = createWatch(0);
  return { ...rules, rechecks, recheck: () => rechecks.update((count) => count + 1) };
}

/**
 * Returns all rules of several options as one list.
 *
 * @throws {InvalidArgumentError} when something else than rules was given.
 */
export function listTicketRules(
  name: string,
  ...options: readonly (AllTicketRules | undefined)[]
): readonly TicketRules[] {
  const rules = options.flatMap((option) => option ?? []);
  for (const one of rules)
    if (typeof one?.isValid !== 'function' || typeof one.signature !== 'string' || !isUniqueId(one.class))
      throw new InvalidArgumentError(name, 'must be ticket rules, or a list of them', typeText(one), {
        remedy: 'Create them with jwtRules() of @mosaik/tickets, or with ticketRules()',
      });
  return rules;
}
