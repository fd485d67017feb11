import { InvalidArgumentError, requireSynchronous, type WaitOptions } from '@mosaik/primitives';
import type { Writer } from '../definition.ts';
import type { StoreOperation } from '../state/command.ts';
import type { CollectionKey } from '../state/sort-key.ts';
import type { Values } from '../values.ts';
import { tableOf } from './map-reads.ts';
import { REMOVE, type Remove, type WriteResult } from './results.ts';

interface Update<Value> {
  readonly key: CollectionKey;
  readonly values: Values<Value>;
  readonly change: (value: Value | undefined, remove: Remove) => Value | Remove;
  /** Returns the operation that writes a value, or deletes the entry. */
  readonly put: (key: CollectionKey, value: Value | undefined) => StoreOperation;
}

/** Changes an entry by a function of its value. The function runs again until the entry has not changed in the meantime. */
export async function update<Value>(
  writer: Writer,
  { key, values, change, put }: Update<Value>,
  options: WaitOptions | undefined,
): Promise<WriteResult & { readonly value: Value | undefined }> {
  let at = 0;
  /** Whether a command was sent. This node then has all writes from before the call. */
  let isSent = false;
  const attempt = async () => {
    const entry = tableOf(writer).get(key);
    at = entry?.at ?? 0;
    const value = newValueOf(change(entry && values.decode(entry.value), REMOVE));
    const operation = put(key, value);
    isSent = true;
    const written = await writer.run([operation], options, [{ key, at }]);
    return written.failed === undefined ? { version: written.version, value } : undefined;
  };
  try {
    return await writer.retry(key, attempt, options);
  } catch (thrown) {
    if (isSent || writer.live === undefined || thrown instanceof InvalidArgumentError) throw thrown;
    // The function may have refused an outdated value. Other writes of the key do not wait for this check.
    await writer.live.fresh({ signal: options?.signal });
    if ((tableOf(writer).get(key)?.at ?? 0) === at) throw thrown;
    return await writer.retry(key, attempt, options);
  }
}

/** Returns undefined if the entry is to be removed. @throws {InvalidArgumentError} when the function has returned no value. */
function newValueOf<Value>(changed: Value | Remove): Value | undefined {
  requireSynchronous('change', changed);
  if (changed === undefined)
    throw new InvalidArgumentError('change', 'must return the new value', changed, {
      remedy: 'To remove the value, return the second argument: (value, remove) => remove',
    });
  return changed === REMOVE ? undefined : (changed as Value);
}
