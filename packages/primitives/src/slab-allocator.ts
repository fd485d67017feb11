/** Maximum size of a copy that shares a slab. Larger ones get their own memory. */
const SMALL_BYTES = 256;
/** Size of a slab. It stays in memory as long as any of its copies, which costs about as much as separate allocations. */
const SLAB_BYTES = 2_048;

/** Copies bytes into shared memory. Allocating memory for each small copy would take several times as long, as would freeing it. */
export class SlabAllocator {
  #slab = new Uint8Array(0);
  /** The buffer of the slab. Reading the property of a typed array is a call into the engine. */
  #buffer = this.#slab.buffer;
  #end = 0;

  copyOf(bytes: Uint8Array): Uint8Array {
    const { slab, start } = this.place(bytes);
    if (start === 0 && slab.length === bytes.length) return slab;
    // Faster than `subarray`.
    return new Uint8Array(this.#buffer, start, bytes.length);
  }

  /**
   * Copies bytes, and returns the memory and the offset of the copy. Creating a view of a small copy may take more memory than the copy.
   */
  place(bytes: Uint8Array): { readonly slab: Uint8Array; readonly start: number } {
    const { length } = bytes;
    if (length > SMALL_BYTES) return { slab: new Uint8Array(bytes), start: 0 };
    if (this.#slab.length - this.#end < length) {
      this.#slab = new Uint8Array(SLAB_BYTES);
      this.#buffer = this.#slab.buffer;
      this.#end = 0;
    }
    const start = this.#end;
    this.#slab.set(bytes, start);
    this.#end += length;
    return { slab: this.#slab, start };
  }
}
