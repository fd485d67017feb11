import { encodeCanonical, InvalidArgumentError } from '@mosaik/primitives';

/** A key or a priority. Numbers come first, then strings, byte arrays, and lists, which are compared item by item. */
export type CollectionKey = number | string | Uint8Array | readonly CollectionKey[];

/** Any other value. It follows all keys, in the order of its canonical encoding. */
export interface OpaqueKey {
  readonly encoded: Uint8Array;
}

/** Key by which entries are sorted. The order is the same on all nodes and does not depend on versions or locales. */
export type SortKey = CollectionKey | OpaqueKey;

/** Maximum depth of lists in keys. */
const DEPTH_MAX = 16;

/**
 * Whether a value can be a key.
 *
 * `NaN` cannot, as it is not equal to itself.
 */
export function isCollectionKey(value: unknown, depth = 0): value is CollectionKey {
  if (typeof value === 'string') return value.isWellFormed();
  if (typeof value === 'number') return !Number.isNaN(value);
  if (value instanceof Uint8Array) return true;
  if (!Array.isArray(value) || depth >= DEPTH_MAX) return false;
  // `every` would skip holes.
  return value.findIndex((item) => !isCollectionKey(item, depth + 1)) < 0;
}

/** Whether a decoded value is a sort key. */
export function isSortKey(value: unknown): value is SortKey {
  if (isCollectionKey(value)) return true;
  return (
    typeof value === 'object' && value !== null && 'encoded' in value && value.encoded instanceof Uint8Array
  );
}

/**
 * Returns a copy of a key, because transactions and retries use it after the caller may have changed it.
 *
 * @throws {InvalidArgumentError} when the value is not a key.
 */
export function requireKey(argument: string, value: unknown): CollectionKey {
  if (typeof value === 'string' && value.isWellFormed()) return value;
  if (isCollectionKey(value)) return copyKey(withoutNegativeZero(value)) as CollectionKey;
  throw new InvalidArgumentError(
    argument,
    'must be a number, a well-formed string, a byte array or a list of these',
    value,
  );
}

/**
 * The sort key of any value: equal for values with the same canonical encoding.
 *
 * @throws {EncodeError} when the value has no canonical encoding, or contains a `Map`.
 */
export function sortKeyOf(value: unknown): SortKey {
  const plain = withoutBigints(value);
  // Minus zero has an encoding of its own.
  if (isCollectionKey(plain) && !holdsNegativeZero(plain)) return copyKey(plain);
  return { encoded: encodeCanonical(value, { maps: 'none' }) };
}

/** Negative when `a` comes before `b`, 0 when they are the same key. */
export function compareKeys(a: SortKey, b: SortKey): number {
  // Most keys are strings, or lists of strings and numbers.
  if (typeof a === 'string' && typeof b === 'string') return a === b ? 0 : a < b ? -1 : 1;
  if (typeof a === 'number' && typeof b === 'number') return a < b ? -1 : a > b ? 1 : 0;
  return compareOthers(a, b);
}

/** Bytewise, a prefix first. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let index = 0; index < shared; index++) {
    const difference = (a[index] as number) - (b[index] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

/** A key that shares no memory with `key`, which may be a view of the log. */
export function copyKey(key: SortKey): SortKey {
  if (typeof key !== 'object') return key;
  if (key instanceof Uint8Array) return new Uint8Array(key);
  return isList(key)
    ? (key.map(copyKey) as readonly CollectionKey[])
    : { encoded: new Uint8Array(key.encoded) };
}

/** Size of a key, as it counts towards `maxBytes`. */
export function keyBytes(key: SortKey): number {
  if (typeof key === 'number') return 8;
  if (typeof key === 'string' || key instanceof Uint8Array) return key.length;
  return isList(key) ? key.reduce<number>((sum, item) => sum + keyBytes(item), 0) : key.encoded.length;
}

function compareOthers(a: SortKey, b: SortKey): number {
  return isList(a) && isList(b) ? compareLists(a, b) : rankOf(a) - rankOf(b) || compareAlike(a, b);
}

/** Compares keys of the same type, except lists. */
function compareAlike(a: SortKey, b: SortKey): number {
  if (typeof a !== 'object') return a < b ? -1 : a > b ? 1 : 0;
  if (a instanceof Uint8Array) return compareBytes(a, b as Uint8Array);
  return compareBytes((a as OpaqueKey).encoded, (b as OpaqueKey).encoded);
}

function compareLists(a: readonly SortKey[], b: readonly SortKey[]): number {
  const shared = Math.min(a.length, b.length);
  for (let index = 0; index < shared; index++) {
    const difference = compareKeys(a[index] as SortKey, b[index] as SortKey);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

function rankOf(key: SortKey): number {
  if (typeof key === 'number') return 0;
  if (typeof key === 'string') return 1;
  if (key instanceof Uint8Array) return 2;
  return isList(key) ? 3 : 4;
}

/** `Array.isArray` does not narrow readonly arrays. */
function isList(key: SortKey): key is readonly CollectionKey[] {
  return Array.isArray(key);
}

function holdsNegativeZero(key: CollectionKey): boolean {
  return isList(key) ? key.some(holdsNegativeZero) : Object.is(key, -0);
}

/** Canonically, a bigint is encoded as the number of the same value. */
function withoutBigints(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  return Array.isArray(value) ? value.map(withoutBigints) : value;
}

function withoutNegativeZero(key: CollectionKey): CollectionKey {
  if (!holdsNegativeZero(key)) return key;
  return isList(key) ? key.map(withoutNegativeZero) : 0;
}
