import type { PeerInfo } from '@mosaik/discovery';
import { type PeerId, plural, type UniqueId } from '@mosaik/primitives';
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

/** The last report of a consumer that it reads from its full buffer. */
export interface ReadingReport {
  /** Monotonic time of its arrival. */
  atMs: number;
  /** See `encodeReading`. */
  stages: number;
}

/** A request for a subscription. */
export interface SubscriptionRequest {
  readonly link: Link<Uint8Array>;
  readonly info: PeerInfo;
  readonly selector: Selector | undefined;
  readonly reading?: ReadingReport;
  /** Name of the share that the consumer wants to join. */
  readonly share: string | undefined;
}

/** What the subscriptions of one peer take. */
interface PeerUsage {
  consumers: number;
  /** Number of subscriptions by the id of their criteria. */
  readonly selectors: Map<UniqueId, number>;
  /** Size of the different criteria together. */
  nodes: number;
  values: number;
}

/** Limits the consumers of a producer and their criteria. Each subscription counts until its link ends. */
export class Capacity {
  readonly #maxConsumers: number;
  readonly #onCount: (consumers: number) => void;
  readonly #peers = new Map<PeerId, PeerUsage>();
  #consumers = 0;

  constructor(maxConsumers: number, onCount: (consumers: number) => void) {
    this.#maxConsumers = maxConsumers;
    this.#onCount = onCount;
  }

  /** Returns why the producer has no room for a subscription. */
  refusalOf({ info, selector }: SubscriptionRequest): SubscriptionRefusal | undefined {
    const usage = this.#peers.get(info.peer) ?? noUsage();
    const reason = this.#excessOfConsumers(usage) ?? (selector && this.#excessOfCriteria(usage, selector));
    return reason === undefined ? undefined : { code: StreamCode.NoCapacity, reason };
  }

  /** Counts a single consumer, or a member of a share. */
  addConsumer(request: SubscriptionRequest): void {
    this.#whileOpen(request, (usage, change) => {
      usage.consumers += change;
      this.#consumers += change;
      this.#onCount(this.#consumers);
    });
  }

  /** Counts the criteria of a single consumer, or of a share. A share still evaluates them while it has no members. */
  addCriteria(request: SubscriptionRequest): void {
    if (request.selector === undefined) return;
    const { id, size } = request.selector;
    this.#whileOpen(request, (usage, change) => {
      const before = usage.selectors.get(id) ?? 0;
      if (before + change === 0) usage.selectors.delete(id);
      else usage.selectors.set(id, before + change);
      if (before > 0 && before + change > 0) return;
      usage.nodes += change * size.nodes;
      usage.values += change * size.values;
    });
  }

  #whileOpen(
    { info: { peer }, link }: SubscriptionRequest,
    count: (usage: PeerUsage, change: 1 | -1) => void,
  ): void {
    const usage = this.#peers.get(peer) ?? noUsage();
    this.#peers.set(peer, usage);
    count(usage, 1);
    void link.ended.then(() => {
      count(usage, -1);
      if (usage.consumers + usage.selectors.size === 0) this.#peers.delete(peer);
    });
  }

  #excessOfConsumers({ consumers }: PeerUsage): string | undefined {
    if (this.#consumers >= this.#maxConsumers)
      return `no capacity: ${plural(this.#maxConsumers, 'consumer')} at most, see maxConsumers`;
    const perPeerMax = Math.max(CHANNELS_PER_PEER_MIN, Math.floor(this.#maxConsumers / 2));
    if (consumers < perPeerMax) return undefined;
    return `no capacity: ${perPeerMax} consumers of one peer at most, half of maxConsumers`;
  }

  /** Limits the cost of criteria for each peer: they are evaluated for each datum, which delays all consumers. */
  #excessOfCriteria({ selectors, nodes, values }: PeerUsage, { id, size }: Selector): string | undefined {
    if (selectors.has(id)) return undefined;
    const half = Math.floor(this.#maxConsumers / 2);
    const nodesMax = Math.min(Math.max(NODES_PER_PEER_MIN, half), NODES_PER_PEER_MAX);
    if (nodes + size.nodes > nodesMax)
      return `criteria of one peer have ${nodesMax} fields and operators at most: see maxConsumers`;
    if (values + size.values <= VALUES_PER_PEER_MAX) return undefined;
    return `criteria of one peer have ${VALUES_PER_PEER_MAX} values in lists at most`;
  }
}

function noUsage(): PeerUsage {
  return { consumers: 0, selectors: new Map(), nodes: 0, values: 0 };
}
