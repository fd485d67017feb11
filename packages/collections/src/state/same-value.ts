import { decodeCbor, encodeCanonical, equalBytes } from '@mosaik/primitives';

/** Major types of CBOR (RFC 8949 §3.1). */
const [ARRAY, MAP, TAG] = [4, 5, 6];

/**
 * Returns a function that checks whether an encoded value equals `wanted`. The order of an object's keys does not matter.
 *
 * Values are equal if their canonical encodings are. Stored commands depend on this rule, so the cheaper checks before it must agree with it.
 */
export function sameValueAs(wanted: Uint8Array): (encoded: Uint8Array) => boolean {
  let decoded: unknown;
  let canonical: Uint8Array | undefined;
  return (encoded) => {
    if (equalBytes(encoded, wanted)) return true;
    if (isOtherContainer(encoded, wanted)) return false;
    try {
      decoded ??= decodeCbor(wanted);
      const value = decodeCbor(encoded);
      if (clearlyDiffer(value, decoded)) return false;
      canonical ??= encodeCanonical(decoded);
      return equalBytes(encodeCanonical(value), canonical);
    } catch {
      // A value has no canonical encoding, or another codec was used. Then only equal bytes count.
      return false;
    }
  };
}

/** Whether `encoded` is an array or an object, and `wanted` has another type. A tagged `Map` can equal an object. */
function isOtherContainer(encoded: Uint8Array, wanted: Uint8Array): boolean {
  const major = (encoded[0] ?? 0) >> 5;
  const wantedMajor = (wanted[0] ?? 0) >> 5;
  return (major === ARRAY || major === MAP) && wantedMajor !== major && wantedMajor !== TAG;
}

/** Finds most differences between decoded values without encoding them. False does not mean that they are equal. */
function clearlyDiffer(a: unknown, b: unknown): boolean {
  // A bigint can equal a number.
  if (typeof a !== typeof b) return typeof a !== 'bigint' && typeof b !== 'bigint';
  if (typeof a !== 'object' || a === null || b === null) return !Object.is(a, b);
  if (Array.isArray(a))
    return !Array.isArray(b) || a.length !== b.length || a.some((item, at) => clearlyDiffer(item, b[at]));
  if (!isPlain(a) || !isPlain(b)) return false;
  return Object.keys(a).some((key) => clearlyDiffer(a[key], Object.hasOwn(b, key) ? b[key] : undefined));
}

function isPlain(value: unknown): value is Readonly<Record<string, unknown>> {
  return Object.getPrototypeOf(value) === Object.prototype;
}
