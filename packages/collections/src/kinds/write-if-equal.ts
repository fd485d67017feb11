import type { WaitOptions } from '@mosaik/primitives';
import type { Writer, Written } from '../definition.ts';
import type { StoreOperation } from '../state/command.ts';
import { sameValueAs } from '../state/same-value.ts';
import type { CollectionKey } from '../state/sort-key.ts';
import type { Values } from '../values.ts';

interface ComparedWrite<Value> {
  readonly key: CollectionKey;
  readonly values: Values<Value>;
  readonly expected: Value;
  readonly operation: StoreOperation;
}

/**
 * Applies an operation if an entry has the expected value.
 *
 * A schema may add defaults, or remove and reorder fields. The group knows no schema, so the result of a read may differ from the stored bytes.
 * If the bytes that the group has found are read as the expected value, the write is therefore repeated with them as its condition.
 */
export async function writeIfEqual<Value>(
  writer: Writer,
  { key, values, expected, operation }: ComparedWrite<Value>,
  options: WaitOptions | undefined,
): Promise<Written> {
  const wanted = values.encode(expected);
  const written = await writer.run([operation], options, [{ key, value: wanted }]);
  const { found } = written;
  // A transaction has already ended its attempt.
  if (found === undefined || writer.live === undefined || !isReadAs(found, wanted, values)) return written;
  return await writer.run([operation], options, [{ key, value: found }]);
}

function isReadAs<Value>(stored: Uint8Array, wanted: Uint8Array, values: Values<Value>): boolean {
  try {
    return sameValueAs(wanted)(values.encode(values.decode(stored)));
  } catch {
    // The schema of this node refuses the stored value, so no read has returned it.
    return false;
  }
}
