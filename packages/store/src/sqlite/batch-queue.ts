/** Maximum number of requests in one transaction. Appended blocks wait for it. */
const BATCH_REQUESTS_MAX = 128;

interface PendingRequest<Request, Result> extends PromiseWithResolvers<Result> {
  readonly request: Request;
  readonly share: number;
}

/** Writes all requests or none of them, and returns their results in order. */
type WriteBatch<Request, Result> = (requests: readonly Request[]) => Promise<readonly Result[]>;

/** Combines the requests that arrive while another one is written. With an fsync each, a thousand logs would delay all appended blocks. */
export class BatchQueue<Request, Result> {
  readonly #write: WriteBatch<Request, Result>;
  readonly #waiting: PendingRequest<Request, Result>[] = [];
  #writing: Promise<void> | undefined;

  constructor(write: WriteBatch<Request, Result>) {
    this.#write = write;
  }

  /** Resolves when no request waits. */
  get drained(): Promise<void> | undefined {
    return this.#writing;
  }

  /** Resolves when the request is durable. It takes `share` of a batch, and is written alone with 1 or more. */
  add(request: Request, share = 0): Promise<Result> {
    const pending = {
      request,
      share: Math.max(share, 1 / BATCH_REQUESTS_MAX),
      ...Promise.withResolvers<Result>(),
    };
    this.#waiting.push(pending);
    this.#writing ??= this.#writeAll();
    return pending.promise;
  }

  async #writeAll(): Promise<void> {
    while (this.#waiting.length > 0) await this.#writeBatch(this.#take());
    this.#writing = undefined;
  }

  #take(): PendingRequest<Request, Result>[] {
    let [count, total] = [0, 0];
    for (const { share } of this.#waiting) {
      total += share;
      if (count > 0 && total > 1) break;
      count++;
    }
    return this.#waiting.splice(0, count);
  }

  async #writeBatch(batch: readonly PendingRequest<Request, Result>[]): Promise<void> {
    try {
      const results = await this.#write(batch.map(({ request }) => request));
      for (const [index, { resolve }] of batch.entries()) resolve(results[index] as Result);
    } catch (thrown) {
      if (batch.length === 1) batch[0]?.reject(thrown);
      // One damaged log must not make the other requests fail.
      else for (const pending of batch) await this.#writeBatch([pending]);
    }
  }
}
