/** An item of {@link OldestFirst}. */
export interface Aged {
  readonly startedAtMs: number;
  /** Orders items that have started at the same time. Set by the heap. */
  sequence: number;
  /** Position in the heap. Set by the heap. */
  index: number;
}

/** A binary heap that can remove any item. Refusals arrive in any order, so a sorted list would take quadratic time for a large backlog. */
export class OldestFirst<Item extends Aged> {
  readonly #items: Item[] = [];
  #sequence = 0;

  get size(): number {
    return this.#items.length;
  }

  get first(): Item | undefined {
    return this.#items[0];
  }

  add(item: Item): void {
    item.sequence = this.#sequence++;
    this.#settle(item, this.#items.length);
  }

  /** Does nothing if the item was removed before. */
  delete(item: Item): void {
    if (this.#items[item.index] !== item) return;
    const last = this.#items.pop() as Item;
    if (last !== item) this.#settle(last, item.index);
  }

  /** Moves an item up or down from a free position. */
  #settle(item: Item, from: number): void {
    const items = this.#items;
    let index = from;
    for (;;) {
      const parent = (index - 1) >> 1;
      const left = 2 * index + 1;
      const child = isBefore(items[left + 1], items[left]) ? left + 1 : left;
      const goesUp = index > 0 && isBefore(item, items[parent]);
      if (!goesUp && !isBefore(items[child], item)) break;
      const next = goesUp ? parent : child;
      this.#put(items[next] as Item, index);
      index = next;
    }
    this.#put(item, index);
  }

  #put(item: Item, index: number): void {
    this.#items[index] = item;
    item.index = index;
  }
}

function isBefore(a: Aged | undefined, b: Aged | undefined): boolean {
  return a !== undefined && b !== undefined && (a.startedAtMs - b.startedAtMs || a.sequence - b.sequence) < 0;
}
