interface Worker {
  close(): Promise<void>;
}

const workers = new WeakMap<object, Set<Worker>>();

/** Returns the running workers of a node's queues, including those in spaces. The node closes them before anything that their jobs may use. */
export function workersOf(collections: object): Set<Worker> {
  const known = workers.get(collections) ?? new Set();
  workers.set(collections, known);
  return known;
}

/** The running workers of one handle. */
export class Workers {
  readonly #ofNode: Set<Worker>;
  /** Most handles have none. */
  #own: Set<Worker> | undefined;
  #isClosing = false;

  constructor(collections: object) {
    this.#ofNode = workersOf(collections);
  }

  /** Whether no further worker may start. */
  get isClosing(): boolean {
    return this.#isClosing;
  }

  add(worker: Worker): void {
    this.#own ??= new Set();
    for (const set of [this.#own, this.#ofNode]) set.add(worker);
  }

  delete(worker: Worker): void {
    for (const set of [this.#own, this.#ofNode]) set?.delete(worker);
  }

  /** Closes the workers, and then their handle. Otherwise their jobs would wait until their leases end, and then run again. */
  async closeBefore(closeHandle: () => Promise<void>): Promise<void> {
    this.#isClosing = true;
    if (this.#own?.size) await Promise.all([...this.#own].map((worker) => worker.close()));
    await closeHandle();
  }
}
