import type { Equality, IndexKey, Range } from './filter.ts';
import { type Interval, Intervals, type Ordered } from './intervals.ts';

/** Number of values of a datum after which a lookup of ranges gives up. Criteria stop at the first match, and must not be charged for the rest. */
const RANGE_VALUES_MAX = 8;
const UNBOUNDED: Interval = { low: undefined, high: undefined };

/** The items with one value or range. */
interface Sized {
  readonly size: number;
}

/** Finds the branches whose keys a datum may fulfil. All keys are for the same field, and have the same {@link lookupName}. */
export interface Lookup<Branch, Key extends IndexKey = IndexKey> {
  /** Returns the number of items whose ranges overlap that of a key. */
  countOverlapping?(key: Key): number;
  /** Returns a branch for each value of a key, or for its range. Creates those that are missing. */
  branchesOf(key: Key): Branch[];
  /** Removes the branches of a key that have no items. */
  removeEmpty(key: Key): void;
  /** Records a value that the current datum has in the field. Returns true if further values make no difference. */
  visit(value: unknown): boolean;
  /** Reports the branches for the recorded values, and forgets the values. */
  take(onFound: (branch: Branch) => void): void;
}

export function lookupName(key: IndexKey): string {
  return `${'values' in key ? 'value' : key.type} ${key.field}`;
}

export function createLookup<Branch extends Sized>(key: IndexKey, create: () => Branch): Lookup<Branch> {
  return 'values' in key ? new ValueLookup(create) : new RangeLookup(key.type, create);
}

interface ValueEntry<Branch> {
  readonly branch: Branch;
  /** Whether the current datum has the value. A list may repeat it thousands of times. */
  isVisited: boolean;
}

class ValueLookup<Branch extends Sized> implements Lookup<Branch, Equality> {
  readonly #create: () => Branch;
  readonly #byValue = new Map<unknown, ValueEntry<Branch>>();
  /** The entries for the recorded values. */
  readonly #visited: ValueEntry<Branch>[] = [];

  constructor(create: () => Branch) {
    this.#create = create;
  }

  branchesOf({ values }: Equality): Branch[] {
    return Array.from(values, (value) => {
      const entry = this.#byValue.get(value) ?? { branch: this.#create(), isVisited: false };
      this.#byValue.set(value, entry);
      return entry.branch;
    });
  }

  removeEmpty({ values }: Equality): void {
    for (const value of values) if (this.#byValue.get(value)?.branch.size === 0) this.#byValue.delete(value);
  }

  visit(value: unknown): boolean {
    const entry = this.#byValue.get(value);
    if (entry === undefined || entry.isVisited) return false;
    entry.isVisited = true;
    return this.#visited.push(entry) === this.#byValue.size;
  }

  take(onFound: (branch: Branch) => void): void {
    for (let entry = this.#visited.pop(); entry !== undefined; entry = this.#visited.pop()) {
      entry.isVisited = false;
      onFound(entry.branch);
    }
  }
}

/** Different items of a list may fulfil the two ends of a range. The lookup therefore uses the interval that contains all values of a datum. */
class RangeLookup<Branch extends Sized> implements Lookup<Branch, Range> {
  readonly #type: Range['type'];
  readonly #create: () => Branch;
  readonly #intervals = new Intervals<Branch>();
  #low: Ordered | undefined;
  #high: Ordered | undefined;
  #values = 0;

  constructor(type: Range['type'], create: () => Branch) {
    this.#type = type;
    this.#create = create;
  }

  countOverlapping({ low, high }: Range): number {
    let count = 0;
    this.#intervals.find({ low, high }, ({ size }) => {
      count += size;
    });
    return count;
  }

  branchesOf(range: Range): Branch[] {
    const known = this.#intervals.get(range);
    const branch = known ?? this.#create();
    if (known === undefined) this.#intervals.add(range, branch);
    return [branch];
  }

  removeEmpty(range: Range): void {
    if (this.#intervals.get(range)?.size === 0) this.#intervals.remove(range);
  }

  visit(value: unknown): boolean {
    if (++this.#values > RANGE_VALUES_MAX) return true;
    if (typeof value !== this.#type || Number.isNaN(value)) return false;
    const ordered = value as Ordered;
    if (this.#low === undefined || ordered < this.#low) this.#low = ordered;
    if (this.#high === undefined || ordered > this.#high) this.#high = ordered;
    return false;
  }

  take(onFound: (branch: Branch) => void): void {
    const isIncomplete = this.#values > RANGE_VALUES_MAX;
    this.#values = 0;
    if (this.#low === undefined && !isIncomplete) return;
    const interval = isIncomplete ? UNBOUNDED : { low: this.#low, high: this.#high };
    this.#low = undefined;
    this.#high = undefined;
    this.#intervals.find(interval, onFound);
  }
}
