import type { PeerInfo, TicketCheck } from '@mosaik/discovery';
import type { PeerId, Scope } from '@mosaik/primitives';
import { safeCall } from '@mosaik/streams';
import type { HandledCall } from './handled-call.ts';
import type { HandlerSettings } from './settings.ts';

/** What a handler needs to decide who may call it. */
export interface AccessOptions {
  readonly scope: Scope;
  readonly settings: HandlerSettings;
  /** Checks the tickets of callers. */
  readonly tickets: TicketCheck;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
}

/** Returns why a node may not make a new call, or undefined if it may. */
export function refusalOf(
  caller: PeerInfo | undefined,
  { settings, scope, tickets }: AccessOptions,
): string | undefined {
  const { requireIf } = settings;
  if (requireIf === undefined && !tickets.isNeeded) return undefined;
  if (caller === undefined) return 'it is not in the catalog of the handler';
  const reason = tickets.refusalOf(caller);
  if (reason !== undefined || requireIf === undefined) return reason;
  const isAccepted = safeCall(scope, 'requireIf', { call: () => requireIf(caller), otherwise: false });
  return isAccepted ? undefined : 'requireIf rejects it';
}

/** Returns why an accepted call may not continue, or undefined if it may. */
export function ticketRefusalOf(call: HandledCall, { tickets, lookUp }: AccessOptions): string | undefined {
  const caller = tickets.isNeeded ? (lookUp(call.received.peer) ?? call.caller) : undefined;
  return caller && tickets.refusalOf(caller);
}
