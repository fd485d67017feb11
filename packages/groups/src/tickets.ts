import { type AllTicketRules, listTicketRules, type PeerInfo, type TicketRules } from '@mosaik/discovery';
import { checkedPredicate } from '@mosaik/primitives';

/** The options of a group that decide which peers may be members and which may write. */
interface TicketOptions {
  readonly ticketRules?: AllTicketRules | string | undefined;
  readonly writerTicketRules?: AllTicketRules | undefined;
}

/** Returns the rules for all members. A string only names rules that `acceptIf` checks. */
export function memberRules({ ticketRules }: TicketOptions): readonly TicketRules[] {
  return listTicketRules('ticketRules', typeof ticketRules === 'string' ? undefined : ticketRules);
}

/** Returns the additional rules for members that write. */
export function writerRules({ writerTicketRules }: TicketOptions): readonly TicketRules[] {
  return listTicketRules('writerTicketRules', writerTicketRules);
}

/** Returns the part of the rules that goes into the group's id. */
export function ticketTerms(options: TicketOptions): string {
  if (typeof options.ticketRules === 'string') return options.ticketRules;
  const terms = (rules: readonly TicketRules[]): readonly string[] =>
    rules.map((one) => `${one.signature}\n${one.class}`).sort();
  const [members, writers] = [terms(memberRules(options)), terms(writerRules(options))];
  if (members.length < 2 && writers.length === 0) return members[0] ?? '';
  return JSON.stringify([members, writers]);
}

/** Returns why a peer may not be a member, in words that both nodes log, or undefined if it may. */
export type RefusalOf = (peer: PeerInfo) => string | undefined;

/** Combines the ticket rules and `acceptIf`. Returns undefined if every peer that has the key may be a member. */
export function admission(
  tickets: { readonly isNeeded: boolean; readonly refusalOf: RefusalOf },
  acceptIf: ((peer: PeerInfo) => boolean) | undefined,
): RefusalOf | undefined {
  const accepts = checkedPredicate('acceptIf', acceptIf);
  if (!tickets.isNeeded && accepts === undefined) return undefined;
  return (peer) =>
    tickets.refusalOf(peer) ?? (accepts?.(peer) === false ? 'acceptIf does not accept it' : undefined);
}
