const FIRST_CAPACITY = 16;

/** A first-in, first-out queue with access by position. Its capacity doubles when it is full, so all operations take amortised constant time. */
export class IndexedQueue<T> {
  #slots: (T | undefined)[] = new Array(FIRST_CAPACITY);
  #head = 0;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(item: T): void {
    if (this.#length === this.#slots.length) this.#grow();
    this.#slots[this.#index(this.#length)] = item;
    this.#length++;
  }

  /** Returns an item by its position from the front. Undefined if there is none. */
  at(place: number): T | undefined {
    return place >= 0 && place < this.#length ? this.#slots[this.#index(place)] : undefined;
  }

  /** Replaces the last item, which must exist. */
  replaceLast(item: T): void {
    this.#slots[this.#index(this.#length - 1)] = item;
  }

  /** Removes and returns the first item. Undefined if there is none. */
  shift(): T | undefined {
    if (this.#length === 0) return undefined;
    const item = this.#slots[this.#head];
    this.#slots[this.#head] = undefined;
    this.#head = this.#index(1);
    this.#length--;
    return item;
  }

  /** Removes and returns all items. */
  drain(): T[] {
    return Array.from({ length: this.#length }, () => this.shift() as T);
  }

  /** Returns the slot of the item at a position. The capacity is a power of two. */
  #index(place: number): number {
    return (this.#head + place) & (this.#slots.length - 1);
  }

  #grow(): void {
    const slots: (T | undefined)[] = new Array(this.#slots.length * 2);
    for (let place = 0; place < this.#length; place++) slots[place] = this.#slots[this.#index(place)];
    this.#slots = slots;
    this.#head = 0;
  }
}
