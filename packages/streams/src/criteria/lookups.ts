import type { Equality, IndexKey, Range } from './filter.ts';
import { Intervals, type Ordered } from './intervals.ts';

/** Finds the items whose keys a datum may fulfil. All keys are for the same field, and have the same {@link lookupName}. */
export interface Lookup<Item, Key extends IndexKey = IndexKey> {
  /** Returns the number of items that compete with a key for the same data. */
  count(key: Key): number;
  add(key: Key, item: Item): void;
  remove(key: Key, item: Item): void;
  /** Records a value that the current datum has in the field. */
  visit(value: unknown): void;
  /** Reports the items for the recorded values, and forgets the values. An item may occur several times. */
  take(onFound: (item: Item) => void): void;
}

export function lookupName(key: IndexKey): string {
  return `${'values' in key ? 'value' : key.type} ${key.field}`;
}

export function createLookup<Item>(key: IndexKey): Lookup<Item> {
  return 'values' in key ? new ValueLookup() : new RangeLookup(key.type);
}

class ValueLookup<Item> implements Lookup<Item, Equality> {
  readonly #byValue = new Map<unknown, readonly Item[]>();
  /** The lists for the recorded values. */
  readonly #visited: (readonly Item[])[] = [];

  count({ values }: Equality): number {
    return values.values().reduce((sum: number, value) => sum + (this.#byValue.get(value)?.length ?? 0), 0);
  }

  add({ values }: Equality, item: Item): void {
    for (const value of values) this.#byValue.set(value, [...(this.#byValue.get(value) ?? []), item]);
  }

  remove({ values }: Equality, item: Item): void {
    for (const value of values) {
      const others = this.#byValue.get(value)?.filter((other) => other !== item) ?? [];
      if (others.length > 0) this.#byValue.set(value, others);
      else this.#byValue.delete(value);
    }
  }

  visit(value: unknown): void {
    const items = this.#byValue.get(value);
    if (items !== undefined) this.#visited.push(items);
  }

  take(onFound: (item: Item) => void): void {
    for (let items = this.#visited.pop(); items !== undefined; items = this.#visited.pop())
      for (const item of items) onFound(item);
  }
}

/** Different items of a list may fulfil the two ends of a range. The lookup therefore uses the interval that contains all values of a datum. */
class RangeLookup<Item> implements Lookup<Item, Range> {
  readonly #type: Range['type'];
  readonly #intervals = new Intervals<Item>();
  #low: Ordered | undefined;
  #high: Ordered | undefined;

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

  visit(value: unknown): void {
    if (typeof value !== this.#type || Number.isNaN(value)) return;
    const ordered = value as Ordered;
    if (this.#low === undefined || ordered < this.#low) this.#low = ordered;
    if (this.#high === undefined || ordered > this.#high) this.#high = ordered;
  }

  take(onFound: (item: Item) => void): void {
    if (this.#low === undefined) return;
    const interval = { low: this.#low, high: this.#high };
    this.#low = undefined;
    this.#high = undefined;
    this.#intervals.find(interval, onFound);
  }
}
