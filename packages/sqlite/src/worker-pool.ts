import type { SqliteFailure } from './failure.ts';
import { WorkerClient } from './worker-client.ts';

/** Default for the maximum number of workers of a pool. Each costs about 12 MiB. More only help with disks that need long for each of many parallel syncs. */
const WORKERS_MAX = 4;

/** The place of one database at a worker. */
export interface WorkerPlace<W, V, F extends { readonly kind: string }> {
  readonly client: WorkerClient<W, V, F>;
  /** Identifies the database in requests. */
  readonly number: number;
  /** Call this when the database is closed. */
  release(): void;
}

interface PoolWorker<W, V, F extends { readonly kind: string }> {
  readonly client: WorkerClient<W, V, F>;
  /** The paths of its databases, by their numbers. */
  readonly databases: Map<number, string | undefined>;
}

/**
 * Worker threads that the databases of a process share. Each database always uses the same worker. Workers are never ended, because starting and
 * ending many of them occasionally crashes V8 (`jit_page.has_value()`, nodejs/node issue 64500).
 */
export class WorkerPool<W, V, F extends { readonly kind: string } = SqliteFailure> {
  readonly #program: URL;
  readonly #name: string;
  #workers: PoolWorker<W, V, F>[] = [];
  #lastNumber = 0;

  constructor(program: URL, name: string) {
    this.#program = program;
    this.#name = name;
  }

  /**
   * Assigns a database to the worker with the fewest databases. Starts another worker if all have one, and fewer than `maxWorkers` exist.
   *
   * @param path if it is already assigned, the same worker is used. That worker then opens and closes the file one step after the other.
   */
  acquire(maxWorkers: number = WORKERS_MAX, path?: string): WorkerPlace<W, V, F> {
    this.#workers = this.#workers.filter(({ client }) => !client.hasFailed);
    const owner = this.#workers.find(
      ({ databases }) => path !== undefined && databases.values().some((each) => each === path),
    );
    const { client, databases } = owner ?? this.#leastUsed(maxWorkers);
    const number = ++this.#lastNumber;
    databases.set(number, path);
    return { client, number, release: () => void databases.delete(number) };
  }

  #leastUsed(maxWorkers: number): PoolWorker<W, V, F> {
    const [least] = this.#workers.toSorted((a, b) => a.databases.size - b.databases.size);
    if (least !== undefined && (least.databases.size === 0 || this.#workers.length >= maxWorkers))
      return least;
    const worker: PoolWorker<W, V, F> = {
      client: new WorkerClient(this.#program, this.#name),
      databases: new Map(),
    };
    // At the limit of threads, the database shares an existing worker.
    if (worker.client.hasFailed && least !== undefined) return least;
    this.#workers.push(worker);
    return worker;
  }
}
