import { type ByteSpan, copySpan, spanOf, viewOf } from './byte-span.ts';

/** Maximum size of a copy that shares a slab. Larger ones get their own memory. */
const SMALL_BYTES = 256;
/** Default size of a slab. It stays in memory as long as any of its copies, which costs about as much as separate allocations. */
const SLAB_BYTES = 2_048;

/** A class, because V8 may decide to create all objects of a literal in the old generation of the heap. */
class Copy implements ByteSpan {
  declare readonly bytes: Uint8Array;
  declare readonly start: number;
  declare readonly end: number;

  constructor(bytes: Uint8Array, start: number, end: number) {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
  }
}

/** Copies bytes into shared memory. Allocating memory for each small copy would take several times as long, as would freeing it. */
export class SlabAllocator {
  #slab = new Uint8Array(0);
  /** The buffer of the slab. Reading the property of a typed array is a call into the engine. */
  #buffer = this.#slab.buffer;
  /** Created when a span has a view, too. */
  #view: DataView | undefined;
  #end = 0;
  readonly #slabBytes: number;

  /** Larger slabs suit copies that are released in the order of their creation. */
  constructor(slabBytes: number = SLAB_BYTES) {
    this.#slabBytes = slabBytes;
  }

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
    const start = this.#reserve(length);
    if (span.view !== undefined) this.#view ??= new DataView(this.#buffer);
    copySpan(span, this.#slab, start, this.#view);
    return new Copy(this.#slab, start, this.#end);
  }

  /** Returns memory that is filled with zeros. */
  allocate(length: number): Uint8Array {
    if (length > SMALL_BYTES) return new Uint8Array(length);
    const start = this.#reserve(length);
    return new Uint8Array(this.#buffer, start, length);
  }

  /** Returns the offset of the reserved bytes in the current slab. */
  #reserve(length: number): number {
    if (this.#slab.length - this.#end < length) {
      this.#slab = new Uint8Array(this.#slabBytes);
      this.#buffer = this.#slab.buffer;
      this.#view = undefined;
      this.#end = 0;
    }
    this.#end += length;
    return this.#end - length;
  }
}
