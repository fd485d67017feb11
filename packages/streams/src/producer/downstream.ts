import type { Runtime } from '@mosaik/primitives';

/** Maximum number of stages between a consumer and an application that reads. Stages that wait for each other in a cycle soon exceed it. */
const STAGES_MAX = 16;
/** Time for which an answer is reused, in ms. Thousands of subscriptions may ask in each second. */
const REUSE_MS = 250;

/** A producer whose senders wait for room. */
export interface HeldProducer {
  /** Returns the number of stages between its slow consumers and an application that reads. Infinite if none is known. */
  stagesToReader(nowMs: number): number;
}

/**
 * The producers of a node whose senders wait. A link makes room only after about 1 MB, so a loop that forwards a stream to a slow consumer
 * can wait in one `send` for minutes. The consumers of the node pass on that the data still moves. Otherwise their producers would disconnect them.
 */
export class Downstream {
  readonly held: Set<HeldProducer> = new Set();
  readonly #runtime: Runtime;
  #stages = 0;
  #untilMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Returns the number of stages, including this node, up to an application that reads. Undefined if no sender waits for one. */
  stagesToReader(): number | undefined {
    const nowMs = this.#runtime.now();
    if (nowMs >= this.#untilMs) {
      this.#untilMs = nowMs + REUSE_MS;
      this.#stages =
        1 + this.held.values().reduce((least, one) => Math.min(least, one.stagesToReader(nowMs)), Infinity);
    }
    return this.#stages <= STAGES_MAX ? this.#stages : undefined;
  }
}
