import { type Filter, type IndexKey, type Requirement, visitValues } from './filter.ts';
import { createLookup, type Lookup, lookupName } from './lookups.ts';
import type { ValueCounts } from './value-counts.ts';

/** Number of items that a branch lists before it indexes further ones. A lookup takes about as long as evaluating criteria. */
const LISTED_MAX = 2;
/** An item with more branches is indexed further only by a range. Two long lists would otherwise take a branch for each pair of values. */
const BRANCHES_MAX = 64;
/**
 * Number of values in the lists of a datum that a branch reads for each item with that field, before it reports all these items instead. Many branches may
 * read the same long list, whereas criteria stop at its first match.
 */
const VALUES_PER_ITEM = 4;
/** Exceeds the length of any list. Unlike infinity, it is a small integer for V8. */
const ALL_VALUES = 2 ** 30 - 1;
/**
 * Number of items with the same value that count as much as one with an overlapping range. The former share a branch, in which their other
 * requirements separate them.
 */
const RANGE_WEIGHT = 64;

/** Wraps the function that reads a field of each datum for some items. */
type MeasureField<Item> = (read: Filter, items: () => Iterable<Item>) => Filter;

/** A key for an item, and the requirements that are left for its branches. */
interface Placement {
  readonly key: IndexKey;
  readonly rest: readonly Requirement[];
}

/** A matching datum fulfils at least one of the keys. */
interface KeyChoice {
  readonly placements: readonly Placement[];
  /** Estimates how many items compete for the same data. */
  readonly score: number;
}

const NO_KEY: KeyChoice = { placements: [], score: Number.POSITIVE_INFINITY };

/** The items that require certain values or ranges of one field. */
interface FieldIndex<Item> {
  /** Passes the values of a datum to the lookup. Returns false if it has left some out. */
  readonly read: Filter;
  readonly lookup: Lookup<KeyTree<Item>>;
  /** The keys of each item. Alternatives can have several for one field. */
  readonly keys: Map<Item, readonly IndexKey[]>;
}

/**
 * Finds the items whose requirements a datum may fulfil. Each value or range of a field leads to a branch. A branch with many items is a tree
 * of their other requirements, so a thousand limits for the price of one symbol take two lookups.
 */
export class KeyTree<Item> {
  readonly #values: ValueCounts;
  readonly #measure: MeasureField<Item> | undefined;
  /** The items that each datum in this tree leads to. */
  #listed: readonly Item[] = [];
  /** Most branches have no fields. */
  #fields: Map<string, FieldIndex<Item>> | undefined;
  /** The values of `#fields`. Iterating an array is faster. */
  #indexed: readonly FieldIndex<Item>[] | undefined;

  /**
   * @param values covers all items, including the requirements by which they are not indexed.
   * @param measure only for the root. A branch limits its reads instead.
   */
  constructor(values: ValueCounts, measure?: MeasureField<Item>) {
    this.#values = values;
    this.#measure = measure;
  }

  /** Number of items. An item counts once for each field by which it is indexed. */
  get size(): number {
    return (this.#indexed ?? []).reduce((sum, { keys }) => sum + keys.size, this.#listed.length);
  }

  /** @param branches the number of branches at this level that get the item. */
  add(item: Item, requirements: readonly Requirement[], branches = 1): void {
    const choice = this.#choose(requirements, branches);
    const { placements } = choice;
    // A spread would reserve room for 17 items in each branch.
    if (choice === NO_KEY) this.#listed = this.#listed.concat([item]);
    for (const placement of placements) this.#place(item, placement, branches * widthOf(placements));
  }

  remove(item: Item): void {
    this.#listed = this.#listed.filter((other) => other !== item);
    if (this.#fields === undefined) return;
    for (const [name, { lookup, keys }] of this.#fields) {
      for (const key of keys.get(item) ?? []) {
        for (const branch of lookup.branchesOf(key)) branch.remove(item);
        lookup.removeEmpty(key);
      }
      if (keys.delete(item) && keys.size === 0) this.#fields.delete(name);
    }
    this.#indexed = [...this.#fields.values()];
  }

  /** Reports the items for a datum. An item may occur several times. */
  find(datum: unknown, onFound: (item: Item) => void): void {
    if (this.#indexed !== undefined) for (const index of this.#indexed) findIn(index, datum, onFound);
    for (const item of this.#listed) onFound(item);
  }

  #place(item: Item, { key, rest }: Placement, branches: number): void {
    const { lookup, keys } = this.#fieldOf(key);
    keys.set(item, [key].concat(keys.get(item) ?? []));
    for (const branch of lookup.branchesOf(key))
      branch.add(item, branch.#listed.length < LISTED_MAX ? [] : rest, branches);
  }

  #choose(requirements: readonly Requirement[], branches: number): KeyChoice {
    if (requirements.length > 1 && branches <= BRANCHES_MAX) return this.#rarest(requirements, branches);
    // Counting the overlaps of a range takes time, and is not needed without a choice.
    const range = requirements.find((requirement) => 'type' in requirement);
    if (range !== undefined) return choiceOf(range, 0);
    return branches > BRANCHES_MAX ? NO_KEY : this.#rarest(requirements, branches);
  }

  /** Chooses the requirement that leads to the fewest items. A field such as the kind of a datum may have the same value in all criteria. */
  #rarest(requirements: readonly Requirement[], branches: number): KeyChoice {
    let best = NO_KEY;
    let chosen: Requirement | undefined;
    for (const requirement of requirements) {
      const choice = this.#choiceFor(requirement);
      const fits = branches === 1 || branches * widthOf(choice.placements) <= BRANCHES_MAX;
      if (fits && choice.score < best.score) [best, chosen] = [choice, requirement];
    }
    if (chosen === undefined) return NO_KEY;
    const others = requirements.filter((requirement) => requirement !== chosen);
    const placements = best.placements.map(({ key, rest }) => ({ key, rest: [...rest, ...others] }));
    return { placements, score: best.score };
  }

  /** The score is infinite if an alternative has no key. */
  #choiceFor(requirement: Requirement): KeyChoice {
    if ('anyOf' in requirement) {
      const choices = requirement.anyOf.map((alternative) => this.#rarest(alternative, 1));
      const score = choices.reduce((sum, choice) => sum + choice.score, 0);
      return { placements: choices.flatMap(({ placements }) => placements), score };
    }
    if ('values' in requirement) return choiceOf(requirement, this.#values.meanOf(requirement));
    const overlapping =
      this.#fields?.get(lookupName(requirement))?.lookup.countOverlapping?.(requirement) ?? 0;
    // A range usually matches more data than a value.
    return choiceOf(requirement, RANGE_WEIGHT * overlapping + 1);
  }

  /** Returns the index for a key, and creates it if necessary. */
  #fieldOf(key: IndexKey): FieldIndex<Item> {
    this.#fields ??= new Map();
    const known = this.#fields.get(lookupName(key));
    if (known !== undefined) return known;
    const keys = new Map<Item, readonly IndexKey[]>();
    const lookup = createLookup(key, () => new KeyTree<Item>(this.#values));
    const index = { read: this.#readerOf(key.field, { lookup, keys }), lookup, keys };
    this.#fields.set(lookupName(key), index);
    this.#indexed = [...this.#fields.values()];
    return index;
  }

  #readerOf(field: string, { lookup, keys }: Omit<FieldIndex<Item>, 'read'>): Filter {
    let valuesLeft = 0;
    const visit = visitValues(field, {
      visit: (value) => lookup.visit(value),
      stops: () => --valuesLeft < 0,
    });
    const read = (datum: unknown): boolean => {
      valuesLeft = this.#measure === undefined ? VALUES_PER_ITEM * keys.size : ALL_VALUES;
      visit(datum);
      return valuesLeft >= 0;
    };
    return this.#measure?.(read, () => keys.keys()) ?? read;
  }
}

function findIn<Item>(
  { read, lookup, keys }: FieldIndex<Item>,
  datum: unknown,
  onFound: (item: Item) => void,
): void {
  const isComplete = read(datum);
  // The items are reported afterwards, so that their time is not charged to all users of the field.
  lookup.take((branch) => isComplete && branch.find(datum, onFound));
  if (!isComplete) for (const item of keys.keys()) onFound(item);
}

function choiceOf(key: IndexKey, score: number): KeyChoice {
  return { placements: [{ key, rest: [] }], score };
}

/** Returns the number of branches to which keys lead. */
function widthOf(placements: readonly Placement[]): number {
  return placements.reduce((sum, { key }) => sum + ('values' in key ? key.values.size : 1), 0);
}
