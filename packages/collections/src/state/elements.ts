import type { EncodedEntry } from './change.ts';
import { Page } from './page.ts';
import { PageSequence, type PageSpan } from './page-sequence.ts';
import { comparePlaces, type Place } from './place.ts';
import { StoredEntry } from './records.ts';
import { keyBytes } from './sort-key.ts';

/** An element of a list. */
export interface Element extends EncodedEntry {
  readonly place: Place;
  /** Log position of the command that added the element. Together with `place`, it identifies the element. */
  readonly born: number;
}

/** The key of an element in its page. Pages of lists are not searched by key. */
type ElementKey = readonly [born: number, ...place: Place];

/** Size of `born` in a key. It does not count towards `maxBytes`. */
const BORN_BYTES = keyBytes(0);

class StoredElement extends StoredEntry implements Element {
  get born(): number {
    return (this.key as ElementKey)[0];
  }

  get place(): Place {
    return (this.key as ElementKey).slice(1);
  }
}

/** Size of an element, as it counts towards `maxBytes`. */
export function sizeOfElement({ value, place }: Pick<Element, 'place' | 'value'>): number {
  return value.length + keyBytes(place);
}

/** The elements of a list by index, in pages. With objects for each of 500,000 elements, garbage collections took up to 70 ms. */
export class Elements {
  readonly #pages: PageSequence;
  /** Owner of the pages that no clone has. */
  #owner = {};

  constructor(pages: PageSequence = new PageSequence()) {
    this.#pages = pages;
  }

  get size(): number {
    return this.#pages.size;
  }

  /** Sum of {@link sizeOfElement}. */
  get bytes(): number {
    return this.#pages.bytes - BORN_BYTES * this.size;
  }

  get(index: number): Element | undefined {
    const span = Number.isInteger(index) ? this.#pages.at(index) : undefined;
    return span && elementOf(span.page.entryAt(index - span.start));
  }

  /** Returns the number of elements before a place. */
  countBefore(place: Place): number {
    const isBefore = (page: Page, index: number): boolean =>
      comparePlaces(elementOf(page.entryAt(index)).place, place) < 0;
    const span = this.#pages.findLast((page) => isBefore(page, 0));
    if (span === undefined) return 0;
    let [low, high] = [1, span.page.size];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(span.page, middle)) low = middle + 1;
      else high = middle;
    }
    return span.start + low;
  }

  /** Yields the current elements from `from` on. Later changes do not affect the iteration. */
  *items(from = 0): Generator<Element, undefined, void> {
    const pages = this.clone().#pages;
    let index = Math.ceil(from);
    for (let span = pages.at(index); span !== undefined; span = pages.at(index))
      for (; index < span.end; index++) yield elementOf(span.page.entryAt(index - span.start));
  }

  /** Yields the current elements with their indexes, but may skip those that a clone has unchanged. Yields undefined for runs of them. */
  *itemsNotIn(other: Elements): Generator<[number, Element] | undefined, void, void> {
    const pages = this.clone().#pages;
    for (let span = pages.at(0); span !== undefined; span = pages.at(span.end)) {
      const { page, start } = span;
      const middle = other.countBefore(elementOf(page.entryAt(page.size >>> 1)).place);
      for (const index of page.indexesNotIn(other.#pages.at(Math.min(middle, other.size - 1))?.page))
        yield index === undefined ? undefined : [start + index, elementOf(page.entryAt(index))];
    }
  }

  /** Stores a copy of an element, and returns the copy. */
  insert(index: number, element: Element): Element {
    const key = keyOf(element);
    // Between two pages, an element goes to the first one unless that is full. Otherwise each of many elements could get a page of its own.
    const previous = this.#pages.at(index - 1);
    const isAfterFull = previous?.end === index && previous.page.isFullFor(key, element);
    const span = (previous === undefined || isAfterFull ? this.#pages.at(index) : undefined) ??
      previous ?? { page: Page.create(this.#owner), start: 0, end: 0 };
    const page = this.#owned(span);
    const added = page.add(index - span.start, key, element);
    const [pages, entry] =
      added === undefined ? page.addToOthers(index - span.start, key, element) : [[page], added];
    this.#pages.replace(span, pages);
    return elementOf(entry);
  }

  /** Stores copies of consecutive elements, and returns the copies. Updates the sequence of pages once for each page. */
  insertAll(from: number, elements: readonly Element[]): Element[] {
    const stored: Element[] = [];
    while (stored.length < elements.length) {
      stored.push(this.insert(from + stored.length, elements[stored.length] as Element));
      if (stored.length === elements.length) break;
      const span = this.#pages.at(from + stored.length - 1) as PageSpan;
      while (stored.length < elements.length) {
        const element = elements[stored.length] as Element;
        const added = span.page.add(from + stored.length - span.start, keyOf(element), element);
        if (added === undefined) break;
        stored.push(elementOf(added));
      }
      this.#pages.replace(span, [span.page]);
    }
    return stored;
  }

  /** Replaces an existing element by a copy of another one, and returns the copy. */
  replace(index: number, element: Element): Element {
    const span = this.#pages.at(index) as PageSpan;
    const page = this.#owned(span);
    const replaced = page.replace(index - span.start, keyOf(element), element);
    if (replaced === undefined) {
      this.delete(index);
      return this.insert(index, element);
    }
    this.#pages.replace(span, [page]);
    if (page.isSparse) this.#shrink(page, span.start);
    return elementOf(replaced);
  }

  /** Deletes an existing element. */
  delete(index: number): void {
    this.#remove(this.#pages.at(index) as PageSpan, index, index + 1);
  }

  /** Deletes the elements from an index on. */
  truncate(length: number): void {
    const span = this.#pages.at(length);
    if (span === undefined) return;
    this.#pages.replace({ start: span.end, end: this.size }, []);
    this.#remove(span, length, span.end);
  }

  /** Returns an independent copy, in O(1). */
  clone(): Elements {
    // From now on, both copy the pages that they change.
    this.#owner = {};
    return new Elements(this.#pages.clone());
  }

  #remove(span: PageSpan, from: number, to: number): void {
    const page = this.#owned(span);
    page.remove(from - span.start, to - span.start);
    this.#pages.replace(span, [page]);
    if (page.size > 0 && page.isSparse) this.#shrink(page, span.start);
  }

  /** Joins a page that has few elements with the previous one, or reduces its memory. */
  #shrink(page: Page, start: number): void {
    const end = start + page.size;
    const previous = this.#pages.at(start - 1);
    const joined = previous && page.joinedTo(previous.page);
    if (previous === undefined || joined === undefined) this.#pages.replace({ start, end }, [page.trimmed()]);
    else this.#pages.replace({ start: previous.start, end }, [joined]);
  }

  /** Returns a page with the same elements that no clone has. */
  #owned({ page }: PageSpan): Page {
    return page.owner === this.#owner ? page : page.clone(this.#owner);
  }
}

function keyOf({ born, place }: Element): ElementKey {
  return [born, ...place];
}

function elementOf({ memory, start }: StoredEntry): Element {
  return new StoredElement(memory, start);
}
