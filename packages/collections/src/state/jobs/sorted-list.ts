/** Maximum number of items in a chunk. Larger chunks take longer to change, smaller ones longer to find. */
const CHUNK_MAX = 64;

interface Chunk<Item> {
  readonly items: Item[];
  /** The list that may change the chunk. Others copy it first. */
  readonly owner: object;
}

/**
 * A sorted list without duplicates. A clone shares all chunks until one of the lists changes them.
 *
 * Most items of a job queue are added at the end and removed at the start, which takes one or two comparisons.
 *
 * Invariant: no chunk is empty.
 */
export class SortedList<Item> {
  readonly #compare: (a: Item, b: Item) => number;
  #chunks: Chunk<Item>[] = [];
  #owner = {};
  /** Whether a clone may have the same array of chunks. */
  #isShared = false;
  #size = 0;

  constructor(compare: (a: Item, b: Item) => number) {
    this.#compare = compare;
  }

  /** Returns an independent copy, in O(1). */
  clone(): SortedList<Item> {
    const copy = new SortedList(this.#compare);
    copy.#chunks = this.#chunks;
    copy.#size = this.#size;
    copy.#isShared = true;
    this.#isShared = true;
    this.#owner = {};
    return copy;
  }

  get size(): number {
    return this.#size;
  }

  first(): Item | undefined {
    return this.#chunks[0]?.items[0];
  }

  /** Returns the item in the same place as `item`. */
  get(item: Item): Item | undefined {
    const items = this.#chunks[this.#chunkOf(item)]?.items;
    if (items === undefined) return undefined;
    const found = items[this.#placeIn(items, item)];
    return found !== undefined && this.#compare(found, item) === 0 ? found : undefined;
  }

  /** Returns the first item that is not before the place of `item`. */
  firstFrom(item: Item): Item | undefined {
    const index = this.#chunkOf(item);
    const items = this.#chunks[index]?.items;
    return items?.[this.#placeIn(items, item)] ?? this.#chunks[index + 1]?.items[0];
  }

  /** Adds an item, or replaces the one in the same place. */
  set(item: Item): void {
    if (this.#size === 0) this.#insertChunk(0, [item]);
    else {
      const index = this.#chunkOf(item);
      const items = this.#writable(index);
      const place = this.#placeIn(items, item);
      const existing = items[place];
      if (existing !== undefined && this.#compare(existing, item) === 0) {
        items[place] = item;
        return;
      }
      this.#insert(item, { index, items, place });
    }
    this.#size++;
  }

  /** Deletes the item in the same place as `item`. */
  delete(item: Item): void {
    const index = this.#chunkOf(item);
    const shared = this.#chunks[index]?.items;
    if (shared === undefined) return;
    const place = this.#placeIn(shared, item);
    const found = shared[place];
    if (found === undefined || this.#compare(found, item) !== 0) return;
    const items = this.#writable(index);
    removeAt(items, place);
    this.#size--;
    const next = this.#chunks[index + 1]?.items;
    if (items.length === 0) this.#chunks.splice(index, 1);
    else if (next !== undefined && items.length + next.length <= CHUNK_MAX / 2) {
      items.push(...next);
      this.#chunks.splice(index + 1, 1);
    }
  }

  /** Yields the current items from the place of `from` on. Later changes do not affect the iteration. */
  *items(from?: Item): Generator<Item, undefined, void> {
    const list = this.clone();
    let index = from === undefined ? 0 : list.#chunkOf(from);
    const first = list.#chunks[index]?.items;
    let place = from === undefined || first === undefined ? 0 : list.#placeIn(first, from);
    for (; index < list.#chunks.length; index++, place = 0) {
      const { items } = list.#chunks[index] as Chunk<Item>;
      for (; place < items.length; place++) yield items[place] as Item;
    }
  }

  /** Yields the current items from the last to the first. Later changes do not affect the iteration. */
  *itemsReversed(): Generator<Item, undefined, void> {
    for (const { items } of this.clone().#chunks.toReversed()) yield* items.toReversed();
  }

  #insert(
    item: Item,
    { index, items, place }: { readonly index: number; readonly items: Item[]; readonly place: number },
  ): void {
    if (items.length < CHUNK_MAX) insertAt(items, place, item);
    // Chunks stay full if items are added in order.
    else if (place === items.length) this.#insertChunk(index + 1, [item]);
    else {
      const right = items.splice(CHUNK_MAX / 2);
      this.#insertChunk(index + 1, right);
      if (place <= items.length) insertAt(items, place, item);
      else insertAt(right, place - items.length, item);
    }
  }

  #insertChunk(index: number, items: Item[]): void {
    this.#ownChunks().splice(index, 0, { items, owner: this.#owner });
  }

  #ownChunks(): Chunk<Item>[] {
    if (this.#isShared) this.#chunks = this.#chunks.slice();
    this.#isShared = false;
    return this.#chunks;
  }

  /** Returns the items of a chunk that no other list has. */
  #writable(index: number): Item[] {
    const chunk = this.#chunks[index] as Chunk<Item>;
    if (chunk.owner === this.#owner) return chunk.items;
    const items = chunk.items.slice();
    this.#ownChunks()[index] = { items, owner: this.#owner };
    return items;
  }

  /** Returns the index of the chunk that has the place of an item. */
  #chunkOf(item: Item): number {
    const chunks = this.#chunks;
    let low = 0;
    let high = chunks.length - 1;
    if (high <= 0 || this.#isBefore(item, chunks[1])) return 0;
    if (!this.#isBefore(item, chunks[high])) return high;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#isBefore(item, chunks[middle])) high = middle - 1;
      else low = middle;
    }
    return low;
  }

  #isBefore(item: Item, chunk: Chunk<Item> | undefined): boolean {
    return this.#compare(item, chunk?.items[0] as Item) < 0;
  }

  /** Returns the number of items in a chunk that precede the place of an item. */
  #placeIn(items: readonly Item[], item: Item): number {
    let low = 0;
    let high = items.length;
    if (this.#compare(items[high - 1] as Item, item) < 0) return high;
    if (this.#compare(items[0] as Item, item) >= 0) return 0;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#compare(items[middle] as Item, item) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Inserts an item into a short list. `splice` takes several times as long, and allocates a list. */
export function insertAt<Item>(items: Item[], place: number, item: Item): void {
  items.push(item);
  for (let index = items.length - 1; index > place; index--) items[index] = items[index - 1] as Item;
  items[place] = item;
}

/** Removes an item from a short list, like {@link insertAt}. */
export function removeAt<Item>(items: Item[], place: number): void {
  for (let index = place + 1; index < items.length; index++) items[index - 1] = items[index] as Item;
  items.pop();
}
