import { type ByteSpan, copySpan, spanOf, viewOf } from './byte-span.ts';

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

  /** Returns a copy of the bytes from `start` up to but excluding `end`. */
  copyOf(bytes: Uint8Array, start = 0, end: number = bytes.length): Uint8Array {
    const copy = this.copy({ bytes, start, end });
    // Faster than `subarray`.
    return copy.bytes === this.#slab ? new Uint8Array(this.#buffer, copy.start, end - start) : copy.bytes;
  }

  /** Like {@link SlabAllocator.copyOf}, without creating a view. */
  copy(span: ByteSpan): ByteSpan {
    const length = span.end - span.start;
    if (length > SMALL_BYTES) return spanOf(new Uint8Array(viewOf(span)));
    if (this.#slab.length - this.#end < length) {
      this.#slab = new Uint8Array(SLAB_BYTES);
      this.#buffer = this.#slab.buffer;
      this.#end = 0;
    }
    const start = this.#end;
    this.#end = copySpan(span, this.#slab, start);
    return { bytes: this.#slab, start, end: this.#end };
  }
}
