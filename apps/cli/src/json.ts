/** JSON for the data of users, which may contain all types of CBOR. */

/** The types of TypeScript lack this function. */
const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };

/** Returns a value as JSON, even if it contains types that JSON does not have. */
export function jsonText(value: unknown): string {
  return JSON.stringify(value, jsonValue) ?? 'null';
}

/** Converts values that CBOR supports and JSON does not: infinities to strings, bytes to Base64, maps to objects or to pairs, sets to arrays. */
function jsonValue(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return rawJSON(String(value));
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (value instanceof Map) {
    // Different keys may convert to the same string.
    const object = Object.fromEntries(value);
    const isExact =
      Object.keys(object).length === value.size && value.keys().every((key) => typeof key !== 'object');
    return isExact ? object : [...value];
  }
  if (value instanceof Set) return [...value];
  return value;
}

/** Matches all JSON with a number that is too large for a double. Other JSON is parsed several times faster. */
const LARGE_NUMBER = /\d{16}|\de\+?\d{3}/i;

/**
 * Parses JSON. Integers beyond 2^53 become bigints, so that they keep their digits.
 *
 * @throws {SyntaxError} when the text is not JSON, or a number is too large.
 */
export function parseJson(text: string): unknown {
  return LARGE_NUMBER.test(text) ? JSON.parse(text, exactValue) : JSON.parse(text);
}

function exactValue(
  _key: string,
  value: unknown,
  { source = '' }: { readonly source?: string } = {},
): unknown {
  if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
  if (/^-?\d+$/.test(source)) return BigInt(source);
  if (Number.isFinite(value)) return value;
  throw new SyntaxError(`the number ${source} is too large`);
}
