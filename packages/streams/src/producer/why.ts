import type { TicketRules } from '@mosaik/discovery';
import { plural } from '@mosaik/primitives';
import { StreamCode } from '../codes.ts';
import type { When } from '../conditions/when.ts';
import type { Why } from '../why.ts';
import type { Journal } from './journal.ts';
import type { Rejections } from './subscribers/rejections.ts';

/** State of a producer that the explanation is based on. */
interface ProducerFacts {
  readonly isClosed: boolean;
  readonly isOnline: boolean;
  readonly consumers: readonly unknown[];
  readonly refused: Rejections;
  readonly ticketRules: readonly TicketRules[];
  readonly when: When;
  /** Why this node is connected to no other node, if that is so. */
  readonly isolation: string | undefined;
  readonly journal: Journal | undefined;
}

/** Explains why a producer is online or not. */
export function whyProducer(node: ProducerFacts): Why {
  const subscribed = node.consumers.length;
  const notAllowed = node.refused.countOf(StreamCode.NotAllowed);
  const noCapacity = node.refused.countOf(StreamCode.NoCapacity);
  const facts = { subscribed, notAllowed, noCapacity };
  if (node.isClosed) return { isOnline: false, text: 'closed', facts };
  if (node.isOnline) {
    const state = `online: ${plural(subscribed, 'consumer')} subscribed`;
    const obstacle = node.journal?.obstacle;
    const text = obstacle === undefined ? state : `${state}; send ${obstacle}`;
    return { isOnline: true, text, facts };
  }
  const rules = node.ticketRules.length === 0 ? 'acceptIf' : 'acceptIf or the ticket rules';
  const reasons = [
    `offline: needs ${node.when.online().description}, ${subscribed === 0 ? 'none' : subscribed} subscribed`,
    ...(node.isolation === undefined ? [] : [node.isolation]),
    ...(notAllowed > 0 ? [`${notAllowed} refused by ${rules} of this producer`] : []),
    ...(noCapacity > 0 ? [`${noCapacity} refused for lack of capacity: raise maxConsumers`] : []),
  ];
  return { isOnline: false, text: reasons.join('; '), facts };
}
