import { IndexedQueue, type Runtime } from '@mosaik/primitives';

/** Blocks sealed within this time belong to the same turn of the event loop. The sender of a link uses the same rule. */
const SAME_TURN_MS = 0.05;
/** Maximum number of blocks that a synchronous burst of sends seals before the end of its turn. */
const BLOCKS_AT_ONCE = 16;
/** Maximum number of blocks that are sealed at the end of a turn. Sending one takes about 20 µs. */
const BLOCKS_PER_TURN = 128;
/** Time after which the remaining blocks wait for the next turn, in ms. Blocks with many consumers take longer. */
const TURN_MS = 5;

/**
 * Decides when the producers of a node seal blocks that are not full. The first data of a turn of the event loop is sent at once. Further
 * data is collected until the end of the turn, or until a later one if many blocks wait.
 *
 * All producers share it. A loop that sends to ten streams in turn reaches each of them so rarely that each datum would get its own block.
 */
export class SealScheduler {
  /** Number of blocks that the producers have filled so far. */
  fullBlocks = 0;
  readonly #runtime: Runtime;
  readonly #waiting = new IndexedQueue<() => void>();
  #isScheduled = false;
  /** Number of blocks that wait for their microtask. */
  #immediate = 0;
  #sealedAtMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Whether the node has probably sent data in this turn already. */
  get isBusy(): boolean {
    if (this.#isScheduled || this.#immediate >= BLOCKS_AT_ONCE) return true;
    return this.#runtime.now() - this.#sealedAtMs < SAME_TURN_MS;
  }

  /** Records that a block was sealed and passed on. */
  sealed(): void {
    this.#sealedAtMs = this.#runtime.now();
  }

  /** Calls `seal` in a microtask. */
  soon(seal: () => void): void {
    this.#immediate++;
    queueMicrotask(() => {
      this.#immediate--;
      seal();
    });
  }

  /** Calls `seal` at the end of this turn or a later one. */
  afterTurn(seal: () => void): void {
    this.#waiting.push(seal);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length === 0) return;
    this.#isScheduled = true;
    this.#runtime.yieldTo(() => {
      try {
        this.#sealSlice();
      } finally {
        this.#isScheduled = false;
        this.#schedule();
      }
    });
  }

  #sealSlice(): void {
    const endMs = this.#runtime.now() + TURN_MS;
    let left = Math.min(this.#waiting.length, BLOCKS_PER_TURN);
    do this.#waiting.shift()?.();
    while (--left > 0 && this.#sealedAtMs < endMs);
  }
}
