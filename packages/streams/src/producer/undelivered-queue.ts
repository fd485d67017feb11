import { type Scope, TurnBudget, yieldNow } from '@mosaik/primitives';
import { datumDecoder, type StreamDefinition } from '../definition.ts';
import type { ProducerMetrics } from '../metrics.ts';
import { safeCall } from '../safe-callback.ts';
import type { BlockDatum } from '../wire/block.ts';
import type { UndeliveredData } from './subscribers/delivery-tracker.ts';

const DATUMS_PER_TURN = 4_096;
/** Above this backlog, reporting does not pause. Otherwise a sender that is faster than the callback would fill the memory. */
const BACKLOG_BYTES_MAX = 32 * 2 ** 20;

interface UndeliveredQueueOptions<In> {
  readonly definition: StreamDefinition<In, unknown>;
  readonly scope: Scope;
  readonly metrics: ProducerMetrics;
  readonly onUndelivered: (datum: In) => void;
}

/**
 * Passes data to `onUndelivered`, in order and in a microtask. Data is found while a consumer is being added or removed, or a block is being
 * dispatched. A callback that sends at that moment would find the producer in an inconsistent state. The queue of a lost consumer can
 * have hundreds of thousands of datums, so they are reported over several turns of the event loop.
 */
export class UndeliveredQueue<In> {
  /** Number of datums that were passed to the callback. */
  count = 0;
  /** Pending while data waits for the callback. */
  reporting: Promise<void> | undefined;
  readonly #options: UndeliveredQueueOptions<In>;
  readonly #waiting: UndeliveredData[] = [];
  readonly #budget: TurnBudget;
  #backlogBytes = 0;

  constructor(options: UndeliveredQueueOptions<In>) {
    this.#options = options;
    this.#budget = new TurnBudget(options.scope.runtime, DATUMS_PER_TURN);
  }

  readonly add = (data: UndeliveredData): void => {
    this.#waiting.push(data);
    this.#backlogBytes += data.blockBytes;
    this.reporting ??= this.#reportAll();
  };

  async #reportAll(): Promise<void> {
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      for (const { datums, blockBytes } of this.#waiting.splice(0)) {
        for (const datum of datums) {
          this.#budget.measure(() => this.#report(datum));
          const pause = this.#budget.spendItems();
          if (pause !== undefined && this.#backlogBytes <= BACKLOG_BYTES_MAX) await pause;
        }
        this.#backlogBytes -= blockBytes;
      }
      // The callback has sent data that is undelivered again. This may repeat until a consumer connects.
      if (this.#waiting.length > 0) await yieldNow(this.#options.scope.runtime);
    }
    this.reporting = undefined;
  }

  #report({ bytes: block, start, end, definitions, trace, records }: BlockDatum): void {
    const { definition, scope, metrics, onUndelivered } = this.#options;
    this.count++;
    metrics.undelivered();
    // The callback may change its datum, and a journal may still have the block.
    const bytes = block.slice(start, end);
    const datum = { bytes, start: 0, end: bytes.length, definitions, trace, records };
    const decode = datumDecoder<In>({ codec: definition.codec, schema: undefined });
    const call = (): void => onUndelivered(decode(datum));
    safeCall(scope, 'onUndelivered', { call, otherwise: undefined });
  }
}
