/** V8 refuses more than 2^24 items in a `Set`. */
const SET_SIZE_MAX = 2 ** 24 - 1;

/** A set of any number of objects. */
export class SeenObjects {
  readonly #setSizeMax: number;
  readonly #full: Set<object>[] = [];
  #current = new Set<object>();

  constructor(setSizeMax: number = SET_SIZE_MAX) {
    this.#setSizeMax = setSizeMax;
  }

  get size(): number {
    return this.#full.length * this.#setSizeMax + this.#current.size;
  }

  /** Returns false if the object was added before. */
  add(object: object): boolean {
    for (const set of this.#full) if (set.has(object)) return false;
    const { size } = this.#current;
    if (this.#current.add(object).size === size) return false;
    if (size + 1 === this.#setSizeMax) {
      this.#full.push(this.#current);
      this.#current = new Set();
    }
    return true;
  }
}
