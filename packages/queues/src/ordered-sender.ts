import type { Writer } from '@mosaik/collections/extension';
import { onAbort } from '@mosaik/primitives';

/** Sends commands. */
export type Sender = Pick<Writer, 'run'>;

/** Sends commands in the order of the calls, also if a call takes several commands. */
export class OrderedSender implements Sender {
  readonly #writer: Writer;
  /** Starts the calls that wait, in their order. Undefined unless a call with several commands is running. */
  #waiting: Set<() => void> | undefined;

  constructor(writer: Writer) {
    this.#writer = writer;
  }

  run(...command: Parameters<Sender['run']>): ReturnType<Sender['run']> {
    return this.#inTurn(() => this.#writer.run(...command), command[1]?.signal);
  }

  /** Runs a call that takes several commands. Later calls wait until it has ended. */
  runSeveral<Result>(call: (sender: Sender) => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    return this.#inTurn(async () => {
      // A transaction applies each write at once. A call whose signal has fired sends nothing.
      if (this.#writer.live === undefined || signal?.aborted === true) return await call(this.#writer);
      const waiting = new Set<() => void>();
      this.#waiting = waiting;
      try {
        return await call(this.#writer);
      } finally {
        this.#waiting = undefined;
        for (const start of waiting) start();
      }
    }, signal);
  }

  /** Starts a call after the earlier ones. If its signal fires, it starts at once, so that the writer rejects it. */
  #inTurn<Result>(call: () => Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
    const waiting = this.#waiting;
    if (waiting === undefined || signal?.aborted === true) return call();
    return new Promise((resolve) => {
      const start = (): void => {
        cancel();
        waiting.delete(start);
        resolve(this.#inTurn(call, signal));
      };
      const cancel = onAbort(signal, start);
      waiting.add(start);
    });
  }
}
