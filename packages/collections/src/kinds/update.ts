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
  /** Whether this node has all writes from before the call, because a command of it was applied. */
  let isFresh = false;
  let isRefusalCurrent: Promise<boolean> | undefined;
  const attempt = async () => {
    const entry = tableOf(writer).get(key);
    const read = { key, at: entry?.at ?? 0 };
    let operation: StoreOperation;
    let changed: Value | Remove | undefined;
    try {
      changed = change(entry && values.decode(entry.value), REMOVE);
      operation = put(key, newValueOf(changed));
    } catch (thrown) {
      // The function may have refused an outdated value. Later writes of this node must follow the check, but need not wait for it.
      if (!isFresh && !(changed instanceof Promise))
        isRefusalCurrent = writer.live?.areCurrent([read], { signal: options?.signal });
      throw thrown;
    }
    const written = await writer.run([operation], options, [read]);
    isFresh = true;
    const value = changed === REMOVE ? undefined : (changed as Value);
    return written.failed === undefined ? { version: written.version, value } : undefined;
  };
  try {
    return await writer.retry(key, attempt, options);
  } catch (thrown) {
    if (isRefusalCurrent === undefined || (await isRefusalCurrent)) throw thrown;
    isFresh = true;
    // A further refusal needs no turn.
    return (await attempt()) ?? (await writer.retry(key, attempt, options));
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
