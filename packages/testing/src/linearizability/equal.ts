/**
 * Compares two values by structure. Supports primitives (NaN equals NaN, and -0 equals 0), arrays, typed arrays, array buffers, dates, maps, sets of primitives,
 * and plain objects. A field that is `undefined` equals a missing one.
 */
export function isEqual(a: unknown, b: unknown): boolean {
  if (a === b || (Number.isNaN(a) && Number.isNaN(b))) return true;
  if (!isObject(a) || !isObject(b) || Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  return isEqualObject(a, b);
}

function isEqualObject(a: ObjectFields, b: ObjectFields): boolean {
  if (isList(a) && isList(b)) return isEqualList(a, b);
  if (a instanceof Date && b instanceof Date) return Object.is(a.getTime(), b.getTime());
  if (a instanceof ArrayBuffer && b instanceof ArrayBuffer)
    return isEqualList(new Uint8Array(a), new Uint8Array(b));
  if (a instanceof Map && b instanceof Map) return isEqualMap(a, b);
  if (a instanceof Set && b instanceof Set) return a.size === b.size && a.isSubsetOf(b);
  return isEqualRecord(a, b);
}

type List = ArrayLike<unknown>;
type ObjectFields = Readonly<Record<string, unknown>>;

function isObject(value: unknown): value is ObjectFields {
  return typeof value === 'object' && value !== null;
}

function isList(value: unknown): value is List {
  return Array.isArray(value) || (ArrayBuffer.isView(value) && 'length' in value);
}

function isEqualList(a: List, b: List): boolean {
  if (a.length !== b.length) return false;
  // Starts at the end, where lists that only grow differ.
  for (let index = a.length - 1; index >= 0; index--) if (!isEqual(a[index], b[index])) return false;
  return true;
}

function isEqualMap(a: ReadonlyMap<unknown, unknown>, b: ReadonlyMap<unknown, unknown>): boolean {
  if (a.size !== b.size) return false;
  for (const [key, value] of a) if (!b.has(key) || !isEqual(value, b.get(key))) return false;
  return true;
}

function isEqualRecord(a: ObjectFields, b: ObjectFields): boolean {
  for (const name of Object.keys(a)) if (!isEqual(a[name], b[name])) return false;
  for (const name of Object.keys(b)) if (b[name] !== undefined && a[name] === undefined) return false;
  return true;
}
