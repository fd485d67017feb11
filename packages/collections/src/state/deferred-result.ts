import type { EncodedResult } from '@mosaik/groups';
import { type Codec, scalarBytes } from '@mosaik/primitives';
import type { CommandResult } from './command.ts';
import { LARGE_VALUE_BYTES } from './records.ts';

const EMPTY_VALUE = [{ before: new Uint8Array(0) }];

/**
 * Defers the encoding of a result that contains only one large previous value. Returns undefined for other results.
 *
 * Encoding would copy the value on each member, although at most one reads it. The reference is safe because stored values never change.
 */
export function deferResult(
  result: CommandResult,
  codec: Codec<CommandResult>,
): EncodedResult<CommandResult> | undefined {
  const [first] = result.results;
  const before = first?.before;
  if (first === undefined || before === undefined || before.length < LARGE_VALUE_BYTES) return undefined;
  // The result must not keep the pages of other values in memory.
  const isOnlyValue = result.results.length === 1 && Object.keys(first).length === 1;
  if (!isOnlyValue || 2 * before.length < before.buffer.byteLength) return undefined;
  const rest = codec.encode({ ...result, results: EMPTY_VALUE });
  return {
    // The head of a byte string is as long as the encoding of its length.
    byteLength: rest.length - scalarBytes(0) + scalarBytes(before.length) + before.length,
    encode: () => codec.encode(result),
    value: () => ({ ...codec.decode(rest), results: [{ before }] }),
  };
}
