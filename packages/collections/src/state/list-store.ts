import { CommandRejectedError } from '@mosaik/groups';
import { DecodeError, type Sliced } from '@mosaik/primitives';
import type { ElementReference, Limits, OperationResult, StoreOperation } from './command.ts';
import { type Element, Elements, sizeOfElement } from './elements.ts';
import { comparePlaces, idOf, type Place, placeBetween } from './place.ts';
import { sliceRules } from './slice-rules.ts';
import { compareBytes, type SortKey } from './sort-key.ts';
import {
  type EntryChange,
  type EntryStore,
  eachCandidate,
  estimateEvictions,
  type OperationContext,
  type Row,
} from './store.ts';
import { fullError } from './table.ts';

/** The amount by which a write enlarges a list. */
interface Growth {
  readonly entries: number;
  readonly bytes: number;
  /** The element that it puts at the end, if any. */
  readonly last: Pick<Element, 'place' | 'value'> | undefined;
}

/**
 * Stores lists.
 *
 * Invariant: the elements are sorted by place.
 */
export class ListStore implements EntryStore {
  readonly #elements: Elements;

  constructor(elements: Elements = new Elements()) {
    this.#elements = elements;
  }

  get size(): number {
    return this.#elements.size;
  }

  get bytes(): number {
    return this.#elements.bytes;
  }

  get(id: SortKey): Element | undefined {
    return this.at(this.indexOf(id));
  }

  at(index: number): Element | undefined {
    return this.#elements.get(index);
  }

  /** Returns the index of an element, or -1 if the list does not contain it. */
  indexOf(id: SortKey): number {
    const wanted = identityOf(id);
    if (wanted === undefined) return -1;
    const index = this.#elements.countBefore(wanted.place);
    const found = this.at(index);
    const isSame = found?.born === wanted.born && comparePlaces(found.place, wanted.place) === 0;
    return isSame ? index : -1;
  }

  /** Yields the current elements from `index` on. Later changes do not affect the iteration. */
  elements(index?: number): Generator<Element, undefined, void> {
    return this.#elements.items(index);
  }

  *apply(operation: StoreOperation, context: OperationContext): Sliced<OperationResult> {
    switch (operation.type) {
      case 'push':
        return yield* this.#insert(this.size, operation.values, context);
      case 'unshift':
        return yield* this.#insert(0, operation.values, context);
      case 'insert':
        return yield* this.#insert(this.#indexFor(operation.index, this.size), [operation.value], context);
      case 'insertAfter': {
        const index = this.indexOf(operation.id);
        return index < 0 ? {} : yield* this.#insert(index + 1, [operation.value], context);
      }
      case 'replace':
        return yield* this.#replace(this.#resolve(operation.element), operation.value, context);
      case 'remove':
        return { before: this.#delete(this.#resolve(operation.element), context)?.value };
      case 'swap':
        return this.#swap(this.#resolve(operation.a), this.#resolve(operation.b), context);
      case 'pop':
        return { before: this.#delete(this.size - 1, context)?.value };
      case 'shift':
        return { before: this.#delete(0, context)?.value };
      case 'truncate':
        return this.#truncate(operation.length, context);
      default:
        throw new CommandRejectedError('other-kind', 'a list has no such operation');
    }
  }

  estimateChanges(operation: StoreOperation, limits: Limits): number {
    const values = 'values' in operation ? operation.values : 'value' in operation && [operation.value];
    return values === false ? 0 : estimateEvictions(this, { values, limits, sizes: this.#sizes(operation) });
  }

  /** An iteration of the elements would make the next write copy its page. */
  *#sizes(operation: StoreOperation): Generator<number, void, void> {
    if (operation.type === 'replace') yield this.#find(operation.element)?.value.length ?? 0;
    for (let index = 0; index < this.size; index++) yield sizeOfElement(this.at(index) as Element);
  }

  clone(): ListStore {
    return new ListStore(this.#elements.clone());
  }

  createEmpty(): ListStore {
    return new ListStore();
  }

  /** Yields deletions first, then the other changes from the start of the list. Each index is valid when the change is replayed in this order. */
  *differencesFrom(earlier: EntryStore | undefined): Generator<EntryChange | undefined, void, void> {
    const old = earlier instanceof ListStore ? earlier : new ListStore();
    let deleted = 0;
    yield* eachCandidate(old.#elements.itemsNotIn(this.#elements), ([index, before]) => {
      const key = idOf(before);
      return this.get(key) === undefined
        ? { key, index: index - deleted++, before, after: undefined }
        : undefined;
    });
    yield* eachCandidate(this.#elements.itemsNotIn(old.#elements), ([index, after]) => {
      const before = old.get(idOf(after));
      const isSame = before !== undefined && isSameValue(before, after);
      return isSame ? undefined : { key: idOf(after), index, before, after };
    });
  }

  *rows(): Generator<Row, void, void> {
    for (const { place, born, value, at, by } of this.elements()) yield [place, born, value, at, by];
  }

  restore([place, born, value, at, by]: Row): void {
    if (
      !isPlace(place) ||
      typeof born !== 'number' ||
      !(value instanceof Uint8Array) ||
      typeof at !== 'number'
    )
      throw new DecodeError('malformed', 'not an element of a list');
    this.#elements.insert(this.size, { place, born, value, at, by: by as string });
  }

  *#insert(from: number, values: readonly Uint8Array[], context: OperationContext): Sliced<OperationResult> {
    const { at, by, changed } = context;
    const end = this.at(from)?.place;
    let place = this.at(from - 1)?.place;
    const added: Element[] = [];
    let bytes = 0;
    for (const value of values) {
      place = placeBetween(place, end);
      const element = { place, born: at, value, at, by };
      added.push(element);
      bytes += sizeOfElement(element);
      if (context.endsSlice()) yield;
    }
    this.#requireRoom({ entries: added.length, bytes, last: end ? undefined : added.at(-1) }, context);
    const ids: string[] = [];
    while (ids.length < added.length) {
      if (ids.length > 0) yield;
      const part = added.slice(ids.length, ids.length + sliceRules.itemsPerSlice);
      for (const after of this.#elements.insertAll(from + ids.length, part)) {
        const key = idOf(added[ids.length] as Element);
        changed({ key, index: from + ids.length, before: undefined, after });
        ids.push(key);
      }
    }
    const dropped = yield* this.#makeRoom(context);
    return { ids, index: Math.max(0, from - dropped) };
  }

  *#replace(index: number, value: Uint8Array, context: OperationContext): Sliced<OperationResult> {
    const before = this.at(index);
    if (before === undefined) return {};
    const bytes = value.length - before.value.length;
    // A list may exceed limits that were lowered. It then accepts the changes that do not enlarge it.
    const needsRoom = bytes > 0 && this.bytes + bytes > context.limits.maxBytes;
    if (needsRoom) {
      const last = index === this.size - 1 ? { place: before.place, value } : undefined;
      this.#requireRoom({ entries: 0, bytes, last }, context);
    }
    this.#setValue(index, value, context);
    if (needsRoom) yield* this.#makeRoom(context);
    return { before: before.value };
  }

  #setValue(index: number, value: Uint8Array, { at, by, changed }: OperationContext): void {
    const before = this.at(index) as Element;
    const element = { place: before.place, born: before.born, value, at, by };
    changed({ key: idOf(element), index, before, after: this.#elements.replace(index, element) });
  }

  #swap(a: number, b: number, context: OperationContext): OperationResult {
    const [first, second] = [this.at(a), this.at(b)];
    if (first === undefined || second === undefined) return {};
    this.#setValue(a, second.value, context);
    this.#setValue(b, first.value, context);
    return { swapped: [first.value, second.value] };
  }

  #delete(index: number, { changed }: OperationContext): Element | undefined {
    const before = this.at(index);
    if (before === undefined) return undefined;
    this.#elements.delete(index);
    changed({ key: idOf(before), index, before, after: undefined });
    return before;
  }

  #truncate(length: number, { removed }: OperationContext): OperationResult {
    const former = this.#elements.clone();
    const count = Math.max(0, this.size - length);
    this.#elements.truncate(length);
    removed(count, function* () {
      for (let index = former.size - 1; index >= length; index--) {
        const before = former.get(index) as Element;
        yield { key: idOf(before), index, before, after: undefined };
      }
    });
    return { changed: count };
  }

  /**
   * Checks a write before it changes the list.
   *
   * @throws {CommandRejectedError} `full` when the list would exceed its limits and may not drop elements, or would have to drop all.
   */
  #requireRoom({ entries, bytes, last }: Growth, { limits }: OperationContext): void {
    const { maxEntries, maxBytes, whenFull } = limits;
    if (this.size + entries <= maxEntries && this.bytes + bytes <= maxBytes) return;
    const kept = last ?? (this.at(this.size - 1) as Element);
    if (whenFull !== 'dropFirst' || maxEntries < 1 || sizeOfElement(kept) > maxBytes) throw fullError(limits);
  }

  /** Drops elements from the start of the list until it is within its limits. Returns their number. */
  *#makeRoom(context: OperationContext): Sliced<number> {
    const { maxEntries, maxBytes } = context.limits;
    let dropped = 0;
    for (; this.size > maxEntries || this.bytes > maxBytes; dropped++) {
      this.#delete(0, context);
      if (context.endsSlice()) yield;
    }
    return dropped;
  }

  /** Like `#resolve`, but accepts any index. */
  #find(element: ElementReference): Element | undefined {
    return typeof element === 'string'
      ? this.get(element)
      : this.at(element < 0 ? this.size + element : element);
  }

  /** Returns the index of the referenced element, or -1 if it no longer exists. */
  #resolve(element: ElementReference): number {
    return typeof element === 'string' ? this.indexOf(element) : this.#indexFor(element, this.size - 1);
  }

  /** Negative indices count from the end. */
  #indexFor(given: number, max: number): number {
    const index = given < 0 ? this.size + given : given;
    if (index >= 0 && index <= max) return index;
    throw new CommandRejectedError(
      'out-of-range',
      `the list has ${this.size} elements, and no index ${given}`,
    );
  }
}

function identityOf(id: SortKey): Pick<Element, 'born' | 'place'> | undefined {
  if (typeof id !== 'string') return undefined;
  const [born, ...place] = id.split('-').map((digits) => Number.parseInt(digits, 36));
  return born === undefined || !isPlace(place) ? undefined : { born, place };
}

function isPlace(value: unknown): value is Place {
  return Array.isArray(value) && value.length > 0 && value.every(Number.isSafeInteger);
}

function isSameValue(a: Element, b: Element): boolean {
  return a.at === b.at && compareBytes(a.value, b.value) === 0;
}
