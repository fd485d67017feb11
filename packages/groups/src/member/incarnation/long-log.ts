import { type Runtime, type Timer, toError } from '@mosaik/primitives';
import { type Applier, encodeSkip } from '@mosaik/state-machine/applier';
import type { Replica } from '../../driver/replica.ts';

/** Entries of up to this size are fetched and applied quickly enough. */
const LONG_BYTES_MIN = 128 * 1024;
/** Factor by which a long log exceeds the state. Early snapshots therefore write little compared with the log. */
const STATE_FACTOR = 8;
/** Minimum time for which a log must be long, in ms. A busy group reaches its regular snapshots earlier. */
const DELAY_MS = 10_000;

interface LongLogOptions {
  readonly runtime: Runtime;
  readonly replica: Replica;
  readonly applier: Pick<Applier<unknown, unknown, unknown>, 'estimateBytes'>;
  readonly fail: (error: Error) => void;
}

/**
 * Lets a leader request a snapshot when the entries since the last one are much larger than the state. Each new or restarted member would apply
 * all of them, which takes up to a second even for a map with one key.
 *
 * The request is an entry, so that all members take the snapshot at the same index. See `weightOf`.
 */
export class LongLog {
  readonly #options: LongLogOptions;
  #timer: Timer | undefined;
  /** Size of the entries since the last snapshot, in bytes. */
  #logBytes = 0;
  #isClosed = false;

  constructor(options: LongLogOptions) {
    this.#options = options;
  }

  /** Call it when entries were applied, with the size of those since the last snapshot, and the size of that snapshot. */
  applied(logBytes: number, snapshotBytes: number): void {
    const { runtime, replica } = this.#options;
    this.#logBytes = logBytes;
    if (this.#timer !== undefined || !this.#isLongFor(snapshotBytes)) return;
    if (this.#isClosed || replica.status.role !== 'leader') return;
    // Groups with the same load would otherwise all write their snapshots at once.
    this.#timer = runtime.setTimer(DELAY_MS * (1 + runtime.random()), () => this.#requestSnapshot());
  }

  /** Call it when a snapshot is taken or restored. */
  reset(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.reset();
  }

  #isLongFor(stateBytes: number): boolean {
    return this.#logBytes >= Math.max(LONG_BYTES_MIN, STATE_FACTOR * stateBytes);
  }

  #requestSnapshot(): void {
    const { replica, applier, fail } = this.#options;
    this.#timer = undefined;
    try {
      // The state may have grown since the last snapshot.
      if (replica.isOver || !this.#isLongFor(applier.estimateBytes())) return;
      if (replica.propose([encodeSkip(0)]).ok) replica.poke();
    } catch (thrown) {
      fail(toError(thrown));
    }
  }
}
