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
  /** Sorted by their low ends, and then by their high ends. No two have the same interval. */
  readonly #entries: (Interval & { readonly item: Item })[] = [];
  /** The highest end in the slice of each root. Empty after a change, until the next search. */
  readonly #highest: Interval['high'][] = [];

  /** Returns the item with exactly this interval. */
  get(interval: Interval): Item | undefined {
    const entry = this.#entries[this.#indexFor(interval)];
    return entry?.low === interval.low && entry?.high === interval.high ? entry?.item : undefined;
  }

  /** Adds an item for an interval that has none. */
  add({ low, high }: Interval, item: Item): void {
    this.#entries.splice(this.#indexFor({ low, high }), 0, { low, high, item });
    this.#highest.length = 0;
  }

  /** Removes the item of an interval that has one. */
  remove(interval: Interval): void {
    this.#entries.splice(this.#indexFor(interval), 1);
    this.#highest.length = 0;
  }

  /** Reports the items that overlap an interval. */
  find(interval: Interval, onFound: (item: Item) => void): void {
    if (this.#highest.length === 0) {
      this.#highest.length = this.#entries.length;
      this.#update(0, this.#entries.length);
    }
    this.#find(interval, onFound, 0, this.#entries.length);
  }

  /** Returns the number of entries that precede an interval. */
  #indexFor({ low, high }: Interval): number {
    let [start, end] = [0, this.#entries.length];
    while (start < end) {
      const middle = (start + end) >>> 1;
      const entry = this.#entries[middle] as Interval;
      if (entry.low === low ? precedes(entry.high, high) : precedes(entry.low, low)) start = middle + 1;
      else end = middle;
    }
    return start;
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

/** Orders the ends of intervals. An unbounded one comes first. */
function precedes(end: Ordered | undefined, other: Ordered | undefined): boolean {
  return other !== undefined && (end === undefined || end < other);
}
