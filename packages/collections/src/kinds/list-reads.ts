import { InvalidArgumentError } from '@mosaik/primitives';
import type { Source } from '../definition.ts';
import type { Element } from '../state/elements.ts';
import type { ListStore } from '../state/list-store.ts';
import { idOf } from '../state/place.ts';
import { fixedValues, readAs, type Values } from '../values.ts';
import { versionOf } from '../version.ts';
import type { CollectionEntry } from './map-reads.ts';

/**
 * Identifies an element of a list by its index or its id. Other writes may shift indices before a write is applied, but ids never change.
 * Negative indices count from the end.
 */
export type ListElement = number | string;

/** An element with its position and origin. */
export interface ListEntry<Value> extends CollectionEntry<Value> {
  readonly id: string;
  readonly index: number;
}

/**
 * Reads of a list. They are synchronous and return copies. An iteration is not affected by later changes.
 *
 * All of them throw {@link ValueRefusedError} for a stored value that the schema of this node refuses.
 */
export interface ListReads<Value> extends Iterable<Value> {
  readonly size: number;
  get(element: ListElement): Value | undefined;
  entry(element: ListElement): ListEntry<Value> | undefined;
  first(): Value | undefined;
  last(): Value | undefined;
  /** Returns a part of the list, like `Array.prototype.slice`. */
  slice(from?: number, until?: number): Value[];
  /** Returns the index of the first element with the same content, or -1 if there is none. */
  indexOf(value: Value): number;
  /** The ids of all elements, in order. */
  ids(): IteratorObject<string, undefined>;
}

export function listReads<Value>(source: Source, values: Values<Value>): ListReads<Value> {
  const store = (): ListStore => source.store as ListStore;
  const indexOf = (element: ListElement): number => {
    if (typeof element === 'string') return store().indexOf(element);
    return element < 0 ? store().size + element : element;
  };
  const get = (element: ListElement): Value | undefined => {
    const found = store().at(indexOf(element));
    return found && values.read(found);
  };
  const decode = (element: Element): Value => values.read(element);
  return {
    get size() {
      return store().size;
    },
    get,
    entry(element) {
      const index = indexOf(element);
      const found = store().at(index);
      if (found === undefined) return undefined;
      const version = versionOf({ lineage: source.lineage, at: found.at });
      const entry = { id: idOf(found), index, value: decode(found), version, writer: found.by };
      if (source.isCommitted?.(entry.id) !== false) return entry;
      return Object.defineProperty(entry, 'id', { get: throwWithoutId, enumerable: false });
    },
    first: () => get(0),
    last: () => get(-1),
    slice(from = 0, until = Number.POSITIVE_INFINITY) {
      const [first, end] = [from, until]
        .map((index) => Math.trunc(index) || 0)
        .map((index) => Math.max(0, index < 0 ? store().size + index : index));
      const count = Math.max(0, Math.min(end as number, store().size) - (first as number));
      return store().elements(first).take(count).map(decode).toArray();
    },
    indexOf(value) {
      const wanted = values.encode(value);
      const [isWanted, isReadAsWanted] = [values.sameAs(wanted), readAs(wanted, values)];
      let index = 0;
      for (const element of store().elements()) {
        if (isWanted(element.value) || (values.mayConvert && isReadAsWanted(element.value))) return index;
        index++;
      }
      return -1;
    },
    ids: () =>
      store()
        .elements()
        .map(idOf)
        .map((id) => (source.isCommitted?.(id) === false ? throwWithoutId() : id)),
    [Symbol.iterator]: () => {
      const stored = fixedValues(values);
      return store()
        .elements()
        .map((element) => stored.read(element));
    },
  };
}

/** An id contains the log position of its write. A write to a provisional id would find no element, and have no effect. */
function throwWithoutId(): never {
  throw new InvalidArgumentError(
    'change',
    'must not read the id of an element that it has added',
    'one that does',
    { remedy: 'The element gets its id when the transaction is applied. Use its index' },
  );
}
