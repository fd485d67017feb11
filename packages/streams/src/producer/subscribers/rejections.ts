import { createLog, type PeerId, setNewest } from '@mosaik/primitives';
import { StreamCode } from '../../codes.ts';
import { DEFAULT_MAX_CONSUMERS } from '../settings.ts';
import type { SubscriptionRefusal } from './capacity.ts';

/** Maximum number of refused peers to remember for `why()`. */
const REMEMBERED_MAX = 256;
const log = createLog('streams');

interface RefusingProducer {
  readonly definition: { readonly name: string };
  readonly settings: { readonly maxConsumers: number };
}

/** Peers whose last subscription was refused, with the code. */
export class Rejections {
  /** Number of all refused subscriptions. */
  total = 0;
  readonly #producer: RefusingProducer;
  readonly #codes = new Map<PeerId, number>();
  /** The reasons that have caused an alert. There is one for each limit. */
  readonly #alerted = new Set<string>();

  constructor(producer: RefusingProducer) {
    this.#producer = producer;
  }

  get size(): number {
    return this.#codes.size;
  }

  add(peer: PeerId, { code, reason }: SubscriptionRefusal): void {
    this.total++;
    setNewest(this.#codes, peer, code, REMEMBERED_MAX);
    const { definition, settings } = this.#producer;
    // A program that has lowered the limit expects refusals.
    const isExpected = code !== StreamCode.NoCapacity || settings.maxConsumers < DEFAULT_MAX_CONSUMERS;
    if (isExpected || this.#alerted.has(reason)) return;
    this.#alerted.add(reason);
    log.alert('the producer of "%s" refuses consumers: %s', definition.name, reason);
  }

  delete(peer: PeerId): void {
    this.#codes.delete(peer);
  }

  /** Number of peers that were refused with `code`. */
  countOf(code: number): number {
    let count = 0;
    for (const given of this.#codes.values()) if (given === code) count++;
    return count;
  }
}
