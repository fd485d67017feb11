/**
 * Approximate number of values in a piece, which takes up to 10 ms to check and encode. A string counts as one more value for each
 * 64 characters, and a byte array for each KiB.
 */
export const PIECE_VALUES = 20_000;
/** Maximum nesting of a state. */
export const DEPTH_MAX = 512;
/** Number of keys from which the keys of an object are listed only once. */
const MANY_KEYS = 1_000;

export type Container = Record<string, unknown> | unknown[] | Map<unknown, unknown> | Set<unknown>;

export function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}

/** Estimates the sizes of the parts of a state. The state must not change while a counter is used. */
export class ValueCounter {
  /** V8 sorts all keys of an object before it returns the first one. This takes 30 ms for 100,000 keys. */
  readonly #keys = new Map<object, readonly string[]>();

  /** Returns the keys of an object, including those that are not enumerable. */
  keysOf(object: object): readonly string[] {
    const keys =
      (this.#keys.size > 0 ? this.#keys.get(object) : undefined) ?? Object.getOwnPropertyNames(object);
    if (keys.length >= MANY_KEYS) this.#keys.set(object, keys);
    return keys;
  }

  /** Whether a value is so large that it is encoded in pieces. */
  isLarge(value: unknown): boolean {
    return this.budgetAfter(value, PIECE_VALUES) <= 0;
  }

  /** Subtracts the number of values in `value` from a budget. Stops early with 0 or less when nothing is left of it. */
  budgetAfter(value: unknown, budget: number, depth = 0): number {
    if (typeof value === 'string') return budget - 1 - value.length / 64;
    if (ArrayBuffer.isView(value)) return budget - 1 - value.byteLength / 1024;
    // The check of the content rejects deeper values, such as a state that contains itself.
    if (!isContainer(value) || depth > DEPTH_MAX) return budget - 1;
    if (value instanceof Map)
      return this.#budgetAfterAll(
        value.values(),
        this.#budgetAfterAll(value.keys(), budget - 1, depth),
        depth,
      );
    if (Array.isArray(value) || value instanceof Set) return this.#budgetAfterAll(value, budget - 1, depth);
    let left = budget - 1;
    for (const key of this.keysOf(value)) {
      left = this.budgetAfter(value[key], left, depth + 1);
      if (left <= 0) break;
    }
    return left;
  }

  #budgetAfterAll(items: Iterable<unknown>, budget: number, depth: number): number {
    let left = budget;
    if (left <= 0) return left;
    for (const item of items) {
      left = this.budgetAfter(item, left, depth + 1);
      if (left <= 0) break;
    }
    return left;
  }
}
