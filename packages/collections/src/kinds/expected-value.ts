import { equalBytes } from '@mosaik/primitives';
import type { Source } from '../definition.ts';
import { sameValueAs } from '../state/same-value.ts';
import type { CollectionKey } from '../state/sort-key.ts';
import type { Values } from '../values.ts';

/**
 * Encodes the value that `compareAndSet` expects. If a read of the entry returns this value, the result is the stored bytes. A schema may add
 * defaults, or remove and reorder fields. The group knows no schema, so the value of a read would otherwise never be equal to the stored one.
 */
export function encodeExpected<Value>(
  source: Pick<Source, 'store'>,
  values: Values<Value>,
  { key, expected }: { readonly key: CollectionKey; readonly expected: Value },
): Uint8Array {
  const wanted = values.encode(expected);
  const stored = values.isOutdated?.() === true ? undefined : source.store.get(key)?.value;
  if (stored === undefined || equalBytes(stored, wanted)) return wanted;
  const isWanted = sameValueAs(wanted);
  try {
    return !isWanted(stored) && isWanted(values.encode(values.decode(stored)))
      ? new Uint8Array(stored)
      : wanted;
  } catch {
    // The schema of this node refuses the stored value, so no read has returned it.
    return wanted;
  }
}
