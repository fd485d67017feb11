import { plural } from '@mosaik/primitives';
import { describeStreamCode, StreamCode } from '../codes.ts';
import type { When } from '../conditions/when.ts';
import type { Why } from '../why.ts';
import type { Subscription } from './subscription.ts';

/** State of a consumer that the explanation is based on. */
interface ConsumerState {
  readonly isClosed: boolean;
  readonly isOnline: boolean;
  readonly subscriptions: readonly Subscription[];
  readonly producerCounts: { readonly known: number; readonly wanted: number; readonly ticketless: number };
  when(): When;
  /** Why this node is connected to no other node, if that is so. */
  readonly isolation: string | undefined;
}

/** Explains why a consumer is online or not. */
export function whyConsumer(node: ConsumerState): Why {
  const { known, wanted, ticketless } = node.producerCounts;
  const { subscriptions } = node;
  const facts = {
    known,
    ticketless,
    unwanted: known - Math.min(known, wanted + ticketless),
    live: subscriptions.filter(({ state }) => state === 'live').length,
    connecting: subscriptions.filter(({ state, failures }) => state !== 'live' && failures === 0).length,
    refused: subscriptions.filter(({ lastCode }) => lastCode === StreamCode.NotAllowed).length,
    noCapacity: subscriptions.filter(({ lastCode }) => lastCode === StreamCode.NoCapacity).length,
    failing: subscriptions.filter(({ state, failures }) => state !== 'live' && failures > 0).length,
  };
  if (node.isClosed) return { isOnline: false, text: 'closed', facts };
  const isOnline = node.isOnline;
  const state = isOnline ? 'online' : `offline: needs ${node.when().online().description}`;
  return { isOnline, text: [state, ...reasons(facts, node)].join('; '), facts };
}

function reasons(facts: Record<string, number>, node: ConsumerState): string[] {
  const {
    known = 0,
    ticketless = 0,
    unwanted = 0,
    live = 0,
    connecting = 0,
    refused = 0,
    noCapacity = 0,
    failing = 0,
  } = facts;
  const others = failing - refused - noCapacity;
  const error = node.subscriptions.find(({ failures }) => failures > 0)?.view().stats.lastError;
  const refusal = node.subscriptions
    .filter(({ lastCode }) => lastCode === StreamCode.NotAllowed)
    .map((refusing) => refusing.view().stats.lastError)
    .find((reason) => reason !== describeStreamCode(StreamCode.NotAllowed));
  const criteria = node.subscriptions
    .map((each) => (each.lastCode === StreamCode.NoCapacity ? each.view().stats.lastError : undefined))
    .find((reason) => reason?.startsWith('criteria'));
  const parts: readonly (readonly [boolean, string])[] = [
    [
      known === 0,
      node.isolation ?? 'no producer known: start one, or wait until its announcement has arrived',
    ],
    [known > 0, `${plural(known, 'producer')} known, ${live} subscribed`],
    [ticketless > 0, `${ticketless} without a ticket that this consumer requires`],
    [unwanted > 0, `${unwanted} excluded by subscribeIf of this consumer`],
    [connecting > 0, `${connecting} being subscribed to`],
    [refused > 0, `${refused} refused this consumer: ${refusal ?? 'see acceptIf there'}`],
    [noCapacity > 0, `${noCapacity} had no capacity: ${criteria ?? 'raise maxConsumers there'}`],
    [others > 0, `${others} failing: ${error ?? 'unknown'}`],
  ];
  return parts.filter(([isSo]) => isSo).map(([, text]) => text);
}
