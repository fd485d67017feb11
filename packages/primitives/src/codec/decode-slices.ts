import type { Sliced } from '../slices.ts';
import { emptyArray } from './arrays.ts';
import { at, decodeCbor, isAtBreak, leave, open, readHead, readItem, readKey, resume } from './decode.ts';
import { ARRAY, isContainerAt, malformed } from './head.ts';
import { type DecodeOptions, limitsOf } from './limits.ts';
import { prepareKey } from './sparse-keys.ts';
import { learnLayout } from './wide-objects.ts';

/** Number of bytes that are decoded in a slice. */
const SLICE_BYTES = 32 * 1024;
/** Shorter arrays are copied when they are complete, because `push` has reserved up to several times the memory that they need. */
const TRIMMED_ITEMS_MAX = 1_024;

interface DecodedSlice {
  readonly input: Uint8Array;
  /** Offset at which the slice ends. */
  endsAt: number;
}

/** Returns the same value as {@link decodeCbor}, in slices. Only untagged arrays and maps are divided. */
export function* decodeCborInSlices(input: Uint8Array, options: DecodeOptions = {}): Sliced<unknown> {
  const limits = limitsOf(options);
  if (!isContainerAt(input, 0) || input.length > limits.maxBytes) return decodeCbor(input, options);
  const slice = { input, endsAt: 0 };
  const decoding = { input, limits, at: 0, items: 0, depth: 0 };
  const reading = resume(decoding, () => readContainer(slice));
  for (;;) {
    slice.endsAt = decoding.at + SLICE_BYTES;
    const step = resume(decoding, () => reading.next());
    if (step.done !== true) yield;
    else if (decoding.at === input.length) return step.value;
    else throw malformed(`${input.length - decoding.at} bytes too many`, decoding.at);
  }
}

function readContainer(slice: DecodedSlice): Sliced<unknown> {
  const head = readHead();
  return head >> 5 === ARRAY ? readArray(slice, open(head & 31, 1)) : readObject(slice, open(head & 31, 2));
}

function* readArray(slice: DecodedSlice, count: number): Sliced<unknown> {
  const array = emptyArray();
  while (count < 0 ? !isAtBreak() : array.length < count) {
    array.push(isContainerAt(slice.input, at) ? yield* readContainer(slice) : readItem());
    if (at >= slice.endsAt) yield;
  }
  leave();
  return array.length < TRIMMED_ITEMS_MAX ? array.slice() : array;
}

function* readObject(slice: DecodedSlice, count: number): Sliced<unknown> {
  const object: Record<string, unknown> = {};
  for (let index = 0; count < 0 ? !isAtBreak() : index < count; index++) {
    const key = prepareKey(object, readKey(object), index);
    object[key] = isContainerAt(slice.input, at) ? yield* readContainer(slice) : readItem();
    if (at >= slice.endsAt) yield;
  }
  leave();
  learnLayout(object, count);
  return object;
}
