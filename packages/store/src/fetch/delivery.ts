import { invariant } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { RetainedBlock } from '../log/log-storage.ts';
import { Pace } from './pace.ts';
import type { Sink } from './sink.ts';
import type { LogSourceOptions } from './source-options.ts';

/**
 * Passes the data of one log to a sink, once and in order.
 *
 * Invariant: everything below `position` was delivered to the sink or reported to it as a gap.
 */
export class Delivery {
  readonly pace: Pace;
  position: Sequence;
  /** Time of the block that ends at `position`, if it is known. */
  lastMs: number | undefined;
  /** Whether any data was delivered. */
  hasMoved = false;
  isCaughtUp: boolean;
  readonly #sink: Sink;

  constructor({ sink, start, lastMs, isCaughtUp = false, scope }: LogSourceOptions) {
    this.pace = new Pace(scope.runtime);
    this.position = start;
    this.lastMs = lastMs;
    this.isCaughtUp = isCaughtUp;
    this.#sink = sink;
  }

  /** Whether a block contains the last delivered datum with another time. It then belongs to another version of the log. */
  contradicts({ first, next, timeMs }: RetainedBlock): boolean {
    return first < this.position && this.position <= next && timeMs !== (this.lastMs ?? timeMs);
  }

  /** Delivers the part of a block that has not come from another replica. Returns a promise while the sink is full. */
  block(block: RetainedBlock): Promise<undefined> | undefined {
    const from = this.position;
    if (block.next <= from) return undefined;
    invariant(block.first <= from, 'a block continues the data before it');
    this.position = block.next;
    this.lastMs = block.timeMs;
    this.hasMoved = true;
    const accepted = this.#sink.deliver(block, from);
    return accepted && this.pace.waitForSink(accepted);
  }

  /** Reports the data below `to` as missing. */
  async gap(to: Sequence): Promise<void> {
    const from = this.position;
    this.position = to;
    this.lastMs = undefined;
    await this.#sink.gap(from, to);
  }

  /** Reports that the rest of the log is missing, if there is any. */
  async finalGap(): Promise<void> {
    await this.#sink.gap(this.position, undefined);
    await this.caughtUp();
  }

  /** May be called repeatedly. */
  async caughtUp(): Promise<void> {
    if (this.isCaughtUp) return;
    this.isCaughtUp = true;
    await this.#sink.caughtUp();
  }
}
