import type { UniqueId } from '@mosaik/primitives';
import { bytesToHex } from '@noble/hashes/utils.js';

/** Length of a prefix. In a set of 10,000 ids, one in 100 million other ids is found by mistake. */
export const PREFIX_BYTES = 5;
const NINE = '9'.charCodeAt(0);

/**
 * A set of ids, shortened to their first bytes, concatenated in ascending order. It can be searched for an id, but does not list full ids.
 * Entries use it where they would otherwise become too large.
 */
export type IdPrefixes = Uint8Array;

/** The empty set. */
export const NO_PREFIXES: IdPrefixes = new Uint8Array(0);

/** Creates a set of ids. */
export function prefixesOf(ids: Iterable<UniqueId>): IdPrefixes {
  return fromNumbers(new Float64Array(Array.from(ids, numberOf)).sort());
}

function fromNumbers(numbers: Float64Array | readonly number[]): IdPrefixes {
  const prefixes = new Uint8Array(numbers.length * PREFIX_BYTES);
  const view = new DataView(prefixes.buffer);
  numbers.forEach((number, index) => {
    view.setUint32(index * PREFIX_BYTES, number / 256);
    view.setUint8(index * PREFIX_BYTES + 4, number % 256);
  });
  return prefixes;
}

/** Returns the prefix of an id as a number. Thousands of numbers are sorted and compared several times faster than strings. */
function numberOf(id: UniqueId): number {
  let number = 0;
  for (let at = 0; at < 2 * PREFIX_BYTES; at++) {
    // The codes of the digits end with their values, and those of the letters from `a` on with 9 less.
    const code = id.charCodeAt(at);
    number = 16 * number + (code & 15) + (code > NINE ? 9 : 0);
  }
  return number;
}

/** Returns the prefix of an id, in hexadecimal digits. */
export function prefixOf(id: UniqueId): string {
  return id.slice(0, 2 * PREFIX_BYTES);
}

/** Returns the prefixes in a set, in hexadecimal digits. */
export function listPrefixes(prefixes: IdPrefixes): string[] {
  const digits = bytesToHex(prefixes);
  const places = Array.from(
    { length: prefixes.length / PREFIX_BYTES },
    (_, index) => index * 2 * PREFIX_BYTES,
  );
  return places.map((place) => digits.slice(place, place + 2 * PREFIX_BYTES));
}

/** Whether a set contains an id. One in 100 million other ids is found by mistake in a set of 10,000. */
export function hasPrefix(prefixes: IdPrefixes, id: UniqueId): boolean {
  if (prefixes.length === 0) return false;
  const wanted = numberOf(id);
  return numberAt(prefixes, indexFor(prefixes, wanted)) === wanted;
}

/** Returns a set with a few further prefixes. */
export function withPrefixes(prefixes: IdPrefixes, added: IdPrefixes): IdPrefixes {
  const all = new Uint8Array(prefixes.length + added.length);
  let copied = 0;
  for (let at = 0; at < added.length; at += PREFIX_BYTES) {
    const end = Math.max(copied, indexFor(prefixes, numberAt(added, at / PREFIX_BYTES)) * PREFIX_BYTES);
    all.set(prefixes.subarray(copied, end), copied + at);
    all.set(added.subarray(at, at + PREFIX_BYTES), end + at);
    copied = end;
  }
  all.set(prefixes.subarray(copied), copied + added.length);
  return all;
}

/** Returns the prefixes that only one of two sets contains. */
export function differentPrefixes(a: IdPrefixes, b: IdPrefixes): IdPrefixes {
  const numbers: number[] = [];
  const [countA, countB] = [a.length / PREFIX_BYTES, b.length / PREFIX_BYTES];
  for (let indexA = 0, indexB = 0; indexA < countA || indexB < countB;) {
    const ofA = indexA < countA ? numberAt(a, indexA) : Number.POSITIVE_INFINITY;
    const ofB = indexB < countB ? numberAt(b, indexB) : Number.POSITIVE_INFINITY;
    if (ofA !== ofB) numbers.push(Math.min(ofA, ofB));
    if (ofA <= ofB) indexA++;
    if (ofB <= ofA) indexB++;
  }
  return fromNumbers(numbers);
}

/** Returns the number of prefixes below `wanted`. */
function indexFor(prefixes: IdPrefixes, wanted: number): number {
  let low = 0;
  let high = prefixes.length / PREFIX_BYTES;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (numberAt(prefixes, middle) < wanted) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns `NaN` after the last prefix. */
function numberAt(prefixes: IdPrefixes, index: number): number {
  let number = 0;
  for (let at = 0; at < PREFIX_BYTES; at++)
    number = 256 * number + (prefixes[index * PREFIX_BYTES + at] as number);
  return number;
}
