/** Maximum size of a copy that shares a slab. Larger ones get their own memory. */
const SMALL_BYTES = 256;
/** Size of a slab. It stays in memory as long as any of its copies, which costs about as much as separate allocations. */
const SLAB_BYTES = 2_048;
/** Maximum size that a loop copies faster than a view and `set`. */
const LOOP_BYTES = 32;

/** Copies bytes into shared memory. Allocating memory for each small copy would take several times as long, as would freeing it. */
export class SlabAllocator {
  #slab = new Uint8Array(0);
  /** The buffer of the slab. Reading the property of a typed array is a call into the engine. */
  #buffer = this.#slab.buffer;
  #end = 0;

  /** Returns a copy of the bytes from `start` up to but excluding `end`. */
  copyOf(bytes: Uint8Array, start = 0, end: number = bytes.length): Uint8Array {
    const length = end - start;
    if (length > SMALL_BYTES) return new Uint8Array(bytes.subarray(start, end));
    if (this.#slab.length - this.#end < length) {
      this.#slab = new Uint8Array(SLAB_BYTES);
      this.#buffer = this.#slab.buffer;
      this.#end = 0;
    }
    const slab = this.#slab;
    const at = this.#end;
    if (length <= LOOP_BYTES)
      for (let done = 0; done < length; done++) slab[at + done] = bytes[start + done] as number;
    else slab.set(length === bytes.length ? bytes : bytes.subarray(start, end), at);
    this.#end += length;
    // Faster than `subarray`.
    return new Uint8Array(this.#buffer, at, length);
  }
}
