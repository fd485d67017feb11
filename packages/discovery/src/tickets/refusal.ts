import { shortId, type UniqueId } from '@mosaik/primitives';
import type { Ticket } from '../entry/peer-entry.ts';

export const TICKET_EXPIRED = 'ticket expired';
const NO_TICKET = 'no valid ticket of class ';

/** Returns the reason with which a peer is refused that has no valid ticket of a class. */
export function noTicketOf(ticketClass: UniqueId): string {
  return NO_TICKET + shortId(ticketClass);
}

/** Whether the tickets of this node confirm the reason of a peer's refusal, so that another attempt needs a new ticket. */
export function needsNewTicket(reason: string, tickets: readonly Ticket[], wallNowMs: number): boolean {
  const isCurrent = ({ expiresAtMs = Number.POSITIVE_INFINITY }: Ticket): boolean => expiresAtMs > wallNowMs;
  const classes = tickets.filter(isCurrent).map((ticket) => ticket.class);
  if (reason === TICKET_EXPIRED) return tickets.some((ticket) => !classes.includes(ticket.class));
  return reason.startsWith(NO_TICKET) && !classes.map(noTicketOf).includes(reason);
}
