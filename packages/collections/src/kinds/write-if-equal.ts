import type { WaitOptions } from '@mosaik/primitives';
import type { Writer, Written } from '../definition.ts';
import type { StoreOperation } from '../state/command.ts';
import { sameValueAs } from '../state/same-value.ts';
import type { CollectionKey } from '../state/sort-key.ts';
import { pauseBeforeDecoding, readAs, type Values } from '../values.ts';
import { positionOf } from '../version.ts';

interface ComparedWrite<Value> {
  readonly key: CollectionKey;
  readonly values: Values<Value>;
  readonly expected: Value;
  readonly operation: StoreOperation;
}

/**
 * Applies an operation if an entry has the expected value.
 *
 * A schema may add defaults, or remove and reorder fields. The group knows no schema and no codec, so the result of a read may differ from the stored bytes.
 * If the bytes that the group has found are read as the expected value, the write is therefore repeated with them as its condition.
 */
export async function writeIfEqual<Value>(
  writer: Writer,
  { key, values, expected, operation }: ComparedWrite<Value>,
  options: WaitOptions | undefined,
): Promise<Written> {
  const wanted = values.encode(expected);
  const isWanted = values.sameAs(wanted);
  const hasOwnCodec = values.sameAs !== sameValueAs;
  const stored = hasOwnCodec ? writer.live && writer.store.get(key)?.value : undefined;
  // The group compares as CBOR, which may confuse two values of another codec. No entry has the position -1, so that command only reads.
  const isEqualOnlyAsCbor = stored !== undefined && sameValueAs(wanted)(stored) && !isWanted(stored);
  const written = await writer.run([operation], options, [
    isEqualOnlyAsCbor ? { key, at: -1 } : { key, value: wanted },
  ]);
  const { found } = written;
  // A transaction has already ended its attempt.
  if (found === undefined || writer.live === undefined) return written;
  if (hasOwnCodec || values.mayConvert) await pauseBeforeDecoding(writer.runtime, found.length);
  if (!(hasOwnCodec && isWanted(found)) && !(values.mayConvert && readAs(wanted, values)(found)))
    return written;
  // The position keeps the repetition from overwriting a later write of the same bytes.
  const { at } = positionOf(written.version);
  return await writer.run([operation], options, [
    { key, value: found },
    { key, at },
  ]);
}
