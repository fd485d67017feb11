import type { Equality, IndexKey, Range } from './filter.ts';
import { type Interval, Intervals, type Ordered } from './intervals.ts';

/** Number of values of a datum after which a lookup of ranges gives up. Criteria stop at the first match, and must not be charged for the rest. */
const RANGE_VALUES_MAX = 8;
const UNBOUNDED: Interval = { low: undefined, high: undefined };

/** Finds the items whose keys a datum may fulfil. All keys are for the same field, and have the same {@link lookupName}. */
export interface Lookup<Item, Key extends IndexKey = IndexKey> {
  /** Returns the number of items that compete with a key for the same data. */
  count(key: Key): number;
  add(key: Key, item: Item): void;
  remove(key: Key, item: Item): void;
  /** Records a value that the current datum has in the field. Returns true if further values make no difference. */
  visit(value: unknown): boolean;
  /** Reports the items for the recorded values, and forgets the values. An item may occur several times. */
  take(onFound: (item: Item) => void): void;
}

export function lookupName(key: IndexKey): string {
  return `${'values' in key ? 'value' : key.type} ${key.field}`;
}

export function createLookup<Item>(key: IndexKey): Lookup<Item> {
  return 'values' in key ? new ValueLookup() : new RangeLookup(key.type);
}

/** The items for one value. */
interface ValueEntry<Item> {
  readonly items: readonly Item[];
  /** Whether the current datum has the value. A list may repeat it thousands of times. */
  isVisited: boolean;
}

class ValueLookup<Item> implements Lookup<Item, Equality> {
  readonly #byValue = new Map<unknown, ValueEntry<Item>>();
  /** The entries for the recorded values. */
  readonly #visited: ValueEntry<Item>[] = [];

  count({ values }: Equality): number {
    return values.values().reduce((sum: number, value) => sum + this.#itemsOf(value).length, 0);
  }

  add({ values }: Equality, item: Item): void {
    for (const value of values)
      this.#byValue.set(value, { items: [...this.#itemsOf(value), item], isVisited: false });
  }

  remove({ values }: Equality, item: Item): void {
    for (const value of values) {
      const items = this.#itemsOf(value).filter((other) => other !== item);
      if (items.length > 0) this.#byValue.set(value, { items, isVisited: false });
      else this.#byValue.delete(value);
    }
  }

  visit(value: unknown): boolean {
    const entry = this.#byValue.get(value);
    if (entry === undefined || entry.isVisited) return false;
    entry.isVisited = true;
    return this.#visited.push(entry) === this.#byValue.size;
  }

  take(onFound: (item: Item) => void): void {
    for (let entry = this.#visited.pop(); entry !== undefined; entry = this.#visited.pop()) {
      entry.isVisited = false;
      for (const item of entry.items) onFound(item);
    }
  }

  #itemsOf(value: unknown): readonly Item[] {
    return this.#byValue.get(value)?.items ?? [];
  }
}

/** Different items of a list may fulfil the two ends of a range. The lookup therefore uses the interval that contains all values of a datum. */
class RangeLookup<Item> implements Lookup<Item, Range> {
  readonly #type: Range['type'];
  readonly #intervals = new Intervals<Item>();
  #low: Ordered | undefined;
  #high: Ordered | undefined;
  #values = 0;

  constructor(type: Range['type']) {
    this.#type = type;
  }

  count({ low, high }: Range): number {
    let count = 0;
    this.#intervals.find({ low, high }, () => count++);
    return count;
  }

  add(range: Range, item: Item): void {
    this.#intervals.add(range, item);
  }

  remove(_: Range, item: Item): void {
    this.#intervals.remove(item);
  }

  visit(value: unknown): boolean {
    if (++this.#values > RANGE_VALUES_MAX) return true;
    if (typeof value !== this.#type || Number.isNaN(value)) return false;
    const ordered = value as Ordered;
    if (this.#low === undefined || ordered < this.#low) this.#low = ordered;
    if (this.#high === undefined || ordered > this.#high) this.#high = ordered;
    return false;
  }

  take(onFound: (item: Item) => void): void {
    const isIncomplete = this.#values > RANGE_VALUES_MAX;
    this.#values = 0;
    if (this.#low === undefined && !isIncomplete) return;
    const interval = isIncomplete ? UNBOUNDED : { low: this.#low, high: this.#high };
    this.#low = undefined;
    this.#high = undefined;
    this.#intervals.find(interval, onFound);
  }
}
