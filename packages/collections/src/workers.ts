/** The running workers of a node's queues, including those in spaces. The node closes them before anything that their jobs may use. */
export type Workers = Set<{ close(): Promise<void> }>;

const workers = new WeakMap<object, Workers>();

/** Returns the workers that use these collections of a node. */
export function workersOf(collections: object): Workers {
  const known = workers.get(collections) ?? new Set();
  workers.set(collections, known);
  return known;
}
