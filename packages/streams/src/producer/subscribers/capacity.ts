import type { PeerInfo } from '@mosaik/discovery';
import { plural } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { StreamCode } from '../../codes.ts';
import type { Selector } from '../../criteria/filter.ts';

/** Minimum number of subscriptions that one peer may have to a stream. One peer gets at most half of `maxConsumers` if that is more. */
const CHANNELS_PER_PEER_MIN = 32;
/**
 * Number of fields and operators that all criteria of one peer may have, or half of `maxConsumers` if that is more. Equal criteria
 * count once. Larger than the limit for single criteria.
 */
const NODES_PER_PEER_MIN = 512;
/** Upper limit of that number, because `maxConsumers` may be infinite. */
const NODES_PER_PEER_MAX = 8_192;
/** Number of values that the lists of these criteria may have. They take memory, but a long list is evaluated as fast as a short one. */
const VALUES_PER_PEER_MAX = 8_192;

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
      reason: `no capacity: ${plural(maxConsumers, 'consumer')} at most, see maxConsumers`,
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
  const counted = new Set([selector.id]);
  let { nodes, values } = selector.size;
  for (const { info: other, selector: known } of channels) {
    if (other.peer !== info.peer || known === undefined || counted.has(known.id)) continue;
    counted.add(known.id);
    nodes += known.size.nodes;
    values += known.size.values;
  }
  const nodesMax = Math.min(Math.max(NODES_PER_PEER_MIN, Math.floor(maxConsumers / 2)), NODES_PER_PEER_MAX);
  if (nodes <= nodesMax && values <= VALUES_PER_PEER_MAX) return undefined;
  const reason =
    nodes > nodesMax
      ? `criteria of one peer have ${nodesMax} fields and operators at most: see maxConsumers`
      : `criteria of one peer have ${VALUES_PER_PEER_MAX} values in lists at most`;
  return { code: StreamCode.NoCapacity, reason };
}
