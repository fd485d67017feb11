/** The running workers of a node's queues, including those in spaces. The node closes them before anything that their jobs may use. */
export type Workers = Set<{
  /** The `process` of the writer that has started the worker, which identifies its handle. */
  readonly process: object;
  close(): Promise<void>;
}>;

const workers = new WeakMap<object, Workers>();

/** Returns the workers that use these collections of a node. */
export function workersOf(collections: object): Workers {
  const known = workers.get(collections) ?? new Set();
  workers.set(collections, known);
  return known;
}

/** Closes the workers of a handle, and then calls `close`. Otherwise their jobs would wait until their leases end, and then run again. */
export async function afterWorkers(
  collections: object,
  process: object,
  close: () => Promise<void>,
): Promise<void> {
  const own = [...workersOf(collections)].filter((worker) => worker.process === process);
  if (own.length > 0) await Promise.all(own.map((worker) => worker.close()));
  await close();
}
