import type { Runtime } from '@mosaik/primitives';
import type { SealScheduler } from './seal-scheduler.ts';

/**
 * With more consumers, sending a block takes too long to estimate the end of the turn from the time, so it is detected exactly. Otherwise each
 * datum of a busy sender would get a block of its own, and the event loop would not continue for seconds.
 */
const FEW_CONSUMERS = 4;

/** Maximum size of a burst: four datums of 64 KiB. They share a turn of the event loop and a write to the socket, which saves a fifth of the CPU time. */
const BURST_BYTES = 264 * 1024;
/** Time after which a burst ends, in ms. Blocks that take longer to fill gain little from it, and would delay other events. */
const BURST_MS = 0.25;
/**
 * Bursts begin after this number of full blocks that were at most {@link STEADY_MS} apart. A burst is sent at the end of its turn, so it would wait
 * for any other work that the application does between its sends.
 */
const STEADY_BLOCKS = 32;
const STEADY_MS = 2;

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
  /** When these senders were resumed, and the size of their full blocks since then. */
  #burstSinceMs = Number.NEGATIVE_INFINITY;
  #burstBytes = 0;
  /** The value of `SealScheduler.fullBlocks` after the last full block of this producer. */
  #fullBlocks = 0;
  #filledAtMs = Number.NEGATIVE_INFINITY;
  #steadyBlocks = 0;

  constructor(options: OpenBlockOptions) {
    this.#options = options;
  }

  /** Pending from the end of a burst until the next turn of the event loop, so that the network can make progress. */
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

  /** Call this after adding data that has filled the block. `bytes` is the size that counts towards the burst; without it, the burst ends. */
  filled(bytes: number = BURST_BYTES): void {
    const { runtime, seal, pause } = this.#options;
    seal();
    if (this.#continuesBurst(bytes)) return;
    this.#turn ??= new Promise((resolve) =>
      runtime.yieldTo(() => {
        this.#turn = undefined;
        this.#isBulk = true;
        this.#burstSinceMs = runtime.now();
        this.#burstBytes = 0;
        resolve(pause());
      }),
    );
  }

  /** Counts a full block. Returns whether another one of this size may follow in this turn. */
  #continuesBurst(bytes: number): boolean {
    const { runtime, seals } = this.#options;
    const nowMs = runtime.now();
    // The blocks of several busy producers share a turn anyway.
    const isSteady = seals.fullBlocks === this.#fullBlocks && nowMs - this.#filledAtMs < STEADY_MS;
    this.#steadyBlocks = isSteady ? this.#steadyBlocks + 1 : 0;
    this.#fullBlocks = ++seals.fullBlocks;
    this.#filledAtMs = nowMs;
    this.#burstBytes += bytes;
    const hasRoom = this.#burstBytes + bytes <= BURST_BYTES && nowMs - this.#burstSinceMs < BURST_MS;
    return hasRoom && this.#steadyBlocks >= STEADY_BLOCKS;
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
