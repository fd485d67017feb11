import { InFlightMap, type Runtime, type StreamId } from '@mosaik/primitives';

/** Maximum number of stages between a consumer and an application that reads. Stages that wait for each other in a cycle soon exceed it. */
const STAGES_MAX = 16;
/** Time for which an answer is reused, in ms. Thousands of subscriptions may ask in each second. */
const REUSE_MS = 250;

/** A producer whose senders wait for room, or for a flush. */
export interface HeldProducer {
  /** Returns the number of stages between its slow consumers and an application that reads. Infinite if none is known. */
  stagesToReader(nowMs: number): number;
}

/**
 * The producers of a node whose senders wait. A link makes room only after about 1 MB, so a loop that forwards a stream to a slow consumer
 * can wait in one `send` for minutes. The consumers of the node pass on that the data still moves. Otherwise their producers would disconnect them.
 */
export class Downstream {
  /** The waiting producers and flushes, with their streams. */
  readonly held: InFlightMap<HeldProducer, StreamId> = new InFlightMap();
  readonly #runtime: Runtime;
  /** Sorted by the number of stages, which includes this node. */
  #waits: readonly (readonly [stream: StreamId, stages: number])[] = [];
  #untilMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /**
   * Returns the number of stages, including this node, up to an application that reads. Undefined if no sender waits for one.
   *
   * @param consumed The stream of the consumer that asks. Its producer on this node may wait for this very consumer.
   */
  stagesToReader(consumed: StreamId): number | undefined {
    const nowMs = this.#runtime.now();
    if (nowMs >= this.#untilMs) {
      this.#untilMs = nowMs + REUSE_MS;
      this.#waits = Array.from(this.held, ([one, stream]) => [stream, 1 + one.stagesToReader(nowMs)] as const)
        .filter(([, stages]) => stages <= STAGES_MAX)
        .sort((a, b) => a[1] - b[1]);
    }
    return this.#waits.find(([stream]) => stream !== consumed)?.[1];
  }
}
