import { type Filter, type IndexKey, type Requirement, visitValues } from './filter.ts';
import { createLookup, type Lookup, lookupName } from './lookups.ts';
import type { ValueCounts } from './value-counts.ts';

/** Number of items that a branch lists before it indexes further ones. A lookup takes about as long as evaluating criteria. */
const LISTED_MAX = 2;
/** Maximum number of branches in which several keys together place an item. Two lists of values would otherwise take a branch for each pair. */
const COPIES_MAX = 64;
/**
 * Number of items with the same value that count as much as one with an overlapping range. The former share a branch, in which their other
 * requirements separate them.
 */
const RANGE_WEIGHT = 64;

/** The parts that a tree and all its branches have in common. */
interface TreeContext<Item> {
  /** Covers all items, including the requirements by which they are not indexed. */
  readonly values: Pick<ValueCounts, 'of'>;
  /** Wraps the function that reads a field of each datum for some items. */
  readonly measure: (read: Filter, items: () => Iterable<Item>) => Visitor;
}

type Visitor = { readonly isWanted: Filter };

/** A key for an item, and the requirements that are left for its branches. */
interface Placement {
  readonly key: IndexKey;
  readonly rest: readonly Requirement[];
}

/** A matching datum fulfils at least one of the keys. `count` is the number of items that compete for the same data. */
interface KeyChoice {
  readonly placements: readonly Placement[];
  readonly count: number;
}

const UNINDEXED: KeyChoice = { placements: [], count: Number.POSITIVE_INFINITY };

/** The items that require certain values or ranges of one field. */
interface FieldIndex<Item> {
  /** Passes the values of a datum to the lookup. */
  readonly visitor: Visitor;
  readonly lookup: Lookup<KeyTree<Item>>;
  /** The keys of each item. Alternatives can have several for one field. */
  readonly keys: Map<Item, readonly IndexKey[]>;
}

/**
 * Finds the items whose requirements a datum may fulfil. Each value or range of a field leads to a branch. A branch with many items is a tree
 * of their other requirements, so a thousand limits for the price of one symbol take two lookups.
 */
export class KeyTree<Item> {
  readonly #context: TreeContext<Item>;
  /** The items that each datum in this tree leads to. */
  #listed: readonly Item[] = [];
  /** Most branches have no fields. */
  #fields: Map<string, FieldIndex<Item>> | undefined;
  /** The values of `#fields`. Iterating an array is faster. */
  #indexed: readonly FieldIndex<Item>[] | undefined;

  constructor(context: TreeContext<Item>) {
    this.#context = context;
  }

  /** Number of items. An item counts once for each field by which it is indexed. */
  get size(): number {
    return (this.#indexed ?? []).reduce((sum, { keys }) => sum + keys.size, this.#listed.length);
  }

  /** @param copies the number of branches at this level that get the item. */
  add(item: Item, requirements: readonly Requirement[], copies = 1): void {
    const [only, other] = requirements;
    // Counting the overlaps of a range takes time, and a single one needs no choice.
    const isRange = only !== undefined && other === undefined && 'type' in only;
    const { placements, count } = isRange ? choiceOf(only, 0) : this.#rarest(requirements, copies);
    // A spread would reserve room for 17 items in each branch.
    if (count === UNINDEXED.count) this.#listed = this.#listed.concat([item]);
    for (const placement of placements) this.#place(item, placement, copies * widthOf(placements));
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
    if (this.#indexed !== undefined)
      for (const { visitor, lookup } of this.#indexed) {
        visitor.isWanted(datum);
        // The items are reported afterwards, so that their time is not charged to all users of the field.
        lookup.take((branch) => branch.find(datum, onFound));
      }
    for (const item of this.#listed) onFound(item);
  }

  #place(item: Item, { key, rest }: Placement, copies: number): void {
    const { lookup, keys } = this.#fieldOf(key);
    keys.set(item, [key].concat(keys.get(item) ?? []));
    for (const branch of lookup.branchesOf(key))
      branch.add(item, branch.#listed.length < LISTED_MAX ? [] : rest, copies);
  }

  /** Chooses the requirement that leads to the fewest items. A field such as the kind of a datum may have the same value in all criteria. */
  #rarest(requirements: readonly Requirement[], copies: number): KeyChoice {
    let best = UNINDEXED;
    let chosen: Requirement | undefined;
    for (const requirement of requirements) {
      const choice = this.#choiceFor(requirement);
      const fits = copies === 1 || copies * widthOf(choice.placements) <= COPIES_MAX;
      if (fits && choice.count < best.count) [best, chosen] = [choice, requirement];
    }
    if (chosen === undefined) return UNINDEXED;
    const others = requirements.filter((requirement) => requirement !== chosen);
    const placements = best.placements.map(({ key, rest }) => ({ key, rest: [...rest, ...others] }));
    return { placements, count: best.count };
  }

  /** The count is infinite if an alternative has no key. */
  #choiceFor(requirement: Requirement): KeyChoice {
    if ('anyOf' in requirement) {
      const choices = requirement.anyOf.map((alternative) => this.#rarest(alternative, 1));
      const count = choices.reduce((sum, choice) => sum + choice.count, 0);
      return { placements: choices.flatMap(({ placements }) => placements), count };
    }
    if ('values' in requirement) return choiceOf(requirement, this.#context.values.of(requirement));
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
    const lookup = createLookup(key, () => new KeyTree(this.#context));
    const visit = visitValues(key.field, (value) => lookup.visit(value));
    const index = { visitor: this.#context.measure(visit, () => keys.keys()), lookup, keys };
    this.#fields.set(lookupName(key), index);
    this.#indexed = [...this.#fields.values()];
    return index;
  }
}

function choiceOf(key: IndexKey, count: number): KeyChoice {
  return { placements: [{ key, rest: [] }], count };
}

/** Returns the number of branches to which keys lead. */
function widthOf(placements: readonly Placement[]): number {
  return placements.reduce((sum, { key }) => sum + ('values' in key ? key.values.size : 1), 0);
}
