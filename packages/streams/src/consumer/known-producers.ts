import { createLog, type PeerId, type Runtime } from '@mosaik/primitives';
import { forgetOldest } from '../forget-oldest.ts';
import type { ProducerInbox } from './inbox.ts';
import { Position } from './position.ts';

/** Maximum number of producers that a consumer remembers. A gap is only detected for a remembered producer. */
const CONSUMER_MAX = 8_192;
/** Above this total of a node, a consumer that remembers {@link FORMER_MIN} former producers forgets one for each new producer. */
const NODE_MAX = 131_072;
const FORMER_MIN = 64;
/** Time for which this never affects a lost producer, in ms. After a partition, all producers of a consumer are lost, and return with gaps. */
const LOST_KEPT_MS = 3_600_000;

const log = createLog('streams');

/** State of a producer that outlives its subscription. */
interface KnownProducer {
  readonly position: Position;
  /** Its subscription or the consumer's inbox refers to it until all data is read. An empty one takes most of the memory of a producer. */
  source: WeakRef<ProducerInbox> | undefined;
  failedAtMs: number | undefined;
}

/** Shared by all consumers of a node. */
export interface KnownTotal {
  /** Number of producers that they remember. */
  count: number;
  hasAlerted: boolean;
}

interface KnownProducersOptions {
  /** Name of the stream. */
  readonly name: string;
  readonly runtime: Pick<Runtime, 'now'>;
  readonly total: KnownTotal;
  readonly subscribed: ReadonlyMap<PeerId, unknown>;
  readonly createSource: (peer: PeerId) => ProducerInbox;
}

/** The producers to which a consumer has subscribed, in the order of their last subscriptions. */
export class KnownProducers {
  readonly #options: KnownProducersOptions;
  readonly #known = new Map<PeerId, KnownProducer>();

  constructor(options: KnownProducersOptions) {
    this.#options = options;
  }

  /** The producers whose end was not received. */
  get interrupted(): PeerId[] {
    return [...this.#known].flatMap(([peer, { position }]) => (position.isInterrupted ? [peer] : []));
  }

  failedAtMs(peer: PeerId): number | undefined {
    return this.#known.get(peer)?.failedAtMs;
  }

  markFailed(peer: PeerId): void {
    const known = this.#known.get(peer);
    if (known !== undefined) known.failedAtMs = this.#options.runtime.now();
  }

  /** Returns the state with which a new subscription continues. */
  resume(peer: PeerId): { readonly source: ProducerInbox; readonly position: Position } {
    const known = this.#known.get(peer) ?? this.#create(peer);
    this.#known.delete(peer);
    this.#known.set(peer, known);
    const source = known.source?.deref() ?? this.#options.createSource(peer);
    known.source = new WeakRef(source);
    return { source, position: known.position };
  }

  /** Leaves the room of a closed consumer to the others. */
  release(): void {
    this.#options.total.count -= this.#known.size;
  }

  #create(peer: PeerId): KnownProducer {
    const { runtime, total, subscribed } = this.#options;
    const { size } = this.#known;
    if (size >= CONSUMER_MAX) this.#forgetOldest(Number.POSITIVE_INFINITY);
    else if (total.count >= NODE_MAX && size - subscribed.size >= FORMER_MIN)
      this.#forgetOldest(runtime.now() - LOST_KEPT_MS);
    total.count++;
    return { position: new Position(peer), source: undefined, failedAtMs: undefined };
  }

  /** Forgets a producer without a subscription that has closed, or was lost before a monotonic time. */
  #forgetOldest(lostBeforeMs: number): void {
    const { name, total, subscribed } = this.#options;
    const forgotten = forgetOldest(this.#known, ({ position: { isInterrupted }, failedAtMs }, peer) => {
      const isRecent = isInterrupted && failedAtMs !== undefined && failedAtMs >= lostBeforeMs;
      return isRecent || subscribed.has(peer) ? undefined : !isInterrupted;
    });
    if (forgotten === undefined) return;
    total.count--;
    if (!forgotten.position.isInterrupted || total.hasAlerted) return;
    total.hasAlerted = true;
    log.alert(
      'a consumer of "%s" has lost more producers than its node can remember, and reports no gap if the oldest return. Close producers, or give their nodes fixed keys',
      name,
    );
  }
}
