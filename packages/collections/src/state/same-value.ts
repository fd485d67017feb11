import { decodeCbor, encodeCanonical, equalBytes } from '@mosaik/primitives';

/** Returns a function that checks whether an encoded value equals `wanted`. The order of an object's keys does not matter. */
export function sameValueAs(wanted: Uint8Array): (encoded: Uint8Array) => boolean {
  let canonical: { readonly value: unknown; readonly bytes: Uint8Array } | undefined;
  return (encoded) => {
    if (equalBytes(encoded, wanted)) return true;
    try {
      canonical ??= withCanonical(decodeCbor(wanted));
      const value = decodeCbor(encoded);
      if (typeof value !== 'object' && typeof value === typeof canonical.value)
        return Object.is(value, canonical.value);
      return equalBytes(encodeCanonical(value), canonical.bytes);
    } catch {
      // A value has no canonical encoding, or another codec was used. Then only equal bytes count.
      return false;
    }
  };
}

function withCanonical(value: unknown): { readonly value: unknown; readonly bytes: Uint8Array } {
  return { value, bytes: encodeCanonical(value) };
}
