/**
 * Position of an element in the order of a list. Places are compared digit by digit, and a prefix comes first. No place ends with 0, so a new
 * place can always be created between two others.
 */
export type Place = readonly number[];

const DIGIT_MAX = 2 ** 52;
/** Distance between elements that are added at an end. */
const STEP = 2 ** 20;

/** Number of digits in base 36 that fit in 31 bits. */
const LOW_DIGITS = 5;
const LOW_PART = 36 ** LOW_DIGITS;

/** Returns a place between `before` and `after`. Undefined stands for the start or the end of the list. */
export function placeBetween(before: Place | undefined, after: Place | undefined): Place {
  const place: number[] = [];
  let end = after;
  while (true) {
    const [low, high] = [before?.[place.length], end?.[place.length]];
    const digit = digitBetween(low, high);
    // An array that is spread has room for 16 more digits.
    if (digit !== undefined) return place.concat(digit);
    place.push(low ?? 0);
    // All that begins with `place` is before `after` now.
    if (high === undefined || (low ?? 0) < high) end = undefined;
  }
}

/**
 * Returns a digit between two others, or undefined if there is none. Elements are often added next to the most recent one, so the digit is
 * chosen to leave room in both directions.
 */
function digitBetween(low: number | undefined, high: number | undefined): number | undefined {
  const [above, below] = [low ?? 0, high ?? DIGIT_MAX];
  if (below - above < 2) return undefined;
  const middle = above + Math.floor((below - above) / 2);
  if (low !== undefined && high === undefined) return Math.min(middle, above + STEP);
  if (low === undefined && high !== undefined) return Math.max(middle, below - STEP);
  return middle;
}

/** Negative when `a` comes before `b`. */
export function comparePlaces(a: Place, b: Place): number {
  const shared = Math.min(a.length, b.length);
  for (let digit = 0; digit < shared; digit++) {
    const difference = (a[digit] as number) - (b[digit] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

/** Returns the public id of an element. */
export function idOf({ born, place }: { readonly born: number; readonly place: Place }): string {
  let id = base36(born);
  for (const digit of place) id += `-${base36(digit)}`;
  return id;
}

/** Like `toString(36)`, which takes several times as long for an integer of more than 31 bits. */
function base36(integer: number): string {
  if (integer < LOW_PART) return integer.toString(36);
  const high = Math.floor(integer / LOW_PART);
  return (high | 0).toString(36) + ((integer - high * LOW_PART) | 0).toString(36).padStart(LOW_DIGITS, '0');
}
