import type { Writer } from '@mosaik/collections/extension';
import { requireRoom } from '@mosaik/groups/definitions';
import { onAbort, requireWaitOptions } from '@mosaik/primitives';
import { sizeOfOperation } from './operation-size.ts';

/** Sends commands. */
export type Sender = Pick<Writer, 'run'>;

interface CallOptions {
  readonly signal: AbortSignal | undefined;
  /** The operations that the call keeps in memory while it waits. */
  readonly operations: Parameters<Sender['run']>[0];
}

/**
 * Sends commands in the order of the calls, also if a call takes several commands. The commands that wait for such a call have the same limits
 * as the pending commands of the group.
 */
export class OrderedSender implements Sender {
  readonly #writer: Writer;
  /** Starts the calls that wait, in their order. Invariant: empty unless `#isBlocked`. */
  readonly #waiting = new Set<() => void>();
  #waitingBytes = 0;
  /** Whether a call with several commands is running. */
  #isBlocked = false;

  constructor(writer: Writer) {
    this.#writer = writer;
  }

  run(...command: Parameters<Sender['run']>): ReturnType<Sender['run']> {
    const [operations, options] = command;
    return this.#inTurn(() => this.#writer.run(...command), { signal: options?.signal, operations });
  }

  /** Runs a call that takes several commands. Later calls wait until it has ended, or until the handle is closed. */
  runSeveral<Result>(call: (sender: Sender) => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    const runAlone = async (): Promise<Result> => {
      const { live } = this.#writer;
      // A transaction applies each write at once. A call sends nothing if its signal has fired or its handle is closed.
      if (live === undefined || live.closed.aborted || signal?.aborted === true)
        return await call(this.#writer);
      this.#isBlocked = true;
      const cancel = onAbort(live.closed, () => this.#unblock());
      try {
        return await call(this.#writer);
      } finally {
        cancel();
        this.#unblock();
      }
    };
    return this.#inTurn(runAlone, { signal, operations: [] });
  }

  /** Starts the waiting calls, up to the next one that takes several commands. */
  #unblock(): void {
    this.#isBlocked = false;
    for (const start of this.#waiting) {
      start();
      if (this.#isBlocked) return;
    }
  }

  /** Starts a call after the earlier ones. If its signal fires, it starts at once, so that the writer rejects it. */
  #inTurn<Result>(call: () => Promise<Result>, { signal, operations }: CallOptions): Promise<Result> {
    if (!this.#isBlocked || signal?.aborted === true) return call();
    return new Promise((resolve) => {
      this.#writer.live?.requireOutsideTransaction();
      requireWaitOptions({ signal });
      const pending = { length: this.#waiting.size, waitingBytes: this.#waitingBytes };
      requireRoom(pending, [operations], this.#writer.live?.maxPendingCommands);
      const bytes = operations.reduce((sum, operation) => sum + sizeOfOperation(operation), 0);
      const start = (): void => {
        cancel();
        this.#waiting.delete(start);
        this.#waitingBytes -= bytes;
        resolve(call());
      };
      const cancel = onAbort(signal, start);
      this.#waiting.add(start);
      this.#waitingBytes += bytes;
    });
  }
}
