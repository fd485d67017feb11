import { type Scope, yieldNow } from '@mosaik/primitives';
import { type DatumDecoder, datumDecoder, type StreamDefinition } from '../definition.ts';
import type { ProducerMetrics } from '../metrics.ts';
import { safeCall } from '../safe-callback.ts';
import type { BlockDatum } from '../wire/block.ts';

interface UndeliveredQueueOptions<In> {
  readonly definition: StreamDefinition<In, unknown>;
  readonly scope: Scope;
  readonly metrics: ProducerMetrics;
  readonly onUndelivered: (datum: In) => void;
}

/**
 * Passes data to `onUndelivered`, in order and in a microtask. Data is found while a consumer is being added or removed, or a block is being
 * dispatched. A callback that sends at that moment would find the producer in an inconsistent state.
 *
 * A long queue is not divided over turns. The producer could be closed in between, and the callback could then not send the rest again.
 */
export class UndeliveredQueue<In> {
  /** Number of datums that were passed to the callback. */
  count = 0;
  /** Pending while data waits for the callback. */
  reporting: Promise<void> | undefined;
  readonly #options: UndeliveredQueueOptions<In>;
  readonly #decode: DatumDecoder<In>;
  readonly #waiting: Iterable<BlockDatum>[] = [];

  constructor(options: UndeliveredQueueOptions<In>) {
    this.#options = options;
    this.#decode = datumDecoder<In>({ codec: options.definition.codec, schema: undefined });
  }

  readonly add = (data: Iterable<BlockDatum>): void => {
    this.#waiting.push(data);
    this.reporting ??= this.#reportAll();
  };

  async #reportAll(): Promise<void> {
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      for (const data of this.#waiting.splice(0)) for (const datum of data) this.#report(datum);
      // The callback has sent data that is undelivered again. This may repeat until a consumer connects.
      if (this.#waiting.length > 0) await yieldNow(this.#options.scope.runtime);
    }
    this.reporting = undefined;
  }

  #report(datum: BlockDatum): void {
    const { scope, metrics, onUndelivered } = this.#options;
    this.count++;
    metrics.undelivered();
    // The callback may change its datum, and a journal may still have the block.
    const bytes = datum.bytes.slice(datum.start, datum.end);
    const { definitions, trace, records } = datum;
    const call = (): void =>
      onUndelivered(this.#decode({ bytes, start: 0, end: bytes.length, definitions, trace, records }));
    safeCall(scope, 'onUndelivered', { call, otherwise: undefined });
  }
}
