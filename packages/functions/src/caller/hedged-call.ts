import type { PeerId, Runtime, Timer } from '@mosaik/primitives';
import type { CallError } from '../errors.ts';
import type { CallOutput } from './call-contract.ts';
import type { HedgeDelay } from './hedge-delay.ts';
import type { PendingCall } from './pending-call.ts';

interface HedgedCallOptions {
  readonly runtime: Runtime;
  readonly delay: HedgeDelay;
  /** Starts the call at any handler except one. `spentMs` counts towards its timeout. */
  readonly start: (output: CallOutput, except: PeerId | undefined, spentMs: number) => PendingCall;
  readonly output: CallOutput;
}

/** A call that a second handler also gets if the first one is slow. The first response counts, and the other call is cancelled. */
export class HedgedCall {
  readonly #options: HedgedCallOptions;
  readonly #startedAtMs: number;
  readonly #calls: PendingCall[] = [];
  /** Number of calls that have not failed. */
  #pending = 0;
  /** The first error, or the first one after which the call may have run. */
  #error: CallError | undefined;
  #isOver = false;
  #timer: Timer | undefined;

  constructor(options: HedgedCallOptions) {
    this.#options = options;
    this.#startedAtMs = options.runtime.now();
  }

  get #spentMs(): number {
    return this.#options.runtime.now() - this.#startedAtMs;
  }

  start(): void {
    this.#start(undefined);
  }

  #hedgeLater(waitMs: number): void {
    if (!this.#isOver) this.#timer = this.#options.runtime.setTimer(waitMs, () => this.#hedge());
  }

  #hedge(): void {
    const leftMs = this.#options.delay.ms - this.#spentMs;
    try {
      // The delay may shrink again, so the call checks it whenever its age has doubled.
      if (leftMs >= 1) this.#hedgeLater(Math.min(leftMs, this.#spentMs));
      else this.#start(this.#calls[0]?.handler);
    } catch {
      // This node has too many pending calls. The first call continues.
      this.#pending--;
    }
  }

  #start(except: PeerId | undefined): void {
    this.#pending++;
    const answered = (): void => {
      if (except === undefined) this.#options.delay.answered(this.#spentMs);
    };
    const output: CallOutput = {
      // Thousands of calls may wait for a handler to restart, so they have no timer until then.
      onHandler: () => {
        if (this.#timer === undefined) this.#hedgeLater(this.#options.delay.minMs);
      },
      onResponse: (...response) => {
        answered();
        this.#end(() => this.#options.output.onResponse(...response));
      },
      onError: (error) => {
        if (error instanceof Promise) answered();
        this.#onError(error, except === undefined);
      },
    };
    this.#calls.push(this.#options.start(output, except, this.#spentMs));
  }

  #onError(error: CallError | Promise<Error>, isFirst: boolean): void {
    this.#pending--;
    // A promise is an error that the function declares, which counts as a response.
    const isResponse = error instanceof Promise;
    if (!isResponse && (this.#error === undefined || this.#error.outcome === 'notStarted'))
      this.#error = error;
    const reported = isResponse ? error : (this.#error as CallError);
    // The second call may still wait for another handler, which may not exist.
    const last = this.#calls.at(-1);
    const isOnlyWaiting = isFirst && (last?.handler === undefined || last.obstacle !== undefined);
    if (isResponse || this.#pending === 0 || isOnlyWaiting)
      this.#end(() => this.#options.output.onError(reported));
  }

  #end(report: () => void): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#timer?.cancel();
    for (const call of this.#calls) call.cancel();
    report();
  }
}
