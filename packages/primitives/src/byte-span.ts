/** The bytes from `start` up to but excluding `end`. Cheaper to create and to collect than a view of them. */
export interface ByteSpan {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
  /** A view of all of `bytes`. With it, a `SlabAllocator` copies the span faster. */
  readonly view?: DataView;
}

/** Maximum size that a loop copies faster than a view and `set`. */
const LOOP_BYTES = 32;

/** Returns the span of a whole array. */
export function spanOf(bytes: Uint8Array): ByteSpan {
  return { bytes, start: 0, end: bytes.length };
}

/** Copies the bytes of a span to an offset of another array, which must have enough room. Returns the offset after them. */
export function copySpan({ bytes, start, end }: ByteSpan, target: Uint8Array, offset: number): number {
  const length = end - start;
  if (length > LOOP_BYTES) target.set(length === bytes.length ? bytes : bytes.subarray(start, end), offset);
  else for (let done = 0; done < length; done++) target[offset + done] = bytes[start + done] as number;
  return offset + length;
}

/** Returns a view of the bytes of a span. */
export function viewOf({ bytes, start, end }: ByteSpan): Uint8Array {
  return bytes.subarray(start, end);
}
