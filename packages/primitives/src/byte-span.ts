/** The bytes from `start` up to but excluding `end`. Cheaper to create and to collect than a view of them. */
export interface ByteSpan {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
  /** A view of all of `bytes`. With it, {@link copySpan} can be faster. */
  readonly view?: DataView | undefined;
}

/** Maximum size that a loop copies faster than a view and `set`. */
const LOOP_BYTES = 32;
/** The same for a loop over words. */
const WORD_LOOP_BYTES = 256;
const WORD_BYTES = 4;

/** Returns the span of a whole array. */
export function spanOf(bytes: Uint8Array): ByteSpan {
  return { bytes, start: 0, end: bytes.length };
}

/** Copies the bytes of a span to an offset of another array, which must have enough room. `targetView` is a view of all of that array. */
export function copySpan(span: ByteSpan, target: Uint8Array, offset: number, targetView?: DataView): void {
  const { bytes, start, end, view } = span;
  const length = end - start;
  if (view !== undefined && targetView !== undefined && length >= WORD_BYTES && length <= WORD_LOOP_BYTES) {
    // The last two words may overlap.
    const last = length - WORD_BYTES;
    for (let at = 0; at < last; at += WORD_BYTES)
      targetView.setInt32(offset + at, view.getInt32(start + at, true), true);
    targetView.setInt32(offset + last, view.getInt32(start + last, true), true);
  } else if (length > LOOP_BYTES) target.set(length === bytes.length ? bytes : viewOf(span), offset);
  else for (let done = 0; done < length; done++) target[offset + done] = bytes[start + done] as number;
}

/** Returns a view of the bytes of a span. */
export function viewOf({ bytes, start, end }: ByteSpan): Uint8Array {
  return bytes.subarray(start, end);
}
