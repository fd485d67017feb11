/** Size below which no entry is removed. */
const KEPT_MIN = 32;

/**
 * A map for keys that come and go, such as peers. Whenever its size has doubled, it removes the entries that are no longer needed before it adds
 * another one. This takes constant time per entry on average, and needs no timer.
 */
export class SweptMap<Key, Value> extends Map<Key, Value> {
  readonly #isNeeded: (value: Value, key: Key) => boolean;
  #limit = KEPT_MIN;

  constructor(isNeeded: (value: Value, key: Key) => boolean) {
    super();
    this.#isNeeded = isNeeded;
  }

  override set(key: Key, value: Value): this {
    if (this.size >= this.#limit) {
      for (const [known, old] of this) if (!this.#isNeeded(old, known)) this.delete(known);
      this.#limit = Math.max(KEPT_MIN, 2 * this.size);
    }
    return super.set(key, value);
  }
}
