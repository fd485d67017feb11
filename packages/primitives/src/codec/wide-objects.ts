// V8 converts an object to a hash table when its 20th computed key is assigned, unless it already knows a layout with these keys. A row with
// 30 fields then takes five times the memory. `Object.fromEntries` creates such a layout, but is too slow to use for each object.

/** Range of the number of fields for which this makes a difference. */
const [FIELDS_MIN, FIELDS_MAX] = [20, 128];
/** One in this many wide objects is sampled. It is a prime number, so that all kinds of objects in a repeating sequence are. */
const SAMPLE_PERIOD = 61;

let sinceSample = 0;

/** Call this for a decoded object with `fields` fields. If its keys are frequent, later objects with them get a compact layout. */
export function learnLayout(object: object, fields: number): void {
  if (fields < FIELDS_MIN || fields > FIELDS_MAX || ++sinceSample < SAMPLE_PERIOD) return;
  sinceSample = 0;
  // Integers are not part of a layout, and could reserve large arrays.
  const names = Object.keys(object).filter((key) => !/^\d+$/.test(key));
  // V8 remembers the layout until the next full garbage collection, and for as long as any object has it.
  Object.fromEntries(names.map((name) => [name, 0]));
}
