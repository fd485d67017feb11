/**
 * `@mosaik/discovery`: peer discovery and failure detection. A node needs the address of one running node to learn about all peers of its
 * network and what each of them offers. Every node holds the full catalog of signed entries. Gossip spreads changes, set reconciliation
 * repairs what gossip missed, and a failure detector removes crashed peers.
 */
import type { Discovery } from './discovery.ts';
import { DiscoveryNode } from './node/discovery-node.ts';
import type { DiscoveryOptions } from './options.ts';

export type { Catalog } from './catalog/catalog.ts';
export { clockText, type PeerClock } from './catalog/clocks.ts';
export { type PeerInfo, peerInfo } from './catalog/peer-info.ts';
export type { RefusalReason } from './catalog/rules.ts';
export type { Claim, ClaimOptions, ClaimState, Holding } from './claims/claims.ts';
export type { ClaimRecord } from './claims/record.ts';
export { DiscoveryCode } from './codes.ts';
export type { DetectorOptions, Liveness } from './detector/contract.ts';
export type { Discovery, DiscoveryStats, IdentityConflict, LivenessReport } from './discovery.ts';
export type { IdPrefixes } from './entry/id-prefixes.ts';
export type { Offer } from './entry/own-entry.ts';
export {
  compareVersions,
  differAtMostInOffers,
  type EntryVersion,
  type PeerEntry,
  type Ticket,
} from './entry/peer-entry.ts';
export { EntryRefusedError, StateFileError } from './errors.ts';
export type { DepartureReason, DiscoveryEvent } from './events.ts';
export { type DnsOptions, dns } from './finders/dns.ts';
export type { Finder, FindOptions } from './finders/finder.ts';
export { mdns } from './finders/mdns.ts';
export { explainIsolation } from './isolation.ts';
export type { DiscoveryOptions } from './options.ts';
export { SyncRefusedError } from './sync/errors.ts';
export type { SyncResult } from './sync/session.ts';
export { TICKET_PENDING, type TicketCheck } from './tickets/check.ts';
export { explainTicket } from './tickets/explain.ts';
export type { GetTicket, KeepTicketOptions } from './tickets/kept-ticket.ts';
export { needsNewTicket } from './tickets/refusal.ts';
export { requireTickets } from './tickets/require-tickets.ts';
export {
  type AllTicketRules,
  listTicketRules,
  type TicketPeriod,
  type TicketRules,
  type TicketValidity,
  ticketRules,
} from './tickets/rules.ts';

/**
 * Joins the network of a transport. The node announces itself, finds the other peers and keeps its catalog up to date until it is closed.
 *
 * @throws {InvalidArgumentError} when an option is out of range or a bootstrap address is malformed.
 */
export async function createDiscovery(options: DiscoveryOptions): Promise<Discovery> {
  const node = new DiscoveryNode(options);
  try {
    await node.start();
  } catch (thrown) {
    // The caller has nothing to close, and the timers of the node would keep the process alive.
    await node.close();
    throw thrown;
  }
  return node;
}
