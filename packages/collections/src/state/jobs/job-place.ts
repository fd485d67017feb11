import type { Job } from './job.ts';
import { STORED_STATES } from './job-fields.ts';

/*
 * The place of a job is a string that sorts jobs by their states, and then like `compareJobs`. Pages compare ASCII strings without decoding
 * them, which they cannot do with lists.
 */

const view = new DataView(new ArrayBuffer(8));
const SIGN = 1 << 31;
const DIGIT = 0x7f;

/** Returns the place of a job that is not active. */
export function placeOf({ state, key, priority, sinceMs, order }: Job): string {
  if (state === 'blocked') return startOfKey(key ?? '') + sortable(order);
  const rank = state === 'ready' ? -priority : sinceMs;
  return startOfState(STORED_STATES.indexOf(state)) + sortable(rank) + sortable(order);
}

/** Returns the prefix of the places of a state, by its index in `STORED_STATES`. */
export function startOfState(index: number): string {
  return String.fromCharCode(index);
}

/** Returns the prefix of the places of the blocked jobs with a key. Its end precedes each character of a longer key. */
export function startOfKey(key: string): string {
  return `${startOfState(STORED_STATES.indexOf('blocked'))}${key.replaceAll('\0', '\0\x01')}\0\0`;
}

/** Returns ten ASCII characters that sort like the number. */
function sortable(number: number): string {
  // The addition replaces minus zero by zero.
  view.setFloat64(0, number + 0);
  // The bits of negative numbers sort in reverse.
  const flip = view.getInt32(0) >> 31;
  const high = view.getInt32(0) ^ (flip | SIGN);
  const low = view.getInt32(4) ^ flip;
  return String.fromCharCode(
    high >>> 28,
    (high >>> 21) & DIGIT,
    (high >>> 14) & DIGIT,
    (high >>> 7) & DIGIT,
    high & DIGIT,
    low >>> 28,
    (low >>> 21) & DIGIT,
    (low >>> 14) & DIGIT,
    (low >>> 7) & DIGIT,
    low & DIGIT,
  );
}
