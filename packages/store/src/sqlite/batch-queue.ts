import type { Trimmed, TrimRequest } from './messages.ts';

/** Maximum number of logs that one transaction trims. Appended blocks wait for it. */
const BATCH_LOGS_MAX = 128;

interface PendingTrim extends PromiseWithResolvers<Trimmed> {
  readonly request: TrimRequest;
}

type WriteTrims = (requests: readonly TrimRequest[]) => Promise<readonly Trimmed[]>;

/** Combines the trims that arrive while another one is written. With an fsync each, a thousand logs would delay all appended blocks. */
export class TrimQueue {
  readonly #write: WriteTrims;
  readonly #waiting: PendingTrim[] = [];
  #isWriting = false;

  constructor(write: WriteTrims) {
    this.#write = write;
  }

  /** Resolves when the new start of the log is durable. */
  trim(request: TrimRequest): Promise<Trimmed> {
    const pending = { request, ...Promise.withResolvers<Trimmed>() };
    this.#waiting.push(pending);
    if (!this.#isWriting) void this.#writeAll();
    return pending.promise;
  }

  async #writeAll(): Promise<void> {
    this.#isWriting = true;
    while (this.#waiting.length > 0) await this.#writeBatch(this.#waiting.splice(0, BATCH_LOGS_MAX));
    this.#isWriting = false;
  }

  async #writeBatch(batch: readonly PendingTrim[]): Promise<void> {
    try {
      const results = await this.#write(batch.map(({ request }) => request));
      for (const [index, { resolve }] of batch.entries()) resolve(results[index] as Trimmed);
    } catch (thrown) {
      if (batch.length === 1) batch[0]?.reject(thrown);
      // A damaged log must not prevent trimming the others.
      else for (const pending of batch) await this.#writeBatch([pending]);
    }
  }
}
