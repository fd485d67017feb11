// V8 stores the fields with integers as keys in an array, unless more than 1,024 elements in a row would be empty. The object `{ 1000: 0 }`
// then takes 12 KB, and 300 KB of such objects in CBOR take 713 MiB.

const [DIGIT_ONE, DIGIT_NINE] = [0x31, 0x39];
/** Smaller keys may be stored in an array. The limit grows with the number of fields, so that consecutive keys stay fast. */
const DENSE_KEY_END = 32;
const DENSE_KEYS_PER_FIELD = 4;
/** V8 itself chooses a hash table for a key that is this far beyond the array, which is less than twice as long as the limit. */
const GAP_MAX = 2_048;
/** An object that has ever had this key stores its integer keys in a hash table. */
const LARGE_INDEX = 2 ** 30 - 1;

/** Prepares an object with `fields` fields for another key, so that its memory depends only on the number of fields. Returns the key. */
export function prepareKey(object: object, key: string, fields: number): string {
  const first = key.charCodeAt(0);
  if (first >= DIGIT_ONE && first <= DIGIT_NINE) avoidArray(object as Record<number, 0>, Number(key), fields);
  return key;
}

function avoidArray(object: Record<number, 0>, index: number, fields: number): void {
  const denseEnd = DENSE_KEY_END + DENSE_KEYS_PER_FIELD * fields;
  const isSparse = index >= denseEnd && index < 2 * denseEnd + GAP_MAX;
  if (!isSparse || LARGE_INDEX in object) return;
  object[LARGE_INDEX] = 0;
  delete object[LARGE_INDEX];
}
