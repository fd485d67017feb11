interface Worker {
  close(): Promise<void>;
  /** See {@link Workers.prepareReturn}. */
  prepareReturn(): () => Promise<void>;
}

/** The running workers of a node's queues, including those in spaces. */
interface NodeWorkers {
  readonly all: Set<Worker>;
  /** Number of running calls of {@link closeWorkers}. */
  closing: number;
}

const workers = new WeakMap<object, NodeWorkers>();

function workersOf(collections: object): NodeWorkers {
  const known = workers.get(collections) ?? { all: new Set(), closing: 0 };
  workers.set(collections, known);
  return known;
}

/** Closes all workers of a node, and refuses new ones in the meantime. The node calls it before it closes anything that their jobs may use. */
export async function closeWorkers(collections: object): Promise<void> {
  const ofNode = workersOf(collections);
  ofNode.closing++;
  try {
    await Promise.all([...ofNode.all].map((worker) => worker.close()));
  } finally {
    ofNode.closing--;
  }
}

/** The running workers of one handle. */
export class Workers {
  readonly #ofNode: NodeWorkers;
  /** Most handles have none. */
  #own: Set<Worker> | undefined;
  #isClosing = false;

  constructor(collections: object) {
    this.#ofNode = workersOf(collections);
  }

  /** Whether no further worker may start. */
  get isClosing(): boolean {
    return this.#isClosing || this.#ofNode.closing > 0;
  }

  add(worker: Worker): void {
    this.#own ??= new Set();
    for (const set of [this.#own, this.#ofNode.all]) set.add(worker);
  }

  delete(worker: Worker): void {
    for (const set of [this.#own, this.#ofNode.all]) set?.delete(worker);
  }

  /**
   * Call this right before the handle is closed while workers may run. Returns a function that gives back the jobs that they have not started, which would
   * otherwise wait for the leases. Call it after the workers have been removed, so that they do not pass these jobs to each other.
   */
  prepareReturn(): (() => Promise<unknown>) | undefined {
    if (!this.#own?.size) return undefined;
    const returns = [...this.#own].map((worker) => worker.prepareReturn());
    return () => Promise.all(returns.map((returnJobs) => returnJobs()));
  }

  /** Closes the workers, and then their handle. Otherwise their jobs would wait until their leases end, and then run again. */
  async closeBefore(closeHandle: () => Promise<void>): Promise<void> {
    this.#isClosing = true;
    if (this.#own?.size) await Promise.all([...this.#own].map((worker) => worker.close()));
    await closeHandle();
  }
}
