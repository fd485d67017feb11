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

/**
 * Worker threads that the databases of a process share. Each database always uses the same worker. Workers are never ended, because starting and
 * ending many of them occasionally crashes V8 (`jit_page.has_value()`, nodejs/node issue 64500).
 */
export class WorkerPool<W, V, F extends { readonly kind: string } = SqliteFailure> {
  readonly #program: URL;
  readonly #name: string;
  #workers: { readonly client: WorkerClient<W, V, F>; databases: number }[] = [];
  #lastNumber = 0;

  constructor(program: URL, name: string) {
    this.#program = program;
    this.#name = name;
  }

  /** Assigns a database to the worker with the fewest databases. Starts another worker if all have one, and fewer than `maxWorkers` exist. */
  acquire(maxWorkers: number = WORKERS_MAX): WorkerPlace<W, V, F> {
    this.#workers = this.#workers.filter(({ client }) => !client.hasFailed);
    let [worker] = this.#workers.toSorted((a, b) => a.databases - b.databases);
    if (worker === undefined || (worker.databases > 0 && this.#workers.length < maxWorkers)) {
      worker = { client: new WorkerClient(this.#program, this.#name), databases: 0 };
      this.#workers.push(worker);
    }
    worker.databases++;
    let isHeld = true;
    const release = (): void => {
      if (isHeld) worker.databases--;
      isHeld = false;
    };
    return { client: worker.client, number: ++this.#lastNumber, release };
  }
}
