import type { PeerInfo } from '@mosaik/discovery';
import { plural } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { StreamCode } from '../../codes.ts';
import type { Selector } from '../../criteria/filter.ts';

/** Minimum number of subscriptions that one peer may have to a stream. One peer gets at most half of `maxConsumers` if that is more. */
const CHANNELS_PER_PEER_MIN = 32;
/**
 * Number of fields, operators and values that all criteria of one peer may have, or half of `maxConsumers` if that is more. Equal criteria
 * count once. Larger than the limit for single criteria.
 */
const CRITERIA_COST_PER_PEER_MIN = 512;
/** Upper limit of that number, because `maxConsumers` may be infinite. */
const CRITERIA_COST_PER_PEER_MAX = 8_192;

/** Reason for refusing a subscription. */
export interface SubscriptionRefusal {
  readonly code: StreamCode;
  readonly reason: string;
}

/** A request for a subscription. */
export interface SubscriptionRequest {
  readonly link: Link<Uint8Array>;
  readonly info: PeerInfo;
  readonly selector: Selector | undefined;
  /** Monotonic time at which the consumer has last reported that it reads. */
  readonly reading?: { readonly atMs: number };
  /** Name of the share that the consumer wants to join. */
  readonly share: string | undefined;
}

type Subscribed = Pick<SubscriptionRequest, 'info'>;

/** Returns why a producer with these consumers has no room for another one of a peer. */
export function refusalOfNumber(
  consumers: readonly Subscribed[],
  { peer }: PeerInfo,
  maxConsumers: number,
): SubscriptionRefusal | undefined {
  if (consumers.length >= maxConsumers)
    return {
      code: StreamCode.NoCapacity,
      reason: `no capacity: ${plural(maxConsumers, 'consumer')} at most`,
    };
  const perPeerMax = Math.max(CHANNELS_PER_PEER_MIN, Math.floor(maxConsumers / 2));
  if (consumers.filter(({ info }) => info.peer === peer).length < perPeerMax) return undefined;
  const reason = `no capacity: ${perPeerMax} consumers of one peer at most, half of maxConsumers`;
  return { code: StreamCode.NoCapacity, reason };
}

/** Limits the cost of criteria for each peer: they are evaluated for each datum, which delays all consumers. */
export function refusalOfCriteria(
  channels: Iterable<Subscribed & Pick<SubscriptionRequest, 'selector'>>,
  { info, selector }: SubscriptionRequest,
  maxConsumers: number,
): SubscriptionRefusal | undefined {
  if (selector === undefined) return undefined;
  const costs = new Map([[selector.id, selector.cost]]);
  for (const channel of channels) {
    if (channel.info.peer === info.peer && channel.selector !== undefined)
      costs.set(channel.selector.id, channel.selector.cost);
  }
  const cost = costs.values().reduce((sum, one) => sum + one, 0);
  const wanted = Math.max(CRITERIA_COST_PER_PEER_MIN, Math.floor(maxConsumers / 2));
  const costMax = Math.min(wanted, CRITERIA_COST_PER_PEER_MAX);
  if (cost <= costMax) return undefined;
  const reason = `criteria of one peer have ${costMax} fields, operators and values at most, not ${cost}: see maxConsumers`;
  return { code: StreamCode.NoCapacity, reason };
}
