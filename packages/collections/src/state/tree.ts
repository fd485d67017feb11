import sorted, { type ISortedMap } from 'sorted-btree';
import { compareKeys, type SortKey } from './sort-key.ts';

// The package is CommonJS: Node hands out the module, bundlers may hand out its default export.
const SortedTree: typeof sorted.default = 'default' in sorted ? sorted.default : sorted;

/** A B+ tree that is cloned in O(1) and copied where it is written. */
export interface Tree<Value> extends ISortedMap<SortKey, Value> {
  clone(): Tree<Value>;
  getPairOrNextLower(key: SortKey): [SortKey, Value] | undefined;
  getPairOrNextHigher(key: SortKey): [SortKey, Value] | undefined;
  toArray(maxLength?: number): [SortKey, Value][];
  forEachPair(
    callback: (key: SortKey, value: Value, counter: number) => unknown,
    initialCounter?: number,
  ): unknown;
  entriesReversed(
    highest?: SortKey,
    reused?: (SortKey | Value)[],
    skipsHighest?: boolean,
  ): IterableIterator<[SortKey, Value]>;
}

export function createTree<Value>(): Tree<Value> {
  return new SortedTree<SortKey, Value>(undefined, compareKeys);
}
