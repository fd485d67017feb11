/** Number of deletions after which an empty map is replaced. Old tables keep that many entries, which may hold large messages. */
const DELETIONS_MIN = 16;

/**
 * A `Map` that lives long, for entries that do not, such as pending calls.
 *
 * Deletions make V8 replace the table of a `Map`. If one table has reached the old generation of the heap, all later ones are created there. Each
 * of them keeps its entries alive until a full garbage collection. This class therefore continues with a new `Map` from time to time.
 */
export class InFlightMap<K, V> implements Iterable<[K, V]> {
  #map = new Map<K, V>();
  #deletions = 0;
  /** Number of iterations in progress. They would miss the changes of a new map. */
  #iterations = 0;

  get size(): number {
    return this.#map.size;
  }

  has(key: K): boolean {
    return this.#map.has(key);
  }

  get(key: K): V | undefined {
    return this.#map.get(key);
  }

  set(key: K, value: V): void {
    this.#map.set(key, value);
  }

  /** Takes amortised constant time. */
  delete(key: K): void {
    this.#map.delete(key);
    if (++this.#deletions < DELETIONS_MIN + 8 * this.#map.size || this.#iterations > 0) return;
    this.#deletions = 0;
    this.#map = new Map(this.#map);
  }

  *values(): Generator<V, void, void> {
    for (const [, value] of this) yield value;
  }

  /** Yields the entries in the order of their insertion. Like the iterator of a `Map`, it follows changes. */
  *[Symbol.iterator](): Generator<[K, V], void, void> {
    this.#iterations++;
    try {
      yield* this.#map;
    } finally {
      this.#iterations--;
    }
  }
}

/** A `Set` that lives long, for items that do not. See {@link InFlightMap}. */
export class InFlightSet<T> implements Iterable<T> {
  readonly #items = new InFlightMap<T, T>();

  get size(): number {
    return this.#items.size;
  }

  has(item: T): boolean {
    return this.#items.has(item);
  }

  add(item: T): void {
    this.#items.set(item, item);
  }

  delete(item: T): void {
    this.#items.delete(item);
  }

  [Symbol.iterator](): Generator<T, void, void> {
    return this.#items.values();
  }
}
