import type { Runtime } from '@mosaik/primitives';
import type { SealScheduler } from './seal-scheduler.ts';

/**
 * With more consumers, sending a block takes too long to estimate the end of the turn from the time, so it is detected exactly. Otherwise each
 * datum of a busy sender would get a block of its own, and the event loop would not continue for seconds.
 */
const FEW_CONSUMERS = 4;

interface OpenBlockOptions {
  readonly runtime: Runtime;
  readonly seals: SealScheduler;
  readonly consumers: { readonly size: number };
  /** See `SendBudget.pauseOf`. */
  readonly pause: () => Promise<void> | undefined;
  /** Closes the block, if it has data, and passes it on. */
  readonly seal: () => void;
}

/** Decides when a producer seals the block to which it adds data. */
export class OpenBlock {
  readonly #options: OpenBlockOptions;
  #isSealPending = false;
  #turn: Promise<void> | undefined;
  /** The current turn began by resuming senders that waited after a full block. More data will follow their first datum. */
  #isBulk = false;

  constructor(options: OpenBlockOptions) {
    this.#options = options;
  }

  /** Pending from a full block until the next turn of the event loop, so that the network can make progress. */
  get nextTurn(): Promise<void> | undefined {
    return this.#turn;
  }

  /** Call this after adding data that has not filled the block. */
  added(): void {
    if (this.#isSealPending) return;
    this.#isSealPending = true;
    const { seals } = this.#options;
    if (this.#isBulk || seals.isBusy) this.#sealAfterTurn();
    else seals.soon(() => this.#sealFirst());
  }

  /** Call this after adding data that has filled the block. */
  filled(): void {
    this.#options.seal();
    this.#turn ??= new Promise((resolve) =>
      this.#options.runtime.yieldTo(() => {
        this.#turn = undefined;
        this.#isBulk = true;
        resolve(this.#options.pause());
      }),
    );
  }

  #sealAfterTurn(): void {
    this.#options.seals.afterTurn(() => {
      this.#isSealPending = false;
      this.#isBulk = false;
      this.#options.seal();
    });
  }

  #sealFirst(): void {
    if (this.#options.consumers.size > FEW_CONSUMERS) this.#sealAfterTurn();
    else this.#isSealPending = false;
    this.#options.seal();
  }
}
