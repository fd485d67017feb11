/** A value that criteria can compare with others of its type. */
export type Ordered = number | string | bigint;

/** A closed interval. An undefined end is unbounded. */
export interface Interval {
  readonly low: Ordered | undefined;
  readonly high: Ordered | undefined;
}

/**
 * Items with intervals of one type. Finding those that overlap an interval takes logarithmic time for each result. It is an interval tree
 * (Cormen et al., §14.3) in a sorted array: the middle of each slice is the root of that slice.
 */
export class Intervals<Item> {
  /** Sorted by their low ends. */
  readonly #entries: (Interval & { readonly item: Item })[] = [];
  /** The highest end in the slice of each root. */
  readonly #highest: Interval['high'][] = [];

  add({ low, high }: Interval, item: Item): void {
    const at = this.#entries.findLastIndex((entry) => entry.low === undefined || isBelow(entry.low, low));
    this.#entries.splice(at + 1, 0, { low, high, item });
    this.#update(0, this.#entries.length);
  }

  remove(item: Item): void {
    const at = this.#entries.findIndex((entry) => entry.item === item);
    if (at >= 0) this.#entries.splice(at, 1);
    this.#highest.length = this.#entries.length;
    this.#update(0, this.#entries.length);
  }

  /** Reports the items that overlap an interval. */
  find(interval: Interval, onFound: (item: Item) => void): void {
    this.#find(interval, onFound, 0, this.#entries.length);
  }

  #find(interval: Interval, onFound: (item: Item) => void, first: number, end: number): void {
    for (let start = first; start < end;) {
      const root = (start + end) >>> 1;
      const entry = this.#entries[root];
      if (entry === undefined || isBelow(this.#highest[root], interval.low)) return;
      this.#find(interval, onFound, start, root);
      if (isBelow(interval.high, entry.low)) return;
      if (!isBelow(entry.high, interval.low)) onFound(entry.item);
      start = root + 1;
    }
  }

  /** Computes the highest ends in a slice. Returns its root, or undefined if it is empty. */
  #update(start: number, end: number): number | undefined {
    if (start >= end) return undefined;
    const root = (start + end) >>> 1;
    this.#highest[root] = this.#entries[root]?.high;
    this.#raise(root, this.#update(start, root));
    this.#raise(root, this.#update(root + 1, end));
    return root;
  }

  #raise(root: number, child: number | undefined): void {
    if (child === undefined) return;
    const high = this.#highest[child];
    if (high === undefined || isBelow(this.#highest[root], high)) this.#highest[root] = high;
  }
}

/** False if either end is unbounded. */
function isBelow(value: Ordered | undefined, limit: Ordered | undefined): boolean {
  return value !== undefined && limit !== undefined && value < limit;
}
