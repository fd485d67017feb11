/** The main thread's side of a worker. Sends operations in order and waits for their results. */
import { isBuiltin } from 'node:module';
import { Worker } from 'node:worker_threads';
import { InFlightMap, toError, UnsupportedRuntimeError } from '@mosaik/primitives';
import { describe, type SqliteFailure } from './failure.ts';
import type { Reply, RequestMessage, WorkerRequest } from './worker-server.ts';

const RAISE_THREADS =
  'Raise the limit of threads (ulimit -u, TasksMax of systemd, or the PID limit of the container)';

interface PendingRequest<V, F> {
  resolve(value: V): void;
  reject(error: Error): void;
  toError(failure: F | SqliteFailure): Error;
}

/** Options of {@link WorkerClient.send}. */
interface SendOptions<F> {
  /** Creates the error for the caller. */
  toError(failure: F | SqliteFailure): Error;
  /** Buffers to transfer. They must not be used afterwards. */
  readonly transfer?: readonly ArrayBuffer[] | undefined;
}

/**
 * URL of a worker's program: a path relative to the calling module, without its extension. In published packages, the build replaces the
 * call by a URL that contains the program (`tools/build/workers.ts`), so that users can bundle them.
 */
export function programBeside(importMetaUrl: string, path: string): URL {
  return new URL(`${path}.ts`, importMetaUrl);
}

/** A worker thread that processes operations of type W and returns results of type V or failures of type F. */
export class WorkerClient<W, V, F extends { readonly kind: string } = SqliteFailure> {
  /** Undefined if the thread could not start. */
  readonly #worker: Worker | undefined;
  readonly #waiting = new InFlightMap<number, PendingRequest<V, F>>();
  #outbox: WorkerRequest<W>[] = [];
  #transfers: ArrayBuffer[] = [];
  #lastId = 0;
  #failure: SqliteFailure | undefined;

  /** @throws {UnsupportedRuntimeError} when this runtime has no SQLite. */
  constructor(program: URL, name: string) {
    if (!isBuiltin('node:sqlite'))
      throw new UnsupportedRuntimeError(
        'storage in SQLite needs the module node:sqlite, which this runtime does not have. Use Node 26 or newer, or storage in memory',
      );
    try {
      // Do not inherit the flags of the process: those for its own input (`--input-type`) make a worker with a file fail.
      this.#worker = new Worker(program, { name, execArgv: [] });
    } catch (thrown) {
      const { code, message }: Error & { code?: string } = toError(thrown);
      if (code !== 'ERR_WORKER_INIT_FAILED') throw thrown;
      this.#end(`no thread can be started (${message}). ${RAISE_THREADS}`);
      return;
    }
    // `node --watch` and modules that users preload into all threads post messages of their own, which are not lists of replies.
    this.#worker.on('message', (message: unknown) => {
      if (Array.isArray(message)) this.#settle(message as readonly Reply<V, F>[]);
    });
    this.#worker.on('error', (thrown) => this.#end(`the worker failed: ${describe(toError(thrown))}`));
    this.#worker.on('exit', () => this.#end('the worker has ended'));
    // The worker keeps the process alive only while operations are pending.
    this.#worker.unref();
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** Sends an operation. Operations that are sent in one turn of the event loop form one message. */
  send(work: W, { toError, transfer = [] }: SendOptions<F>): Promise<V> {
    if (this.#failure !== undefined) return Promise.reject(toError(this.#failure));
    const id = ++this.#lastId;
    const { promise, resolve, reject } = Promise.withResolvers<V>();
    if (this.#waiting.size === 0) this.#worker?.ref();
    this.#waiting.set(id, { resolve, reject, toError });
    if (this.#outbox.length === 0) queueMicrotask(() => this.#flush());
    this.#outbox.push({ id, work });
    this.#transfers.push(...transfer);
    return promise;
  }

  /** Ends the thread. Pending operations fail. */
  async end(): Promise<void> {
    await this.#worker?.terminate();
  }

  #flush(): void {
    const [requests, transfers] = [this.#outbox, this.#transfers];
    this.#outbox = [];
    this.#transfers = [];
    this.#worker?.postMessage(new Set(requests) satisfies RequestMessage<W>, transfers);
  }

  #settle(replies: readonly Reply<V, F>[]): void {
    for (const reply of replies) {
      const waiting = this.#waiting.get(reply.id);
      this.#waiting.delete(reply.id);
      if ('value' in reply) waiting?.resolve(reply.value);
      else waiting?.reject(waiting.toError(reply.failure));
    }
    if (this.#waiting.size === 0) this.#worker?.unref();
  }

  #end(detail: string): void {
    this.#failure ??= { kind: 'io', detail };
    for (const [id, { reject, toError }] of this.#waiting) {
      this.#waiting.delete(id);
      reject(toError(this.#failure));
    }
  }
}
