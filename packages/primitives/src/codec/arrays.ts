// V8 stores an array of floats in 8 bytes for each. But code that has also handled other arrays converts it to an array of objects, which
// takes three times the memory, and gives the garbage collector an object for each number. These functions avoid that.

import { ARGUMENT_FOLLOWS, FLOAT64, floatAt, wordAt } from './head.ts';

const { values } = Array.prototype;

/** Iterates over an array of any class. Unlike `items[index]`, this does not convert it. Neither does `at`, but that often takes five times as long. */
export function itemsIn(items: readonly unknown[]): Iterable<unknown> {
  return values.call(items);
}

/** Returns an array to which any items can be pushed. A literal would store floats as objects after one of its arrays had other items. */
export function emptyArray(): unknown[] {
  return integers.slice(0, 0);
}

/** Maximum number of items that are decoded at once. It limits the size of the buffers. */
const PART_ITEMS = 4_096;
const DATA_VIEW_ITEMS_MIN = 16;
/** First byte of the first negative integer. */
const NEGATIVE_HEAD = 0x20;

/** Buffers for decoded numbers. Their first items make V8 store them as floats and as small integers. */
const floats = [0.5];
const integers = [0];

/** Offset after the array that {@link readNumbers} has returned last. */
export let numbersEnd = 0;

/** Decodes `count` items from `from` on. Returns undefined unless all are complete 64-bit floats or integers of up to 32 bits. */
export function readNumbers(
  bytes: Uint8Array,
  from: number,
  end: number,
  count: number,
): number[] | undefined {
  const view = viewFor(bytes, from, count);
  let at = from;
  let index = 0;
  let integerCount = 0;
  for (; index < count && at < end; index++) {
    const head = bytes[at++] as number;
    if (head === FLOAT64 && at + 8 <= end) {
      floats[index] = view?.getFloat64(at) ?? floatAt(bytes, at);
      at += 8;
      continue;
    }
    const low = head & ~NEGATIVE_HEAD;
    if (low > ARGUMENT_FOLLOWS + 2) break;
    const value = integerAt(bytes, at, head);
    if (low >= ARGUMENT_FOLLOWS) at += 1 << (low - ARGUMENT_FOLLOWS);
    floats[index] = value;
    if ((value | 0) === value) integers[integerCount++] = value | 0;
  }
  numbersEnd = at;
  return index === count && at <= end ? copyBuffer(count, integerCount === count) : undefined;
}

/** Decodes an array in parts that are short enough for {@link readNumbers}. */
export function readInParts(count: number, readPart: (count: number) => unknown[]): unknown[] {
  if (count <= PART_ITEMS) return readPart(count);
  const parts: unknown[][] = [];
  for (let left = count; left > 0; left -= PART_ITEMS) parts.push(readPart(Math.min(left, PART_ITEMS)));
  return emptyArray().concat(...parts);
}

/** A view takes 90 ns to create, and saves 10 ns for each float. */
function viewFor(bytes: Uint8Array, from: number, count: number): DataView | undefined {
  return count >= DATA_VIEW_ITEMS_MIN && bytes[from] === FLOAT64
    ? new DataView(bytes.buffer, bytes.byteOffset)
    : undefined;
}

function copyBuffer(count: number, areIntegers: boolean): number[] {
  if (areIntegers) return integers.slice(0, count);
  // Pairs are frequent, such as coordinates and prices with quantities. A literal takes a third of the time.
  return count === 2 ? [floats[0] as number, floats[1] as number] : floats.slice(0, count);
}

function integerAt(bytes: Uint8Array, at: number, head: number): number {
  let argument = head & 31;
  if (argument === 24) argument = bytes[at] as number;
  else if (argument === 25) argument = ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
  else if (argument === 26) argument = wordAt(bytes, at) >>> 0;
  return head < NEGATIVE_HEAD ? argument : -1 - argument;
}
