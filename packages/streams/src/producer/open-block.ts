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
  /** Whether the block should collect more data, because it could not be sent now. */
  readonly shouldWait: () => boolean;
  /** See `SendBudget.pauseOf`. */
  readonly pause: () => Promise<void> | undefined;
  /** Closes the block, if it has data, and passes it on. */
  readonly seal: () => void;
}

/** Decides when a producer seals the block to which it adds data. */
export class OpenBlock {
  readonly #options: OpenBlockOptions;
  #sealing: 'none' | 'scheduled' | 'deferred' = 'none';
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
    if (this.#sealing === 'none') this.#schedule();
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

  /** Call this when the queue of a consumer has become empty. */
  drained(): void {
    if (this.#sealing === 'deferred') this.#schedule();
  }

  #schedule(): void {
    this.#sealing = 'scheduled';
    const { seals } = this.#options;
    if (this.#isBulk || seals.isBusy) this.#sealAfterTurn();
    else seals.soon(() => this.#sealFirst());
  }

  #sealAfterTurn(): void {
    this.#options.seals.afterTurn(() => {
      this.#isBulk = false;
      this.#sealOrDefer();
    });
  }

  #sealFirst(): void {
    if (this.#options.consumers.size <= FEW_CONSUMERS) {
      this.#sealOrDefer();
      return;
    }
    this.#sealAfterTurn();
    this.#options.seal();
  }

  #sealOrDefer(): void {
    this.#sealing = this.#options.shouldWait() ? 'deferred' : 'none';
    if (this.#sealing === 'none') this.#options.seal();
  }
}
