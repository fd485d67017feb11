import { EncodeError } from './errors.ts';
import { overLimit } from './head.ts';

/**
 * Detects numbers and bigints whose hashes collide in a V8 `Map` or `Set`.
 *
 * V8 hashes strings with a secret seed, but numbers and bigints without one. An attacker can therefore compute 60,000 numbers that share a
 * bucket, and building a `Set` of them takes 50 s. Large collections are checked before they are built, and rejected if one bucket of V8's
 * table would have a long chain. Random keys and those of real data stay far below the limit. Other engines use other hashes. The check
 * runs there too, so that all nodes reject the same data.
 */

/** Smaller collections are not checked. Even if all their keys are in one bucket, they cost only microseconds. */
const CHECKED_SIZE_MIN = 64;

/** Maximum number of keys in one bucket. With random keys, one in 10^20 collections of a million keys exceeds it. */
const CHAIN_MAX = 32;

/** Whether the keys would overfill one bucket of V8's table. The table has half as many buckets as room for entries. */
export function areColliding(keys: Iterable<unknown>, count: number): boolean {
  if (count <= CHECKED_SIZE_MIN) return false;
  const buckets = 2 ** Math.ceil(Math.log2(count)) / 2;
  const chains = new Uint8Array(buckets);
  for (const key of keys) {
    const hash = hashOf(key);
    if (hash === undefined) continue;
    const bucket = hash & (buckets - 1);
    const length = (chains[bucket] as number) + 1;
    if (length > CHAIN_MAX) return true;
    chains[bucket] = length;
  }
  return false;
}

/**
 * Rejects keys that decoders would reject, so that the sender gets the error.
 *
 * @throws {EncodeError}
 */
export function requireDistinctHashes(keys: Iterable<unknown>, count: number): void {
  if (areColliding(keys, count)) {
    throw new EncodeError(
      `cannot be encoded: the hashes of ${count} numbers in a Map or Set collide; use strings as keys`,
    );
  }
}

/** Rejects colliding keys before a `Map` or `Set` is built, which would take quadratic time. */
export function requireSpread(keys: readonly unknown[], from: number): void {
  if (areColliding(keys, keys.length)) throw overLimit(`${keys.length} keys whose hashes collide`, from);
}

const bits = new DataView(new ArrayBuffer(8));

/** Returns V8's hash of a number or bigint. Returns undefined for other keys, which V8 hashes with a seed or by identity. */
function hashOf(key: unknown): number | undefined {
  if (typeof key === 'number') {
    if ((key | 0) === key) return hash32(key);
    bits.setFloat64(0, key);
  } else if (typeof key === 'bigint') {
    // V8 uses only the lowest 64 bits of the magnitude.
    bits.setBigUint64(0, BigInt.asUintN(64, key < 0n ? -key : key));
  } else {
    return undefined;
  }
  return hash64(bits.getInt32(0), bits.getInt32(4));
}

/** V8's `ComputeUnseededHash`: Thomas Wang's integer hash. */
function hash32(key: number): number {
  let hash = (~key + (key << 15)) | 0;
  hash ^= hash >>> 12;
  hash = (hash + (hash << 2)) | 0;
  hash ^= hash >>> 4;
  hash = Math.imul(hash, 2057);
  return hash ^ (hash >>> 16);
}

/** V8's `ComputeLongHash`: the same hash for 64 bits, calculated with two halves. */
function hash64(keyHigh: number, keyLow: number): number {
  let [high, low] = add(~keyHigh, ~keyLow, (keyHigh << 18) | (keyLow >>> 14), keyLow << 18);
  low ^= (low >>> 31) | (high << 1);
  high ^= high >>> 31;
  const [high4, low4] = add(high, low, (high << 2) | (low >>> 30), low << 2);
  [high, low] = add(high4, low4, (high << 4) | (low >>> 28), low << 4);
  low ^= (low >>> 11) | (high << 21);
  high ^= high >>> 11;
  [high, low] = add(high, low, (high << 6) | (low >>> 26), low << 6);
  return low ^ ((low >>> 22) | (high << 10));
}

/** Adds two 64-bit numbers, each given as its upper and lower half. */
function add(high: number, low: number, otherHigh: number, otherLow: number): [high: number, low: number] {
  const sum = (low + otherLow) | 0;
  const carry = sum >>> 0 < low >>> 0 ? 1 : 0;
  return [(high + otherHigh + carry) | 0, sum];
}
